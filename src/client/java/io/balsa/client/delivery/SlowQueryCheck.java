package io.balsa.client.delivery;

import io.balsa.client.link.Endpoint;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.WaitingListReply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/**
 * Keeps a slow query from counting as lost. Each repetition of a long scan would occupy another reader of the
 * server. So the client first asks for the server's {@code WaitingList}, which has the queries that are being answered.
 */
final class SlowQueryCheck {
    /** Half the time after which an attempt counts as lost. */
    private static final long SLOW = Duration.ofMillis(500).toNanos();

    /** A question is repeated after this time. */
    private static final long INTERVAL = SLOW / 2;

    /** How many questions may be unanswered. The oldest one is forgotten then. */
    private static final int MOST_OPEN = 8;

    private final InFlightRequests inFlight;
    private final Deque<Question> open = new ArrayDeque<>();
    private long askedAt = Long.MIN_VALUE;

    private record Question(long request, Endpoint server) {}

    SlowQueryCheck(InFlightRequests inFlight) {
        this.inFlight = inFlight;
    }

    /** Asks each server that has a slow query for its list, if that is due. */
    void askIfDue(Target target, long now) {
        if (askedAt > now - INTERVAL) {
            return;
        }
        List<PendingRequest> slow =
                inFlight.select(pending -> pending.isQuery() && pending.isUnconfirmedFor(SLOW, now));
        for (Endpoint server : slow.stream()
                .map(PendingRequest::server)
                .filter(Endpoint::losesMessages)
                .distinct()
                .toList()) {
            askedAt = now;
            open.addLast(new Question(inFlight.askForQueriesAtWork(server, target), server));
            if (open.size() > MOST_OPEN) {
                open.removeFirst();
            }
        }
    }

    /** Gives the queries in a list more time. Ignores replies to other requests. */
    void onReply(ClientReply reply, long now) {
        for (Question question : open) {
            if (question.request() == reply.request()) {
                open.remove(question);
                question.server().onHeard(now);
                WaitingListReply.in(reply).ifPresent(listed -> confirm(question.server(), listed, now));
                return;
            }
        }
    }

    private void confirm(Endpoint server, Set<Long> listed, long now) {
        inFlight.select(pending -> pending.isQuery()
                        && pending.isWith(server)
                        && pending.requests().stream().anyMatch(listed::contains))
                .forEach(pending -> pending.onAtWork(now));
    }
}
