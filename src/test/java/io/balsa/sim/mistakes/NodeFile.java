package io.balsa.sim.mistakes;

import io.balsa.config.Discovery;
import io.balsa.model.AddressPattern;
import io.balsa.model.NodeId;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.server.SimEnvironment;
import java.util.List;

/** The configuration files that the steps of the manual leave on a node. */
enum NodeFile {
    /** The founders' {@code raft.peers}. */
    FOUNDERS,
    /** A {@code raft.peers} with only the node itself, after a restore or a recovery. */
    ALONE,
    /** {@code raft.join = on}, after {@code member add} or {@code member replace}. */
    JOIN,
    /** {@code raft.discovery} with the founders' count. */
    DISCOVERY;

    private static final AddressPattern ADDRESSES = new AddressPattern("pekko://sim@S{n}:7000/user/raft");

    /** Gives a server this file from its next start on. A server that is no founder has never had a founder's. */
    void giveTo(ClusterServer server, List<NodeId> founders) {
        if (this == DISCOVERY) {
            server.discover(new Discovery(ADDRESSES, 1, founders.size(), true), false);
        } else if (this == ALONE) {
            server.usePeers(SimEnvironment.configuration(List.of(server.id())));
        } else if (this == FOUNDERS && founders.contains(server.id())) {
            server.usePeers(SimEnvironment.configuration(founders));
        } else {
            server.join(SimEnvironment.configuration(founders));
        }
    }
}
