package io.balsa.sim;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.Settings;
import java.time.Duration;

/** The default timings of a node, from {@code reference.conf}. */
final class ShippedTimings {
    private static final Config RAFT = ConfigFactory.defaultReference().getConfig("raft");

    static final Settings.Timing TIMING = new Settings.Timing(
            RAFT.getDuration("heartbeat-interval"),
            RAFT.getDuration("election-timeout.min"),
            RAFT.getDuration("election-timeout.max"),
            RAFT.getDuration("link.hello-interval"),
            RAFT.getDuration("link.probe-interval"),
            RAFT.getDuration("link.first-word-timeout"),
            RAFT.getInt("read.clock-drift-percent"));
    static final int CATCH_UP_ROUNDS = RAFT.getInt("membership.catch-up-rounds");
    static final Duration CATCH_UP_TIMEOUT = RAFT.getDuration("membership.catch-up-timeout");

    private ShippedTimings() {}
}
