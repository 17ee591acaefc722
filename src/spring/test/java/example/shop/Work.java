package example.shop;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Notes in a file of all instances when a job begins and ends: {@code begin report TICK NODE}. */
final class Work {
    private static final long TICK_MILLIS = 5000;

    /** A timer may fire this much before its time by the wall clock. */
    private static final long EARLY_MILLIS = 100;

    private static final long WORK_MILLIS = 300;

    private Work() {}

    static void report(long tick) {
        run("report " + tick);
    }

    static void cleanUp() {
        run("cleanup " + (System.currentTimeMillis() + EARLY_MILLIS) / TICK_MILLIS);
    }

    private static void run(String job) {
        try {
            note("begin " + job);
            Thread.sleep(WORK_MILLIS);
            note("end " + job);
        } catch (IOException | InterruptedException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private static void note(String what) throws IOException {
        String line = what + " " + System.getenv("RAFT_NODE_ID") + "\n";
        Files.writeString(Path.of("runs.txt"), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
