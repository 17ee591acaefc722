package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.UnavailableException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** What a call says of itself is true, also on an interrupted thread and in a callback. */
final class TrueAnswersTest extends TwoPrograms {
    @Test
    void anInterruptedThreadSendsNothing() {
        List<Runnable> writes = List.of(
                () -> one.counter("m/k").increment(),
                () -> one.map("m").put("k", "v"),
                () -> one.map("m").putWhileAlive("k", "v"),
                () -> one.map("m").register("k", "v"),
                () -> one.transaction().put("m/k", "v").commit(),
                () -> one.lock("a").tryAcquire());
        Thread.currentThread().interrupt();

        writes.forEach(write -> assertThatThrownBy(write::run).isInstanceOf(UnavailableException.class));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(one.lock("a").tryAcquire()).isPresent();
        assertThat(one.map("m").entries()).isEmpty();
    }

    @Test
    void aWriteThatIsInterruptedAfterSendingIsUnknown() throws InterruptedException {
        cluster.holdAnswersBack();
        OtherThread<Long> writer = OtherThread.calls(one.counter("n")::increment);
        assertThat(cluster.hasApplied(1)).isTrue();

        writer.thread().interrupt();

        assertThat(writer.result())
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(one.counter("n").get()).isEqualTo(1);
    }

    @Test
    void aGrantThatComesAfterAnInterruptIsReleased() throws InterruptedException {
        cluster.holdAnswersBack();
        OtherThread<Held> waiter = OtherThread.calls(() -> one.lock("a").acquire(LONG));
        assertThat(cluster.hasApplied(1)).isTrue();

        waiter.thread().interrupt();
        assertThat(waiter.result())
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(UnavailableException.class);
        cluster.deliverAnswers();

        assertThat(other.lock("a").acquire(LONG).isHeld()).isTrue();
    }

    @Test
    void aWriteIsNotUnknownBecauseItsSessionIs() {
        cluster.leaveOpeningsUnanswered(1);
        assertThatThrownBy(() -> one.map("m").putWhileAlive("k", "v")).isInstanceOf(UnavailableException.class);
    }

    @Test
    void aBlockingCallInACallbackFailsAtOnceAndAStageWorksThere() {
        cluster.holdAnswersBack();
        CompletionStage<Long> first = one.counter("n").incrementAsync();
        CompletionStage<Long> blocking = first.thenApply(sum -> one.counter("n").increment());
        CompletionStage<Long> staged = first.thenCompose(sum -> one.counter("n").addAsync(10));

        cluster.deliverAnswers();

        assertThat(blocking)
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(IllegalStateException.class)
                .withMessageContaining("Async");
        assertThat(staged).succeedsWithin(LONG).isEqualTo(11L);
    }

    @Test
    void eachOperationHasAStage() {
        SharedMap map = one.map("m");
        assertThat(map.putAsync("a", "1")).succeedsWithin(LONG);
        assertThat(map.putAsync("b", "2", LONG)).succeedsWithin(LONG);
        assertThat(map.putWhileAliveAsync("c", "3")).succeedsWithin(LONG);
        assertThat(map.putIfAbsentAsync("a", "x")).succeedsWithin(LONG).isEqualTo(false);
        assertThat(map.replaceAsync("a", "1", "4")).succeedsWithin(LONG).isEqualTo(true);
        assertThat(map.removeAsync("b")).succeedsWithin(LONG).isEqualTo(true);
        assertThat(one.transaction().ifAbsent("m/d").put("m/d", "5").commitAsync())
                .succeedsWithin(LONG)
                .isEqualTo(true);
        assertThat(map.getAsync("a")).succeedsWithin(LONG).isEqualTo(Optional.of("4"));
        assertThat(map.entriesAsync()).succeedsWithin(LONG).isEqualTo(Map.of("a", "4", "c", "3", "d", "5"));
        assertThat(one.counter("m/d").getAsync()).succeedsWithin(LONG).isEqualTo(5L);
        assertThat(one.lock("l")
                        .tryAcquireAsync()
                        .thenCompose(held -> held.orElseThrow().closeAsync()))
                .succeedsWithin(LONG);
        assertThat(one.semaphore("l", 2).acquireAsync(2, LONG)).succeedsWithin(LONG);
        assertThat(one.election("e").leaderAsync()).succeedsWithin(LONG).isEqualTo(Optional.empty());
        assertThat(one.closeAsync()).succeedsWithin(LONG);
        assertThat(other.map("m").get("c")).isEmpty();
    }

    @Test
    void nullIsNoKeyAndNoName() {
        SharedMap map = one.map("m");
        List<Runnable> calls = List.of(
                () -> map.put(null, "v"),
                () -> map.put("k", null),
                () -> map.get(null),
                () -> map.remove(null),
                () -> map.watch(null, change -> {}),
                () -> one.map(null),
                () -> one.counter(null),
                () -> one.election(null),
                () -> one.semaphore(null, 1),
                () -> one.lock("a").acquire(LONG).onLost(null));

        calls.forEach(call -> assertThatNullPointerException().isThrownBy(call::run));
        assertThat(map.entries()).isEmpty();
    }
}
