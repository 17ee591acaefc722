package io.balsa.client;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.LowLevel;
import io.balsa.client.delivery.Freshness;
import io.balsa.client.delivery.InFlightRequests;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.RelayedRequest;
import io.balsa.client.delivery.RequestDispatcher;
import io.balsa.client.delivery.SingleRequest;
import io.balsa.client.link.ActorEndpoint;
import io.balsa.client.link.Dialer;
import io.balsa.client.link.Endpoints;
import io.balsa.client.link.RemoteDialer;
import io.balsa.config.ClientSettings;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Client;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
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
@LowLevel
public final class RaftClient extends AbstractBehavior<RaftClient.Command> {
    /** The name to spawn the client with. */
    public static final String NAME = "client";

    /** The dispatcher for the client in an actor system that Balsa starts. */
    public static final String DISPATCHER = "raft.client-dispatcher";

    private static final String BULK = "bulk";

    private final TimerScheduler<Command> timers;
    private final RequestQueue requestQueue;
    private final RequestDispatcher dispatcher;
    private final AdminRequests adminRequests;
    private final ClientSubscriptions subscriptions;
    private final SendSignal sendSignal;
    private Optional<Leave> pendingClose = Optional.empty();
    private boolean ticking;

    /** Requests to the client. */
    public sealed interface Command {}

    /** Applies a command exactly once. */
    public record Submit(byte[] command, Consumer<? super Outcome<Applied>> answer) implements Command {}

    /** Applies a command at most once for this session and sequence, even if other clients send the same pair. */
    public record SubmitAs(long session, long sequence, byte[] command, Consumer<? super Outcome<Applied>> answer)
            implements Command {}

    /**
     * Applies a command of a session that one client keeps alive.
     *
     * @param firstUnacknowledged the client has the replies to all commands below this sequence
     */
    record SubmitKept(
            long session,
            long sequence,
            long firstUnacknowledged,
            byte[] command,
            Consumer<? super Outcome<Applied>> answer)
            implements Command {}

    /**
     * Queries the state machine, and lets the leader wait for a change before it answers. The index of the answer is
     * the last index that was applied to the queried state.
     */
    record Await(byte[] query, Duration atMost, Consumer<? super Outcome<Applied>> answer) implements Command {}

    /** Opens a session that expires soon when it is not used. */
    record OpenKept(Duration expireAfter, Consumer<? super Outcome<SessionOpened>> answer) implements Command {}

    /** Queries the state machine. The index of the answer is the last index that was applied to the queried state. */
    public record Query(byte[] query, Freshness freshness, Consumer<? super Outcome<Applied>> answer)
            implements Command {
        public Query(byte[] query, Consistency consistency, Consumer<? super Outcome<Applied>> answer) {
            this(query, Freshness.of(consistency), answer);
        }
    }

    /** Opens a session for {@link SubmitAs}. */
    public record OpenSession(Consumer<? super Outcome<Long>> answer) implements Command {}

    /** Closes a session. */
    public record CloseSession(long session, Consumer<? super Outcome<Long>> answer) implements Command {}

    /**
     * Closes the client's own session, if it has one, so that the cluster does not have to keep it. The client takes no
     * more calls from its request queue, and first waits until all earlier ones are answered.
     */
    public record Leave(Consumer<? super Outcome<Long>> answer) implements Command {}

    /** Does the same, but the client goes on taking calls. */
    record ReleaseSession(Consumer<? super Outcome<Long>> answer) implements Command {}

    /** Requests the status of one server. */
    public record AskStatus(String endpoint, Consumer<? super Outcome<AdminReply.Status>> answer) implements Command {}

    /** Requests a page of one server's log. */
    public record AskLog(String endpoint, long from, long to, Consumer<? super Outcome<AdminReply.LogPage>> answer)
            implements Command {}

    /** Asks the leader to transfer leadership to the named server, or to any server if none is named. */
    public record AskTransfer(
            String endpoint, Optional<String> to, Consumer<? super Outcome<AdminReply.Transferred>> answer)
            implements Command {}

