package io.balsa.bench;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Shows on standard error what is being done and, on a terminal, for how long. */
final class ProgressDisplay {
    private static final boolean TERMINAL = Boolean.getBoolean("bench.terminal");
    private static String phase = "";
    private static long began;

    static {
        if (TERMINAL) {
            Thread clock = new Thread(ProgressDisplay::tick, "progress");
            clock.setDaemon(true);
            clock.start();
        }
    }

    private ProgressDisplay() {}

    /** Begins another phase. */
    static synchronized void phase(String text) {
        phase = text;
        began = System.nanoTime();
        show();
    }

    /** Ends the last phase, and clears the line on a terminal. */
    static synchronized void end() {
        phase = "";
        if (TERMINAL) {
            System.err.print("\r\033[K");
        }
    }

    private static void tick() {
        while (true) {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            show();
        }
    }

    private static synchronized void show() {
        if (phase.isEmpty()) {
            return;
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
        System.err.print(TERMINAL ? "\r\033[K" + phase + "  " + seconds + " s" : phase + "\n");
        System.err.flush();
    }
}
