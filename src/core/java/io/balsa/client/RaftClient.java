package io.balsa.client;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.Freshness;
import io.balsa.client.delivery.InFlightRequests;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.RelayedRequest;
import io.balsa.client.delivery.SingleRequest;
import io.balsa.client.dialer.Dialer;
import io.balsa.client.dialer.RemoteDialer;
import io.balsa.config.ClientSettings;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Local;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The client as an actor (§8). It needs the address of any server and finds the leader from there. It opens a session
 * when it needs one, sends queued commands together, and repeats a command with the same sequence number until it is
 * answered or its time is up.
 *
 * <p>Spawn it as {@code /user/client}, or add its path to {@code large-message-destinations}, because its child {@code
 * bulk} receives large answers. The client calls the functions that receive answers on its own thread, so they must not
 * block; an actor can pass {@code replyTo::tell}. Commands of one client are applied in the order in which it received
 * them, unless a message is lost or a server fails.
 */
public final class RaftClient extends AbstractBehavior<RaftClient.Command> {
    /** The name to spawn the client with. */
    public static final String NAME = "client";

    /** The dispatcher for the client in an actor system that Balsa starts. */
    public static final String DISPATCHER = "raft.client-dispatcher";

    private final ClientActor actor;

    /** Requests to the client. */
    public sealed interface Command {}

    /** Applies a command exactly once. */
    public record Submit(byte[] command, Consumer<? super Outcome<Applied>> answer) implements Command {}

    /**
     * Queries the state machine, and lets the leader wait for a change before it answers. The index of the answer is
     * the last index that was applied to the queried state.
     */
    record Await(byte[] query, Consistency consistency, Duration atMost, Consumer<? super Outcome<Applied>> answer)
            implements Command {}

    /** Sends a request that is never part of a batch. */
    record Send<T>(SingleRequest.RequestSpec<T> spec, Consumer<? super Outcome<T>> answer) implements Command {}

    /** Queries the state machine. The index of the answer is the last index that was applied to the queried state. */
    public record Query(byte[] query, Freshness freshness, Consumer<? super Outcome<Applied>> answer)
            implements Command {
        public Query(byte[] query, Consistency consistency, Consumer<? super Outcome<Applied>> answer) {
            this(query, Freshness.of(consistency), answer);
        }
    }

    /**
     * Closes the client's own session, if it has one, so that the cluster does not have to keep it. The client takes no
     * more calls from its request queue, and first waits until all earlier ones are answered.
     */
    public record Leave(Consumer<? super Outcome<Long>> answer) implements Command {}

    /** Closes the client's own session like {@link Leave}, but the client goes on taking calls. */
    record ReleaseSession(Consumer<? super Outcome<Long>> answer) implements Command {}

    /** Asks the server at an address. Without a timeout, that of the client applies. */
    record Ask(
            String address,
            AdminQuestion question,
            Optional<Duration> timeout,
            Consumer<? super Outcome<AdminReply>> answer)
            implements Command {}

    record Subscribe(Subscriber subscriber) implements Command {}

    record Relay(RelayedRequest request) implements Command {}

    record ListServers(Consumer<? super Outcome<List<String>>> answer) implements Command {}

    /** From now on the client also uses the members that servers name. */
    record LearnMembers() implements Command {}

    /** The addresses of nodes that another client of the same connection knows. */
    record NodesKnown(List<String> addresses) implements Command {}

    /** Starts a client for a shard below this one. It ends with this one. */
    record OpenShard(Target shard, RequestQueue queue) implements Command {}

    /** A command for the client of a shard that has this queue. */
    record ToShard(RequestQueue queue, Command command) implements Command {}

    enum Signal implements Command {
        SEND,
        TICK
    }

    record Replied(ClientReply reply) implements Command {}

    record AdminReplied(AdminReply reply) implements Command {}

    record ConnectionClosed(Local.ConnectionClosed event) implements Command {}

    record OfSubscription(ClientSubscriptions.Event event) implements Command {}

    /**
     * The cluster, settings and dependencies of a client.
     *
     * @param target the cluster and group that must answer; an empty name is taken from the first server that answers
     * @param endpoints addresses of some servers
     * @param nanos monotonic time in nanoseconds
     * @param dialer opens connections to servers
     * @param numbers the first request number; see {@link InFlightRequests#randomFirstNumber}
     */
    public record Setup(
            Target target,
            List<String> endpoints,
            ClientSettings settings,
            LongSupplier nanos,
            Dialer dialer,
            long numbers) {

        /** Creates the setup of a client that uses Artery. */
        public static Setup remote(Target target, List<String> endpoints, ClientSettings settings) {
            return new Setup(
                    target,
                    endpoints.stream().map(PeerAddress::expand).toList(),
                    settings,
                    System::nanoTime,
                    new RemoteDialer(),
                    InFlightRequests.randomFirstNumber());
        }
    }

    private RaftClient(
            ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup, RequestQueue requestQueue) {
        super(context);
        this.actor = new ClientActor(context, timers, setup, requestQueue);
    }

    /** Creates a client that receives requests only as messages. */
    public static Behavior<Command> create(Setup setup) {
        return create(setup, new RequestQueue(setup.settings(), setup.nanos()::getAsLong));
    }

    /**
     * Creates a client that also takes requests from a queue, which any thread may use.
     *
     * @param requestQueue a queue that no other client uses
     */
    public static Behavior<Command> create(Setup setup, RequestQueue requestQueue) {
        requestQueue.setTarget(setup.target());
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            RaftClient client = new RaftClient(context, timers, setup, requestQueue);
            client.actor.start();
            return client;
        }));
    }

    @Override
    public Receive<Command> createReceive() {
        return actor.receive();
    }
}
