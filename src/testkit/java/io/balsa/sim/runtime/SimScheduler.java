package io.balsa.sim.runtime;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import io.balsa.sim.runtime.SimRuntime.Timer;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.event.LoggingAdapter;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/** Timers in virtual time. */
@InternalApi
public final class SimScheduler extends AbstractScheduler {
    public SimScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {}

    @Override
    public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
        SimRuntime.current().countActorTimer();
        return new Once(SimRuntime.current().after(virtualNanos(delay), () -> executor.execute(task)));
    }

    /** Deprecated for callers only; every fixed-rate timer still comes here. */
    @Override
    @Deprecated
    public Cancellable schedule(
            FiniteDuration initial, FiniteDuration interval, Runnable task, ExecutionContext executor) {
        Repeated repeated = new Repeated(virtualNanos(interval), () -> executor.execute(task));
        repeated.arm(virtualNanos(initial));
        return repeated;
    }

    /** Timers of a process follow its own clock. */
    private static long virtualNanos(FiniteDuration span) {
        return SimRuntime.current().runningProcess().virtualNanos(span.toNanos());
    }

    @Override
    public double maxFrequency() {
        return 1e9;
    }

    private record Once(Timer timer) implements Cancellable {
        @Override
        public boolean cancel() {
            return timer.cancel();
        }

        @Override
        public boolean isCancelled() {
            return !timer.isPending();
        }
    }

    private static final class Repeated implements Cancellable {
        private final long interval;
        private final Runnable action;
        private boolean cancelled;

        Repeated(long interval, Runnable action) {
            this.interval = interval;
            this.action = action;
        }

        void arm(long delay) {
            SimRuntime.current().after(delay, this::fire);
        }

        private void fire() {
            if (!cancelled) {
                action.run();
                arm(interval);
            }
        }

        @Override
        public boolean cancel() {
            boolean first = !cancelled;
            cancelled = true;
            return first;
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }
    }
}
