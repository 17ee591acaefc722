package io.balsa.peers.run;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** A group of loads. It names the systems that take them beside Balsa, or else its timing and its own options. */
public enum Suite {
    LIBRARY("floor dongting jgroups-raft sofajraft"),
    NETWORK("floor dongting jgroups-raft sofajraft"),
    HTTP("etcd"),
    LOCKS("etcd zookeeper"),
    IDLE("etcd zookeeper"),
    WATCH("etcd zookeeper"),
    FAILOVER("etcd"),
    DATA("etcd"),
    RESTART("etcd"),
    START(""),
    COLD_LIBRARY("jgroups-raft sofajraft"),
    COLD_HTTP("etcd"),
    COLD_CLIENTS("etcd"),
    COLD_WATCH("etcd"),
    PERSISTENCE("jdbc"),
    FIRST_COMMIT(Timing.of(5, 3, 60), ""),
    SYNCS(Timing.of(1, 15, 10), ""),
    OVERLOAD(Timing.of(1, 60, 30), "--way --millicores"),
    SHARD_IDLE(Timing.of(4, 10, 30), "--shards"),
    SHARD_LOAD(Timing.of(4, 4, 60), "--shards --in-flight --embedded"),
    SHARDS(Timing.of(4, 8, 40), "--shards --in-flight --nodes --millicores"),
    INTERFACES(Timing.of(3, 0.1, 30), "--rows --interfaces");

    private final String others;
    private final int turns;
    private final Duration turn;
    private final Duration warmup;
    private final String options;

    Suite(String others) {
        this(others, Timing.USUAL, "");
    }

    Suite(Timing defaults, String options) {
        this("", defaults, options);
    }

    Suite(String others, Timing defaults, String options) {
        this.others = others;
        this.turns = defaults.turns();
        this.turn = defaults.turn();
        this.warmup = defaults.warmup();
        this.options = options;
    }

    Timing defaults() {
        return new Timing(turns, turn, warmup);
    }

    /** Whether this is one of the few suites that use the option. */
    boolean owns(String option) {
        return List.of(options.split(" ", -1)).contains(option);
    }

    public List<String> systems() {
        return List.of((Subject.BALSA + " " + others).strip().split(" ", -1));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
