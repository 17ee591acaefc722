package io.balsa.spring;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.coordination.Coordination;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.time.Duration;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.integration.aggregator.AggregatingMessageHandler;
import org.springframework.integration.aggregator.DefaultAggregatingMessageGroupProcessor;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.store.SimpleMessageStore;
import org.springframework.integration.support.MessageBuilder;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.messaging.Message;

/** The registry keeps what Spring Integration's own registries promise, and works for their callers. */
@Timeout(120)
final class LockRegistryIT {
    private static TestCluster cluster;

    private final String key = UUID.randomUUID().toString();
    private final Coordination shared = Coordination.of(cluster.client());
    private final Coordination ofOther = Coordination.of(cluster.client());
    private final ExpirableLockRegistry registry = new BalsaLockRegistry(shared);
    private final LockRegistry otherProcess = new BalsaLockRegistry(ofOther);
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @BeforeAll
    static void start() {
        cluster = TestCluster.startSingleNode();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        shared.close();
        ofOther.close();
    }

    private boolean isFree() {
        Lock lock = otherProcess.obtain(key);
        boolean free = lock.tryLock();
        if (free) {
            lock.unlock();
        }
        return free;
    }

    @Test
    void allLocksOfAKeyAreOneReentrantLock() throws InterruptedException {
        registry.obtain(key).lock();
        registry.obtain(key).lockInterruptibly();
        assertThat(registry.obtain(UUID.fromString(key)).tryLock()).isTrue();
        assertThat(registry.obtain(key)).isEqualTo(registry.obtain(key));

        registry.obtain(key).unlock();
        registry.obtain(key).unlock();
        assertThat(isFree()).isFalse();
        registry.obtain(key).unlock();
        assertThat(isFree()).isTrue();
    }

    @Test
    void anotherThreadCanNeitherLockNorUnlock() throws Exception {
        Lock lock = registry.obtain(key);
        lock.lock();

        assertThat(threads.submit(() -> lock.tryLock(50, MILLISECONDS)).get()).isFalse();
        assertThatThrownBy(() -> threads.submit(lock::unlock).get())
                .hasCauseExactlyInstanceOf(IllegalMonitorStateException.class);
        assertThat(isFree()).isFalse();
    }

    @Test
    void anInterruptEndsTheWaitAndLeavesNoClaim() throws Exception {
        registry.obtain(key).lock();
        CompletableFuture<Thread> waiting = new CompletableFuture<>();
        Future<?> wait = threads.submit(() -> {
            waiting.complete(Thread.currentThread());
            registry.obtain(key).lockInterruptibly();
            return null;
        });
        Apps.await("a wait", () -> waiting.get().getState() != Thread.State.RUNNABLE);

        waiting.get().interrupt();

        assertThatThrownBy(wait::get).hasCauseExactlyInstanceOf(InterruptedException.class);
        registry.obtain(key).unlock();
        assertThat(otherProcess.obtain(key).tryLock(60, SECONDS)).isTrue();
    }

    @Test
    void anInterruptedHolderUnlocksAndKeepsItsInterrupt() {
        registry.obtain(key).lock();
        Thread.currentThread().interrupt();

        registry.obtain(key).unlock();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(isFree()).isTrue();
    }

    @Test
    void expiringLeavesAHeldLockAlone() {
        registry.obtain(key).lock();

        registry.expireUnusedOlderThan(0);

        assertThat(isFree()).isFalse();
        registry.obtain(key).unlock();
    }

    @Test
    void executeLockedTimesOutAndGivesEachHolderALargerFence() throws Throwable {
        long first = (Long) registry.executeLocked(key, () -> shared.lock(key).fence());
        otherProcess.obtain(key).lock();

        assertThat(ofOther.lock(key).fence()).isGreaterThan(first);
        assertThatThrownBy(() -> registry.executeLocked(key, Duration.ofMillis(50), () -> "done"))
                .isInstanceOf(TimeoutException.class);
    }

    @Test
    void theExampleOfThePageWritesWithItsFence() throws Throwable {
        Map<Integer, Long> fences = new HashMap<>();

        // begin registry
        registry.executeLocked("invoice-42", () -> {
            long fence = shared.lock("invoice-42").fence();
            fences.put(42, fence); // stands for a write to your store
        });
        // end registry

        assertThat(fences.get(42)).isPositive();
        assertThatThrownBy(shared.lock("invoice-42")::fence).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void aKeyWithoutAStableTextAndAConditionAreRefused() {
        assertThatThrownBy(() -> registry.obtain(new Object()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the same in all processes");
        assertThatThrownBy(registry.obtain(key)::newCondition).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void unlockReportsALossAndTheLockCanBeTakenAgain() throws Exception {
        CompletableFuture<String> lost = new CompletableFuture<>();
        try (Coordination brief = Coordination.of(cluster.client(), Duration.ofSeconds(2))) {
            Lock lock = new BalsaLockRegistry(brief).obtain(key);
            lock.lock();
            // Coordination.onLost would also report a session that was lost before the lock was granted.
            brief.lock(key + " witness").acquire(Apps.LIMIT).onLost(lost::complete);
            TestNode node = cluster.nodes().get(0);
            node.crash();
            lost.get();
            node.restart();

            assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
            assertThat(lock.tryLock(60, SECONDS)).isTrue();
        }
    }

    /** Without a common lock, two handlers of one store release a group twice, or never. */
    @Test
    void aggregatorsOfTwoProcessesReleaseEachGroupOnce() throws Exception {
        SimpleMessageStore store = new SimpleMessageStore();
        QueueChannel out = new QueueChannel();
        List<AggregatingMessageHandler> handlers =
                List.of(aggregator(registry, store, out), aggregator(otherProcess, store, out));
        List<Callable<Object>> parts = IntStream.range(0, 60)
                .mapToObj(number -> Executors.callable(() -> handlers.get(number % 2)
                        .handleMessage(MessageBuilder.withPayload(number)
                                .pushSequenceDetails(key + number / 6, number % 6 + 1, 6)
                                .build())))
                .toList();

        for (Future<Object> part : threads.invokeAll(parts)) {
            part.get();
        }

        List<Message<?>> groups = out.clear();
        assertThat(groups).hasSize(10).allMatch(group -> ((Collection<?>) group.getPayload()).size() == 6);
    }

    private static AggregatingMessageHandler aggregator(
            LockRegistry locks, SimpleMessageStore store, QueueChannel out) {
        AggregatingMessageHandler handler =
                new AggregatingMessageHandler(new DefaultAggregatingMessageGroupProcessor(), store);
        handler.setLockRegistry(locks);
        handler.setOutputChannel(out);
        return handler;
    }

    @Test
    void springsOwnInitiatorHandsOverWhenItYieldsAndWhenItsLockIsLost() throws Exception {
        LockRegistryLeaderInitiator first = initiator(registry);
        Apps.await("the first leads", () -> first.getContext().isLeader());
        LockRegistryLeaderInitiator second = initiator(otherProcess);
        try {
            Apps.await("the second leads", () -> {
                first.getContext().yield();
                return second.getContext().isLeader();
            });
            assertThat(first.getContext().isLeader()).isFalse();

            ofOther.close();

            Apps.await(
                    "the first leads again",
                    () -> first.getContext().isLeader() && !second.getContext().isLeader());
        } finally {
            first.stop();
            second.stop();
        }
    }

    private LockRegistryLeaderInitiator initiator(LockRegistry locks) {
        LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(locks, new DefaultCandidate("", key));
        initiator.setApplicationEventPublisher(event -> {});
        initiator.start();
        return initiator;
    }
}
