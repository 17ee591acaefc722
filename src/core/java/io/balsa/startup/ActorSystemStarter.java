package io.balsa.startup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.InternalApi;
import io.balsa.config.ClassPath;
import io.balsa.config.PekkoSettings;
import io.balsa.config.system.IncompatibleLibrariesException;
import io.balsa.threads.Log;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.Done;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.serialization.SerializationSetup;
import scala.collection.immutable.Vector$;

/**
 * Starts an actor system. If the start fails, nothing of it keeps running.
 *
 * <p>Pekko ends a system that fails to start with an exception, but not one that fails with an error, such as the
 * {@code NoSuchMethodError} of a library that is too old. It does not return that system either, so its threads would
 * keep the process alive.
 */
@InternalApi
public final class ActorSystemStarter {
    /** Turns off Pekko's shutdown hooks, which cut all connections as soon as the process begins to end. */
    public static final Config WITHOUT_HOOKS = ConfigFactory.parseMap(
            Map.of("pekko.jvm-shutdown-hooks", "off", "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook", "off"));

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final String DAEMONIC = "pekko.daemonic";
    private static final Config NO_THREAD_KEEPS_THE_PROCESS = ConfigFactory.parseMap(Map.of(DAEMONIC, "on"));
    private static final String FILTER = "pekko.logging-filter";
    private static final String BY_LEVEL = "org.apache.pekko.event.slf4j.Slf4jLoggingFilter";
    private static final String LOGGERS = "pekko.loggers";
    private static final String PEKKOS_LOGGER = "org.apache.pekko.event.slf4j.Slf4jLogger";
    private static final String OWN_LOGGER = "io.balsa.transport.SystemLogger";

    /** Settings for a quieter log. {@code pekko.use-slf4j} is off because Pekko would add its own logger. */
    private static final Config QUIET_LOG = ConfigFactory.parseMap(
            Map.of(FILTER, "io.balsa.transport.LinkLogFilter", "pekko.use-slf4j", "off", LOGGERS, List.of(OWN_LOGGER)));

    private static final Log LOG = new Log(ActorSystemStarter.class);

    private ActorSystemStarter() {}

    /**
     * Starts an actor system. Unless {@code pekko.daemonic} is on, it keeps the process alive until it has ended, or
     * for at most ten seconds after its shutdown began.
     *
     * @param config a configuration from {@link PekkoSettings#complete}, with host and port
     * @throws IncompatibleLibrariesException when a library on the class path lacks a class or method that another one
     *     needs
     * @throws RuntimeException from Pekko, such as {@link org.apache.pekko.remote.RemoteTransportException} when the
     *     port is in use
     */
    public static <T> ActorSystem<T> start(Behavior<T> guardian, String name, Config config) {
        AtomicReference<ExtendedActorSystem> begun = new AtomicReference<>();
        ActorSystem<T> started = null;
        try {
            started = ActorSystem.create(guardian, name, setup(config, begun));
        } catch (LinkageError misfit) {
            throw new IncompatibleLibrariesException(misfit);
        } finally {
            if (started == null && begun.get() != null) {
                end(begun.get());
            }
        }
        if (!config.getBoolean(DAEMONIC)) {
            keepProcessAlive(started);
        }
        return started;
    }

    /**
     * Completes when a system has ended. Pekko's own stage runs its callbacks in the common pool, which the program may
     * block. This one runs them on the thread that has ended the system.
     */
    public static CompletionStage<Done> whenEnded(ActorSystem<?> system) {
        CompletableFuture<Done> ended = new CompletableFuture<>();
        system.getWhenTerminated().whenCompleteAsync((done, failure) -> ended.complete(Done.done()), Runnable::run);
        return ended;
    }

    /**
     * Gets hold of the system while it starts: Pekko passes it to this function when it asks for more serializers,
     * before it opens the port.
     */
    private static ActorSystemSetup setup(Config config, AtomicReference<ExtendedActorSystem> begun) {
        return ActorSystemSetup.create(
                BootstrapSetup.create(NO_THREAD_KEEPS_THE_PROCESS
                                .withFallback(quiet(config))
                                .withFallback(SharedThreads.above(config))
                                .withFallback(PekkoSettings.alone(config)))
                        .withClassloader(ClassPath.loader()),
                SerializationSetup.apply(system -> {
                    begun.set(system);
                    return Vector$.MODULE$.empty();
                }));
    }

    /** Returns the settings for a quieter log. With a filter of the user, only the logger that blocks is replaced. */
    private static Config quiet(Config config) {
        if (config.getString(FILTER).equals(BY_LEVEL)) {
            return QUIET_LOG;
        }
        List<String> loggers = config.getStringList(LOGGERS).stream()
                .map(logger -> logger.equals(PEKKOS_LOGGER) ? OWN_LOGGER : logger)
                .distinct()
                .toList();
        return loggers.contains(OWN_LOGGER)
                ? ConfigFactory.parseMap(Map.of(LOGGERS, loggers)).withFallback(QUIET_LOG.withoutPath(FILTER))
                : ConfigFactory.empty();
    }

    private static void end(ExtendedActorSystem system) {
        try {
            system.terminate();
            await(system.name(), system.getWhenTerminated());
        } catch (RuntimeException | LinkageError unfinished) {
            LOG.warn("the actor system {}, which could not start, does not end either", system.name(), unfinished);
        }
    }

    private static void await(String name, CompletionStage<?> end) {
        try {
            end.toCompletableFuture().get(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException unfinished) {
            LOG.warn("the actor system {} does not end; the process no longer waits for it", name, unfinished);
        }
    }

    /**
     * Keeps the process alive with a thread that waits for the end of the system. After the shutdown has begun it waits
     * for a limited time only, because an actor may be blocked by the disk or the state machine.
     */
    private static void keepProcessAlive(ActorSystem<?> system) {
        CompletableFuture<Done> ended = whenEnded(system).toCompletableFuture();
        CompletableFuture<Done> shutdownBegan = new CompletableFuture<>();
        CoordinatedShutdown.get(system)
                .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "shutdown-began", () -> {
                    shutdownBegan.complete(Done.getInstance());
                    return shutdownBegan;
                });
        Thread keeper = new Thread(
                () -> {
                    CompletableFuture.anyOf(ended, shutdownBegan).join();
                    await(system.name(), ended);
                },
                system.name() + "-keeps-process-alive");
        keeper.setDaemon(false);
        keeper.start();
    }
}
