package io.balsa.peers.server;

import io.balsa.peers.run.Nodes;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Subject;

/** The servers of a system, and the way to its client. */
abstract class Servers extends Nodes {
    /** The name of the lock and of the watched key. */
    static final String NAME = "compare";

    static final String VALUE = "x".repeat(Plan.SIZE);

    Servers(Subject subject, int size) {
        super(subject, size);
    }

    /** A client with a connection of its own. Its methods wait for their answers. */
    interface Client {
        void acquireAndRelease() throws Exception;

        void write() throws Exception;

        /** Calls the listener whenever this client has the value of another {@link #write}. */
        void watch(Runnable listener) throws Exception;
    }

    abstract Client connect(Place place) throws Exception;

    static Servers of(Subject subject) {
        return switch (subject.system()) {
            case "etcd" -> new EtcdServers(subject);
            case "zookeeper" -> new ZooKeeperServers(subject);
            default -> new BalsaServers(subject);
        };
    }
}
