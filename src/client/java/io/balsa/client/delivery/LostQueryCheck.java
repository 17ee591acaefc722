package io.balsa.client.delivery;

import io.balsa.client.delivery.OpenQuestions.Question;
import io.balsa.client.link.Endpoint;
import io.balsa.client.link.Endpoints;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.WaitingListReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds queries that wait for a change and were lost, or whose answers were lost. No timeout can find them, because a
 * long silence is normal for such a query. Instead the client asks the server for its {@code WaitingList}, with one
 * message for any number of queries.
 */
final class LostQueryCheck {
    /**
     * The time between two checks. A program whose grant of a lock was lost learns of the grant within this time, so it
     * is half the shortest time to live of a session.
     */
    static final long INTERVAL = Duration.ofMillis(500).toNanos();

    private final Endpoints<?> endpoints;
    private final InFlightRequests inFlight;
    private final OpenQuestions open = new OpenQuestions();
    private Optional<Question> last = Optional.empty();

    LostQueryCheck(Endpoints<?> endpoints, InFlightRequests inFlight) {
        this.endpoints = endpoints;
        this.inFlight = inFlight;
    }

    /** Asks a server for its list, if that is due. */
    void askIfDue(Endpoint server, Target target, long now) {
        boolean recent =
                last.filter(question -> now - question.sentAt() < INTERVAL).isPresent();
        if (recent || waitingAt(server, now).isEmpty()) {
            return;
        }
        last = Optional.of(new Question(inFlight.askForWaitingList(server, target), server, now));
        open.add(last.get());
    }

    /**
     * Handles a server's list of waiting queries. Queries that the list lacks are sent again, and so are all queries at
     * a server that no longer leads. Ignores replies to other requests.
     */
    void onReply(ClientReply reply, long now) {
        open.answeredBy(reply, now).ifPresent(question -> {
            WaitingListReply.in(reply).ifPresent(waiting -> repeatMissing(question, waiting));
            leaveIfDeposed(question, reply, now);
        });
    }

    /**
     * Moves all waiting queries away from a server that no longer leads. Its refusals of them may have been lost.
     */
    private void leaveIfDeposed(Question question, ClientReply reply, long now) {
        if (reply instanceof ClientReply.Rejected rejected && rejected.reason() == ClientReply.Reason.NOT_LEADER) {
            waitingAt(question.server(), question.sentAt()).forEach(PendingRequest::markUnsent);
            endpoints.leadershipDenied(question.server(), rejected.leader(), now);
        }
    }

    private void repeatMissing(Question question, Set<Long> waiting) {
        for (PendingRequest pending : waitingAt(question.server(), question.sentAt())) {
            ((QueryAwaitingChange) pending)
                    .onChecked(pending.requests().stream().anyMatch(waiting::contains));
        }
    }

    /**
     * Returns the queries that the server should have had at a time. Large messages take another connection and may
     * be overtaken, so a query must have been under way for a while, and for longer after each loss in a row.
     */
    private List<PendingRequest> waitingAt(Endpoint server, long time) {
        return inFlight.select(pending -> pending instanceof QueryAwaitingChange query
                && pending.isWith(server)
                && time - pending.sentAt() >= query.checkAfter());
    }
}
