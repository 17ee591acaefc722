package io.balsa.machine.query;

import io.balsa.machine.Interrupts;
import io.balsa.model.Invariant;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.FrameLimit;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;

/** The answers to the queries of one message, from the state at one index. One thread after the other may fill it. */
final class QueryAnswers {
    private final ClientRequest.Query query;
    private final long index;
    private final FrameLimit limit;
    private final byte[][] answers;
    private long bytes;
    private Optional<Throwable> failure = Optional.empty();

    QueryAnswers(ClientRequest.Query query, long index, FrameLimit limit) {
        this(query, index, limit, query.queries().length);
    }

    private QueryAnswers(ClientRequest.Query query, long index, FrameLimit limit, int count) {
        this.query = query;
        this.index = index;
        this.limit = limit;
        this.answers = new byte[count][];
    }

    /** Returns one answer that no machine has given. */
    static QueryAnswers only(byte[] answer, ClientRequest.Query query, long index, FrameLimit limit) {
        QueryAnswers one = new QueryAnswers(query, index, limit, 1);
        one.answers[0] = answer;
        one.bytes = answer.length;
        return one;
    }

    boolean hasFailed() {
        return failure.isPresent();
    }

    /** Returns whether the answers could be sent, but not now. */
    boolean mustWait(AnswersInFlight inFlight) {
        return !hasFailed() && !isTooLarge() && !inFlight.hasRoom(query.client(), bytes);
    }

    long bytes() {
        return bytes;
    }

    /** Answers some of the queries, until the answers are too large or the machine fails. */
    void fill(Predicate<byte[]> wanted, UnaryOperator<byte[]> machine) {
        try {
            for (int i = 0; i < answers.length && bytes <= limit.bytes() && failure.isEmpty(); i++) {
                fill(i, wanted, machine);
            }
        } catch (OutOfMemoryError fatal) {
            throw fatal;
        } catch (Throwable e) {
            failure = Optional.of(e);
        }
    }

    private void fill(int position, Predicate<byte[]> wanted, UnaryOperator<byte[]> machine) {
        if (wanted.test(query.queries()[position])) {
            byte[] answer = Interrupts.clearedAfter(() -> machine.apply(query.queries()[position]));
            Invariant.check(
                    answer != null, "the state machine answered null to query %s of %s", position, answers.length);
            answers[position] = answer;
            bytes += answer.length;
        }
    }

    /** Sends the answers, or why there are none. */
    void send(AnswersInFlight inFlight, Logger log) {
        if (failure.isPresent()) {
            log.warn("The state machine failed to answer a query, which is refused", failure.get());
            reject(query, Reason.REFUSED);
        } else if (isTooLarge()) {
            log.info("{} answers of {} bytes are too large to be sent: {} fit", answers.length, bytes, limit.bytes());
            reject(query, Reason.TOO_LARGE);
        } else {
            ClientReply answer = new ClientReply.Queried(query.request(), query.consistency(), index, answers);
            inFlight.send(query.client(), answer, bytes);
        }
    }

    /**
     * Returns whether the answers are too large for one message. Several answers together are limited even for a client
     * in this process, because a few bytes of queries could otherwise fill the heap. That client then sends its queries
     * one by one.
     */
    private boolean isTooLarge() {
        return !limit.allows(bytes, query.client().bulk()) || (answers.length > 1 && bytes > limit.bytes());
    }

    static void reject(ClientRequest.Query query, Reason reason) {
        query.client().answer(new ClientReply.Rejected(query.request(), reason, Optional.empty()));
    }
}
