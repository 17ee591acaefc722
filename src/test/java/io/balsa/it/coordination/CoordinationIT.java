package io.balsa.it.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Connection;
import io.balsa.coordination.Candidacy;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.coordination.SharedMap;
import io.balsa.coordination.TakenException;
import io.balsa.coordination.Watch;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.EachClientKind;
import io.balsa.it.fixture.Waiting;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What programs share through a cluster, each program as a client of another node: as the node's own client, and
 * through its HTTP port.
 */
@Tag("light")
final class CoordinationIT {
    private static final Duration SOON = Duration.ofMillis(300);
    private static final Duration LONG = Duration.ofSeconds(30);

    private static TestCluster cluster;

    private final List<Connection> connections = new ArrayList<>();
    private final List<Coordination> programs = new ArrayList<>();

    @BeforeAll
    static void start() {
        cluster = ClientKind.servedBy(TestCluster.of(CountingMachine::new)).start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void endPrograms() {
        programs.forEach(Coordination::close);
        connections.forEach(Connection::close);
    }

    /** Starts a program at the next node. */
    private Coordination program(ClientKind kind) {
        TestNode node = cluster.nodes().get(programs.size());
        if (kind == ClientKind.ACTOR) {
            programs.add(Coordination.of(node.raft()));
        } else {
            connections.add(kind.open(cluster, node));
            programs.add(Coordination.of(connections.get(connections.size() - 1)));
        }
        return programs.get(programs.size() - 1);
    }

    @EachClientKind
    void aLockHasOneHolderAndRisingFences(ClientKind kind) {
        Coordination one = program(kind);
        Coordination other = program(kind);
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

    @EachClientKind
    void theNextInTheQueueGetsTheLockOfAProgramThatEnds(ClientKind kind) throws InterruptedException {
        Coordination other = program(kind);
        Coordination ending = program(kind);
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

    @EachClientKind
    void aSemaphoreGivesNoMoreThanItsPermits(ClientKind kind) {
        Coordination one = program(kind);
        Coordination other = program(kind);
        Held two = one.semaphore("seats", 3).acquire(2, LONG);
        CompletionStage<Held> waiting = other.semaphore("seats", 3).acquireAsync(2, LONG);
        assertThatThrownBy(() -> one.semaphore("seats", 3).acquire(2, Duration.ofMillis(200)))
                .isInstanceOf(TakenException.class);
        assertThat(waiting).isNotDone();

        two.close();

        assertThat(Waiting.join(waiting).fence()).isGreaterThan(two.fence());
    }

    @Test
    void theTwoKindsOfClientExcludeEachOther() {
        Coordination actor = program(ClientKind.ACTOR);
        Coordination http = program(ClientKind.HTTP);
        Held first = actor.lock("both").acquire(LONG);
        assertThat(http.lock("both").tryAcquire()).isEmpty();
        first.close();
        assertThat(http.lock("both").acquire(LONG).fence()).isGreaterThan(first.fence());
        assertThat(actor.lock("both").tryAcquire()).isEmpty();
    }

    @EachClientKind
    void anElectionHasOneLeaderAndAFollower(ClientKind kind) throws InterruptedException {
        Coordination one = program(kind);
        Coordination other = program(kind);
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

    @EachClientKind
    void aWatchSeesEachChangeOnceAndInOrder(ClientKind kind) {
        Coordination one = program(kind);
        Coordination other = program(kind);
        SharedMap flags = one.map("flags" + kind);
        flags.put("beta", "0");
        List<String> seen = new CopyOnWriteArrayList<>();
        Watch watch = other.map("flags" + kind)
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

    @EachClientKind
    void aValueEndsWithItsProgram(ClientKind kind) {
        Coordination other = program(kind);
        Coordination ending = program(kind);
        ending.map("nodes").putWhileAlive("a", "up");
        assertThat(other.map("nodes").get("a")).contains("up");
        ending.close();
        assertThat(other.map("nodes").get("a")).isEmpty();
    }

    @EachClientKind
    void aTransactionIsDoneWhollyOrNotAtAll(ClientKind kind) {
        Coordination one = program(kind);
        SharedMap stock = one.map("stock");
        stock.remove("sold");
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

    @EachClientKind
    void aCounterCountsEveryChange(ClientKind kind) {
        Coordination one = program(kind);
        Coordination other = program(kind);
        long before = one.counter("visits").get();
        one.counter("visits").increment();
        assertThat(other.counter("visits").add(2)).isEqualTo(before + 3);
    }

    @EachClientKind
    void theLockOfTheJdkExcludesOtherThreads(ClientKind kind) throws InterruptedException {
        Coordination one = program(kind);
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
