package io.balsa.dispatch;

import io.balsa.schedule.Run;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Two pools pass tasks to each other. Some tasks hang, so the timer takes loans back and replaces threads, and a pool
 * may be shut down. Each accepted task runs once and soon, and the pools return to their size.
 */
public final class SharingScenario {
    private static final int TASKS = 7;
    private static final Duration HANG = Duration.ofMillis(30);

    private final Run run;
    private final SharingPool[] pools = {newPool(), newPool()};
    private final AtomicIntegerArray runs = new AtomicIntegerArray(TASKS);
    private final CountDownLatch finished = new CountDownLatch(TASKS);

    public SharingScenario(Run run) {
        this.run = run;
    }

    private static SharingPool newPool() {
        return new SharingPool(1, Sharing.LENDS, task -> new Thread(task, "pool"), Borrower.Limits.USUAL);
    }

    public void play() throws Exception {
        submit(0);
        boolean shutsDown = run.oneIn(3);
        if (shutsDown) {
            run.pause(20);
            pools[0].shutdown();
        }
        run.promptly("the last task", finished::await);
        run.sleep(HANG);
        for (SharingPool pool : pools) {
            run.check(pool.getMaximumPoolSize() == 1, "a pool returns to its size");
            pool.shutdown();
        }
    }

    /** The tasks form a binary tree. */
    private void submit(int task) {
        if (task < TASKS) {
            try {
                pools[run.choose(2)].execute(() -> perform(task));
            } catch (RejectedExecutionException shutDown) {
                run.saw("rejected");
                perform(task);
            }
        }
    }

    private void perform(int task) {
        run.check(runs.incrementAndGet(task) == 1, "a task runs once");
        submit(2 * task + 1);
        submit(2 * task + 2);
        if (run.oneIn(3)) {
            run.sleep(HANG.minusMillis(run.choose(25)));
        }
        finished.countDown();
    }
}
