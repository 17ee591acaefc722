package io.balsa;

import com.typesafe.config.Config;
import io.balsa.client.Connection;
import io.balsa.client.ConnectionSource;
import io.balsa.client.MachineClient;
import io.balsa.client.RaftClient;
import io.balsa.client.RequestQueue;
import io.balsa.client.delivery.Freshness;
import io.balsa.config.BadConfigException;
import io.balsa.config.NodeConfig;
import io.balsa.config.host.ActorSystemStarter;
import io.balsa.config.host.ListeningAddress;
import io.balsa.config.host.NetworkSettings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.machine.StateMachine;
import io.balsa.role.Environment;
import io.balsa.role.HttpProvider;
import io.balsa.role.NodeView;
import io.balsa.threads.OwnThreads;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A Raft server inside your program, with a client of its cluster.
 *
 * <p>All methods may be called from any thread and on any server; the client sends requests to the leader when
 * necessary. Requests end within {@code raft.client.timeout}, with a value or with one of {@link
 * io.balsa.client.RefusedException} (not carried out, and repeating it will not help), {@link
 * io.balsa.client.UnavailableException} (not carried out, and repeating it may help) and {@link
 * io.balsa.client.OutcomeUnknownException} (may or may not have been carried out). Callbacks run as those of a
 * {@link Connection} do: on one thread, which they should not block.
 *
 * <p>The server stops for good when its disk fails or is damaged, when the state machine throws an exception, or when
 * an invariant is violated. All later requests fail with the cause, and {@link #whenStopped} completes. The program
 * must then end its process, because after a disk failure only recovery in a new process can tell what is on disk.
 */
public final class Raft implements ConnectionSource, AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(9);

    private static final String EMBEDDED = "raft.http.embedded";

    private static final String BY_HOOK = "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook";

    private final ActorSystem<EmbeddedGuardian.Command> system;
    private final NodeView view;
    private final CompletableFuture<Connection> connection;
    private final CompletionStage<Void> ended;
    private final ShutdownHook hook;
    private volatile boolean closed;

    private Raft(
            ActorSystem<EmbeddedGuardian.Command> system, NodeView view, CompletableFuture<Connection> connection) {
        this.system = system;
        this.view = view;
        this.connection = connection;
        this.ended = ActorSystemStarter.whenEnded(system).thenRun(this::onEnded);
        this.hook = new ShutdownHook(system, connection);
    }

    /**
     * Starts a server and returns when it has recovered from its disk, which takes as long as reading the log. The
     * cluster may not have a leader at that time. With {@code raft.http.embedded = on} the server also serves HTTP, for
     * which the class path must have the artifact {@code balsa}; if the port is in use, the server stops. A failed
     * start releases everything: no thread keeps the process alive, and the data folder is unlocked.
     *
     * <p>When the process shuts down normally, for example after SIGTERM, the server hands leadership over. It goes on
     * serving the shutdown hooks of the program, until one of them closes it or the process has ended. If {@code
     * pekko.coordinated-shutdown.run-by-jvm-shutdown-hook} is off, only {@link #close} hands leadership over.
     *
     * @param config the settings of {@code reference.conf}, of which at least {@code raft.cluster-id}, {@code
     *     raft.node-id} and {@code raft.peers} must be given
     * @param machine the state machine, with nothing applied to it yet
     * @throws io.balsa.config.BadConfigException naming every problem at once
     * @throws io.balsa.config.host.MissingAddressException when this machine does not have the address that {@code
     *     raft.peers} gives to the node, or cannot resolve its name, within half a minute
     * @throws io.balsa.config.system.IncompatibleLibrariesException when a library on the class path does not fit
     * @throws RuntimeException when recovery fails, because the data folder belongs to another node, is in use by
     *     another process, or is damaged
     */
    public static Raft start(Config config, StateMachine machine) {
        NodeConfig node = NodeConfig.of(config);
        node.requireKeys();
        Optional<HttpProvider> http = http(node);
        Config network = NetworkSettings.ofNode(node, http.isPresent(), ListeningAddress.TIMEOUT);
        Environment environment = Environment.production(node.settings(), CoordinationMachines.beside(machine));
        RequestQueue requestQueue = new RequestQueue(node.client(), System::nanoTime);
        CompletableFuture<ActorRef<RaftClient.Command>> recovered = new CompletableFuture<>();
        ActorSystem<EmbeddedGuardian.Command> system = ActorSystemStarter.start(
                EmbeddedGuardian.create(
                        environment, new EmbeddedGuardian.ClientSetup(node, requestQueue), http, recovered),
                node.systemName(),
                ActorSystemStarter.WITHOUT_HOOKS.withFallback(network));
        Raft raft = new Raft(system, environment.view(), connect(recovered, requestQueue));
        if (node.actorSystemConfig().getBoolean(BY_HOOK)) {
            raft.hook.register();
        }
        raft.awaitRecovery();
        return raft;
    }

    private static CompletableFuture<Connection> connect(
            CompletableFuture<ActorRef<RaftClient.Command>> recovered, RequestQueue requestQueue) {
        return recovered.thenApply(
                client -> Connection.over(client, requestQueue).forProgram());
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

    /**
     * Commits and applies a command, exactly once.
     *
     * @param command must not be changed afterwards; at most {@code raft.max-command-size} bytes
     * @return the command's index in the log, and the reply of the state machine. Fails at once when requests of more
     *     than {@code raft.client.max-pending} bytes are waiting for an answer
     */
    public CompletionStage<Applied> submit(byte[] command) {
        return connection().submit(command);
    }

    /**
     * Queries the state machine.
     *
     * @param query must not be changed afterwards
     */
    public CompletionStage<byte[]> query(byte[] query, Consistency consistency) {
        return connection().query(query, consistency);
    }

    /**
     * Queries the state machine of any server whose state is recent enough: it must have applied everything that was
     * committed {@code maxAge} before it received the query. Fails as unavailable when there is no such server.
     *
     * @param query must not be changed afterwards
     * @param maxAge at least one millisecond; guaranteed as long as no clock gains or loses more than {@code
     *     raft.read.clock-drift-percent}
     */
    public CompletionStage<byte[]> query(byte[] query, Duration maxAge) {
        return connection().query(query, Freshness.within(maxAge));
    }

    /**
     * Returns the client of one of several state machines; see {@link io.balsa.machine.NamedMachines}.
     *
     * @param name the name under which the machine was added
     */
    public MachineClient machine(String name) {
        return connection().machine(name);
    }

    /** Returns a client of the cluster with more kinds of requests. It ends with this server. */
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
     * hook may wait for this, so after a call of this method the server is closed 30 seconds after its process has
     * begun to shut down.
     */
    public CompletionStage<Boolean> whenStopped() {
        hook.stopIsAwaited(this::close);
        return ended.thenApplyAsync(done -> closed, OwnThreads.CALLBACKS);
    }

    /**
     * Waits up to a second for outstanding answers and closes the client's session. Transfers leadership if this server
     * is the leader, for up to three seconds, writes everything to disk, and stops. Requests without an answer then
     * fail, and new requests are rejected. Returns after at most twelve seconds, also on an interrupted thread.
     */
    @Override
    public void close() {
        if (!system.whenTerminated().isCompleted()) {
            closed = true;
        }
        system.tell(EmbeddedGuardian.Order.CLOSE);
        if (Waits.uninterruptibly(ended, CLOSE_TIMEOUT)) {
            Future<?> unused = connection.thenAccept(Connection::close);
        } else {
            system.terminate();
        }
    }

    private void onEnded() {
        view.stopped();
        Future<?> unused = connection.thenAccept(Connection::endRequests);
    }

    private void awaitRecovery() {
        try {
            connection.join();
        } catch (CompletionException failed) {
            close();
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }
}
