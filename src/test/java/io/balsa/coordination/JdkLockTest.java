package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.UnavailableException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;

/** The contract of {@link Lock}. */
final class JdkLockTest extends TwoPrograms {
    @Test
    void allObjectsOfANameAreOneLockWhoseOwnerIsAThread() throws InterruptedException {
        assertThat(lock(one).tryLock(Long.MAX_VALUE, TimeUnit.DAYS)).isTrue();
        assertThat(lock(one).tryLock(-1, TimeUnit.SECONDS)).isTrue();
        assertThat(lock(other).tryLock()).as("another Coordination").isFalse();
        assertThat(OtherThread.calls(lock(one)::tryLock).result())
                .succeedsWithin(LONG)
                .isEqualTo(false);

        lock(one).unlock();
        assertThat(other.lock("a").tryAcquire()).isEmpty();
        lock(one).unlock();

        assertThat(other.lock("a").acquire(LONG).isHeld()).isTrue();
        assertThatThrownBy(lock(one)::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void afterALossNoInnerCallSucceedsUntilTheOuterBlockIsLeft() {
        Lock lock = lock(one);
        assertThat(List.of(lock.tryLock(), lock.tryLock())).containsOnly(true);
        SessionLoss.cause(cluster, one);

        assertThatThrownBy(lock::lock)
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContaining("has lost a");
        assertThatThrownBy(lock::tryLock).isInstanceOf(IllegalMonitorStateException.class);
        assertThatThrownBy(lock::unlock).hasMessageContaining("the session has ended");
        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(IllegalMonitorStateException.class);
        assertThatThrownBy(lock::unlock).hasMessageContaining("the session has ended");

        assertThat(lock.tryLock()).isTrue();
    }

    @Test
    void anInterruptedThreadLocksAndUnlocksAndStaysInterrupted() {
        Thread.currentThread().interrupt();

        assertThat(lock(one).tryLock()).isTrue();
        lock(one).unlock();
        lock(one).lock();
        try {
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
        } finally {
            lock(one).unlock();
        }

        assertThat(Thread.interrupted()).isTrue();
        assertThat(other.lock("a").acquire(LONG).isHeld()).isTrue();
    }

    @Test
    void theInterruptibleCallsThrowAndClearTheInterruptAlsoForTheHolder() {
        Lock lock = lock(one);
        assertThat(lock.tryLock()).isTrue();

        Thread.currentThread().interrupt();
        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> lock.tryLock(0, TimeUnit.SECONDS)).isInstanceOf(InterruptedException.class);

        lock.unlock();
        assertThat(other.lock("a").acquire(LONG).isHeld()).isTrue();
    }

    @Test
    void anInterruptDoesNotCostLockItsPlaceInTheQueue() throws InterruptedException {
        Held held = other.lock("a").acquire(LONG);
        OtherThread<Boolean> first = OtherThread.calls(() -> {
            lock(one).lock();
            return Thread.interrupted();
        });
        assertThat(cluster.isAsked(1)).isTrue();
        CompletionStage<Held> second = other.lock("a").acquireAsync(LONG);
        assertThat(cluster.isAsked(1)).isTrue();

        first.thread().interrupt();
        held.close();

        assertThat(first.result()).succeedsWithin(LONG).isEqualTo(true);
        assertThat(second).isNotDone();
    }

    @Test
    void aShortTryAnswersForAFreeAndForATakenLock() throws InterruptedException {
        assertThat(lock(one).tryLock(1, TimeUnit.NANOSECONDS)).isTrue();
        assertThat(lock(other).tryLock(1, TimeUnit.NANOSECONDS)).isFalse();
    }

    @Test
    void lockWaitsThroughAnOutageAndTryLockAnswersFalse() {
        cluster.leaveOpeningsUnanswered(3);

        assertThat(lock(one).tryLock()).isFalse();
        lock(one).lock();

        assertThat(other.lock("a").tryAcquire()).isEmpty();
    }

    @Test
    void aClosedCoordinationIsNoTakenLock() {
        one.close();

        assertThatThrownBy(lock(one)::tryLock).isInstanceOf(UnavailableException.class);
        assertThatThrownBy(lock(one)::lock).isInstanceOf(UnavailableException.class);
    }

    private static Lock lock(Coordination program) {
        return program.lock("a").asLock();
    }
}
