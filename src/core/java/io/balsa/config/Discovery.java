package io.balsa.config;

import io.balsa.InternalApi;
import io.balsa.model.AddressPattern;
import io.balsa.model.NodeId;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The settings of {@code raft.discovery}: numbered nodes, of which the first ones found the cluster.
 *
 * @param pattern {@code raft.discovery.address}
 * @param first {@code raft.discovery.first}: the lowest number
 * @param count {@code raft.discovery.count}: the number of founders
 * @param allowJoin {@code raft.discovery.allow-join}: whether this server, as the leader, adds nodes that ask for it
 */
@InternalApi
public record Discovery(AddressPattern pattern, int first, int count, boolean allowJoin) {

    /** Returns the addresses of the founders by name. */
    public SortedMap<NodeId, String> founders() {
        SortedMap<NodeId, String> founders = new TreeMap<>();
        IntStream.range(first, first + count).forEach(n -> founders.put(pattern.node(n), pattern.address(n)));
        return founders;
    }

    /** Returns what {@code raft.peers} would be for a node: the founders, and the node itself. */
    public SortedMap<NodeId, String> peersOf(NodeId node) {
        SortedMap<NodeId, String> peers = founders();
        addressOf(node).ifPresent(address -> peers.put(node, address));
        return peers;
    }

    /** Returns whether the node is one of the founders. */
    public boolean isFounder(NodeId node) {
        return pattern.numberOf(node).stream().anyMatch(number -> number >= first && number < first + count);
    }

    /** Returns the address of a node; empty when it is none of the numbered nodes. */
    public Optional<String> addressOf(NodeId node) {
        return pattern.numberOf(node).stream()
                .filter(number -> number >= first)
                .mapToObj(pattern::address)
                .findFirst();
    }
}
