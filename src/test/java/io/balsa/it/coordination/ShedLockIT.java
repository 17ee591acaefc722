package io.balsa.it.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.UnavailableException;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.shedlock.BalsaLockProvider;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.Waiting;
import io.balsa.testkit.TestCluster;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What ShedLock asks of a lock provider, with two programs. */
@Tag("light")
final class ShedLockIT {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SHORT = Duration.ofMillis(300);

    private static final TestCluster.Builder NODE =
            TestCluster.of(CountingMachine::new).nodes(1);

    private static TestCluster cluster;
    private static ExtensibleLockProvider one;
    private static ExtensibleLockProvider other;

    @BeforeAll
    static void start() {
        cluster = NODE.start();
        one = provider(cluster);
        other = provider(cluster);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aLockIsHeldUntilItIsUnlocked() {
        SimpleLock lock = locked(one, "unlocked", LONG, Duration.ZERO);
        assertThat(lock(other, "unlocked", LONG, Duration.ZERO)).isEmpty();
        assertThat(lock(one, "unlocked", LONG, Duration.ZERO))
                .as("not reentrant")
                .isEmpty();
        locked(other, "another", LONG, Duration.ZERO).unlock();

        lock.unlock();
        locked(other, "unlocked", LONG, Duration.ZERO).unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void theLockOfADeadTaskIsFreeAfterTheLongestTime() {
        assertFreeAfterShort("dead", () -> locked(one, "dead", SHORT, Duration.ZERO));
    }

    @Test
    void aShortTaskKeepsItsLockForTheShortestTime() {
        assertFreeAfterShort("short", () -> locked(one, "short", LONG, SHORT).unlock());
    }

    @Test
    void anExtensionReplacesBothTimes() {
        SimpleLock lock = locked(one, "extended", LONG, Duration.ZERO);
        SimpleLock extended = lock.extend(LONG, SHORT).orElseThrow();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> lock.extend(LONG, SHORT)).isInstanceOf(IllegalStateException.class);

        assertFreeAfterShort("extended", () -> extended.extend(SHORT, Duration.ZERO));
        assertFreeAfterShort(
                "least",
                () -> locked(one, "least", LONG, Duration.ZERO)
                        .extend(LONG, SHORT)
                        .orElseThrow()
                        .unlock());
    }

    @Test
    void aTaskThatHasLostItsLockChangesNothing() {
        lost("late").unlock();
        assertThat(lock(one, "late", LONG, Duration.ZERO)).isEmpty();
        assertThat(lost("later").extend(LONG, Duration.ZERO)).isEmpty();
        assertThat(lock(one, "later", LONG, Duration.ZERO)).isEmpty();
    }

    @Test
    void tasksOfTwoProgramsNeverRunAtTheSameTime() {
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        AtomicInteger done = new AtomicInteger();
        List<CompletableFuture<Void>> programs = new ArrayList<>();
        for (ExtensibleLockProvider provider : List.of(one, other, one, other)) {
            LockingTaskExecutor executor = new DefaultLockingTaskExecutor(provider);
            programs.add(CompletableFuture.runAsync(() -> {
                while (done.get() < 20) {
                    executor.executeWithLock(
                            (Runnable) () -> {
                                most.accumulateAndGet(running.incrementAndGet(), Math::max);
                                LockSupport.parkNanos(100_000);
                                running.decrementAndGet();
                                done.incrementAndGet();
                            },
                            configuration("tasks", LONG, Duration.ZERO));
                }
            }));
        }
        programs.forEach(Waiting::join);
        assertThat(most).hasValue(1);
    }

    /** A scheduler interrupts its tasks when it shuts down. */
    @Test
    void anInterruptedTaskGetsAndReleasesItsLock() {
        Thread.currentThread().interrupt();
        locked(one, "interrupted", LONG, Duration.ZERO).unlock();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(lock(other, "interrupted", LONG, Duration.ZERO)).isPresent();
    }

    @Test
    void aWallClockThatJumpsDoesNotShortenTheShortestTime() {
        SimpleLock lock = locked(one, "jump", LONG, LONG);
        ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofDays(1)));
        try {
            lock.unlock();
        } finally {
            ClockProvider.setClock(Clock.systemUTC());
        }

        assertThat(lock(other, "jump", LONG, Duration.ZERO)).isEmpty();
    }

    @Test
    void aClusterThatDoesNotAnswerIsNoTakenLock() {
        ExtensibleLockProvider closed;
        try (TestCluster ending = NODE.start()) {
            closed = provider(ending);
            locked(closed, "report", LONG, Duration.ZERO).unlock();
        }
        assertThatThrownBy(() -> lock(closed, "report", LONG, Duration.ZERO))
                .isInstanceOf(LockException.class)
                .hasCauseInstanceOf(UnavailableException.class);
    }

    private static ExtensibleLockProvider provider(TestCluster cluster) {
        return new BalsaLockProvider(Coordination.of(cluster.leader().raft()));
    }

    private static LockConfiguration configuration(String name, Duration most, Duration least) {
        return new LockConfiguration(ClockProvider.now(), name, most, least);
    }

    private static Optional<SimpleLock> lock(
            ExtensibleLockProvider provider, String name, Duration most, Duration least) {
        return provider.lock(configuration(name, most, least));
    }

    private static SimpleLock locked(ExtensibleLockProvider provider, String name, Duration most, Duration least) {
        return lock(provider, name, most, least).orElseThrow();
    }

    /** Returns a lock that has ended, and that the other program has by now. */
    private static SimpleLock lost(String name) {
        SimpleLock lost = locked(one, name, SHORT, Duration.ZERO);
        awaitOther(name);
        return lost;
    }

    private static void assertFreeAfterShort(String name, Runnable last) {
        long begin = System.nanoTime();
        last.run();
        awaitOther(name);
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(SHORT);
    }

    /** Waits until the other program has got the lock. */
    private static void awaitOther(String name) {
        cluster.await(
                name + " is free", () -> lock(other, name, LONG, Duration.ZERO).isPresent());
    }
}
