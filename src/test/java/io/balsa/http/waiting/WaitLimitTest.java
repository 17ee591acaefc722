package io.balsa.http.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.UnavailableException;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A wait consists of several queries, and ends with the wanted answer, its time, or its client. */
final class WaitLimitTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final CompletableFuture<Void> clientGone = new CompletableFuture<>();

    private final AtomicInteger requests = new AtomicInteger(1);
    private final WaitLimit.Load load =
            new WaitLimit.Load(requests::get, new AtomicInteger(), new ReadLimiter(1, () -> false));

    /** How long each query was allowed to wait. */
    private final List<Duration> waits = new CopyOnWriteArrayList<>();

    @Test
    void aQueryIsRepeatedUntilItHasTheWantedAnswer() {
        CompletionStage<Integer> third = until(LONG, CompletableFuture.completedStage(0));

        assertThat(joined(third)).isEqualTo(3);
        assertThat(waits).hasSize(3).allMatch(wait -> wait.compareTo(Duration.ofSeconds(10)) <= 0);
    }

    @Test
    void theLastAnswerIsReturnedWhenTheTimeIsOver() {
        assertThat(joined(until(Duration.ZERO, CompletableFuture.completedStage(0))))
                .isEqualTo(1);
        assertThat(waits).containsExactly(Duration.ZERO);
    }

    @Test
    void theStateIsAskedForOnceMoreWhenTheClientHasGone() {
        CompletionStage<Integer> answer = until(LONG, new CompletableFuture<>());
        assertThat(answer.toCompletableFuture()).isNotDone();

        clientGone.complete(null);

        assertThat(joined(answer)).isEqualTo(2);
        assertThat(waits).hasSize(2).endsWith(Duration.ZERO);
    }

    @Test
    void aWaitOutlivesAnElectionButNoRefusal() {
        assertThat(joined(until(LONG, CompletableFuture.failedStage(new UnavailableException("no leader")))))
                .isEqualTo(3);
        HttpProblem refusal = HttpProblem.of(ProblemType.UNSUPPORTED, "an older node");
        assertThat(until(LONG, CompletableFuture.failedStage(refusal)).toCompletableFuture())
                .isCompletedExceptionally();
    }

    @Test
    void anAnswerThatIsARefusalEndsTheWait() {
        HttpProblem refusal = HttpProblem.of(ProblemType.BAD_REQUEST, "the key is too long");

        CompletionStage<Integer> answer = new WaitLimit(LONG, clientGone, load)
                .until(
                        refused -> {
                            throw refusal;
                        },
                        time -> CompletableFuture.completedStage(7));

        assertThat(joined(answer)).isEqualTo(7);
    }

    @Test
    void oneOfManyLooksFirstAndThenAsksRarely() {
        requests.set(10_000);

        CompletionStage<Integer> answer = new WaitLimit(LONG, clientGone, load).until(count -> count > 1, time -> {
            waits.add(time);
            return CompletableFuture.completedStage(waits.size());
        });

        assertThat(joined(answer)).isEqualTo(2);
        assertThat(waits).containsExactly(Duration.ZERO, Duration.ofMinutes(1));
    }

    @Test
    void manyPauseLongerAtAFullLeaderButNotBeyondTheirTime() {
        requests.set(10_000);

        assertThat(new WaitLimit(LONG, clientGone, load).longPause()).isEqualTo(Duration.ofSeconds(10));
        assertThat(new WaitLimit(Duration.ofSeconds(1), clientGone, load).longPause())
                .isLessThanOrEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void aGrantWaitsNeitherForATurnNorThroughALongPause() {
        requests.set(10_000);
        load.turns().run(CompletableFuture::new);
        WaitLimit limit = new WaitLimit(LONG, clientGone, load).forGrant();

        assertThat(limit.until(granted -> granted, time -> CompletableFuture.completedFuture(true)))
                .isCompleted();
        assertThat(limit.longPause()).isEqualTo(Duration.ofMillis(300));
    }

    @Test
    void thousandsOfGrantsThatTheLeaderDoesNotKeepPauseLonger() {
        requests.set(10_000);
        load.pausedGrants().set(10_000);

        assertThat(new WaitLimit(LONG, clientGone, load).forGrant().longPause()).isEqualTo(Duration.ofSeconds(2));
    }

    @Test
    void aGrantIsNoLongerCountedAfterItsPause() {
        requests.set(200);

        CompletionStage<Integer> answer = new WaitLimit(LONG, clientGone, load)
                .forGrant()
                .until(count -> count == 3, time -> {
                    waits.add(time);
                    return CompletableFuture.completedStage(waits.size());
                });

        assertThat(joined(answer)).isEqualTo(3);
        assertThat(load.pausedGrants()).hasValue(0);
    }

    /** Waits for the third answer. The first query has the given result; the others are answered with their number. */
    private CompletionStage<Integer> until(Duration wait, CompletionStage<Integer> first) {
        waits.clear();
        return new WaitLimit(wait, clientGone, load).until(answer -> answer >= 3, time -> {
            waits.add(time);
            return waits.size() == 1 ? first.thenApply(zero -> 1) : CompletableFuture.completedStage(waits.size());
        });
    }

    private static int joined(CompletionStage<Integer> answer) {
        return answer.toCompletableFuture().orTimeout(1, TimeUnit.MINUTES).join();
    }
}
