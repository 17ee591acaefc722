package io.balsa;

import io.balsa.client.RaftClient;
import io.balsa.client.RequestQueue;
import io.balsa.client.delivery.InFlightRequests;
import io.balsa.client.link.LocalFirstDialer;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Local;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.role.AdmissionCheck;
import io.balsa.role.Environment;
import io.balsa.role.HttpProvider;
import io.balsa.role.RaftNode;
import io.balsa.warmup.JvmWarmup;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The guardian of an embedded server. It spawns the server and a client of its cluster, and ends the actor system when
 * either of them has stopped. It never restarts a failed server, because only a new process may recover from the disk.
 */
final class EmbeddedGuardian extends AbstractBehavior<EmbeddedGuardian.Command> {
    /** How long the client may wait for outstanding answers and close its session. */
    static final Duration CLIENT_CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** How long a leader may try to transfer leadership before it is stopped anyway. */
    static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    private final TimerScheduler<Command> timers;
    private final ActorRef<RaftMessage> server;
    private final ActorRef<RaftClient.Command> client;
    private final ClientSetup clientSetup;
    private final CompletableFuture<ActorRef<RaftClient.Command>> recovered;

    /** Messages for the guardian. */
    sealed interface Command {}

    /** Messages without content, from {@link Raft#close} and from timers. */
    enum Order implements Command {
        /** Close the client, transfer leadership, and stop. */
        CLOSE,
        /** The client has closed its session, or its time is up. */
        TRANSFER_LEADERSHIP,
        /** Stop now. */
        STOP
    }

    /** Transfer leadership, and go on. */
    record Resign(ActorRef<Local.Resigned> replyTo) implements Command {}

    private record Answered(AdminReply reply) implements Command {}

    private record Resigned(Local.Resigned resigned) implements Command {}

    /** The configuration of the node, and the queue from which its client takes commands. */
    record ClientSetup(NodeConfig config, RequestQueue requestQueue) {}

    private EmbeddedGuardian(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            Children children,
            CompletableFuture<ActorRef<RaftClient.Command>> recovered) {
        super(context);
        this.timers = timers;
        this.server = children.server();
        this.client = children.client();
        this.clientSetup = children.clientSetup();
        this.recovered = recovered;
    }

    private record Children(
            ActorRef<RaftMessage> server, ActorRef<RaftClient.Command> client, ClientSetup clientSetup) {}

    /**
     * @param http provider of the HTTP server, if HTTP is enabled
     * @param recovered completed with the client when the server has recovered, exceptionally when it cannot
     */
    static Behavior<Command> create(
            Environment environment,
            ClientSetup clientSetup,
            Optional<HttpProvider> http,
            CompletableFuture<ActorRef<RaftClient.Command>> recovered) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            Settings settings = environment.settings();
            Target target = new Target(settings.clusterId(), settings.group());
            Optional<Function<ActorRef<RaftMessage>, Behavior<?>>> serving =
                    http.map(provider -> provider.prepare(context, clientSetup.config(), environment));
            ActorRef<RaftMessage> server = context.spawn(
                    RaftNode.create(environment), RaftNode.NAME, DispatcherSelector.fromConfig(RaftNode.DISPATCHER));
            LocalFirstDialer dialer = new LocalFirstDialer(settings, server);
            RaftClient.Setup setup = new RaftClient.Setup(
                    target,
                    dialer.endpoints(),
                    clientSetup.config().client(),
                    System::nanoTime,
                    dialer,
                    InFlightRequests.randomFirstNumber());
            ActorRef<RaftClient.Command> ref = context.spawn(
                    RaftClient.create(setup, clientSetup.requestQueue()),
                    RaftClient.NAME,
                    DispatcherSelector.fromConfig(RaftClient.DISPATCHER));
            context.watch(server);
            context.watch(ref);
            serving.ifPresent(make -> context.watch(context.spawn(make.apply(server), HttpProvider.NAME)));
            context.spawn(AdmissionCheck.create(settings, server, environment.view()), "admission");
            server.tell(new AdminRequest.GetStatus(target, 1, context.messageAdapter(AdminReply.class, Answered::new)));
            return new EmbeddedGuardian(context, timers, new Children(server, ref, clientSetup), recovered);
        }));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Answered.class, this::onAnswered)
                .onMessageEquals(Order.CLOSE, this::onClose)
                .onMessageEquals(Order.TRANSFER_LEADERSHIP, this::onTransferLeadership)
                .onMessage(Resign.class, this::onResign)
                .onMessage(Resigned.class, resigned -> stopChildren())
                .onMessageEquals(Order.STOP, this::stopChildren)
                .onSignal(ChildFailed.class, this::onFailed)
                .onSignal(Terminated.class, ended -> Behaviors.stopped())
                .onSignal(PostStop.class, this::onStop)
                .build();
    }

    private Behavior<Command> onAnswered(Answered answered) {
        recovered.complete(client);
        JvmWarmup.schedule(clientSetup.config(), getContext().getSystem(), server);
        return this;
    }

    /** Closes the client first, so that the server can still answer its requests. */
    private Behavior<Command> onClose() {
        ActorRef<Command> self = getContext().getSelf();
        timers.startSingleTimer(Order.TRANSFER_LEADERSHIP, CLIENT_CLOSE_TIMEOUT);
        client.tell(new RaftClient.Leave(left -> self.tell(Order.TRANSFER_LEADERSHIP)));
        return this;
    }

    private Behavior<Command> onTransferLeadership() {
        if (timers.isTimerActive(Order.STOP)) {
            return this;
        }
        timers.startSingleTimer(Order.STOP, TRANSFER_TIMEOUT);
        server.tell(new Local.Resign(getContext().messageAdapter(Local.Resigned.class, Resigned::new)));
        return this;
    }

    private Behavior<Command> onResign(Resign resign) {
        server.tell(new Local.Resign(resign.replyTo()));
        return this;
    }

    /** Stops the client before the server, so that the client can report the correct outcome of open requests. */
    private Behavior<Command> stopChildren() {
        getContext().unwatch(client);
        getContext().stop(client);
        getContext().stop(server);
        return this;
    }

    private Behavior<Command> onFailed(ChildFailed failed) {
        getContext()
                .getLog()
                .error("{} has failed and is stopped for good", failed.getRef().path(), failed.getCause());
        clientSetup
                .requestQueue()
                .setClosedReason("the node has failed and is stopped for good (" + failed.getCause()
                        + "): end this process, mend the cause, and start the node in a new one");
        recovered.completeExceptionally(failed.getCause());
        return Behaviors.stopped();
    }

    private Behavior<Command> onStop(PostStop signal) {
        recovered.completeExceptionally(new IllegalStateException("the server was stopped before it had recovered"));
        return this;
    }
}
