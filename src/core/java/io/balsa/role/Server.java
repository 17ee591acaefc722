package io.balsa.role;

import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Local;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.Urgency;
import io.balsa.role.admission.ClientAdmission;
import io.balsa.role.admission.Greetings;
import io.balsa.role.admission.PeerAdmission;
import io.balsa.role.admission.Vouching;
import io.balsa.role.discovery.Founding;
import io.balsa.role.discovery.Joining;
import io.balsa.role.election.StallDetector;
import io.balsa.role.observer.Observer;
import io.balsa.role.observer.Recorder;
import io.balsa.role.peer.Presence;
import io.balsa.role.replica.LocalReplica;
import io.balsa.role.state.Node;
import io.balsa.role.state.NodeInspection;
import io.balsa.role.state.Replica;
import io.balsa.role.state.Workers;
import io.balsa.role.time.Clock;
import io.balsa.role.time.Pace;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.StorageException;
import io.balsa.trace.RaftEvent;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.event.EventStream;
import org.slf4j.event.Level;

/**
 * One server, put together: its {@link Node}, and the parts beside Raft that outlast a role. This is the only class of
 * the roles that knows which class implements {@link Replica}.
 */
final class Server {
    private final Environment environment;
    private final NodeView view;
    private final Node node;
    private final Joining joining;
    private final Founding founding;
    private final Eligibility candidacy;
    private final Greetings greetings;
    private final PeerAdmission admission;
    private final ClientAdmission clients;
    private final StallDetector stallDetector;
    private final Urgency urgency;
    private final Vouching vouching;
    private final Optional<Presence> presence;
    private Role current;

    Server(
            ActorContext<RaftMessage> context,
            Environment environment,
            Hosting hosting,
            Clock clock,
            Supplier<Workers> spawn) {
        LocalReplica.Code code = LocalReplica.Code.of(environment.machine(), hosting.placement(), hosting.isShard());
        this.urgency = HostedMachines.of(environment.machine()).urgency();
        this.environment = environment;
        this.view = environment.view();
        this.presence = hosting.shard().map(Hosting.Shard::presence);
        this.node = new Node(
                context, environment.settings(), clock, spawn.get(), environment.links(), recorder(context, hosting));
        ReplicaFiles files = new ReplicaFiles(environment.disk());
        Replica replica = new LocalReplica(node, code, view.applied(), files, this::greet, view::credentialAlarms);
        this.joining = new Joining(node, files);
        this.founding = new Founding(node, joining, hosting.isShard());
        this.candidacy = new Eligibility(node, founding);
        this.vouching = new Vouching(node, presence, this::randomNumber);
        this.greetings = new Greetings(node, joining, vouching);
        this.admission = new PeerAdmission(node, greetings, founding, joining);
        this.clients = new ClientAdmission(
                node, HostedMachine.of(environment.machine()).group().isPresent());
        this.stallDetector = new StallDetector(
                clock.timing().heartbeat(), () -> clock.electionTimeout().max());
        node.start(replica, joining.hasJoined());
    }

    /** The event stream never waits for its subscribers. */
    private Function<Node, Recorder> recorder(ActorContext<?> context, Hosting hosting) {
        EventStream stream = Adapter.toClassic(context.getSystem()).eventStream();
        Consumer<RaftEvent> events = hosting.shard().map(Hosting.Shard::events).orElse(stream::publish);
        return recorded ->
                new Recorder(environment.trace(), events, view.measures(), new NodeInspection(recorded, view::role));
    }

    /** Begins to take part in the cluster, as a follower (§5.2). */
    Behavior<RaftMessage> start() {
        environment.observer().recovered(new NodeInspection(node, view::role));
        vouching.review();
        showPosition();
        node.clock().hellos().start(() -> strain(false));
        greet();
        node.recorder().started(node.configuration());
        return node.recorder().observe(Follower.started(this), vouching::beforeMessage, this::afterMessage);
    }

    void enter(Role next) {
        current = next;
    }

