package io.balsa.client.delivery;

import io.balsa.InternalApi;
import io.balsa.client.link.Endpoint;
import io.balsa.protocol.Request;
import io.balsa.protocol.reply.ClientReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A request that is repeated until it is answered or its time is up, possibly to several servers.
 *
 * <p>It records whether any attempt may have been applied. Only if the servers rejected every attempt can the client
 * report that the request was not carried out.
 */
@InternalApi
public abstract class PendingRequest {
    /**
     * An attempt counts as lost after this time without an answer, even if its server answers others. The time doubles
     * with each attempt that has no answer.
     */
    private static final long LOST = Duration.ofSeconds(1).toNanos();

    private static final int MOST_DOUBLINGS = 4;

    private final long deadline;
    private final List<Long> requests = new ArrayList<>(1);
    private Optional<Endpoint> server = Optional.empty();
    private boolean waiting = true;
    private Runnable onUnsent = () -> {};
    private boolean doubtful;
    private int unanswered;
    private long sentAt;

    /** When the latest attempt was sent, or when its server last said that it is working on it. */
    private long confirmedAt;

    PendingRequest(long deadline) {
        this.deadline = deadline;
    }

    /** Creates the content of the next attempt. */
    abstract Request message();

    /** Returns the approximate size of the message. */
    abstract long bytes();

    abstract Lane lane();

    /** Returns the session of a command that a caller has numbered itself, otherwise 0. */
    long callersSession() {
        return 0;
    }

    /** Returns the session of a request's commands, otherwise 0. */
    long session() {
        return callersSession();
    }

    /** Returns the sequence of the first command, otherwise 0. */
    long firstSequence() {
        return message() instanceof Request.Submit submit ? submit.firstSequence() : 0;
    }

    /** Returns whether the cluster would refuse the request until earlier commands are answered. */
    boolean isTooEarly() {
        return false;
    }

    /**
     * Returns whether the request goes back to its caller when a server is busy. That is so for a command that waits
     * for earlier ones of the caller's session: only the caller can send those again, or say that it has given them up.
     */
    final boolean returnsWhenBusy() {
        return callersSession() != 0
                && lane() == Lane.COMMAND
                && message() instanceof Request.Submit submit
                && submit.inOrder()
                && submit.firstUnacknowledged() < submit.firstSequence();
    }

    /**
     * Returns whether sending the request again is harmless. It is not for a command without a session, because the
     * cluster applies every copy of that.
     */
    boolean isRepeatable() {
        return true;
    }

    /** Returns whether another attempt may be sent. If not, the request only waits for its answer. */
    final boolean mayBeSent() {
        return isRepeatable() || !mayBeApplied();
    }

    /** Returns the number of commands in the message; 1 for another request. */
    int commands() {
        return 1;
    }

    /** Returns whether any server may answer, not only the leader. */
    boolean isForAnyServer() {
        return false;
    }

    /** Called when a server that is not the leader could not answer. */
    void requireLeader() {}

    /** Returns how long after the latest attempt the server may take before it answers, in nanoseconds. */
    long answerAfter() {
        return 0;
    }

    /**
     * Handles an answer other than a rejection.
     *
     * @return false if the reply does not fit this request
     */
    abstract boolean answered(ClientReply reply);

    abstract void refuse(Outcome.Refusal refusal, String reason);

    /**
     * Ends the request without an answer. The outcome is unavailable if no attempt can have been applied, otherwise
     * unknown.
     */
    abstract void giveUp(String reason);

    /** Divides the request into smaller ones, which replace it; none if it cannot be divided. */
    List<PendingRequest> split() {
        return List.of();
    }

    /**
     * Returns whether this request is refused as too large when it is lost. That is so for a relayed request, which
     * only the client that sent it can divide.
     */
    boolean isDividedByItsSender() {
        return false;
    }

    final void whenUnsent(Runnable listener) {
        onUnsent = listener;
    }

    final long deadline() {
        return deadline;
    }

