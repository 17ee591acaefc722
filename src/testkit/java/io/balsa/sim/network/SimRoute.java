package io.balsa.sim.network;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;

/** One direction between two parties, servers or clients. */
@InternalApi
public record SimRoute(NodeId from, NodeId to) implements Comparable<SimRoute> {
    public SimRoute back() {
        return new SimRoute(to, from);
    }

    @Override
    public int compareTo(SimRoute other) {
        int first = from.compareTo(other.from);
        return first != 0 ? first : to.compareTo(other.to);
    }

    @Override
    public String toString() {
        return from + " → " + to;
    }
}
