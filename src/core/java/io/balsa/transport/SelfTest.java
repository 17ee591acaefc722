package io.balsa.transport;

import io.balsa.InternalApi;
import io.balsa.config.system.IncompatibleLibrariesException;
import io.balsa.platform.PekkoVersions;
import java.util.function.BooleanSupplier;
import org.apache.pekko.Version;

/** Runs the test of a protection that depends on internals of Pekko, so that it is never lost in silence. */
@InternalApi
public final class SelfTest {

    private SelfTest() {}

    /**
     * @param protection completes "Balsa cannot …"
     * @param test returns whether the protection works
     * @throws IncompatibleLibrariesException when the test returns false or throws
     */
    public static void require(String protection, BooleanSupplier test) {
        require(protection, test, "");
    }

    /**
     * @param wayOut is appended to the message, and says how to run without the protection
     */
    public static void require(String protection, BooleanSupplier test, String wayOut) {
        Throwable cause = null;
        try {
            if (test.getAsBoolean()) {
                return;
            }
        } catch (RuntimeException | LinkageError failure) {
            cause = failure;
        }
        throw new IncompatibleLibrariesException(failed(protection) + wayOut, cause);
    }

    private static String failed(String protection) {
        return "a self-test has failed: Balsa cannot " + protection + ". It uses internals of Pekko for this, which do"
                + " not work as expected in Pekko " + Version.current()
                + " with this configuration. Use one version of " + PekkoVersions.RANGE
                + " for all artifacts of Pekko, and do not replace the mailboxes of its streams";
    }
}
