package io.balsa.platform.host;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.typesafe.config.ConfigFactory;
import io.balsa.InternalApi;
import io.balsa.config.ClassPath;
import io.balsa.model.EntryId;
import java.io.IOException;

/**
 * Prepares libraries on a second core while a program starts. The start of an actor system is one long chain of steps,
 * and each library needs much time at its first use.
 */
@InternalApi
public final class Preloading {
    private Preloading() {}

    /** Returns at once. Nothing depends on the result: a step that is not ready is done by the thread that needs it. */
    public static void start() {
        if (Runtime.getRuntime().availableProcessors() > 1) {
            Thread thread = new Thread(Preloading::load, "preloading");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /**
     * Prints one line if Java has refused the class archive that the script has given it. Java then has no archive at
     * all, not even its own.
     */
    public static void checkArchive() {
        String archive = System.getProperty("balsa.archive");
        if (archive != null && !System.getProperty("java.vm.info", "").contains("sharing")) {
            System.err.println("Java cannot use the class archive " + archive + ", so this start is slower: run"
                    + " bin/cds.sh, or set BALSA_ARCHIVE= if an option such as -XX:+UseZGC rules archives out");
        }
    }

    /** Must not log, because the log is not configured yet. */
    private static void load() {
        try {
            ConfigFactory.defaultReferenceUnresolved(ClassPath.loader()); // the library keeps it
            ObjectMapper mapper = new CBORMapper();
            mapper.readValue(mapper.writeValueAsBytes(EntryId.NONE), EntryId.class);
        } catch (IOException | RuntimeException | LinkageError failed) {
            // The program meets the same failure, and reports it.
        }
    }
}
