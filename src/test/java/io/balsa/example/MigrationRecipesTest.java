package io.balsa.example;

import static io.balsa.example.MigrationRecipes.await;
import static io.balsa.example.MigrationRecipes.countDown;
import static io.balsa.example.MigrationRecipes.withBothLocks;
import static io.balsa.example.References.alter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.coordination.Candidacy;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Election;
import io.balsa.coordination.Held;
import io.balsa.coordination.SharedLock;
import io.balsa.coordination.SharedMap;
import io.balsa.coordination.SharedSemaphore;
import io.balsa.coordination.TakenException;
import io.balsa.it.fixture.Waiting;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The recipes of the page for users of Hazelcast, Curator and etcd, and the differences that it warns of. */
@Timeout(120)
final class MigrationRecipesTest {
    @RegisterExtension
    static final TestClusterExtension NODE = TestClusterExtension.singleNode();

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(100);

    private final TestCluster cluster = NODE.cluster();
    private final Coordination one = Coordination.of(cluster.client(), LONG);
    private final Coordination other = Coordination.of(cluster.client(), LONG);
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Stands for the lock of the service that the programs leave. */
    private final ReentrantLock old = new ReentrantLock();

    @AfterEach
    void closePrograms() {
        threads.shutdownNow();
        one.close();
        other.close();
    }

    @Test
    void alterStartsAgainWhenAnotherProgramCreatesOrChangesTheValue() {
        Queue<String> rivals = new ArrayDeque<>(List.of("created", "changed"));
        List<String> seen = new ArrayList<>();

        String result = alter(one.map("references"), "name", "initial", value -> {
            seen.add(value);
            Optional.ofNullable(rivals.poll())
                    .ifPresent(rival -> other.map("references").put("name", rival));
            return value + "!";
        });

        assertThat(seen).containsExactly("initial", "created", "changed");
        assertThat(result).isEqualTo("changed!");
        assertThat(other.map("references").get("name")).contains("changed!");
    }

    @Test
    void alterAndIncrementLoseNoUpdateOfACounter() throws Exception {
        Callable<Long> altering = () ->
                Long.valueOf(alter(one.map("ids"), "order", "0", value -> Long.toString(Long.parseLong(value) + 1)));
        Callable<Long> incrementing = () -> other.counter("ids/order").increment();

        List<Long> numbers = race(altering, altering, altering, incrementing);

        assertThat(numbers).hasSize(40).doesNotHaveDuplicates();
        assertThat(one.counter("ids/order").get()).isEqualTo(40);
    }

    @Test
    void aNewCounterHasNoValueAndReplaceIgnoresChangesThatWereUndone() {
        SharedMap counts = one.map("counts");
        assertThat(one.counter("counts/a").get()).isZero();
        assertThat(counts.replace("a", "0", "7")).isFalse();

        counts.put("a", "7");
        assertThat(other.counter("counts/a").increment()).isEqualTo(8);
        assertThat(other.counter("counts/a").add(-1)).isEqualTo(7);
        assertThat(counts.replace("a", "7", "9")).isTrue();
    }

    @Test
    void aLatchCountsEachParticipantOnceEvenAfterItsExit() throws Exception {
        SharedMap latch = one.map("loaded");
        countDown(other.map("loaded"), "a");
        other.close();
        Future<Boolean> waiter = threads.submit(() -> await(latch, 3, LONG));
        Future<?> repeating = threads.submit(() -> IntStream.range(0, 20).forEach(any -> countDown(latch, "b")));

        do {
            assertThat(await(latch, 3, SHORT)).isFalse();
        } while (!repeating.isDone());
        assertThat(repeating).succeedsWithin(LONG);
        assertThat(waiter).isNotDone();

        countDown(latch, "c");
        assertThat(waiter).succeedsWithin(LONG).isEqualTo(true);
        assertThat(await(latch, 3, Duration.ZERO)).as("a late waiter").isTrue();
    }

    @Test
    void noParticipantPassesABarrierBeforeAllHaveArrived() throws Exception {
        SharedMap barrier = other.map("round-1");
        List<Future<Boolean>> early = IntStream.range(0, 7)
                .mapToObj(number -> threads.submit(() -> enter(one.map("round-1"), "worker-" + number)))
                .toList();
        cluster.await("seven have arrived", () -> barrier.entries().size() == 7);

        assertThat(await(barrier, 8, SHORT)).isFalse();
        assertThat(early).noneMatch(Future::isDone);

        assertThat(enter(barrier, "last")).isTrue();
        for (Future<Boolean> passed : early) {
            assertThat(passed).succeedsWithin(LONG).isEqualTo(true);
        }
    }

