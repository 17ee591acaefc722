package io.balsa.machine;

import io.balsa.storage.CorruptionException;
import io.balsa.storage.SnapshotStore;
import java.time.Duration;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Reads all files of the newest snapshot in the background, one at a time and at the rate at which snapshots are
 * written. A start reads none of them, and damage to keys that no client asks for must be found while the other members
 * still have them.
 */
final class StoreFileCheck {
    /** A server that has just started has its log to apply first. */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);

    private final SnapshotStore snapshots;
    private final Background background;
    private final TimerScheduler<Applier.Command> timers;
    private final Duration interval;
    private final Duration afterDamage;
    private final long bytesPerSecond;
    private boolean roundEnded;

    StoreFileCheck(Applier.Parts parts, Background background, TimerScheduler<Applier.Command> timers) {
        this.snapshots = parts.snapshots().store();
        this.background = background;
        this.timers = timers;
        this.interval = parts.disk().settings().checkInterval();
        this.afterDamage = parts.snapshots().limits().retry();
        this.bytesPerSecond = parts.snapshots().limits().writeRate();
    }

    void start() {
        if (!interval.isZero()) {
            timers.startSingleTimer(Applier.Tick.STORE_CHECK, FIRST_PAUSE);
        }
    }

    /** Checks the next file. The pool reports a damaged one. */
    void next() {
        if (roundEnded) {
            snapshots.pool().forgetChecks();
        }
        roundEnded = false;
        background.run(this::checkNextFile);
    }

    private Runnable checkNextFile() {
        try {
            OptionalLong bytes = snapshots.checkNextFile();
            return () -> pauseAfter(bytes);
        } catch (CorruptionException reported) {
            return () -> timers.startSingleTimer(Applier.Tick.STORE_CHECK, afterDamage);
        }
    }

    private void pauseAfter(OptionalLong bytes) {
        roundEnded = bytes.isEmpty();
        Duration pause = roundEnded ? interval : Duration.ofMillis(1 + 1000 * bytes.getAsLong() / bytesPerSecond);
        timers.startSingleTimer(Applier.Tick.STORE_CHECK, pause);
    }
}