    /** Returns until when the caller waits for the answer. */
    long awaitedUntil() {
        return deadline;
    }

    /**
     * Returns whether the client gives the request up: its time is over, or it can neither be sent again nor be
     * answered.
     */
    boolean isOver(long now) {
        return deadline <= now || (!mayBeSent() && unanswered == 0);
    }

    final boolean isWaiting() {
        return waiting;
    }

    /** Returns whether an attempt may have been applied, or may still be. */
    final boolean mayBeApplied() {
        return doubtful || unanswered > 0;
    }

    final int attempts() {
        return requests.size();
    }

    /** Returns how many attempts have had no answer at all. */
    final int unanswered() {
        return unanswered;
    }

    final List<Long> requests() {
        return requests;
    }

    final boolean isWith(Endpoint endpoint) {
        return !waiting && server.isPresent() && server.get().equals(endpoint);
    }

    final long sentAt() {
        return sentAt;
    }

    final void sent(long request, Endpoint endpoint, long now) {
        requests.add(request);
        server = Optional.of(endpoint);
        waiting = false;
        unanswered++;
        sentAt = now;
        confirmedAt = now;
    }

    /** Returns whether this is a query that a server answers as soon as it can, which may take long. */
    boolean isQuery() {
        return false;
    }

    final Endpoint server() {
        return server.orElseThrow();
    }

    /** Records that the server has said that it is working on the request. */
    void onAtWork(long now) {
        confirmedAt = now;
    }

    /** Returns whether the request is in flight, and its server has said nothing about it for this many nanoseconds. */
    final boolean isUnconfirmedFor(long nanos, long now) {
        return !waiting && now - confirmedAt >= nanos;
    }

    /** Returns whether the server has recently said that it is working on the request. */
    final boolean isAtWork(long now) {
        return !waiting && confirmedAt != sentAt && now - confirmedAt < 2 * LOST;
    }

    /** Returns the text for a request that the servers reject as too large. */
    String tooLarge() {
        return "larger than the servers' raft.max-command-size";
    }

    /**
     * Records the answer to an attempt. {@code doubt} is true for a rejection after which the attempt may still be
     * applied.
     */
    final void close(boolean doubt) {
        unanswered--;
        doubtful |= doubt;
    }

    /** Records an answer that does not fit the request, so that its outcome is unknown. */
    final void markDoubtful() {
        doubtful = true;
    }

    /** Returns whether it was sent to a server in this actor system, where no message is lost. */
    final boolean isLocal() {
        return server.map(Endpoint::isLocal).orElse(false);
    }

    /** Marks the request to be sent again. Earlier attempts may still be answered. */
    final void markUnsent() {
        waiting = true;
        onUnsent.run();
    }

    /** Takes over the doubt of the request that this one was a part of: if that may have been applied, so may this. */
    final void copyDoubtFrom(PendingRequest whole) {
        doubtful = whole.mayBeApplied();
    }

    /** Returns whether the request may renew a short session, and so must find a new leader as soon as possible. */
    boolean mayRenewSession() {
        return false;
    }

    /**
     * Returns the {@link Endpoint#allowance} for the latest attempt, shortened so that there is time left to try
     * another server.
     */
    final long allowance() {
        long full = mayRenewSession() ? server().allowanceForDelay() : server().allowance();
        return Math.max(0, Math.min(full, (deadline - sentAt) / 5));
    }

    /**
     * Returns the {@link Endpoint#patience} for the latest attempt, shortened so that there is time left for another
     * attempt.
     */
    final long patience() {
        return Math.max(allowance(), Math.min(server.orElseThrow().patience(), (awaitedUntil() - sentAt) / 2));
    }

    /** Returns whether the latest attempt counts as lost. */
    final boolean isLost(long now) {
        int doublings = Math.max(0, Math.min(unanswered - 1, MOST_DOUBLINGS));
        return !waiting
                && server.orElseThrow().losesMessages()
                && now - confirmedAt - answerAfter() - patience() >= LOST << doublings;
    }
}
