package io.balsa.sim.cluster;

import io.balsa.model.Entries;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Rpc;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.network.SimRoute;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Controls which servers may be elected in a test, and how far entries get. It only withholds messages, or the last
 * entries of one, which the sender might also have left out.
 */
final class DeliveryRule implements SimNetwork.Rule {
    private final Map<SimRoute, Long> limits = new TreeMap<>();
    private Optional<NodeId> candidate = Optional.empty();

    /** Withholds what other servers than this one send as candidates or leaders, until {@link #allowAll}. */
    void allowOnly(NodeId node) {
        candidate = Optional.of(node);
    }

    void allowAll() {
        candidate = Optional.empty();
    }

    /** Withholds entries above this index on one route. */
    void limit(SimRoute route, long index) {
        limits.put(route, index);
    }

    /** Lets all entries through again. */
    void removeLimits() {
        limits.clear();
    }

    void removeLimits(NodeId from) {
        limits.keySet().removeIf(route -> route.from().equals(from));
    }

    @Override
    public Optional<Object> apply(Transmission transmission) {
        if (!(transmission.message() instanceof Rpc rpc)) {
            return Optional.of(transmission.message());
        }
        boolean leads = rpc instanceof PreVote.Request
                || rpc instanceof RequestVote.Request
                || rpc instanceof AppendEntries.Request;
        if (leads && candidate.isPresent() && !candidate.get().equals(rpc.from())) {
            return Optional.empty();
        }
        Long limit = limits.get(transmission.route());
        boolean limited = limit != null && rpc instanceof AppendEntries.Request;
        return Optional.of(limited ? shorten((AppendEntries.Request) rpc, limit) : rpc);
    }

    private static AppendEntries.Request shorten(AppendEntries.Request request, long limit) {
        Entries entries = request.entries();
        if (entries.isEmpty() || entries.last().index() <= limit) {
            return request;
        }
        Entries kept = entries.first().index() > limit ? Entries.EMPTY : entries.upTo(limit);
        return new AppendEntries.Request(
                request.sender(),
                request.term(),
                request.previous(),
                kept.toByteArray(),
                request.leaderCommit(),
                request.round(),
                request.noLease());
    }
}
