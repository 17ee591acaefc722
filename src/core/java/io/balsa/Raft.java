package io.balsa;

import com.typesafe.config.Config;
import io.balsa.client.ActorTransport;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.LogSubscription;
import io.balsa.client.MachineClient;
import io.balsa.client.RaftClient;
import io.balsa.client.RequestQueue;
import io.balsa.client.Shards;
import io.balsa.config.BadConfigException;
import io.balsa.config.ConfigWarnings;
import io.balsa.config.NodeConfig;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.StateMachine;
import io.balsa.model.OwnerOnly;
import io.balsa.node.ConfiguredMachines;
import io.balsa.node.ConfiguredShards;
import io.balsa.node.Guardian;
import io.balsa.node.HttpProvider;
import io.balsa.node.NodeInternals;
import io.balsa.role.Environment;
import io.balsa.role.NodeView;
import io.balsa.shard.GroupServers;
import io.balsa.shard.LocalShards;
import io.balsa.startup.ActorSystemStarter;
import io.balsa.startup.GroupDispatchers;
import io.balsa.startup.ListeningAddress;
import io.balsa.startup.NetworkSettings;
import io.balsa.threads.OwnThreads;
import io.balsa.threads.QueuedLogger;
import io.balsa.tls.keys.SharedSecret;
import io.balsa.trace.RaftEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A Raft server inside your program, with a client of its cluster. Requests work on any server, because the client
 * sends them to the leader when necessary. {@link BalsaClient} describes their outcomes.
 *
 * <p>The server stops permanently when its disk fails or is damaged, when the state machine throws an exception, or
 * when an invariant is violated. All later requests fail with the cause, and {@link #whenStopped} completes. The
 * program must then exit, because after a disk failure only recovery in a new process can tell what is on disk.
 *
 * <p>{@link #start} and {@code Connection.open} use the context class loader of the calling thread if it can load
 * Balsa, and otherwise the loader of Balsa. That loader provides the defaults and the classes that settings name. It is
 * also the context class loader of the state machine's thread.
 */
public final class Raft implements BalsaClient, AutoCloseable {
    private static final String EMBEDDED = "raft.http.embedded";

    private static final String BY_HOOK = "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook";

    private final EmbeddedNode node;
    private final NodeView view;
    private final CompletableFuture<Connection> connection;
    private final CompletionStage<Void> ended;
    private final ShutdownHook hook;
    private volatile boolean closed;

    private Raft(EmbeddedNode node, NodeView view, CompletableFuture<Connection> connection) {
        this.node = node;
        this.view = view;
        this.connection = connection;
        this.ended = ActorSystemStarter.whenEnded(node.system()).thenRun(this::onEnded);
        this.hook = new ShutdownHook(node, connection);
    }

    /**
     * Writes a random secret for {@code raft.tls.secret-file}, unless the file exists. Only the owner of this process
     * can read the file, and the folders that are created for it.
     */
    public static void createSecretIfMissing(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent(), OwnerOnly.folder());
        SharedSecret.createIfMissing(file);
    }

    /**
     * Starts a server and returns when it has recovered from its disk, which takes as long as reading the log. The
     * cluster may not have a leader at that time. With {@code raft.http.embedded = on} the server also serves HTTP, for
     * which the class path must have the artifact {@code balsa}; if the port is in use, the server stops. A failed
     * start releases everything: no thread keeps the process alive, and the data folder is unlocked.
     *
     * <p>When the process shuts down normally, for example after SIGTERM, the server transfers leadership. It keeps
     * serving the shutdown hooks of the program, until one of them closes it or the process has exited. If
     * {@code pekko.coordinated-shutdown.run-by-jvm-shutdown-hook} is off, only {@link #close} transfers leadership.
     *
     * @param config the settings of {@code reference.conf}, of which at least {@code raft.cluster-id}, {@code
     *     raft.node-id} and {@code raft.peers} must be given
     * @param machine the state machine, with nothing applied to it yet
     * @throws io.balsa.config.BadConfigException listing all problems, or when other hosts could reach the server and
     *     it has no protection, such as {@code raft.tls.secret-file}
     * @throws io.balsa.config.host.MissingAddressException when this host does not have the address that
     *     {@code raft.peers} assigns to the node, or cannot resolve its name, within 30 seconds
     * @throws io.balsa.config.system.IncompatibleLibrariesException when a library on the class path is incompatible
     * @throws IllegalStateException when the class path has two versions of Balsa
     * @throws RuntimeException when recovery fails, because the data folder belongs to another node, is in use by
     *     another process, is damaged, or has run a state machine that is missing or replaced
     */
    public static Raft start(Config config, StateMachine machine) {
        return start(NodeConfig.of(config), machine, Optional.empty());
    }

    /**
     * Like {@link #start(Config, StateMachine)}, but for a node with {@code raft.shards}.
     *
     * @param shards for the name of each set, a supplier that creates a new state machine on each call. A set may be
     *     left out if its settings name a class
     * @throws IllegalArgumentException when the settings lack one of these sets
     */
    public static Raft start(
            Config config, StateMachine machine, Map<String, Supplier<? extends StateMachine>> shards) {
        return start(NodeConfig.of(config), machine, Optional.empty(), shards, System::currentTimeMillis);
    }

    /**
     * Starts a server for a framework that shows its health and its metrics.
     *
     * @param listener gets every event of the server from its start, and must not block
     */
    @InternalApi
    public static Raft start(NodeConfig node, StateMachine machine, Optional<Consumer<RaftEvent>> listener) {
        return start(node, machine, listener, Map.of(), System::currentTimeMillis);
    }

    private static Raft start(
            NodeConfig node,
            StateMachine machine,
            Optional<Consumer<RaftEvent>> listener,
            Map<String, Supplier<? extends StateMachine>> ofShards,
            LongSupplier wallMillis) {
        node.requireKeys();
        LocalShards shards = new ConfiguredShards(node, "on the class path").with(ofShards);
        new ConfiguredMachines(node.actorSystemConfig())
                .keysIgnoredBy(machine, KeyValueMachine.class.getName())
                .forEach(key -> QueuedLogger.of(Raft.class)
                        .warn("{} is ignored, because this program passes other state machines to its node", key));
        Optional<HttpProvider> http = http(node);
        NetworkSettings.requireProtection(node, http.isPresent(), ConfigWarnings::log);
        Config network = NetworkSettings.ofNode(node, http.isPresent(), ListeningAddress.TIMEOUT);
        Environment environment = Environment.production(node.settings(), CoordinationMachines.beside(machine))
                .withWallClock(wallMillis);
        RequestQueue requestQueue = new RequestQueue(node.client(), System::nanoTime);
        Guardian.Setup setup = new Guardian.Setup(
                node,
                GroupServers.production(environment, shards),
                environment.view(),
                http.map(provider -> provider.prepare(node, environment, shards)));
        Config system = GroupDispatchers.addTo(network, node);
        EmbeddedNode started = new EmbeddedNode(setup, shards, requestQueue, system, listener);
        Raft raft = new Raft(started, environment.view(), connect(started.whenRecovered(), requestQueue));
        if (node.actorSystemConfig().getBoolean(BY_HOOK)) {
            raft.hook.register();
        }
        raft.awaitRecovery();
        return raft;
    }

    /** Starts a node of a test, whose wall clock shows these milliseconds since 1970. */
    @InternalApi
    public static Raft startWithClock(
            Config config,
            StateMachine machine,
            Map<String, Supplier<? extends StateMachine>> shards,
            LongSupplier wallMillis) {
        return start(NodeConfig.of(config), machine, Optional.empty(), shards, wallMillis);
    }

    private static CompletableFuture<Connection> connect(
            CompletableFuture<ActorRef<RaftClient.Command>> recovered, RequestQueue requestQueue) {
        return recovered.thenApply(client ->
                ActorTransport.connection(client, requestQueue).runtime().forProgram());
    }

    private static Optional<HttpProvider> http(NodeConfig node) {
        if (!node.http().enabled() || !node.http().embedded()) {
            return Optional.empty();
        }
        return Optional.of(HttpProvider.find()
                .orElseThrow(() -> BadConfigException.of(
                        node.actorSystemConfig().getValue(EMBEDDED).origin(),
                        EMBEDDED + " is on, but the class path has no HTTP server: depend on io.balsa:balsa instead of"
                                + " io.balsa:balsa-core, or turn it off")));
    }

    @Override
    public CompletionStage<Applied> submit(byte[] command) {
        return connection().submit(command);
    }

    @Override
    public CompletionStage<Applied> read(byte[] query, Consistency consistency) {
        return connection().read(query, consistency);
    }

    @Override
    public CompletionStage<Applied> read(byte[] query, Duration maxAge) {
        return connection().read(query, maxAge);
    }

    @Override
    public CompletionStage<Applied> await(byte[] query, Duration wait) {
        return connection().await(query, wait);
    }

    @Override
    public LogSubscription subscribe(long from) {
        return connection().subscribe(from);
    }

    @Override
    public MachineClient machine(String name) {
        return connection().machine(name);
    }

    /** Same as {@link Connection#shards}. */
    public CompletionStage<Shards> shards(String set) {
        return connection().shards(set);
    }

    /** Returns the connection of this server to its cluster. It is closed when this server stops. */
    @Override
    public Connection connection() {
        return connection.join();
    }

    /**
     * Returns whether this server is the leader, as far as it knows. Another server may have been elected a moment ago.
     */
    public boolean isLeader() {
        return view.isLeader();
    }

    /** Returns the index of the last entry that this server has applied, 0 before the first. */
    public long appliedIndex() {
        return view.appliedIndex();
    }

    /**
     * Completes when the server has stopped: with true after {@link #close}, and with false after a failure. A shutdown
     * hook may wait for this, so once this method has been called, the server is closed 30 seconds after the JVM begins
     * to shut down.
     */
    public CompletionStage<Boolean> whenStopped() {
        hook.stopIsAwaited(this::close);
        return ended.thenApplyAsync(done -> closed, OwnThreads.CALLBACKS);
    }

    /**
     * Waits up to a second for outstanding answers and closes the client's session. Transfers leadership if this server
     * is the leader, for up to three seconds, writes everything to disk, and stops. Requests without an answer then
     * fail, and new requests are rejected. Returns after at most twelve seconds, even on an interrupted thread.
     */
    @Override
    public void close() {
        if (!node.system().whenTerminated().isCompleted()) {
            closed = true;
        }
        if (connection.isDone() && !connection.isCompletedExceptionally()) {
            connection().runtime().closeShards();
        }
        if (node.close(ended)) {
            Future<?> _ = connection.thenAccept(Connection::close);
        }
    }

    /** Returns what the test kit needs to inject faults into this server, and a framework to watch it. */
    @InternalApi
    public NodeInternals internals() {
        return node.internals();
    }

    private void onEnded() {
        view.stopped();
        Future<?> _ = connection.thenAccept(open -> open.runtime().endRequests());
    }

    private void awaitRecovery() {
        try {
            connection.join();
        } catch (CompletionException failed) {
            close();
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    @InternalApi
    @Override
    public BalsaClient bypassingCallbacks() {
        return connection().bypassingCallbacks();
    }
}
