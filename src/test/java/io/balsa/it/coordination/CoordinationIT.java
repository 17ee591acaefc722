package io.balsa.it.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.coordination.Candidacy;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.coordination.SharedMap;
import io.balsa.coordination.TakenException;
import io.balsa.coordination.Watch;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What programs share through a cluster, each program as a client of another node. */
final class CoordinationIT {
    private static final Duration SOON = Duration.ofSeconds(3);
    private static final Duration LONG = Duration.ofSeconds(30);

    private static TestCluster cluster;
    private static Coordination one;
    private static Coordination other;

    @BeforeAll
    static void start() {
        cluster = TestCluster.of(CountingMachine::new)
                .setting("raft.client.timeout", "1 m")
                .start();
        one = Coordination.of(cluster.nodes().get(0).raft());
        other = Coordination.of(cluster.nodes().get(1).raft(), Duration.ofSeconds(6));
    }

    @AfterAll
    static void stop() {
        one.close();
        other.close();
        cluster.close();
    }

    @Test
    void aLockHasOneHolderAndRisingFences() {
        long fence;
        try (Held held = one.lock("invoice").acquire(LONG)) {
            fence = held.fence();
            assertThat(held.isHeld()).isTrue();
            assertThat(other.lock("invoice").tryAcquire()).isEmpty();
            assertThat(one.lock("invoice").tryAcquire()).as("not reentrant").isEmpty();
            assertThatThrownBy(() -> other.lock("invoice").acquire(SOON)).isInstanceOf(TakenException.class);
        }
        try (Held next = other.lock("invoice").acquire(LONG)) {
            assertThat(next.fence()).isGreaterThan(fence);
        }
    }

    @Test
    void theNextInTheQueueGetsTheLockOfAProgramThatEnds() throws InterruptedException {
        Coordination ending = Coordination.of(cluster.nodes().get(2).raft());
        BlockingQueue<String> lost = new LinkedBlockingQueue<>();
        Held held = ending.lock("backup").acquire(LONG).onLost(lost::add);
        BlockingQueue<Long> next = new LinkedBlockingQueue<>();
        Thread waiting = new Thread(() -> {
            try (Held after = other.lock("backup").acquire(LONG)) {
                next.add(after.fence());
            }
        });
        waiting.start();
        ending.close();

        assertThat(lost.poll(30, TimeUnit.SECONDS)).isNotNull();
        assertThat(next.poll(30, TimeUnit.SECONDS)).isGreaterThan(held.fence());
        assertThat(held.isHeld()).isFalse();
        waiting.join(30_000);
    }

    @Test
    void anElectionHasOneLeaderAndAFollower() throws InterruptedException {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        Candidacy first = one.election("scheduler")
                .join("node-1", term -> events.add("first"), lost -> events.add("first ended"));
        assertThat(events.poll(30, TimeUnit.SECONDS)).isEqualTo("first");
        assertThat(other.election("scheduler").leader().orElseThrow().candidate())
                .isEqualTo("node-1");
        Candidacy second = other.election("scheduler")
                .join("node-2", term -> events.add("second"), lost -> events.add("second ended"));
        first.close();
        assertThat(events.poll(30, TimeUnit.SECONDS)).isEqualTo("first ended");
        assertThat(events.poll(30, TimeUnit.SECONDS)).isEqualTo("second");
        second.close();
        assertThat(events.poll(30, TimeUnit.SECONDS)).isEqualTo("second ended");
        assertThat(other.election("scheduler").leader()).isEmpty();
    }

    @Test
    void aWatchSeesEachChangeOnceAndInOrder() {
        SharedMap flags = one.map("flags");
        flags.put("beta", "0");
        List<String> seen = new CopyOnWriteArrayList<>();
        Watch watch = other.map("flags")
                .watch("beta", change -> seen.add(change.value().orElse("gone")));
        assertThat(seen).containsExactly("0");
        flags.put("other", "x");
        flags.put("beta", "1");
        flags.replace("beta", "1", "2");
        flags.remove("beta");
        flags.put("beta", "3", Duration.ofMillis(200));
        cluster.await("six changes are seen", () -> seen.size() >= 6);
        watch.close();
        assertThat(seen).containsExactly("0", "1", "2", "gone", "3", "gone");
    }

    @Test
    void aValueEndsWithItsProgram() {
        Coordination ending = Coordination.of(cluster.nodes().get(0).raft());
        ending.map("nodes").putWhileAlive("a", "up");
        assertThat(other.map("nodes").get("a")).contains("up");
        ending.close();
        assertThat(other.map("nodes").get("a")).isEmpty();
    }

    @Test
    void aTransactionIsDoneWhollyOrNotAtAll() {
        SharedMap stock = one.map("stock");
        stock.put("apples", "1");
        assertThat(one.transaction()
                        .ifEquals("stock/apples", "2")
                        .put("stock/apples", "0")
                        .put("stock/sold", "1")
                        .commit())
                .isFalse();
        assertThat(stock.entries()).containsOnlyKeys("apples");
        assertThat(one.transaction()
                        .ifEquals("stock/apples", "1")
                        .ifAbsent("stock/sold")
                        .remove("stock/apples")
                        .put("stock/sold", "1")
                        .commit())
                .isTrue();
        assertThat(stock.entries()).containsOnlyKeys("sold");
    }

    @Test
    void aCounterCountsEveryChange() {
        long before = one.counter("visits").get();
        one.counter("visits").increment();
        assertThat(other.counter("visits").add(2)).isEqualTo(before + 3);
    }

    @Test
    void theLockOfTheJdkExcludesOtherThreads() throws InterruptedException {
        Lock lock = one.lock("jdk").asLock();
        AtomicLong unguarded = new AtomicLong();
        List<Thread> threads = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 4; i++) {
            Thread thread = new Thread(() -> {
                for (int round = 0; round < 5; round++) {
                    incrementWith(lock, unguarded);
                }
            });
            threads.add(thread);
            thread.start();
        }
        for (Thread thread : threads) {
            thread.join(60_000);
        }
        assertThat(unguarded).hasValue(20);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    /** Adds one in two steps, between which no other thread may come. Locks twice, because the lock is reentrant. */
    private static void incrementWith(Lock lock, AtomicLong unguarded) {
        lock.lock();
        try {
            assertThat(lock.tryLock()).isTrue();
            long value = unguarded.get();
            lock.unlock();
            unguarded.set(value + 1);
        } finally {
            lock.unlock();
        }
    }
}
