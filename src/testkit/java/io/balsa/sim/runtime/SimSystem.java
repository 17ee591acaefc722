package io.balsa.sim.runtime;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.InternalApi;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.BehaviorBuilder;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.serialization.SerializationExtension;

/**
 * The simulated actor system of a thread. Every run starts its actors in it and stops them at the end, because
 * starting a system takes longer than a run.
 *
 * <p>Its dispatchers have the names that they have in production; its mailboxes, scheduler and executors are those of
 * the simulator.
 */
@InternalApi
public final class SimSystem {
    private static final String DISPATCHER =
            "{ type = Dispatcher, executor = \"io.balsa.sim.runtime.SimExecutor$Configurator\", throughput = 1 }";
    private static final Config CONFIG = ConfigFactory.parseString("""
            pekko {
              use-slf4j = off
              loggers = ["org.apache.pekko.event.Logging$StandardOutLogger"]
              stdout-loglevel = OFF
              loglevel = OFF
              log-dead-letters = 0
              library-extensions = []
              extensions = []
              jvm-shutdown-hooks = off
              daemonic = on
              coordinated-shutdown { run-by-jvm-shutdown-hook = off, run-by-actor-system-terminate = off }
              scheduler.implementation = "io.balsa.sim.runtime.SimScheduler"
              actor {
                provider = local
                internal-dispatcher = "pekko.actor.default-dispatcher"
                default-mailbox.mailbox-type = "io.balsa.sim.runtime.SimMailbox"
                typed.default-mailbox.mailbox-type = "io.balsa.sim.runtime.SimMailbox"
                default-dispatcher = %1$s
                default-blocking-io-dispatcher = %1$s
              }
            }
            raft { node-dispatcher = %1$s, journal-dispatcher = %1$s, applier-dispatcher = %1$s }
            raft.store-dispatcher = %1$s { background = on }
            """.formatted(DISPATCHER))
            .withFallback(ConfigFactory.parseResources("balsa-pekko.conf"))
            .withFallback(ConfigFactory.defaultReferenceUnresolved())
            .resolve();

    private static final ThreadLocal<SimSystem> OF_THREAD = ThreadLocal.withInitial(SimSystem::new);

    private final SimRuntime runtime = SimRuntime.current();
    private final ActorSystem<Action> system;
    private final List<TopActor> topActors = new ArrayList<>();
    private long boots;

    private SimSystem() {
        system = ActorSystem.create(Behaviors.setup(SimSystem::guardian), "sim", CONFIG);
        // Pekko creates an extension at its first use, with tasks and timers. Within a run these would change the
        // order of events, and only in the first run of a JVM.
        SerializationExtension.get(system);
        CoordinatedShutdown.get(system);
        // A dispatcher without tasks sets a timer for its end. The first run drops this task, so it never has none.
        system.dispatchers()
                .lookup(DispatcherSelector.fromConfig("raft.store-dispatcher"))
                .execute(() -> {});
        runtime.drain();
    }

    /** What the guardian does for the run. */
    private interface Action extends Consumer<ActorContext<Action>> {}

    private record TopActor(SimProcess process, ActorRef<?>[] ref) {}

    private static Behavior<Action> guardian(ActorContext<Action> context) {
        return BehaviorBuilder.<Action>create()
                .onAnyMessage(action -> {
                    action.accept(context);
                    return Behaviors.same();
                })
                .onSignal(Terminated.class, SimSystem::ended)
                .build();
    }

    /** An actor that the run did not stop has ended by itself. In production its process would end with it. */
    private static Behavior<Action> ended(Terminated end) {
        Throwable cause = end instanceof ChildFailed failed ? failed.getCause() : null;
        SimProcess.of(end.getRef().path()).ended(cause);
        return Behaviors.same();
    }

    /** Returns the system without actors, and resets the runtime to this seed. */
    public static SimSystem fresh(long seed) {
        SimSystem fresh = OF_THREAD.get();
        fresh.clear();
        fresh.runtime.reset(seed);
        return fresh;
    }

    public ActorSystem<?> actors() {
        return system;
    }

    /**
     * Starts a process: an actor directly below the guardian. {@code started} gets its reference as soon as it runs.
     */
    public <T> SimProcess boot(String name, Function<SimProcess, Behavior<T>> behavior, Consumer<ActorRef<T>> started) {
        SimProcess process = SimProcess.boot(name + "-" + boots++);
        TopActor topActor = new TopActor(process, new ActorRef<?>[1]);
        topActors.add(topActor);
        system.tell(context -> {
            if (process.isUp()) {
                ActorRef<T> ref = context.spawn(behavior.apply(process), process.name());
                context.watch(ref);
                topActor.ref()[0] = ref;
                started.accept(ref);
            }
        });
        return process;
    }

    /** Ends a process at once. Nothing that it does from now on, while it stops, reaches another process. */
    public void kill(SimProcess process) {
        process.die();
        topActors.removeIf(topActor -> {
            boolean dead = topActor.process() == process;
            if (dead) {
                stop(topActor);
            }
            return dead;
        });
    }

    /** Stops the actors of a process, whose other tasks go on, and runs an action when they have stopped. */
    public void stopActors(SimProcess process, Runnable stopped) {
        topActors.stream()
                .filter(topActor -> topActor.process() == process)
                .forEach(topActor -> system.tell(context -> {
                    context.unwatch(topActor.ref()[0]);
                    context.watchWith(topActor.ref()[0], _ -> stopped.run());
                    context.stop(topActor.ref()[0]);
                }));
        topActors.removeIf(topActor -> topActor.process() == process);
    }

    private void stop(TopActor topActor) {
        system.tell(context -> {
            if (topActor.ref()[0] != null) {
                context.stop(topActor.ref()[0]);
            }
        });
    }

    private void clear() {
        runtime.afterEvery(() -> {});
        List.copyOf(topActors).forEach(topActor -> kill(topActor.process()));
        runtime.drain();
        SimProcess.forgetAll();
    }
}
