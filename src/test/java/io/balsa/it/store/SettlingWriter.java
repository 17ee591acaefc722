package io.balsa.it.store;

import io.balsa.Applied;
import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import io.balsa.it.fixture.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Writes with the client's default timeout, and learns the outcome of every command.
 *
 * <p>A request may fail only if it overlaps an outage that the test has announced. Its command may have been applied
 * or not. The writer settles that by sending it again with the same session and sequence, for which the cluster applies
 * it at most once, and answers with the index at which it did. Any other failure is thrown.
 */
final class SettlingWriter {
    /** A session keeps the replies to all its sequences, and {@code raft.session.window} limits them. */
    private static final int COMMANDS_OF_A_SESSION = 1000;

    private final Connection connection;

    /** Counts the beginnings and ends of outages, so it is odd during one. A cold cluster begins with one. */
    private final AtomicLong changes = new AtomicLong(1);

    private final AtomicLong unknown = new AtomicLong();
    private long session;
    private long sequence = COMMANDS_OF_A_SESSION;

    /** A request, and its newest attempt. */
    private final class Request<T> {
        private final Supplier<CompletionStage<T>> sender;
        private long changesBefore;
        private CompletionStage<T> attempt;

        Request(Supplier<CompletionStage<T>> sender) {
            this.sender = sender;
            send();
        }

        private void send() {
            changesBefore = changes.get();
            attempt = sender.get();
        }

        T answer() {
            while (true) {
                try {
                    return Waiting.join(attempt);
                } catch (CompletionException failed) {
                    repeatAfter(failed);
                }
            }
        }

        private void repeatAfter(CompletionException failed) {
            boolean isUnknown = failed.getCause() instanceof OutcomeUnknownException;
            boolean isUnanswered = isUnknown || failed.getCause() instanceof UnavailableException;
            boolean inOutage = changesBefore % 2 == 1 || changes.get() != changesBefore;
            if (!isUnanswered || !inOutage || connection.isClosed()) {
                throw failed;
            }
            unknown.addAndGet(isUnknown ? 1 : 0);
            send();
        }
    }

    SettlingWriter(Connection connection) {
        this.connection = connection;
    }

    /** Announces that the test is about to take away the majority. */
    void outageBegins() {
        changes.updateAndGet(count -> count | 1);
    }

    /** From here on, each new request must be answered. */
    void outageIsOver() {
        changes.updateAndGet(count -> count + count % 2);
    }

    /** Sends all commands at once, and returns their results in the same order. For one thread only. */
    List<Applied> write(List<byte[]> commands) {
        if (sequence >= COMMANDS_OF_A_SESSION) {
            session = new Request<Long>(connection::openSession).answer();
            sequence = 0;
        }
        List<Request<Applied>> sent = new ArrayList<>();
        for (byte[] command : commands) {
            long own = ++sequence;
            sent.add(new Request<>(() -> connection.submit(session, own, command)));
        }
        return sent.stream().map(Request::answer).toList();
    }

    /** Returns how many attempts have ended with an unknown outcome. */
    long unknownOutcomes() {
        return unknown.get();
    }
}
