package io.balsa.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.config.ClassPath;
import io.balsa.config.ClientConfig;
import io.balsa.config.ConfigWarnings;
import io.balsa.config.NodeConfig;
import io.balsa.machine.StateMachine;
import io.balsa.node.ConfiguredMachines;
import io.balsa.threads.QueuedLogger;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.CoordinatedShutdown.Reason;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.slf4j.Logger;

/** The node of an application, or only its client: starts it, and ties its end to that of the application. */
final class RaftRuntime {
    private static final String SURVIVES = "raft.extension.survive-downing";
    private static final String TERMINATES = "pekko.coordinated-shutdown.terminate-actor-system";

    /** The application's own hook ends the node. Another one would do so while the leases are still needed. */
    private static final Config WITHOUT_HOOKS = ConfigFactory.parseMap(
            Map.of("pekko.jvm-shutdown-hooks", "off", "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook", "off"));

    /** Nodes whose application was downed, by their section {@code raft}. */
    private static final Map<Config, RaftRuntime> SURVIVORS = new ConcurrentHashMap<>();

    private static final Logger LOG = QueuedLogger.of(Balsa.class);

    private final Config settings;
    private final Optional<Raft> node;
    private final Connection connection;
    private final Thread hook = new Thread(this::close, "close-raft");
    private volatile Optional<CoordinatedShutdown> application = Optional.empty();

    /** Why the extension shuts an actor system down. */
    private enum ShutdownReason implements Reason {
        RAFT_NODE_FAILED
    }

    private RaftRuntime(Config settings, Optional<Raft> node, Connection connection) {
        this.settings = settings;
        this.node = node;
        this.connection = connection;
    }

    static RaftRuntime start(ExtendedActorSystem system) {
        return ClassPath.of(system.dynamicAccess().classLoader(), () -> startOrResume(system));
    }

    private static RaftRuntime startOrResume(ExtendedActorSystem system) {
        ConfigWarnings.logStrayKeys(system.settings().config());
        Config settings = NodeConfig.withOwnName(system.settings().config().withOnlyPath("raft"));
        RaftRuntime survivor = SURVIVORS.remove(settings);
        if (survivor != null) {
            Runtime.getRuntime().removeShutdownHook(survivor.hook);
            return survivor;
        }
        if (SingleNode.isMeant(settings)) {
            return of(SingleNode.start(system, single -> startNode(system, single)), settings);
        }
        ClientConfig client = ClientConfig.ofApplication(ownConfig(settings));
        SingleNode.requireNothingLeftBehind(settings);
        return settings.hasPath("raft.node-id")
                ? of(startNode(system, settings), settings)
                : startClient(client, settings);
    }

    private static Config ownConfig(Config settings) {
        return WITHOUT_HOOKS
                .withFallback(settings)
                .withFallback(settings.getConfig("raft.extension").withOnlyPath("pekko"));
    }

    private static Raft startNode(ExtendedActorSystem system, Config settings) {
        Config own = ownConfig(settings);
        StateMachine machine = new ConfiguredMachines(ClassPath.withDefaults(own))
                .create(
                        system.settings().setup().get(BalsaSetup.class).map(BalsaSetup::createMachine),
                        system.dynamicAccess().classLoader(),
                        "on the class path, or pass a BalsaSetup");
        return Raft.start(own, machine);
    }

    private static RaftRuntime of(Raft raft, Config settings) {
        RaftRuntime runtime = new RaftRuntime(settings, Optional.of(raft), raft.connection());
        raft.whenStopped().thenAccept(runtime::onNodeStopped);
        return runtime;
    }

    private static RaftRuntime startClient(ClientConfig client, Config settings) {
        LOG.info(
                "raft.node-id is not set{}, so this process is only a client of {}",
                settings.getString("raft.discovery.address").isEmpty()
                        ? ""
                        : " and raft.discovery does not name this host",
                client.members().keySet());
        return new RaftRuntime(settings, Optional.empty(), Connection.open(client.config()));
    }

    Optional<Raft> node() {
        return node;
    }

    Connection connection() {
        return connection;
    }

    /** Returns a connection that ends with an actor system, so that a surviving node keeps none of its locks alive. */
    Connection connectionFor(ExtendedActorSystem system) {
        Connection shared = connection.share();
        system.registerOnTermination((Runnable) shared::close);
        return shared;
    }

    /**
     * Ends when the last actor of an actor system has stopped, also without a coordinated shutdown. The system counts
     * as terminated only after that, so the process may exit then, or start the node again. If a coordinated shutdown
     * does not terminate the system, this ends in its last phase.
     *
     * @param closeLeases called while the cluster can still be reached; may be called twice
     */
    void endWith(ExtendedActorSystem system, Supplier<CompletionStage<?>> closeLeases) {
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
        application = Optional.of(shutdown);
        AtomicBoolean survives = new AtomicBoolean();
        Runnable end = () -> {
            closeLeases.get().toCompletableFuture().join();
            if (!survives.get()) {
                close();
            }
        };
        system.registerOnTermination(end);
        shutdown.addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "stop-raft", () -> {
            survives.set(isDowned(shutdown) && isMember() && settings.getBoolean(SURVIVES) && survive());
            // The newest callback runs first, and one of the application may exit, or start another actor system.
            system.registerOnTermination(end);
            return CompletableFuture.completedFuture(Done.done());
        });
        if (!system.settings().config().getBoolean(TERMINATES)) {
            // The singletons and shards of a downed system may still run, so its leases last until it has terminated.
            shutdown.addTask(
                    CoordinatedShutdown.PhaseActorSystemTerminate(),
                    "stop-raft",
                    () -> CompletableFuture.runAsync(
                                    isDowned(shutdown) ? () -> {} : end, task -> new Thread(task, "close-raft").start())
                            .thenApply(ended -> Done.done()));
        }
    }

    private static boolean isDowned(CoordinatedShutdown shutdown) {
        return shutdown.getShutdownReason().equals(Optional.of(CoordinatedShutdown.clusterDowningReason()));
    }

    /** Returns whether other nodes may need this process for their majority. */
    private boolean isMember() {
        return settings.hasPath("raft.node-id");
    }

    /** Returns false when the process is ending, or the node has stopped. */
    private boolean survive() {
        if (connection.isClosed()) {
            return false;
        }
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException ending) {
            return false;
        }
        application = Optional.empty();
        SURVIVORS.put(settings, this);
        LOG.warn(
                "the application was downed; its Raft node goes on and keeps the process alive, because {} is on",
                SURVIVES);
        return true;
    }

    private void onNodeStopped(boolean closed) {
        SURVIVORS.remove(settings, this);
        if (!closed) {
            LOG.error("the Raft node has failed, so the application shuts down. Start it again in a new process");
            application.ifPresent(shutdown -> shutdown.runAll(ShutdownReason.RAFT_NODE_FAILED));
        }
    }

    void close() {
        if (!connection.isClosed() || node.isPresent()) {
            node.ifPresentOrElse(Raft::close, connection::close);
        }
    }
}