    /** Sends another admin request to one server. */
    public record AskServer(String endpoint, Question question, Consumer<? super Outcome<AdminReply>> answer)
            implements Command {

        /**
         * Creates the message. The client may send it again with the same request number, and the server carries it out
         * only once.
         */
        @FunctionalInterface
        public interface Question {
            AdminRequest of(Target target, long request, ActorRef<AdminReply> replyTo);
        }
    }

    /**
     * Subscribes to committed entries.
     *
     * @param subscriber called on another thread, one delivery at a time; may block
     * @param ended called when there will be no more entries
     */
    public record Subscribe(long from, Consumer<Delivered> subscriber, Consumer<? super Outcome<Void>> ended)
            implements Command {}

    /** Asks the server at an address. Without a timeout, that of the client applies. */
    record Ask(
            String address,
            AdminQuestion question,
            Optional<Duration> timeout,
            Consumer<? super Outcome<AdminReply>> answer)
            implements Command {}

    record SubscribeAsync(Subscriber subscriber) implements Command {}

    record Relay(RelayedRequest request) implements Command {}

    record ListServers(Consumer<? super Outcome<List<String>>> answer) implements Command {}

    /** From now on the client also uses the members that servers name. */
    record LearnMembers() implements Command {}

    private enum Signal implements Command {
        SEND,
        TICK
    }

    private record Replied(ClientReply reply) implements Command {}

