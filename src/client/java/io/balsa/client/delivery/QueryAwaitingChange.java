package io.balsa.client.delivery;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.protocol.Request;
import io.balsa.protocol.reply.ClientReply;
import java.time.Duration;
import java.util.function.Consumer;

/** A query that the leader answers when the state has changed, or after a time. It changes nothing. */
@InternalApi
public final class QueryAwaitingChange extends PendingRequest {
    private static final int MOST_DOUBLINGS = 4;

    private final byte[] query;
    private final Consistency consistency;
    private final long waitsUntil;
    private final Consumer<? super Outcome<Applied>> answer;
    private int missesInARow;

    /**
     * @param waitsUntil when the leader must answer without a change, in nanoseconds of the client's clock. Another
     *     leader that gets the query later waits for the rest of the time
     * @param timeout how long after that the client gives up
     */
    public QueryAwaitingChange(
            long waitsUntil,
            Duration timeout,
            byte[] query,
            Consistency consistency,
            Consumer<? super Outcome<Applied>> answer) {
        super(waitsUntil + timeout.toNanos());
        this.query = query;
        this.consistency = consistency;
        this.waitsUntil = waitsUntil;
        this.answer = answer;
    }

    /** Returns how long after the latest attempt the server's list must have this query, in nanoseconds. */
    long checkAfter() {
        return (LostQueryCheck.INTERVAL / 2) << Math.min(missesInARow, MOST_DOUBLINGS);
    }

    /** Records whether the server has listed this query. If not, it is sent again. */
    void onChecked(boolean listed) {
        missesInARow = listed ? 0 : missesInARow + 1;
        if (!listed) {
            markUnsent();
        }
    }

    @Override
    Request message() {
        return Request.Query.waiting(
                consistency, Duration.ofNanos(answerAfter()).toMillis(), query);
    }

    @Override
    Lane lane() {
        return Lane.WAITING_QUERY;
    }

    @Override
    long bytes() {
        return query.length;
    }

    @Override
    long answerAfter() {
        return Math.max(0, waitsUntil - sentAt());
    }

    @Override
    String tooLarge() {
        return QueryBatch.TOO_LARGE;
    }

    @Override
    boolean answered(ClientReply reply) {
        if (!(reply instanceof ClientReply.Queried queried) || queried.answers().length != 1) {
            return false;
        }
        answer.accept(new Outcome.Done<>(new Applied(queried.appliedIndex(), queried.answers()[0])));
        return true;
    }

    @Override
    void refuse(Outcome.Refusal refusal, String reason) {
        answer.accept(new Outcome.Refused<>(refusal, reason));
    }

    @Override
    void giveUp(String reason) {
        answer.accept(new Outcome.Unavailable<>(reason));
    }
}
