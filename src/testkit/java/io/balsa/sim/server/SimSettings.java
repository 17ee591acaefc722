package io.balsa.sim.server;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Makes the settings of a simulated server from the parts that differ between runs. */
@InternalApi
public record SimSettings(
        Tuning tuning,
        Settings.Timing timing,
        Settings.Membership membership,
        Settings.Replica replica,
        Settings.Store store) {
    public static final Settings.Replica REPLICA = new Settings.Replica(0, Duration.ZERO, false);
    public static final Settings.Store STORE =
            new Settings.Store(false, 1 << 20, 1 << 11, 0, 2, Duration.ZERO, Duration.ofMinutes(1));
    public static final int CATCH_UP_ROUNDS = 5;
    public static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(2);

    /** The usual size of a new table of the engine. */
    public static final long TABLE_BYTES = 1 << 12;

    /** For founders that accept the newest formats. */
    public static SimSettings usual(Tuning tuning) {
        Settings.Membership founder = new Settings.Membership(
                false, 1, CATCH_UP_ROUNDS, CATCH_UP_TIMEOUT, 4, FormatLevel.NEWEST, Optional.empty(), false);
        return new SimSettings(tuning, timing(600), founder, REPLICA, STORE);
    }

    /** Shorter timings than Balsa ships, so that more happens in a run. */
    public static Settings.Timing timing(int longestElectionTimeoutMillis) {
        return new Settings.Timing(
                Duration.ofMillis(50),
                Duration.ofMillis(300),
                Duration.ofMillis(longestElectionTimeoutMillis),
                Duration.ofMillis(300),
                Duration.ofMillis(700),
                Duration.ofSeconds(10),
                10);
    }

    public Settings of(NodeId node, Configuration peers) {
        int segment = tuning.segmentBytes();
        int sessions = tuning.sessions();
        return new Settings(
                SimEnvironment.CLUSTER,
                SimEnvironment.GROUP,
                node,
                peers,
                Path.of("/simulated", node.name()),
                timing,
                new Settings.Storage(true, segment, 4L * segment, tuning.tailBytes(), 64 * 1024, Duration.ofSeconds(1)),
                new Settings.Replication(tuning.maxBatchBytes(), tuning.maxInFlight(), 200, 32 * 1024, 48 * 1024),
                new Settings.Limits(SimEnvironment.LARGEST_COMMAND, tuning.maxPendingBytes(), tuning.maxPendingReads()),
                new Settings.Sessions(sessions, 64, Duration.ofMillis(sessions * 250L), sessions * 512L),
                tuning.snapshots(),
                new Settings.Subscriptions(8, 16 * 1024, Duration.ofSeconds(5)),
                membership,
                new Settings.Tracing(Optional.empty(), 0, 0),
                false,
                replica,
                store);
    }
}
