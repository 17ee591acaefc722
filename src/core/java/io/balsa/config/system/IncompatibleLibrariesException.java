package io.balsa.config.system;

import com.fasterxml.jackson.databind.cfg.PackageVersion;
import io.balsa.InternalApi;
import io.balsa.platform.PekkoVersions;
import java.util.function.Supplier;
import org.apache.pekko.Version;
import scala.util.Properties;

/**
 * Pekko is too old or lacks what Balsa calls, a protection that depends on Pekko's internals has failed its self-test,
 * a library lacks a class or method that another one needs, or a modular program lacks a module. The message has the
 * versions or the modules.
 */
public final class IncompatibleLibrariesException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private static final String NEEDED = "Balsa needs Java 25 or newer, " + PekkoVersions.RANGE
            + " for one Scala (all artifacts end in _2.13, or with balsa-pekko_3 all in _3), and the Jackson of that"
            + " Pekko or a newer one";

    /** Creates the exception with a message that says what to do. */
    @InternalApi
    public IncompatibleLibrariesException(String message) {
        super(message);
    }

    /** Creates the exception for a self-test that has failed. */
    @InternalApi
    public IncompatibleLibrariesException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Creates the exception for a missing class or method. */
    @InternalApi
    public IncompatibleLibrariesException(LinkageError misfit) {
        super(
                "libraries on the class path do not fit together. %s; found are Java %s, Pekko %s, Scala %s, Jackson %s"
                        .formatted(
                                NEEDED,
                                Runtime.version().feature(),
                                version(Version::current),
                                version(Properties::versionNumberString),
                                version(() -> PackageVersion.VERSION.toString())),
                misfit);
    }

    private static String version(Supplier<String> library) {
        try {
            return library.get();
        } catch (LinkageError missing) {
            return "of unknown version";
        }
    }
}
