package io.balsa.client.delivery;

import io.balsa.InternalApi;
import io.balsa.protocol.Request;
import io.balsa.protocol.reply.ClientReply;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A request that a node passes on for a client on HTTP. That client interprets the reply. */
@InternalApi
public final class RelayedRequest extends PendingRequest {
    /** So many commands are divided at their first loss, before their client leaves this node for another one. */
    private static final int FEW = 64;

    /** How long after its own timeout a node waits for the answer to an attempt. */
    private static final long LONGEST_OVERTIME = Duration.ofMinutes(1).toNanos();

    private final Request request;
    private final long bytes;
    private final long awaitedUntil;
    private final BooleanSupplier wanted;
    private final Answer answer;
    private boolean needsLeader;

    /** Receives what {@link RequestDispatcher#onRelayed} takes. The outcome is never unknown; that is the doubt. */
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
    void confirmed(long now) {
        super.confirmed(now);
        answer.atWork();
    }

    /** A slow request outlasts this node's timeout. Its client would send it again, and it would never be answered. */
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

    /** The request may renew a short session, which must find a new leader at once. */
    @Override
    long allowance() {
        return request instanceof Request.Submit submit && submit.commands().length == 1 ? 0 : super.allowance();
    }

    /** The leader does not answer commands whose replies are too large together. */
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
