package io.balsa.role.replica;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.role.state.Node;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What the other servers have said last about their replicas, in their greetings. */
@InternalApi
public final class PeerReplicas {
    private final Node node;

    PeerReplicas(Node node) {
        this.node = node;
    }

    /**
     * Returns what a peer last said of its replica. Empty for an unknown peer, and before its first greeting.
     */
    public Optional<Hello.Replica> of(NodeId peer) {
        return node.peers().lastHello(peer).flatMap(Hello::replica);
    }

    /** The other members of the newest configuration. */
    public Stream<NodeId> otherMembers() {
        return node.configuration().members().keySet().stream().filter(member -> !member.equals(node.id()));
    }

    /** The other members that have said anything, in a map that the caller may change. */
    public SortedMap<NodeId, Hello.Replica> ofMembers() {
        SortedMap<NodeId, Hello.Replica> replicas = new TreeMap<>();
        for (NodeId member : node.configuration().members().keySet()) {
            if (!member.equals(node.id())) {
                of(member).ifPresent(replica -> replicas.put(member, replica));
            }
        }
        return replicas;
    }

    /**
     * The lowest index that another member has applied. It is 0 while a member has not named its index, and empty if
     * there is no other member.
     */
    OptionalLong leastApplied() {
        return otherMembers()
                .mapToLong(member -> of(member).map(Hello.Replica::appliedIndex).orElse(0L))
                .min();
    }
}
