package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.InMemoryMachines;
import io.balsa.client.UnavailableException;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Threads that wait for a lock or for permits: until they are granted, the time is over, or the client is closed. */
final class WaitingForPermitsTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(300);

    private final InMemoryMachines cluster = new InMemoryMachines(KIT);
    private final Coordination one = Coordination.of(cluster.connection());
    private final Coordination other = Coordination.of(cluster.connection());

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    @Test
    void aThreadWaitsOnWhenTheLeaderLetsNoQueryWait() throws InterruptedException {
        cluster.letNoneWait();
        Held held = one.lock("a").acquire(LONG);
        CompletableFuture<Held> waiting =
                CompletableFuture.supplyAsync(() -> other.lock("a").acquire(LONG));
        assertThat(cluster.isAsked(2)).as("it asks again").isTrue();
        assertThat(waiting).isNotDone();

        held.close();

        assertThat(waiting)
                .succeedsWithin(LONG)
                .satisfies(next -> assertThat(next.fence()).isGreaterThan(held.fence()));
    }

    @Test
    void aThreadThatWaitsInVainLeavesTheQueue() {
        cluster.letNoneWait();
        Held held = one.lock("a").acquire(LONG);
        assertThatThrownBy(() -> other.lock("a").acquire(SHORT)).isInstanceOf(TakenException.class);

        held.close();

        assertThat(one.lock("a").acquire(LONG).isHeld()).isTrue();
    }

    /** This cluster never answers a query that waits in vain. */
    @Test
    void aShortWaitNeedsNoSecondAnswerToKnowThatTheLockIsTaken() {
        one.lock("a").acquire(LONG);

        assertThatThrownBy(() -> one.lock("a").acquire(SHORT)).isInstanceOf(TakenException.class);
    }

    @Test
    void aLongWaitWithoutASecondAnswerDoesNotSayTaken() {
        one.lock("a").acquire(LONG);

        assertThatThrownBy(() -> one.lock("a").acquire(Duration.ofSeconds(2))).isInstanceOf(UnavailableException.class);
    }

    @Test
    void withoutASessionTheLockIsCertainlyNotAcquired() {
        cluster.leaveOpeningsUnanswered(1);

        assertThatThrownBy(() -> one.lock("a").acquire(LONG))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("no server answers");
        assertThat(one.lock("a").acquire(LONG).isHeld()).as("the next attempt").isTrue();
    }

    @Test
    void aWaiterThatLosesItsSessionInAnOutageWaitsOn() throws InterruptedException {
        other.lock("b").acquire(LONG); // the older session ends first, so the holder's end grants it nothing
        one.lock("a").acquire(LONG);
        CompletionStage<Held> waiting = other.lock("a").acquireAsync(LONG);
        assertThat(cluster.isAsked(1)).isTrue();

        cluster.leaveOpeningsUnanswered(2);
        cluster.endSessions();

        assertThat(waiting).succeedsWithin(LONG).matches(Held::isHeld);
    }

    /** When the answer with the grant is lost, the lock stays unused until the query is over. */
    @Test
    void aThreadAsksAgainWithinAThirdOfItsTimeToLive() throws InterruptedException {
        Held held = one.lock("a").acquire(LONG);
        CompletableFuture<Held> waiting =
                CompletableFuture.supplyAsync(() -> other.lock("a").acquire(LONG));
        assertThat(cluster.isAsked(1)).isTrue();

        assertThat(cluster.lastWait()).isLessThanOrEqualTo(Coordination.TIME_TO_LIVE.dividedBy(3));
        held.close();
        assertThat(waiting).succeedsWithin(LONG);
    }

    /** Such threads would keep a process from ending. */
    @Test
    void closingTheClientEndsTheWaitForALock() throws InterruptedException {
        one.lock("a").acquire(LONG);
        Lock lock = other.lock("a").asLock();
        CompletableFuture<Void> waiting = CompletableFuture.runAsync(lock::lock);
        assertThat(cluster.isAsked(1)).isTrue();

        cluster.connection().close();

        assertThat(waiting)
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(UnavailableException.class);
    }

    @Test
    void anyTimeIsAllowed() {
        one.lock("a").acquire(Duration.ofSeconds(Long.MAX_VALUE));
        one.lock("b").acquire(Duration.ofSeconds(Long.MIN_VALUE));

        assertThatThrownBy(() -> other.lock("a").acquire(Duration.ZERO)).isInstanceOf(TakenException.class);
    }

    @Test
    void aWaitShorterThanARoundTripGetsAFreeLock() throws InterruptedException {
        cluster.holdAnswersBack();
        CompletionStage<Held> asked = one.lock("a").acquireAsync(Duration.ofNanos(1));
        assertThat(cluster.hasApplied(1)).isTrue();
        assertThat(TimerThread.pause(Duration.ofMillis(1)))
                .as("the wait is over")
                .succeedsWithin(LONG);

        cluster.deliverAnswers();

        assertThat(asked).succeedsWithin(LONG).matches(Held::isHeld);
    }

    @Test
    void takenIsNotSaidBeforeTheTimeIsOver() {
        cluster.letNoneWait();
        one.lock("a").acquire(LONG);
        long begin = System.nanoTime();

        assertThatThrownBy(() -> other.lock("a").acquire(SHORT)).isInstanceOf(TakenException.class);

        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(SHORT);
    }

    @Test
    void aProgramThatCancelsItsStageLeavesTheQueue() throws InterruptedException {
        Held held = one.lock("a").acquire(LONG);
        CompletableFuture<Held> waiting = other.lock("a").acquireAsync(LONG).toCompletableFuture();
        assertThat(cluster.isAsked(1)).isTrue();

        waiting.cancel(false);
        held.close();

        assertThat(one.lock("a").acquire(LONG).isHeld()).isTrue();
    }

    @Test
    void aWaiterWhoseSessionIsLostWaitsOnWithAnother() throws InterruptedException {
        one.lock("a").acquire(LONG);
        CompletionStage<Held> waiting = other.lock("a").acquireAsync(LONG);
        assertThat(cluster.isAsked(1)).isTrue();

        cluster.endSessions();

        assertThat(waiting).succeedsWithin(LONG);
    }

    @Test
    void aLostLockIsSaidToBeLost() throws InterruptedException {
        CompletableFuture<String> lost = new CompletableFuture<>();
        Held held = one.lock("a").acquire(LONG).onLost(lost::complete);
        Lock lock = one.lock("b").asLock();
        lock.lock();
        SessionLoss.cause(cluster, one);

        assertThat(lost).succeedsWithin(LONG);
        assertThat(held.isHeld()).isFalse();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void badInputIsRefusedWhereItIsGiven() {
        assertThatThrownBy(() -> one.lock("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> one.semaphore("s", 2).tryAcquire(3)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Coordination.of(cluster.connection(), Duration.ofMillis(999)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least one second");
        assertThatThrownBy(() -> one.transaction().put("k", "v", Duration.ZERO))
                .as("it would end with the session of the client")
                .isInstanceOf(IllegalArgumentException.class);
        Transaction large = one.transaction();
        for (int i = 0; i <= 1000; i++) {
            large.put("k" + i, "v");
        }
        assertThatThrownBy(large::commit)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("1001 writes");
    }
}
