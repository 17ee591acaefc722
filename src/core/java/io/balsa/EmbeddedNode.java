package io.balsa;

import com.typesafe.config.Config;
import io.balsa.client.RaftClient;
import io.balsa.client.RequestQueue;
import io.balsa.client.delivery.InFlightRequests;
import io.balsa.client.dialer.LocalFirstDialer;
import io.balsa.config.NodeConfig;
import io.balsa.node.EventSubscriber;
import io.balsa.node.Guardian;
import io.balsa.node.NodeInternals;
import io.balsa.node.UnwrittenAudit;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.role.NodeView;
import io.balsa.shard.LocalShards;
import io.balsa.startup.ActorSystemStarter;
import io.balsa.threads.QueuedLogger;
import io.balsa.threads.Waits;
import io.balsa.trace.RaftEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.slf4j.Logger;

/** The actor system of a {@link Raft}: a node with a client, whose failure is reported to the program. */
final class EmbeddedNode implements Guardian.Owner {
    /** How long the client may wait for outstanding answers and close its session. */
    static final Duration CLIENT_CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(9);

    /** The name that released versions log under. */
    private static final Logger LOG = QueuedLogger.of("io.balsa.EmbeddedGuardian");

    private final NodeConfig config;
    private final NodeView view;
    private final LocalShards shards;
    private final RequestQueue requestQueue;
    private final Optional<Consumer<RaftEvent>> listener;
    private final CompletableFuture<ActorRef<RaftClient.Command>> client = new CompletableFuture<>();
    private final CompletableFuture<ActorRef<RaftClient.Command>> recovered = new CompletableFuture<>();
    private final CompletableFuture<Throwable> failed = new CompletableFuture<>();
    private final ActorSystem<Guardian.Command> system;

    /**
     * Starts the node.
     *
     * @param requestQueue from which the node's client takes commands
     * @param network the configuration of the actor system
     * @param listener of the events of the server
     */
    EmbeddedNode(
            Guardian.Setup setup,
            LocalShards shards,
            RequestQueue requestQueue,
            Config network,
            Optional<Consumer<RaftEvent>> listener) {
        this.listener = listener;
        this.config = setup.config();
        this.view = setup.view();
        this.shards = shards;
        this.requestQueue = requestQueue;
        this.system = ActorSystemStarter.start(
                Guardian.create(setup, this),
                config.systemName(),
                ActorSystemStarter.WITHOUT_HOOKS.withFallback(network));
        ActorSystemStarter.whenEnded(system)
                .thenRun(() -> recovered.completeExceptionally(
                        new IllegalStateException("the server was stopped before it had recovered")));
    }

    ActorSystem<?> system() {
        return system;
    }

    NodeInternals internals() {
        return new NodeInternals(system, failed, view, shards);
    }

    /** Completes with the client when the server has recovered, exceptionally when it cannot. */
    CompletableFuture<ActorRef<RaftClient.Command>> whenRecovered() {
        return recovered;
    }

    /** Transfers leadership if this server leads, and waits for that. */
    void resign() {
        awaitUnlessEnded(ask(Guardian.Resign::new, Guardian.TRANSFER_TIMEOUT), Guardian.TRANSFER_TIMEOUT);
    }

    /**
     * Closes the client first, so that the server can still answer its requests. Then resigns, and stops.
     *
     * @param ended completes after the actor system has ended
     * @return whether {@code ended} has completed in time
     */
    boolean close(CompletionStage<?> ended) {
        long begin = System.nanoTime();
        requestQueue.beginOrderlyClose();
        CompletableFuture<Object> left = new CompletableFuture<>();
        awaitUnlessEnded(
                client.thenAccept(actor -> actor.tell(new RaftClient.Leave(left::complete)))
                        .thenCompose(told -> left),
                CLIENT_CLOSE_TIMEOUT);
        resign();
        awaitUnlessEnded(ask(Guardian.Stop::new, CLOSE_TIMEOUT), CLOSE_TIMEOUT.minusNanos(System.nanoTime() - begin));
        system.terminate();
        boolean inTime = Waits.uninterruptibly(ended, CLOSE_TIMEOUT.minusNanos(System.nanoTime() - begin));
        flushLog();
        return inTime;
    }

    /** Waits for the lines of a log that works, and saves the audit lines of one that hangs. */
    void flushLog() {
        UnwrittenAudit.flushOrSave(config.settings().dataDir());
    }

    private <T> CompletionStage<T> ask(Function<ActorRef<T>, Guardian.Command> message, Duration limit) {
        try {
            return AskPattern.ask(system, message, limit, system.scheduler());
        } catch (IllegalStateException schedulerHasEnded) {
            return CompletableFuture.failedFuture(schedulerHasEnded);
        }
    }

    private void awaitUnlessEnded(CompletionStage<?> step, Duration limit) {
        CompletableFuture<?> ended = ActorSystemStarter.whenEnded(system).toCompletableFuture();
        Waits.uninterruptibly(CompletableFuture.anyOf(step.toCompletableFuture(), ended), limit);
    }

    @Override
    public Behavior<RaftMessage> beforeSpawn(ActorContext<?> guardian, Behavior<RaftMessage> server) {
        listener.ifPresent(hear -> EventSubscriber.spawn(guardian, "listener", hear));
        return server;
    }

    @Override
    public Optional<ActorRef<?>> spawnClient(ActorContext<?> guardian, ActorRef<RaftMessage> server) {
        LocalFirstDialer dialer = new LocalFirstDialer(config.settings(), server, view::target, shards::positionOf);
        RaftClient.Setup setup = new RaftClient.Setup(
                new Target(config.settings().clusterId(), config.settings().group()),
                dialer.endpoints(),
                config.client(),
                System::nanoTime,
                dialer,
                InFlightRequests.randomFirstNumber());
        client.complete(guardian.spawn(
                RaftClient.create(setup, requestQueue),
                RaftClient.NAME,
                DispatcherSelector.fromConfig(RaftClient.DISPATCHER)));
        return Optional.of(client.join());
    }

    @Override
    public void recovered(AdminReply status) {
        recovered.complete(client.join());
    }

    @Override
    public void failed(ActorPath actor, Throwable cause) {
        LOG.error("{} has failed and is stopped for good", actor, cause);
        requestQueue.setClosedReason("the node has failed and is stopped for good (" + cause
                + "): end this process, fix the cause, and start the node in a new one");
        failed.complete(cause);
        recovered.completeExceptionally(cause);
    }
}
