package io.balsa.machine.context;

import io.balsa.InternalApi;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;

/** A running applier, as its parts see it: with the threads on which the store is written, read and checked. */
@InternalApi
public record ApplierContext(
        ApplierParts parts, ActorContext<ApplierMessage> actor, TimerScheduler<ApplierMessage> timers, Logger log) {
    private static final String DISPATCHER = "raft.store-dispatcher";

    /** Runs a task on another thread. It may block, and must not throw. */
    public void execute(Runnable task) {
        actor.getSystem()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig(DISPATCHER))
                .execute(task);
    }

    /** Runs work that may block, and then its result on the applier's thread. What it throws ends the applier. */
    public void inBackground(Supplier<Runnable> work) {
        execute(() -> resume(attempt(work)));
    }

    /** Runs an action on the applier's thread. Any thread may call this. */
    public void resume(Runnable action) {
        actor.getSelf().tell(new Task(action));
    }

    private static Runnable attempt(Supplier<Runnable> work) {
        try {
            return work.get();
        } catch (Throwable failure) {
            return () -> {
                throw failure instanceof RuntimeException e ? e : new IllegalStateException(failure);
            };
        }
    }
}