    /**
     * Any message may have brought work, so no handler has to remember to wake the server. The requests of monitoring
     * are the exception: they change nothing, and would keep all shards awake.
     */
    private void afterMessage(RaftMessage message) {
        view.countHandled();
        Clock clock = node.clock();
        boolean onlyReads = message instanceof AdminRequest.GetStatus || message instanceof AdminRequest.GetCondition;
        if (message != Local.Tick.HEARTBEAT && !onlyReads) {
            clock.heartbeats().hasten();
        }
        if (message != Local.Tick.HELLO && !onlyReads && !clock.heartbeats().isResting()) {
            clock.hellos().hasten();
        }
        if (presence.isPresent()) {
            vouching.afterMessage(view.isLeader(), current.relyOnPulses());
        }
    }

    /** Only the main group measures its timers, so a shard asks its node. */
    Pace.Strain strain(boolean renewsLease) {
        boolean isStrained = presence.isPresent()
                ? presence.get().host().isStrained()
                : node.measures().timers().showsShortage(node.clock().now());
        return new Pace.Strain(isStrained ? node.peers().majorityDelay() : 0, vouching.coversAllPeers(), renewsLease);
    }

    Vouching vouching() {
        return vouching;
    }

    Node node() {
        return node;
    }

    Joining joining() {
        return joining;
    }

    Founding founding() {
        return founding;
    }

    Eligibility candidacy() {
        return candidacy;
    }

    PeerAdmission admission() {
        return admission;
    }

    ClientAdmission clients() {
        return clients;
    }

    /**
     * Publishes this server's position in its history. The clients in this process name it in each request, so that no
     * server of another history serves them.
     */
    void showPosition() {
        view.show(new Target(
                node.settings().clusterId(),
                node.settings().group(),
                node.history().position()));
    }

    /** Shows the health checks whether the disk hangs. The server would still apply what the others commit. */
    void showSyncProgress() {
        long durable = node.log().durable().index();
        long goal = node.isStorageFull() ? durable : node.log().last().index();
        view.measures().syncProgress().update(goal, durable, node.clock().now());
    }

    /** Detects when this server's disk stalls while it leads. */
    StallDetector stallDetector() {
        return stallDetector;
    }

    /** Recognizes the commands that this server accepts as leader even when it is busy. */
    Urgency urgency() {
        return urgency;
    }

    boolean greet() {
        return greetings.greet();
    }

    /** A random 64-bit number. */
    long randomNumber() {
        return environment.random().nextLong();
    }

    /**
     * Publishes a change of role or term and logs it with its reason. Entering the same role again in the same term is
     * logged at debug level only.
     */
    void reportRole(String role, Optional<NodeId> leader, String reason) {
        String before = view.role();
        long term = node.currentTerm();
        boolean changed = !before.equals(role) || view.term() != term;
        view.show(role, term, leader);
        node.recorder().roleChanged(before, reason);
        if (role.equals(Candidate.NAME) && !before.equals(role)) {
            node.recorder().electionStarted(reason);
        } else if (before.equals(Candidate.NAME) && !before.equals(role)) {
            node.recorder().electionEnded(role.equals(Leader.NAME), reason);
        }
        node.recorder().leaderChanged(leader);
        node.logger()
                .atLevel(changed ? Level.INFO : Level.DEBUG)
                .log("{} {} → {} term {}: {}", node.id(), before, role, term, reason);
    }

    /** Passes the leader's state to the observer, which tests use to check it. */
    void reportLeadership(Observer.Leadership leadership) {
        environment.observer().elected(leadership);
    }

    /** Publishes and logs which leader this follower has found. */
    void reportLeader(NodeId leader) {
        view.show(Follower.NAME, node.currentTerm(), Optional.of(leader));
        node.recorder().leaderChanged(Optional.of(leader));
        node.logger().info("{} follows {} in term {}", node.id(), leader, node.currentTerm());
    }

    void close() {
        node.recorder().stopped();
        view.stopped();
        try {
            node.history().saveCommitted();
        } catch (StorageException failed) {
            node.logger().debug("how far the log is committed could not be saved", failed);
        } finally {
            node.workers().storage().close();
        }
    }
}
