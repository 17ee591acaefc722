package io.balsa.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.event.NoLogging;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import scala.concurrent.ExecutionContext;

/** The scheduler keeps Pekko's contract, and wakes only for timers. */
final class SleepingSchedulerTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SOON = Duration.ofMillis(3);
    private static final Duration NEVER = Duration.ofHours(1);
    private static final ExecutionContext HERE = ExecutionContext.fromExecutor(Runnable::run);

    private final List<String> fired = new CopyOnWriteArrayList<>();
    private Thread thread;

    @AutoClose
    private final SleepingScheduler scheduler = new SleepingScheduler(
            ConfigFactory.parseString("pekko.scheduler.tick-duration = 1 ms"), NoLogging.getInstance(), this::thread);

    private Thread thread(Runnable task) {
        thread = new Thread(task);
        return thread;
    }

    @Test
    void anEarlierTimerEndsTheSleepButNeverFiresEarly() {
        scheduler.scheduleOnce(NEVER, () -> fired.add("late"), HERE);
        for (int i = 0; i < 20; i++) {
            long begin = System.nanoTime();
            pass(SOON);
            assertThat(System.nanoTime() - begin).isGreaterThanOrEqualTo(SOON.toNanos());
        }

        assertThat(fired).isEmpty();
    }

    @Test
    void aTimerCannotRepeatWithoutAPause() {
        assertThatThrownBy(() -> scheduler.scheduleWithFixedDelay(NEVER, Duration.ZERO, () -> {}, HERE))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> scheduler.scheduleAtFixedRate(NEVER, Duration.ZERO, () -> {}, HERE))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void neitherTicksNorPostponedTimersWakeTheThread() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        scheduler.scheduleOnce(Duration.ofMillis(300), () -> end.complete(null), HERE);
        for (int i = 0; i < 1000; i++) {
            scheduler.scheduleOnce(NEVER, () -> {}, HERE).cancel();
        }

        assertThat(end).succeedsWithin(LONG);
        assertThat(ManagementFactory.getThreadMXBean()
                        .getThreadInfo(thread.threadId())
                        .getWaitedCount())
                .isLessThan(30);
    }

    @Test
    void onlyAPendingTimerCanBeCancelled() {
        Cancellable done = scheduler.scheduleOnce(SOON, () -> fired.add("done"), HERE);
        Cancellable pending = scheduler.scheduleOnce(NEVER, () -> {}, HERE);
        pass(SOON);

        assertThat(fired).containsExactly("done");
        assertThat(List.of(done.cancel(), done.isCancelled())).containsExactly(false, false);
        assertThat(List.of(pending.cancel(), pending.isCancelled(), pending.cancel()))
                .containsExactly(true, true, false);
    }

    @Test
    void repeatedTimersFireUntilTheyAreCancelled() throws InterruptedException {
        Semaphore byRate = new Semaphore(0);
        Semaphore byDelay = new Semaphore(0);
        List<Cancellable> timers = List.of(
                scheduler.scheduleAtFixedRate(SOON, SOON, byRate::release, HERE),
                scheduler.scheduleWithFixedDelay(SOON, SOON, byDelay::release, HERE));
        assertThat(byRate.tryAcquire(5, 30, TimeUnit.SECONDS)).isTrue();
        assertThat(byDelay.tryAcquire(5, 30, TimeUnit.SECONDS)).isTrue();

        timers.forEach(Cancellable::cancel);
        pass(SOON); // a task may have been running
        byRate.drainPermits();
        byDelay.drainPermits();
        pass(SOON.multipliedBy(5));

        assertThat(byRate.availablePermits() + byDelay.availablePermits()).isZero();
    }

    @Test
    void aTaskThatCannotStartStopsNoOtherTimer() {
        ExecutionContext refusing = ExecutionContext.fromExecutor(task -> {
            throw new RejectedExecutionException();
        });
        scheduler.scheduleOnce(SOON, () -> fired.add("refused"), refusing);
        scheduler.scheduleOnce(SOON, () -> fired.add("next"), HERE);
        pass(SOON);

        assertThat(fired).containsExactly("next");
    }

    @Test
    void closingRunsOnlyTheTasksThatAskForItAndEndsTheThread() throws InterruptedException {
        Scheduler.TaskRunOnClose last = () -> fired.add("last");
        scheduler.scheduleOnce(NEVER, last, HERE);
        scheduler.scheduleOnce(NEVER, () -> fired.add("ordinary"), HERE);

        scheduler.close();
        thread.join(LONG.toMillis());

        assertThat(fired).containsExactly("last");
        assertThat(thread.isAlive()).isFalse();
        assertThatIllegalStateException().isThrownBy(() -> scheduler.scheduleOnce(SOON, last, HERE));
    }

    /** Returns when a timer of this length has fired, and so all that were due before. */
    private void pass(Duration time) {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        scheduler.scheduleOnce(time, () -> passed.complete(null), HERE);
        assertThat(passed).succeedsWithin(LONG);
    }
}
