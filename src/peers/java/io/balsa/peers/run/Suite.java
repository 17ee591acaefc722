package io.balsa.peers.run;

import java.util.List;
import java.util.Locale;

/** A group of loads, and the systems that take them beside Balsa. */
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
    PERSISTENCE("jdbc");

    private final String others;

    Suite(String others) {
        this.others = others;
    }

    public List<String> systems() {
        return List.of((Subject.BALSA + " " + others).strip().split(" ", -1));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
