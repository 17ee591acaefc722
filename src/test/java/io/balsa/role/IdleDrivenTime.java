package io.balsa.role;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.testkit.ExplicitlyTriggeredScheduler;
import scala.concurrent.duration.FiniteDuration;

/**
 * Manual time that advances as soon as no actor has anything left to do, where {@link ManualTime} always waits a tenth
 * of a second, which is too short on a busy machine. Code that waits for the test itself is given that tenth, too.
 */
public final class IdleDrivenTime extends ExplicitlyTriggeredScheduler {
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final String DISPATCHER =
            "{ type = Dispatcher, executor = \"io.balsa.role.IdleDrivenTime$Configurator\" }";
    private static final Work WORK = new Work();

    public IdleDrivenTime(Config config, LoggingAdapter log, ThreadFactory threads) {
        super(config, log, threads);
    }

    /** The configuration of an actor system that uses this time in all its dispatchers. */
    public static Config config() {
        return ConfigFactory.parseString("""
                pekko {
                  scheduler.implementation = "io.balsa.role.IdleDrivenTime"
                  actor {
                    default-dispatcher = %1$s
                    internal-dispatcher = %1$s
                    default-blocking-io-dispatcher = %1$s
                  }
                }
                raft { node-dispatcher = %1$s, journal-dispatcher = %1$s, applier-dispatcher = %1$s }
                """.formatted(DISPATCHER)).withFallback(ManualTime.config());
    }

    @Override
    public void timePasses(FiniteDuration amount) {
        WORK.settle();
        // makes time advance even if nothing else is scheduled
        scheduleOnce(amount, () -> {}, ExecutionContexts.global());
        executeTasks(currentTimeMs() + amount.toMillis());
    }

    /** Counts the tasks that were handed to an executor and are not done. An actor with messages always has one. */
    private static final class Work {
        private final Set<Thread> working = new HashSet<>();
        private int open;

        synchronized void begin() {
            open++;
        }

        synchronized void run() {
            working.add(Thread.currentThread());
        }

        synchronized void end() {
            working.remove(Thread.currentThread());
            open--;
            notifyAll();
        }

        /** Waits until every task is done, or itself waits. A task that only lacks a processor is not left behind. */
        synchronized void settle() {
            long begin = System.nanoTime();
            do {
                if (System.nanoTime() - begin > LIMIT_NANOS) {
                    throw new AssertionError("actors are still busy after a minute, on " + working);
                }
                awaitEnd();
            } while (open > working.stream().filter(Work::waits).count());
        }

        private static boolean waits(Thread thread) {
            return EnumSet.of(Thread.State.WAITING, Thread.State.TIMED_WAITING).contains(thread.getState());
        }

        private synchronized void awaitEnd() {
            long deadline = System.nanoTime() + PATIENCE_NANOS;
            try {
                for (long left = PATIENCE_NANOS; open > 0 && left > 0; left = deadline - System.nanoTime()) {
                    TimeUnit.NANOSECONDS.timedWait(this, left);
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** The executor that the configuration of every dispatcher names. */
    public static final class Configurator extends ExecutorServiceConfigurator {
        public Configurator(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites);
        }

        @Override
        public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
            return () -> new Workers(threads);
        }
    }

    /** Creates a thread whenever all others are busy. */
    private static final class Workers extends ThreadPoolExecutor {
        Workers(ThreadFactory threads) {
            super(0, Integer.MAX_VALUE, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
        }

        @Override
        public void execute(Runnable task) {
            WORK.begin();
            super.execute(task);
        }

        @Override
        protected void beforeExecute(Thread thread, Runnable task) {
            WORK.run();
        }

        @Override
        protected void afterExecute(Runnable task, Throwable failure) {
            WORK.end();
        }
    }
}