    @Test
    void bothLocksExcludeEitherKindOfProgramAndAreReleasedAfterAFailure() {
        SharedLock lock = one.lock("both");

        assertThatThrownBy(() -> withBothLocks(old, lock, fence -> {
                    withBothLocks(old, lock, inner -> assertThat(inner).isEqualTo(fence));
                    assertThat(old.isHeldByCurrentThread()).isTrue();
                    assertThat(other.lock("both").tryAcquire()).isEmpty();
                    throw new IllegalStateException("the work has failed");
                }))
                .hasMessage("the work has failed");

        assertThat(old.isLocked()).isFalse();
        other.lock("both").acquire(LONG).close();
    }

    @Test
    void theOldLockIsTakenFirst() {
        Future<?> waiter;
        old.lock();
        try {
            waiter = threads.submit(() -> withBothLocks(old, one.lock("order"), fence -> {}));
            cluster.await("the program waits for the old lock", old::hasQueuedThreads);
            other.lock("order").tryAcquire().orElseThrow().close();
        } finally {
            old.unlock();
        }
        assertThat(waiter).succeedsWithin(LONG);
    }

    @Test
    void programsWithBothLocksTakeTurnsWithThoseThatHaveDroppedTheOldOne() throws Exception {
        List<Long> fences = new CopyOnWriteArrayList<>();
        Callable<Long> withBoth = () -> {
            List<Long> number = new ArrayList<>();
            withBothLocks(old, one.lock("turns"), fence -> number.add(takeTurn(fences, fence)));
            return number.get(0);
        };
        Callable<Long> moved = () -> {
            try (Held held = other.lock("turns").acquire(LONG)) {
                return takeTurn(fences, held.fence());
            }
        };

        assertThat(race(withBoth, withBoth, moved, moved)).hasSize(40).doesNotHaveDuplicates();
        assertThat(fences).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aGrantIsNotReentrantAndAnyThreadReleasesIt() {
        Held held = one.lock("grant").acquire(LONG);
        assertThatThrownBy(() -> one.lock("grant").acquire(SHORT)).isInstanceOf(TakenException.class);

        assertThat(threads.submit(held::close)).succeedsWithin(LONG);
        other.lock("grant").acquire(LONG).close();
    }

    @Test
    void aSmallRequestDoesNotOvertakeALargeOne() {
        SharedSemaphore seats = one.semaphore("seats", 3);
        Held first = seats.acquire(1, LONG);
        CompletionStage<Held> all = other.semaphore("seats", 3).acquireAsync(3, LONG);

        cluster.await("the two free permits are kept for the waiter", () -> {
            Optional<Held> small = seats.tryAcquire(1);
            small.ifPresent(Held::close);
            return small.isEmpty();
        });
        assertThatThrownBy(() -> one.semaphore("seats", 4).tryAcquire(1)).isInstanceOf(IllegalArgumentException.class);

        first.close();
        assertThat(Waiting.join(all).fence()).isGreaterThan(first.fence());
    }

    @Test
    void aLeadershipOutlastsItsCallbackAndHoldsTheLockOfItsName() {
        CompletableFuture<Election.Term> term = new CompletableFuture<>();
        Candidacy candidacy = one.election("reports").join("one", term::complete, lost -> {});
        long fence = Waiting.join(term).fence();

        assertThatThrownBy(() -> other.lock("reports").acquire(SHORT)).isInstanceOf(TakenException.class);
        assertThat(other.election("reports").leader()).contains(new Election.Leader("one", fence));

        candidacy.close();
        other.lock("reports").acquire(LONG).close();
    }

    @Test
    void aValueOfASessionOverwritesThatOfAnother() {
        one.map("hosts").putWhileAlive("primary", "one");
        other.map("hosts").putWhileAlive("primary", "other");

        assertThat(one.map("hosts").get("primary")).contains("other");
    }

    @Test
    void aMapHasAllKeysBelowItsPath() {
        one.transaction().put("/app/name", "a").put("/app/db/url", "b").commit();

        assertThat(other.map("/app").entries()).isEqualTo(Map.of("name", "a", "db/url", "b"));
    }

    private static boolean enter(SharedMap barrier, String participant) throws InterruptedException {
        countDown(barrier, participant);
        return await(barrier, 8, LONG);
    }

    /** Counts with a separate read and write, so two holders at once would get the same number. */
    private long takeTurn(List<Long> fences, long fence) {
        fences.add(fence);
        long number = one.counter("turns/count").get() + 1;
        one.map("turns").put("count", Long.toString(number));
        return number;
    }

    /** Calls each task ten times on a thread of its own, and returns all results. */
    @SafeVarargs
    private List<Long> race(Callable<Long>... tasks) throws Exception {
        List<Long> results = new CopyOnWriteArrayList<>();
        List<Future<?>> running = new ArrayList<>();
        for (Callable<Long> task : tasks) {
            running.add(threads.submit(() -> results.addAll(tenTimes(task))));
        }
        for (Future<?> each : running) {
            each.get();
        }
        return results;
    }

    private static List<Long> tenTimes(Callable<Long> task) throws Exception {
        List<Long> results = new ArrayList<>();
        while (results.size() < 10) {
            results.add(task.call());
        }
        return results;
    }
}
