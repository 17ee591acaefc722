package io.balsa.node;

import io.balsa.InternalApi;
import io.balsa.config.NodeConfig;
import io.balsa.config.PekkoSettings;
import io.balsa.config.Settings;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Local;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.role.NodeView;
import io.balsa.role.RaftNode;
import io.balsa.role.admin.CredentialCheck;
import io.balsa.role.admin.ProcessorCheck;
import io.balsa.role.admission.AdmissionCheck;
import io.balsa.tls.CredentialFiles;
import io.balsa.warmup.JvmWarmup;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * The first actor of a node. It spawns the raft actor and the actors around it, and ends the actor system when one of
 * them fails. It restarts nothing: a server comes back only in a new process, by recovering from its disk.
 */
@InternalApi
public final class Guardian extends AbstractBehavior<Guardian.Command> {
    /** How long a leader may try to transfer leadership before it is stopped anyway. */
    public static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    private final Setup setup;
    private final Owner owner;
    private final ActorRef<RaftMessage> server;
    private final Optional<ActorRef<?>> client;
    private Optional<Stop> stop = Optional.empty();

    /** Messages to the guardian. */
    public sealed interface Command {}

    /** Asks the server to transfer its leadership, if it leads. The server keeps running. */
    public record Resign(ActorRef<Local.Resigned> replyTo) implements Command {}

    /** Stops the raft actor, which syncs and closes its log; replies when the actor has stopped. */
    public record Stop(ActorRef<Done> replyTo) implements Command {}

    /** The first status of the raft actor, which answers once it has recovered. */
    private record Recovered(AdminReply reply) implements Command {}

    /**
     * The parts of a node.
     *
     * @param server the behavior of the raft actor
     * @param view of that server
     * @param http empty when HTTP is off
     */
    public record Setup(
            NodeConfig config, Behavior<RaftMessage> server, NodeView view, Optional<HttpProvider.Prepared> http) {}

    /** The code that runs the node: in a program, or as a process of its own. The guardian calls it. */
    public interface Owner {
        /** Returns the behavior to spawn as the raft actor. */
        default Behavior<RaftMessage> beforeSpawn(ActorContext<?> guardian, Behavior<RaftMessage> server) {
            return server;
        }

        /** Spawns the owner's client of the cluster, if it needs one. */
        default Optional<ActorRef<?>> spawnClient(ActorContext<?> guardian, ActorRef<RaftMessage> server) {
            return Optional.empty();
        }

        /** The server has recovered from its disk, and has answered for the first time. */
        void recovered(AdminReply status);

        /** The guardian or one of its children has failed, so the node ends. */
        void failed(ActorPath actor, Throwable cause);

        /** An actor has stopped without a failure and without a {@link Stop}, so the node ends. */
        default void stoppedUnasked() {}
    }

    private Guardian(ActorContext<Command> context, Setup setup, Owner owner) {
        super(context);
        this.setup = setup;
        this.owner = owner;
        Behavior<RaftMessage> behavior = owner.beforeSpawn(context, setup.server());
        setup.http().ifPresent(http -> http.listen().accept(context));
        this.server = context.spawn(behavior, RaftNode.NAME, DispatcherSelector.fromConfig(RaftNode.DISPATCHER));
        this.client = owner.spawnClient(context, server);
        context.watch(server);
        client.ifPresent(context::watch);
        setup.http().ifPresent(http -> context.watch(context.spawn(http.actor().apply(server), HttpProvider.NAME)));
        Settings settings = setup.config().settings();
        Target target = new Target(settings.clusterId(), settings.group());
        server.tell(new AdminRequest.GetStatus(target, 1, context.messageAdapter(AdminReply.class, Recovered::new)));
    }

    public static Behavior<Command> create(Setup setup, Owner owner) {
        return Behaviors.setup(context -> reporting(context, owner, () -> new Guardian(context, setup, owner)));
    }

    /** Runs a step of the start. No actor watches the guardian, so it must report its own failure. */
    private static Behavior<Command> reporting(
            ActorContext<Command> context, Owner owner, Callable<Behavior<Command>> step) {
        try {
            return step.call();
        } catch (Exception | LinkageError failure) {
            owner.failed(context.getSelf().path(), failure);
            return Behaviors.stopped();
        }
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(
                        Recovered.class,
                        recovered -> stop.isEmpty(),
                        recovered -> reporting(getContext(), owner, () -> onRecovered(recovered)))
                .onMessage(Resign.class, this::onResign)
                .onMessage(Stop.class, request -> stop.isEmpty(), this::onStop)
                .onSignal(Terminated.class, this::onTerminated)
                .build();
    }

    private Behavior<Command> onRecovered(Recovered recovered) {
        UnwrittenAudit.replay(setup.config().settings().dataDir());
        owner.recovered(recovered.reply());
        spawnCheck(
                AdmissionCheck.create(setup.config().settings(), server, setup.view()::setRefusal),
                "admission",
                Props.empty());
        spawnCheck(
                ProcessorCheck.create(
                        setup.config().settings().nodeId(),
                        setup.view().measures(),
                        System::nanoTime,
                        new SplittableRandom()),
                "processor",
                Props.empty());
        checkCredentials();
        JvmWarmup.schedule(setup.config(), getContext().getSystem(), server);
        return this;
    }

    /** The node can serve without a check, so one that fails only logs its exception, and stops. */
    private <T> void spawnCheck(Behavior<T> check, String name, Props props) {
        getContext().spawn(Behaviors.supervise(check).onFailure(SupervisorStrategy.stop()), name, props);
    }

    private void checkCredentials() {
        NodeConfig config = setup.config();
        if (PekkoSettings.isTls(config.actorSystemConfig())
                || (setup.http().isPresent() && config.http().access().asks())) {
            CredentialCheck check = new CredentialCheck(
                    config.settings().nodeId(),
                    config.settings().dataDir(),
                    CredentialFiles.of(getContext().getSystem().classicSystem()),
                    setup.view().measures(),
                    setup.view()::setCredentialAlarms,
                    InstantSource.system());
            spawnCheck(check.behavior(), "credentials", DispatcherSelector.blocking());
        }
    }

    private Behavior<Command> onResign(Resign resign) {
        server.tell(new Local.Resign(resign.replyTo()));
        return this;
    }

    /** Stops the client before the server, so that the client can report the correct outcome of open requests. */
    private Behavior<Command> onStop(Stop request) {
        stop = Optional.of(request);
        client.ifPresent(getContext()::stop);
        getContext().stop(server);
        return this;
    }

    /** After a {@link Stop}, its sender ends the actor system. */
    private Behavior<Command> onTerminated(Terminated ended) {
        if (ended instanceof ChildFailed failure) {
            owner.failed(failure.getRef().path(), failure.getCause());
        } else if (stop.isEmpty()) {
            owner.stoppedUnasked();
        }
        if (ended.getRef().path().equals(server.path())) {
            stop.ifPresent(request -> request.replyTo().tell(Done.getInstance()));
        }
        return stop.isPresent() ? this : Behaviors.stopped();
    }
}
