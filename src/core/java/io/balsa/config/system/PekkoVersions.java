package io.balsa.config.system;

import io.balsa.InternalApi;
import java.util.regex.Pattern;
import org.apache.pekko.Version;

/**
 * The versions of Pekko that Balsa runs with. The checks of {@code io.balsa.transport} depend on internals of Pekko's
 * streams. Where those differ, a node would start and leave its port unprotected.
 */
@InternalApi
public final class PekkoVersions {
    static final String RANGE = "Pekko 1.1 to Pekko 1.7";

    private static final Pattern SUPPORTED = Pattern.compile("1\\.[1-7]\\..*");
    private static final Pattern OLDER = Pattern.compile("(0|1\\.0)\\..*");

    private static final String TOO_OLD =
            "With this one, Balsa cannot check the data that arrives at its port, so a few"
                    + " bytes could end the process. Upgrade all artifacts of Pekko to one version of that range";
    private static final String UNTRIED = "Balsa protects its port through internals of Pekko, which may differ in this"
            + " one. Use one version of that range for all artifacts of Pekko, or a newer Balsa";

    private PekkoVersions() {}

    /**
     * Checks the version of Pekko on the class path.
     *
     * @throws IncompatibleLibrariesException with the reason, when it is outside the range
     */
    public static void requireSupported() {
        requireSupported(Version.current());
    }

    static void requireSupported(String version) {
        if (!SUPPORTED.matcher(version).matches()) {
            throw new IncompatibleLibrariesException("Balsa needs " + RANGE + ", and the class path has Pekko "
                    + version + ". " + (OLDER.matcher(version).matches() ? TOO_OLD : UNTRIED));
        }
    }
}
