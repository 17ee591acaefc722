package io.balsa.role.read;

import io.balsa.InternalApi;
import io.balsa.machine.query.PendingQuery;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.role.state.Node;
import java.time.Duration;
import java.util.Optional;

/** A client's query that counts as open until it is answered or refused, which happens exactly once. */
@InternalApi
public record QueryAwaitingIndex(Node node, ClientRequest.Query query, long arrivedAt) implements ReadAwaitingIndex {
    /** Upper bound for the maximum age of a stale query. Prevents overflow when durations are added. */
    private static final Duration LONGEST_AGE = Duration.ofDays(365);

    public QueryAwaitingIndex(Node node, ClientRequest.Query query) {
        this(node, query, node.clock().now());
    }

    @Override
    public void read(long readIndex) {
        node.workers().applierBriefly().accept(new PendingQuery(readIndex, query, arrivedAt));
    }

    /** Refuses the query. A client that accepts a state of limited age learns how old this server's state is. */
    @Override
    public void refuse() {
        node.workers().queries().answered(query);
        query.client().answer(query.hasMaxAge() ? tooOld() : rejected());
    }

    private ClientReply tooOld() {
        return new ClientReply.TooOld(
                query.request(), node.stateAge().ageMillis(node.clock().now()));
    }

    private ClientReply rejected() {
        return new ClientReply.Rejected(query.request(), Reason.NOT_LEADER, Optional.empty());
    }

    /** Answers a stale query from this server's state, or refuses it if that is too old. */
    public void readStale() {
        if (isFreshEnough(node, query)) {
            read(query.hasMaxAge() ? node.stateAge().index() : 0);
        } else {
            refuse();
        }
    }

    /** Whether the state of this server is new enough to answer this stale query. */
    public static boolean isFreshEnough(Node node, ClientRequest.Query query) {
        return !query.hasMaxAge()
                || node.stateAge()
                        .isWithin(ageOnThisClock(node, query), node.clock().now());
    }

    /** The maximum age of the query in nanoseconds of this server's clock, which may run slow. */
    static long ageOnThisClock(Node node, ClientRequest.Query query) {
        Duration longest = Duration.ofMillis(Math.max(0, Math.min(query.maxAgeMillis(), LONGEST_AGE.toMillis())));
        return node.clock().timing().onSlowestClock(longest).toNanos();
    }
}
