package io.balsa.sim.server;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import java.time.Duration;

/**
 * Settings that differ between tests and seeds. With small sizes a short log already has several segments, is read
 * back from disk, and reaches the limits.
 */
@InternalApi
public record Tuning(
        int segmentBytes,
        long tailBytes,
        int maxBatchBytes,
        int maxInFlight,
        int maxPendingBytes,
        int maxPendingReads,
        int sessions,
        Settings.Snapshots snapshots) {
    /** No snapshots. */
    private static final Settings.Snapshots NEVER = new Settings.Snapshots(
            Long.MAX_VALUE,
            1,
            Long.MAX_VALUE,
            Long.MAX_VALUE,
            0,
            0,
            2,
            64 * 1024,
            4,
            Duration.ofSeconds(1),
            Long.MAX_VALUE);

    public static final Tuning ORDINARY = new Tuning(64 * 1024, 64 * 1024, 16 * 1024, 4, 256 * 1024, 100, 16, NEVER);
    public static final Tuning TIGHT = new Tuning(4 * 1024, 1024, 512, 3, 2 * 1024, 20, 6, NEVER);
    public static final Tuning LOOSE = new Tuning(2 * 1024, 4 * 1024, 4 * 1024, 8, 64 * 1024, 100, 16, NEVER);

    /** The same with room for so many sessions, which then last a quarter of as many seconds. */
    public Tuning withSessions(int most) {
        return new Tuning(
                segmentBytes, tailBytes, maxBatchBytes, maxInFlight, maxPendingBytes, maxPendingReads, most, snapshots);
    }

    /** The same with snapshots by these limits. */
    public Tuning withSnapshots(Settings.Snapshots limits) {
        return new Tuning(
                segmentBytes,
                tailBytes,
                maxBatchBytes,
                maxInFlight,
                maxPendingBytes,
                maxPendingReads,
                sessions,
                limits);
    }
}
