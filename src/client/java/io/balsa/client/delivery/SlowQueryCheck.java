package io.balsa.client.delivery;

import io.balsa.client.delivery.OpenQuestions.Question;
import io.balsa.client.link.Endpoint;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.WaitingListReply;
import java.time.Duration;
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

    private final InFlightRequests inFlight;
    private final OpenQuestions open = new OpenQuestions();
    private long askedAt = Long.MIN_VALUE;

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
            open.add(new Question(inFlight.askForQueriesAtWork(server, target), server, now));
        }
    }

    /** Gives the queries in a list more time. Ignores replies to other requests. */
    void onReply(ClientReply reply, long now) {
        open.answeredBy(reply, now)
                .ifPresent(question ->
                        WaitingListReply.in(reply).ifPresent(listed -> confirm(question.server(), listed, now)));
    }

    private void confirm(Endpoint server, Set<Long> listed, long now) {
        inFlight.select(pending -> pending.isQuery()
                        && pending.isWith(server)
                        && pending.requests().stream().anyMatch(listed::contains))
                .forEach(pending -> pending.onAtWork(now));
    }
}
