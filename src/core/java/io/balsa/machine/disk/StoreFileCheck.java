package io.balsa.machine.disk;

import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.context.ApplierParts;
import io.balsa.machine.context.Task;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.SnapshotStore;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Reads all files of the newest snapshot in the background, one at a time and at the rate at which snapshots are
 * written. Damage to keys that no client asks for must be found while the other members still have them, and damage to
 * the snapshot's own file while this server still has the state in memory.
 */
final class StoreFileCheck {
    /** A server that has just started has its log to apply first. */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);

    private final SnapshotStore snapshots;
    private final ApplierContext context;
    private final Task next = new Task(this::next);
    private final Duration interval;
    private final Duration afterDamage;
    private final long bytesPerSecond;
    private boolean roundEnded;

    StoreFileCheck(ApplierContext context) {
        ApplierParts parts = context.parts();
        this.snapshots = parts.snapshots().store();
        this.context = context;
        this.interval = parts.disk().settings().checkInterval();
        this.afterDamage = parts.snapshots().limits().retry();
        this.bytesPerSecond = parts.snapshots().limits().writeRate();
    }

    /** @param withFiles whether there is state on disk; a start reads only the snapshot's own file */
    void start(boolean withFiles) {
        if (!interval.isZero()) {
            context.timers().startSingleTimer(next, withFiles ? FIRST_PAUSE : interval);
        }
    }

    /** Checks the next file. A damaged one is reported. */
    private void next() {
        if (roundEnded) {
            snapshots.pool().forgetChecks();
        }
        roundEnded = false;
        context.inBackground(this::checkNextFile);
    }

    private Runnable checkNextFile() {
        try {
            OptionalLong bytes = snapshots.check().nextFile();
            return () -> pauseAfter(bytes);
        } catch (CorruptionException reported) {
            return () -> context.timers().startSingleTimer(next, afterDamage);
        }
    }

    private void pauseAfter(OptionalLong bytes) {
        roundEnded = bytes.isEmpty();
        Duration pause = roundEnded ? interval : Duration.ofMillis(1 + 1000 * bytes.getAsLong() / bytesPerSecond);
        context.timers().startSingleTimer(next, pause);
    }
}