    private record AdminReplied(AdminReply reply) implements Command {}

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
        this.timers = timers;
        this.requestQueue = requestQueue;
        ActorRef<Command> self = context.getSelf();
        this.sendSignal = new SendSignal(() -> self.tell(Signal.SEND));
        ActorRef<Object> bulk = context.spawn(receiveLarge(self), BULK);
        Client client = new Client(context.messageAdapter(ClientReply.class, Replied::new), bulk.narrow());
        Endpoints<ActorEndpoint> endpoints = new Endpoints<>(
                address -> new ActorEndpoint(address, setup.dialer().dial(address, context), client));
        setup.endpoints().forEach(endpoints::at);
        AdminRequests.Inbound inbound =
                new AdminRequests.Inbound(context.messageAdapter(AdminReply.class, AdminReplied::new), bulk.narrow());
        this.adminRequests = new AdminRequests(setup, endpoints, inbound);
        this.subscriptions = new ClientSubscriptions(context, timers, endpoints, client, adminRequests);
        this.dispatcher = new RequestDispatcher(
                endpoints, new InFlightRequests(setup.numbers()), setup.settings(), requestQueue::release);
    }

    /** Creates a client that receives requests only as messages. */
    public static Behavior<Command> create(Setup setup) {
        return create(setup, new RequestQueue(setup.settings(), setup.nanos()));
    }

    /**
     * Creates a client that also takes requests from a queue, which any thread may use.
     *
     * @param requestQueue a queue that no other client uses
     */
    public static Behavior<Command> create(Setup setup, RequestQueue requestQueue) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            RaftClient client = new RaftClient(context, timers, setup, requestQueue);
            requestQueue.setWaker(client.sendSignal::raise);
            return client.sendPending();
        }));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Signal.SEND, this::onSend)
                .onMessage(Replied.class, this::onReplied)
                .onMessageEquals(Signal.TICK, this::onTick)
                .onMessage(Submit.class, this::onSubmit)
                .onMessage(SubmitAs.class, this::onSubmitAs)
                .onMessage(Query.class, this::onQuery)
                .onMessage(OpenSession.class, this::onOpenSession)
                .onMessage(OpenKept.class, this::onOpenKept)
                .onMessage(SubmitKept.class, this::onSubmitKept)
                .onMessage(Relay.class, this::onRelay)
                .onMessage(Await.class, this::onAwait)
                .onMessage(CloseSession.class, this::onCloseSession)
                .onMessage(Leave.class, this::onLeave)
                .onMessage(ReleaseSession.class, request -> closeSessionWhenIdle(request.answer()))
                .onMessage(AskStatus.class, ask -> onAsk(AdminRequests.asQuestion(ask)))
                .onMessage(AskLog.class, ask -> onAsk(AdminRequests.asQuestion(ask)))
                .onMessage(AskTransfer.class, ask -> onAsk(AdminRequests.asQuestion(ask)))
                .onMessage(Ask.class, this::onAsk)
                .onMessage(AskServer.class, this::onAskServer)
                .onMessage(AdminReplied.class, this::onAdminReplied)
                .onMessage(Subscribe.class, this::onSubscribe)
                .onMessage(SubscribeAsync.class, request -> subscribe(request.subscriber()))
                .onMessage(ListServers.class, this::onListServers)
                .onMessage(LearnMembers.class, this::onLearnMembers)
                .onMessage(OfSubscription.class, this::onSubscriptionEvent)
                .onSignal(PostStop.class, this::onStop)
                .build();
    }

    /**
     * Adds the command to the queue. Its wake-up message goes to the end of the mailbox, so all commands that are
     * waiting there are sent together.
     */
    private Behavior<Command> onSubmit(Submit submit) {
        requestQueue.submit(submit.command(), guarded(submit.answer()));
        return this;
    }

    private Behavior<Command> onQuery(Query query) {
        requestQueue.query(query.query(), query.freshness(), guarded(query.answer()));
        return this;
    }

    private Behavior<Command> onSubmitAs(SubmitAs submit) {
        return send(SingleRequest.submit(submit.session(), submit.sequence(), submit.command()), submit.answer());
    }

    private Behavior<Command> onOpenSession(OpenSession open) {
        return send(SingleRequest.openSession(), open.answer());
    }

    private Behavior<Command> onOpenKept(OpenKept open) {
        return send(SingleRequest.openSession(Optional.of(open.expireAfter()), opened -> opened), open.answer());
    }

    private Behavior<Command> onSubmitKept(SubmitKept submit) {
        SingleRequest.RequestSpec<Applied> spec = SingleRequest.submit(
                submit.session(), submit.sequence(), submit.firstUnacknowledged(), submit.command());
        requestQueue.keptRequest(spec, guarded(submit.answer())).ifPresent(dispatcher::accept);
        return sendSoon();
    }

    private Behavior<Command> onAwait(Await request) {
        requestQueue
                .waitingQuery(request.query(), request.atMost(), guarded(request.answer()))
                .ifPresent(dispatcher::accept);
        return sendSoon();
    }

    private Behavior<Command> onRelay(Relay relay) {
        dispatcher.accept(relay.request());
        return sendSoon();
    }

    private Behavior<Command> onCloseSession(CloseSession close) {
        return send(SingleRequest.closeSession(close.session()), close.answer());
    }

    private <T> Behavior<Command> send(SingleRequest.RequestSpec<T> spec, Consumer<? super Outcome<T>> answer) {
        requestQueue.singleRequest(spec, guarded(answer)).ifPresent(dispatcher::accept);
        return sendSoon();
    }

    private Behavior<Command> onLeave(Leave request) {
        requestQueue.closeInto(dispatcher.sendQueue());
        return closeSessionWhenIdle(request.answer());
    }

    private Behavior<Command> closeSessionWhenIdle(Consumer<? super Outcome<Long>> answer) {
        pendingClose = Optional.of(new Leave(guarded(answer)));
        return sendPending();
    }

    private void closeOwnSession(Leave request) {
        pendingClose = Optional.empty();
        OptionalLong session = dispatcher.releaseSession();
        if (session.isPresent()) {
            requestQueue
                    .singleRequest(SingleRequest.closeSession(session.getAsLong()), request.answer())
                    .ifPresent(dispatcher::accept);
            dispatcher.sendPending(adminRequests);
        } else {
            request.answer().accept(new Outcome.Done<>(0L));
        }
    }

    private Behavior<Command> onReplied(Replied replied) {
        ClientReply reply = replied.reply();
        if (reply.request() < 0) {
            subscriptions.onReply(reply);
        } else {
            dispatcher.onReply(reply, adminRequests.nanos());
        }
        return sendSoon();
    }

    /**
     * Sends waiting requests after all messages that are in the mailbox now: so commands go into one message, and the
     * open requests are looked through once.
     */
    private Behavior<Command> sendSoon() {
        sendSignal.raise();
        return this;
    }

    private Behavior<Command> onSend() {
        sendSignal.clear();
        return sendPending();
    }

    private Behavior<Command> onAsk(Ask ask) {
        long deadline = ask.timeout()
                .map(time -> adminRequests.nanos() + time.toNanos())
                .orElseGet(requestQueue::deadline);
        adminRequests.ask(ask.address(), ask.question(), deadline, guarded(ask.answer()));
        return sendPending();
    }

    private Behavior<Command> onAskServer(AskServer ask) {
        adminRequests.ask(ask, requestQueue.deadline(), guarded(ask.answer()));
        return sendPending();
    }

    private Behavior<Command> onAdminReplied(AdminReplied replied) {
        adminRequests.onReply(replied.reply());
        subscriptions.subscribe();
        return sendPending();
    }

    private Behavior<Command> onSubscribe(Subscribe request) {
        return subscribe(BlockingSubscriber.of(
                request.from(), request.subscriber(), new CompletableFuture<>(), request.ended()));
    }

    private Behavior<Command> subscribe(Subscriber wish) {
        subscriptions.add(
                new Subscriber(wish.from(), wish.consumer(), wish.cancelled(), guarded(wish.ended())),
                requestQueue.deadline());
        return sendPending();
    }

    private Behavior<Command> onListServers(ListServers request) {
        request.answer().accept(new Outcome.Done<>(subscriptions.servers()));
        return this;
    }

    private Behavior<Command> onLearnMembers(LearnMembers request) {
        adminRequests.learnMembers();
        return this;
    }

    private Behavior<Command> onSubscriptionEvent(OfSubscription message) {
        subscriptions.onEvent(message.event());
        return sendPending();
    }

    private Behavior<Command> onTick() {
        ticking = false;
        adminRequests.tick();
        dispatcher.tick(adminRequests);
        subscriptions.tick();
        return sendPending();
    }

    private Behavior<Command> onStop(PostStop signal) {
        requestQueue.closeInto(dispatcher.sendQueue());
        dispatcher.close(requestQueue.closedReason());
        adminRequests.close();
        subscriptions.close();
        pendingClose.ifPresent(request -> request.answer().accept(new Outcome.Unavailable<>("the client was closed")));
        return this;
    }

    /** Catches exceptions of a callback, so that other requests still get their answers. */
    private <T> Consumer<Outcome<T>> guarded(Consumer<? super Outcome<T>> answer) {
        return outcome -> {
            try {
                answer.accept(outcome);
            } catch (RuntimeException | Error mistake) {
                getContext().getLog().error("a callback has thrown an exception; the client continues", mistake);
            }
        };
    }

    /** Sends waiting requests, and starts the timer if any request is open. */
    private Behavior<Command> sendPending() {
        requestQueue.drainTo(dispatcher.sendQueue());
        dispatcher.sendPending(adminRequests);
        pendingClose.filter(request -> dispatcher.isIdle()).ifPresent(this::closeOwnSession);
        boolean idle = dispatcher.isIdle() && adminRequests.isIdle() && subscriptions.isIdle();
        if (!idle && (!ticking || dispatcher.mustPollSooner(adminRequests))) {
            ticking = true;
            timers.startSingleTimer(Signal.TICK, dispatcher.pollInterval(adminRequests));
        }
        return this;
    }

    /** The child that receives large answers and passes them to the client. */
    private static Behavior<Object> receiveLarge(ActorRef<Command> client) {
        return Behaviors.receive(Object.class)
                .onMessage(ClientReply.class, reply -> {
                    client.tell(new Replied(reply));
                    return Behaviors.same();
                })
                .onMessage(AdminReply.class, reply -> {
                    client.tell(new AdminReplied(reply));
                    return Behaviors.same();
                })
                .build();
    }
}
