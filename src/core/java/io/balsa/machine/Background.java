package io.balsa.machine;

import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** The threads on which the applier has the store written, read and checked, and the way back to its own. */
final class Background implements Executor {
    static final String DISPATCHER = "raft.store-dispatcher";

    private final ActorSystem<?> system;
    private final ActorRef<Applier.Command> applier;

    Background(ActorContext<Applier.Command> context) {
        this.system = context.getSystem();
        this.applier = context.getSelf();
    }

    /** Runs a task that may block, and must not throw. */
    @Override
    public void execute(Runnable task) {
        system.dispatchers().lookup(DispatcherSelector.fromConfig(DISPATCHER)).execute(task);
    }

    /** Runs work that may block, and then its result on the applier's thread. What it throws ends the applier. */
    void run(Supplier<Runnable> work) {
        execute(() -> resume(attempt(work)));
    }

    /** Has an action run on the applier's thread. */
    void resume(Runnable action) {
        applier.tell(new Applier.Resume(action));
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

    void signal(Applier.Tick tick) {
        applier.tell(tick);
    }
}
