package io.balsa.http.waiting;

import io.balsa.InternalApi;
import io.balsa.http.handler.HttpProblem;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * How long a request waits: until its time is over, or its client has closed the connection.
 *
 * <p>The leader answers a waiting query when there is a change. This node cannot take such a query back, so a longer
 * wait consists of several queries. After a client has gone, the leader keeps the last one until its time is
 * over. The more requests wait, the longer are their queries and pauses, so that the leader gets about the same number
 * of messages.
 */
@InternalApi
public final class WaitLimit {
    /** The time of a query while few requests wait, and the longest one. */
    private static final Duration USUAL_QUERY = Duration.ofSeconds(10);

    private static final Duration LONGEST_QUERY = Duration.ofSeconds(60);
    private static final Duration QUERY_FOR_EACH = Duration.ofMillis(10);

    /** A leader with too many waiting queries answers at once. The pause keeps this node from asking all the time. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final Duration PAUSE_FOR_EACH = Duration.ofMillis(1);

    /** No other client can have a lock while its new holder has not heard of the grant, so these pauses are short. */
    private static final Duration PAUSE_FOR_GRANT = Duration.ofMillis(300);

    /** For each wait for a grant that pauses too. Together they then ask at most 5,000 times a second. */
    private static final Duration PAUSE_FOR_EACH_GRANT = Duration.ofNanos(200_000);

    /** Above so many, queries that wait are sent together: the client looks through all open ones for each sending. */
    private static final int MANY = 256;

    private static final CompletionStage<?> NOW = CompletableFuture.completedFuture(null);

    private final long end;
    private final CompletionStage<?> clientGone;
    private final Load load;
    private final boolean forGrant;

    /**
     * What the waiting requests of a node share.
     *
     * @param requests returns their number
     * @param queries counts the queries that wait at the leader, also those of clients that have gone
     * @param pausedGrants counts the waits for a lock that pause between two queries
     * @param turns for queries that the leader answers at once
     */
    public record Load(IntSupplier requests, AtomicInteger queries, AtomicInteger pausedGrants, ReadLimiter turns) {
        Load(IntSupplier requests, AtomicInteger queries, ReadLimiter turns) {
            this(requests, queries, new AtomicInteger(), turns);
        }

        public static Load none() {
            return new Load(() -> 0, new AtomicInteger(), new ReadLimiter(1, () -> false));
        }
    }

    /**
     * @param clientGone completes when the client has closed the connection
     */
    public WaitLimit(Duration wait, CompletionStage<?> clientGone, Load load) {
        this(System.nanoTime() + wait.toNanos(), clientGone, load, false);
    }

    private WaitLimit(long end, CompletionStage<?> clientGone, Load load, boolean forGrant) {
        this.end = end;
        this.clientGone = clientGone;
        this.load = load;
        this.forGrant = forGrant;
    }

    /** Returns this limit for a client that waits for a lock. Its answers are small, so its queries need no turn. */
    public WaitLimit forGrant() {
        return new WaitLimit(end, clientGone, load, true);
    }

    /**
     * Repeats a query until it has the wanted answer. While many requests wait, the first query takes its turn and does
     * not wait, because the answers for all of them may be ready.
     *
     * @param query sends the query; the leader may wait for the given time before it answers
     * @return the wanted answer, or the last one when the wait is over
     */
    public <T> CompletionStage<T> until(Predicate<T> wanted, Function<Duration, CompletionStage<T>> query) {
        Question<T> question = new Question<>(wanted, query, new CompletableFuture<>());
        if (load.requests().getAsInt() <= load.turns().atOnce()) {
            ask(question);
            askWhenGone(question);
            return question.answer();
        }
        askInTurn(question).whenComplete((result, failure) -> {
            if (left().isZero() || question.isFinal(result, failure)) {
                question.complete(result, failure);
            }
            ask(question);
            askWhenGone(question);
        });
        return question.answer();
    }

    private record Question<T>(
            Predicate<T> wanted, Function<Duration, CompletionStage<T>> query, CompletableFuture<T> answer) {

        /** Returns whether this result ends the wait early. A cluster without a leader may have one again in time. */
        boolean isFinal(T result, Throwable failure) {
            if (failure != null) {
                return !HttpProblem.of(failure).type().isPassing();
            }
            try {
                return wanted.test(result);
            } catch (HttpProblem refusal) {
                return true; // The answer is a refusal, which the caller finds when it reads the answer.
            }
        }

        void complete(T result, Throwable failure) {
            if (failure == null) {
                answer.complete(result);
            } else {
                answer.completeExceptionally(failure);
            }
        }
    }

    private <T> void ask(Question<T> question) {
        if (question.answer().isDone()) {
            return;
        }
        Duration left = left();
        long begin = System.nanoTime();
        (left.isZero() ? askInTurn(question) : askAndWait(question, left)).whenComplete((result, failure) -> {
            if (left.isZero() || question.isFinal(result, failure)) {
                question.complete(result, failure);
            } else {
                boolean early = System.nanoTime() - begin < left.toNanos() / 2;
                askAfter(early ? longPause() : PAUSE, question);
            }
        });
    }

    private <T> void askAfter(Duration pause, Question<T> question) {
        int grants = forGrant ? 1 : 0;
        load.pausedGrants().addAndGet(grants);
        Future<?> _ = TimerThread.after(pause, () -> {
            load.pausedGrants().addAndGet(-grants);
            ask(question);
        });
    }

    /** The connection outlives the question, and must not keep its answer, which may be large. */
    private <T> void askWhenGone(Question<T> question) {
        AtomicReference<Question<T>> open = new AtomicReference<>(question);
        Future<?> _ = question.answer().whenComplete((result, failure) -> open.set(null));
        clientGone.thenRun(() -> Optional.ofNullable(open.get()).ifPresent(this::ask));
    }

    private <T> CompletionStage<T> askInTurn(Question<T> question) {
        return forGrant
                ? NOW.thenCompose(now -> question.query().apply(Duration.ZERO))
                : load.turns().run(() -> question.query().apply(Duration.ZERO));
    }

    private <T> CompletionStage<T> askAndWait(Question<T> question, Duration wait) {
        load.queries().incrementAndGet();
        CompletionStage<?> start =
                load.requests().getAsInt() > MANY ? load.turns().nextBeat() : NOW;
        return start.thenCompose(now -> question.query().apply(wait))
                .whenComplete((result, failure) -> load.queries().decrementAndGet());
    }

    /** Returns the pause after a query that the leader did not keep. */
    Duration longPause() {
        Duration pause = longer(
                PAUSE, shorter(PAUSE_FOR_EACH.multipliedBy(load.requests().getAsInt()), left()));
        int pausing = load.pausedGrants().get();
        return forGrant ? shorter(pause, longer(PAUSE_FOR_GRANT, PAUSE_FOR_EACH_GRANT.multipliedBy(pausing))) : pause;
    }

    /** Returns how long the next query may wait. */
    private Duration left() {
        Duration left = Duration.ofNanos(end - System.nanoTime());
        if (left.isNegative() || clientGone.toCompletableFuture().isDone()) {
            return Duration.ZERO;
        }
        Duration query =
                longer(USUAL_QUERY, QUERY_FOR_EACH.multipliedBy(load.requests().getAsInt()));
        return shorter(left, shorter(query, LONGEST_QUERY));
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }
}
