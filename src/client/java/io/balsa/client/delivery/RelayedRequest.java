package io.balsa.client.delivery;

import io.balsa.InternalApi;
import io.balsa.protocol.Request;
import io.balsa.protocol.reply.ClientReply;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A request that a node passes on for a client on HTTP. That client interprets the reply. */
@InternalApi
public final class RelayedRequest extends PendingRequest {
    /**
     * A request with at most this many commands is divided when it is first lost. Waiting for a second loss would take
     * so long that its client would leave this node for another one.
     */
    private static final int FEW = 64;

    /** How long after its own timeout a node waits for the answer to an attempt. */
    private static final long LONGEST_OVERTIME = Duration.ofMinutes(1).toNanos();

    private final Request request;
    private final long bytes;
    private final long awaitedUntil;
    private final BooleanSupplier wanted;
    private final Answer answer;
    private boolean needsLeader;

    /**
     * Receives the outcome, which the client on HTTP passes to {@link RequestDispatcher#onRelayed}. The outcome itself
     * is never unknown; {@code doubt} says whether an attempt may have been applied.
     */
    @FunctionalInterface
    public interface Answer {
        void accept(Outcome<ClientReply> outcome, boolean doubt);

        /** A server has said that it is at work on the query. */
        default void atWork() {}
    }

    /**
     * @param deadline when this node gives the request up, unless an answer may still come
     * @param awaitedUntil when the client gives it up
     * @param wanted returns false when the client has gone, and repeats the request elsewhere
     */
    public RelayedRequest(
            Request request, long bytes, long deadline, long awaitedUntil, BooleanSupplier wanted, Answer answer) {
        super(deadline);
        this.request = request;
        this.bytes = bytes;
        this.awaitedUntil = awaitedUntil;
        this.wanted = wanted;
        this.answer = answer;
    }

    @Override
    Request message() {
        return request;
    }

    @Override
    boolean isQuery() {
        return request instanceof Request.Query;
    }

    @Override
    void onAtWork(long now) {
        super.onAtWork(now);
        answer.atWork();
    }

    /**
     * Returns whether this node gives the request up. A request that is still under way may outlast the node's timeout.
     * Otherwise the client would send a slow request again and again, and never get its answer.
     */
    @Override
    boolean isOver(long now) {
        boolean underWay = isAtWork(now) || (unanswered() > 0 && now - deadline() < LONGEST_OVERTIME);
        return (super.isOver(now) && !underWay) || awaitedUntil <= now || !wanted.getAsBoolean();
    }

    @Override
    long awaitedUntil() {
        return awaitedUntil;
    }

    @Override
    Lane lane() {
        return isQuery() ? Lane.ofQuery(isForAnyServer()) : Lane.of(request);
    }

    @Override
    int commands() {
        return request instanceof Request.Submit submit ? submit.commands().length : 1;
    }

    @Override
    boolean isRepeatable() {
        return !(request instanceof Request.Submit submit && submit.session() == 0);
    }

    @Override
    long callersSession() {
        return request instanceof Request.Submit submit ? submit.session() : 0;
    }

    @Override
    long bytes() {
        return bytes;
    }

    @Override
    boolean isForAnyServer() {
        return !needsLeader && request instanceof Request.Query query && query.anyServer();
    }

    @Override
    void requireLeader() {
        needsLeader = true;
    }

    @Override
    boolean mayRenewSession() {
        return request instanceof Request.Submit submit && submit.commands().length == 1;
    }

    /**
     * Has the client divide a lost batch of commands. The loss may mean that their replies are too large for one
     * message, in which case the leader sends no answer.
     */
    @Override
    boolean isDividedByItsSender() {
        return commands() > 1 && (commands() <= FEW || unanswered() > 1);
    }

    @Override
    String tooLarge() {
        return request instanceof Request.Query ? QueryBatch.TOO_LARGE : super.tooLarge();
    }

    @Override
    boolean answered(ClientReply reply) {
        answer.accept(new Outcome.Done<>(reply), mayBeApplied());
        return true;
    }

    @Override
    void refuse(Outcome.Refusal refusal, String reason) {
        answer.accept(new Outcome.Refused<>(refusal, reason), mayBeApplied());
    }

    @Override
    void giveUp(String reason) {
        answer.accept(new Outcome.Unavailable<>(reason), mayBeApplied());
    }
}
