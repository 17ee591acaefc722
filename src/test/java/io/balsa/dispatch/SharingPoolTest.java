package io.balsa.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which thread runs a task, and that a thread that is stuck holds no other task up. */
final class SharingPoolTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final long NEVER = Duration.ofHours(1).toNanos();
    private static final Borrower.Limits UNLIMITED = new Borrower.Limits(NEVER, NEVER);

    private final List<SharingPool> pools = new ArrayList<>();
    private final CompletableFuture<Void> unstuck = new CompletableFuture<>();
    private final CompletableFuture<String> ranOn = new CompletableFuture<>();
    private final SharingPool raft = pool("raft", Sharing.LENDS, UNLIMITED);

    @AfterEach
    void stop() {
        unstuck.complete(null);
        pools.forEach(SharingPool::shutdown);
    }

    @Test
    void aChainOfShortTasksStaysOnItsThread() {
        SharingPool transport = pool("transport", Sharing.LENDS, UNLIMITED);
        pool("journal", Sharing.KEEPS_TASKS, UNLIMITED)
                .execute(() -> raft.execute(() -> transport.execute(this::note)));

        assertThat(ranOn).succeedsWithin(LONG).isEqualTo("journal");
    }

    @Test
    void aTaskThatMayBlockIsNeverBorrowed() {
        SharingPool journal = pool("journal", Sharing.KEEPS_TASKS, UNLIMITED);
        raft.execute(() -> journal.execute(this::note));

        assertThat(ranOn).succeedsWithin(LONG).isEqualTo("journal");
    }

    @Test
    void anApplierIsBorrowedOnlyForBriefWork() {
        SharingPool brief = pool("brief", Sharing.RUNS_USER_CODE, UNLIMITED);
        SharingPool other = pool("other", Sharing.RUNS_USER_CODE, UNLIMITED);
        SharingPool journal = pool("journal", Sharing.KEEPS_TASKS, UNLIMITED);
        List<CompletableFuture<String>> threads = new ArrayList<>();
        Consumer<SharingPool> ask = pool -> threads.add(
                CompletableFuture.supplyAsync(() -> Thread.currentThread().getName(), pool));

        CompletableFuture<Void> sent = CompletableFuture.runAsync(
                () -> {
                    SharingExecutor.sendBriefWork(() -> List.of(brief, journal).forEach(ask));
                    ask.accept(other);
                },
                raft);

        assertThat(sent).succeedsWithin(LONG);
        assertThat(threads).allSatisfy(thread -> assertThat(thread).succeedsWithin(LONG));
        assertThat(threads).map(CompletableFuture::join).containsExactly("raft", "journal", "other");
    }

    @Test
    void anApplierNeverBorrowsAnother() {
        SharingPool other = pool("other", Sharing.RUNS_USER_CODE, UNLIMITED);
        pool("applier", Sharing.RUNS_USER_CODE, UNLIMITED).execute(() -> {
            SharingExecutor.userCodeHasEnded();
            SharingExecutor.sendBriefWork(() -> other.execute(this::note));
        });

        assertThat(ranOn).succeedsWithin(LONG).isEqualTo("other");
    }

    @Test
    void shardsThatHangHoldUpNoOtherShard() {
        SharingPool servers = new GrowingPool(2, Sharing.LENDS, Thread::new, Borrower.Limits.USUAL);
        SharingPool journals = new GrowingPool(1, Sharing.KEEPS_TASKS, Thread::new, Borrower.Limits.USUAL);
        pools.addAll(List.of(servers, journals));
        for (int i = 0; i < 10; i++) {
            servers.execute(unstuck::join);
            journals.execute(unstuck::join);
        }

        servers.execute(() -> journals.execute(this::note));

        assertThat(ranOn).succeedsWithin(LONG);
    }

    @Test
    void journalsThatWaitForADiskAreReplacedWithoutATimer() throws InterruptedException {
        long never = TimeUnit.DAYS.toNanos(1);
        SharingPool journals = new GrowingPool(1, Sharing.KEEPS_TASKS, Thread::new, new Borrower.Limits(never, never));
        pools.add(journals);
        CountDownLatch waiting = new CountDownLatch(10);
        for (int i = 0; i < 10; i++) {
            journals.execute(() -> {
                GrowingPool.beforeBlocking();
                GrowingPool.beforeBlocking();
                waiting.countDown();
                unstuck.join();
            });
        }
        // A task that arrives while the pool grows can get the new thread, and so pass those in the queue.
        assertThat(waiting.await(30, TimeUnit.SECONDS)).isTrue();

        journals.execute(this::note);

        assertThat(ranOn).succeedsWithin(LONG);
        assertThat(journals.getCorePoolSize()).isEqualTo(11);
    }

    @Test
    void aBusyPoolKeepsItsTasks() {
        raft.execute(unstuck::join);
        pool("journal", Sharing.KEEPS_TASKS, UNLIMITED).execute(() -> {
            raft.execute(this::note);
            unstuck.complete(null);
        });

        assertThat(ranOn).succeedsWithin(LONG).isEqualTo("raft");
    }

    @Test
    void aHangingDiskDoesNotHoldUpTheTaskThatItsThreadHasBorrowed() {
        pool("journal", Sharing.KEEPS_TASKS, Borrower.Limits.USUAL).execute(() -> {
            raft.execute(this::note);
            unstuck.join();
        });

        assertThat(ranOn).succeedsWithin(LONG).isEqualTo("raft");
    }

    @Test
    void aBorrowedTaskThatHangsDoesNotHoldUpThePoolOfItsThread() throws InterruptedException {
        SharingPool selector = pool("selector", Sharing.KEEPS_TASKS, Borrower.Limits.USUAL);
        selector.execute(() -> raft.execute(unstuck::join));
        selector.execute(this::note);

        assertThat(ranOn).succeedsWithin(LONG);
        unstuck.complete(null);
        selector.shutdown();
        assertThat(selector.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        assertThat(selector.getMaximumPoolSize()).isEqualTo(1);
    }

    @Test
    void anEndlessChainIsGivenBack() {
        SharingPool selector = pool("selector", Sharing.KEEPS_TASKS, new Borrower.Limits(1_000_000, NEVER));
        selector.execute(this::goOn);
        selector.execute(this::note);

        assertThat(ranOn).succeedsWithin(LONG);
    }

    @Test
    void nothingWaitsForUserCodeThoughAnEarlierTaskHasBorrowed() {
        SharingPool applier = pool("applier", Sharing.RUNS_USER_CODE, UNLIMITED);
        applier.execute(SharingExecutor::userCodeHasEnded);
        applier.execute(() -> {
            raft.execute(this::note);
            unstuck.join();
        });

        assertThat(ranOn).succeedsWithin(LONG).isEqualTo("raft");
    }

    @Test
    void theThreadOfAStateMachineBorrowsAfterUserCode() {
        pool("applier", Sharing.RUNS_USER_CODE, UNLIMITED).execute(() -> {
            SharingExecutor.userCodeHasEnded();
            raft.execute(this::note);
        });

        assertThat(ranOn).succeedsWithin(LONG).isEqualTo("applier");
    }

    @Test
    void theThreadOfAStateMachineIsNeverReplaced() {
        SharingPool applier = pool("applier", Sharing.RUNS_USER_CODE, Borrower.Limits.USUAL);
        // A slow applier gives the task back. The lender's thread must then be checked too, or it hangs for ever.
        SharingPool lender = pool("raft", Sharing.LENDS, Borrower.Limits.USUAL);
        applier.execute(() -> {
            SharingExecutor.userCodeHasEnded();
            lender.execute(() -> hangThroughChecks(3));
        });

        assertThat(unstuck).succeedsWithin(LONG);
        assertThat(applier.getLargestPoolSize()).isEqualTo(1);
    }

    /** Each task that this thread borrows meanwhile runs only when the timer has checked the thread again. */
    private void hangThroughChecks(int checks) {
        for (int i = 0; i < checks; i++) {
            CompletableFuture.runAsync(this::note, pool("transport", Sharing.LENDS, UNLIMITED))
                    .join();
        }
        unstuck.complete(null);
    }

    private void note() {
        ranOn.complete(Thread.currentThread().getName());
    }

    private void goOn() {
        if (!unstuck.isDone() && !ranOn.isDone()) {
            raft.execute(this::goOn);
        }
    }

    @Test
    void anInterruptDoesNotReachABorrowedTask() {
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        pool("journal", Sharing.KEEPS_TASKS, UNLIMITED).execute(() -> {
            raft.execute(() -> interrupted.complete(Thread.currentThread().isInterrupted()));
            Thread.currentThread().interrupt();
        });

        assertThat(interrupted).succeedsWithin(LONG).isEqualTo(false);
    }

    @Test
    void everyTaskRunsOnceWhileTheTimerInterferes() throws InterruptedException {
        SharingPool hasty = pool("hasty", Sharing.KEEPS_TASKS, new Borrower.Limits(1_000, 10_000));
        LongAdder sum = new LongAdder();
        IntStream.rangeClosed(1, 20_000).forEach(number -> hasty.execute(() -> raft.execute(() -> sum.add(number))));

        for (SharingPool pool : List.of(hasty, raft)) {
            pool.shutdown();
            assertThat(pool.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        }

        assertThat(sum).hasValue(20_000L * 20_001 / 2);
    }

    private SharingPool pool(String name, Sharing sharing, Borrower.Limits limits) {
        SharingPool pool = new SharingPool(1, sharing, task -> new Thread(task, name), limits);
        pools.add(pool);
        return pool;
    }
}
