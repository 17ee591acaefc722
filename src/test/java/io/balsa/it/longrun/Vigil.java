package io.balsa.it.longrun;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** Waits, and meanwhile runs the checks of the long run, so that it ends close to the cause of a failure. */
final class Vigil {
    private static final long PAUSE_MILLIS = 250;

    private final Duration patience;
    private final List<Runnable> checks = new ArrayList<>();

    Vigil(Duration patience) {
        this.patience = patience;
    }

    void alsoCheck(Runnable check) {
        checks.add(check);
    }

    /** Waits until nothing is missing, and returns how long that took. Fails with what is still missing. */
    Duration await(String what, Callable<List<String>> missing) throws Exception {
        long begin = System.nanoTime();
        while (true) {
            checks.forEach(Runnable::run);
            Duration waited = Duration.ofNanos(System.nanoTime() - begin);
            List<String> left = missing.call();
            if (left.isEmpty()) {
                return waited;
            }
            if (waited.compareTo(patience) > 0) {
                throw new AssertionError("has not come in " + waited.toSeconds() + " s: " + what + ": " + left);
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    void pause(Duration length) throws InterruptedException {
        for (long end = System.nanoTime() + length.toNanos(); System.nanoTime() - end < 0; ) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            checks.forEach(Runnable::run);
        }
    }
}
