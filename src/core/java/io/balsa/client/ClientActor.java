package io.balsa.client;

import io.balsa.client.RaftClient.AdminReplied;
import io.balsa.client.RaftClient.Ask;
import io.balsa.client.RaftClient.Await;
import io.balsa.client.RaftClient.Command;
import io.balsa.client.RaftClient.LearnMembers;
import io.balsa.client.RaftClient.Leave;
import io.balsa.client.RaftClient.ListServers;
import io.balsa.client.RaftClient.OfSubscription;
import io.balsa.client.RaftClient.Query;
import io.balsa.client.RaftClient.Relay;
import io.balsa.client.RaftClient.ReleaseSession;
import io.balsa.client.RaftClient.Replied;
import io.balsa.client.RaftClient.Setup;
import io.balsa.client.RaftClient.Signal;
import io.balsa.client.RaftClient.Submit;
import io.balsa.client.RaftClient.Subscribe;
import io.balsa.client.delivery.InFlightRequests;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.RequestDispatcher;
import io.balsa.client.delivery.SingleRequest;
import io.balsa.client.dialer.ActorEndpoint;
import io.balsa.client.link.Endpoints;
import io.balsa.protocol.Client;
import io.balsa.protocol.Local;
import io.balsa.protocol.link.ArteryLink;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.threads.QueuedLogger;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.ReceiveBuilder;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** The state of a {@link RaftClient}, and what it does with each message. */
final class ClientActor {
    private static final String BULK = "bulk";

    private final TimerScheduler<Command> timers;
    private final RequestQueue requestQueue;
    private final Endpoints<ActorEndpoint> endpoints;
    private final RequestDispatcher dispatcher;
    private final AdminRequests adminRequests;
    private final ClientSubscriptions subscriptions;
    private final SendSignal sendSignal;
    private final Supplier<ActorRef<Command>> spawnShardClients;
    private Optional<ActorRef<Command>> shardClients = Optional.empty();
    private Optional<Leave> pendingClose = Optional.empty();
    private boolean ticking;

    ClientActor(ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup, RequestQueue requestQueue) {
        this.timers = timers;
        this.requestQueue = requestQueue;
        ActorRef<Command> self = context.getSelf();
        this.sendSignal = new SendSignal(() -> self.tell(Signal.SEND));
        ActorRef<Object> bulk = context.spawn(receiveLarge(self), BULK);
        Client client = new Client(context.messageAdapter(ClientReply.class, Replied::new), bulk.narrow());
        this.endpoints = new Endpoints<>(
                address -> new ActorEndpoint(address, setup.dialer().dial(address, context), client));
        endpoints.configure(setup.endpoints());
        AdminRequests.Inbound inbound =
                new AdminRequests.Inbound(context.messageAdapter(AdminReply.class, AdminReplied::new), bulk.narrow());
        this.adminRequests = new AdminRequests(setup, endpoints, inbound);
        if (setup.dialer() instanceof ShardClients.ShardDialer shard) {
            adminRequests.learnMembers(shard::share);
            endpoints.searchReplicas();
        }
        this.subscriptions = new ClientSubscriptions(context, timers, endpoints, client, adminRequests);
        this.spawnShardClients = () -> spawnShardClients(context, setup);
        this.dispatcher = new RequestDispatcher(
                endpoints, new InFlightRequests(setup.numbers()), setup.settings(), requestQueue::release);
        if (setup.dialer().hasConnections()) {
            ArteryLink.watchConnections(
                    context.messageAdapter(Local.ConnectionClosed.class, RaftClient.ConnectionClosed::new), context);
        }
    }

    /** Sends the calls that are in the queue already, and lets later ones wake the client. */
    void start() {
        requestQueue.setWaker(sendSignal::raise);
        sendPending();
    }

    Receive<Command> receive() {
        ReceiveBuilder<Command> requests = ReceiveBuilder.<Command>create()
                .onMessageEquals(Signal.SEND, this::onSend)
                .onMessage(Replied.class, this::onReplied)
                .onMessageEquals(Signal.TICK, this::onTick)
                .onMessage(Submit.class, this::onSubmit)
                .onMessage(Query.class, this::onQuery)
                .onMessage(RaftClient.Send.class, request -> onSingleRequest((RaftClient.Send<?>) request))
                .onMessage(Relay.class, this::onRelay)
                .onMessage(Await.class, this::onAwait)
                .onMessage(Leave.class, this::onLeave)
                .onMessage(ReleaseSession.class, request -> closeSessionWhenIdle(request.answer()));
        return otherRules(requests).build();
    }

    /** Adds the rules for all that is neither a command, a query nor a session. */
    private ReceiveBuilder<Command> otherRules(ReceiveBuilder<Command> table) {
        return table.onMessage(Ask.class, this::onAsk)
                .onMessage(AdminReplied.class, this::onAdminReplied)
                .onMessage(Subscribe.class, request -> subscribe(request.subscriber()))
                .onMessage(ListServers.class, this::onListServers)
                .onMessage(LearnMembers.class, this::onLearnMembers)
                .onMessage(OfSubscription.class, this::onSubscriptionEvent)
                .onMessage(RaftClient.ConnectionClosed.class, this::onConnectionClosed)
                .onMessage(RaftClient.NodesKnown.class, this::onNodesKnown)
                .onMessage(RaftClient.OpenShard.class, this::onOpenShard)
                .onMessage(RaftClient.ToShard.class, this::toShardClients)
                .onSignal(PostStop.class, this::onStop);
    }

    /**
     * Adds the command to the queue. Its wake-up message goes to the end of the mailbox, so all commands that are
     * waiting there are sent together.
     */
    private Behavior<Command> onSubmit(Submit submit) {
        requestQueue.submit(submit.command(), guarded(submit.answer()));
        return Behaviors.same();
    }

    private Behavior<Command> onQuery(Query query) {
        requestQueue.query(query.query(), query.freshness(), guarded(query.answer()));
        return Behaviors.same();
    }

    private Behavior<Command> onAwait(Await request) {
        requestQueue
                .waitingQuery(request.query(), request.consistency(), request.atMost(), guarded(request.answer()))
                .ifPresent(dispatcher::accept);
        return sendSoon();
    }

    private Behavior<Command> onRelay(Relay relay) {
        dispatcher.accept(relay.request());
        return sendSoon();
    }

    private <T> Behavior<Command> onSingleRequest(RaftClient.Send<T> request) {
        requestQueue.singleRequest(request.spec(), guarded(request.answer())).ifPresent(dispatcher::accept);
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
     * Sends the waiting requests after all messages that are now in the mailbox have been handled. That way several
     * commands go into one message, and the open requests are searched only once.
     */
    private Behavior<Command> sendSoon() {
        sendSignal.raise();
        return Behaviors.same();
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

    private Behavior<Command> onAdminReplied(AdminReplied replied) {
        adminRequests.onReply(replied.reply());
        subscriptions.subscribe();
        return sendPending();
    }

    private Behavior<Command> subscribe(Subscriber wish) {
        subscriptions.add(
                new Subscriber(wish.from(), wish.consumer(), wish.cancelled(), guarded(wish.ended())),
                requestQueue.deadline());
        return sendPending();
    }

    private Behavior<Command> onListServers(ListServers request) {
        request.answer().accept(new Outcome.Done<>(subscriptions.servers()));
        return Behaviors.same();
    }

    private Behavior<Command> onLearnMembers(LearnMembers request) {
        adminRequests.learnMembers(
                members -> shardClients.ifPresent(child -> child.tell(new RaftClient.NodesKnown(members))));
        return Behaviors.same();
    }

    private Behavior<Command> onNodesKnown(RaftClient.NodesKnown known) {
        known.addresses().forEach(endpoints::addNode);
        return Behaviors.same();
    }

    private Behavior<Command> onOpenShard(RaftClient.OpenShard open) {
        toShardClients(new RaftClient.NodesKnown(subscriptions.servers()));
        return toShardClients(open);
    }

    private Behavior<Command> onConnectionClosed(RaftClient.ConnectionClosed closed) {
        if (dispatcher.onConnectionClosed(closed.event()::concerns)) {
            shardClients.ifPresent(child -> child.tell(closed));
        }
        return sendPending();
    }

    private Behavior<Command> toShardClients(Command request) {
        shardClients = Optional.of(shardClients.orElseGet(spawnShardClients));
        shardClients.get().tell(request);
        return Behaviors.same();
    }

    private ActorRef<Command> spawnShardClients(ActorContext<Command> context, Setup setup) {
        ActorRef<Command> child = context.spawn(
                ShardClients.create(setup, context.getSelf()), ShardClients.NAME, DispatcherSelector.sameAsParent());
        context.watch(child);
        return child;
    }

    private Behavior<Command> onSubscriptionEvent(OfSubscription message) {
        subscriptions.onEvent(message.event());
        return sendPending();
    }

    private Behavior<Command> onTick() {
        ticking = false;
        long now = adminRequests.nanos();
        if (dispatcher.isUnserved(now)) {
            requestQueue.outages().report(now, () -> dispatcher.reason(now));
        }
        adminRequests.tick();
        if (requestQueue.outages().isForeign(endpoints.areAllForeign())) {
            dispatcher.refuseAll(Outcome.Refusal.FOREIGN, dispatcher.reason(now));
            subscriptions.endAll(new Outcome.Refused<>(Outcome.Refusal.FOREIGN, dispatcher.reason(now)));
        }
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
        return Behaviors.same();
    }

    /** Catches exceptions of a callback, so that other requests still get their answers. */
    private <T> Consumer<Outcome<T>> guarded(Consumer<? super Outcome<T>> answer) {
        return outcome -> {
            try {
                answer.accept(outcome);
            } catch (RuntimeException | Error mistake) {
                QueuedLogger.of(RaftClient.class)
                        .error("a callback has thrown an exception; the client continues", mistake);
            }
        };
    }

    /** Sends waiting requests, and starts the timer if any request is open. */
    private Behavior<Command> sendPending() {
        if (!requestQueue.gathering().letsClientWait(adminRequests.nanos()) || pendingClose.isPresent()) {
            requestQueue.drainTo(dispatcher.sendQueue());
        }
        requestQueue.outages().removal().ifPresent(this::endForRemoval);
        dispatcher.sendPending(adminRequests);
        pendingClose.filter(request -> dispatcher.mayCloseSession()).ifPresent(this::closeOwnSession);
        boolean idle = dispatcher.isIdle() && adminRequests.isIdle() && subscriptions.isIdle();
        if (!idle && (!ticking || dispatcher.mustPollSooner(adminRequests))) {
            ticking = true;
            timers.startSingleTimer(Signal.TICK, dispatcher.pollInterval(adminRequests));
        }
        return Behaviors.same();
    }

    private void endForRemoval(String reason) {
        dispatcher.endForRemoval(reason);
        subscriptions.endAll(new Outcome.Refused<>(Outcome.Refusal.SET_REMOVED, reason));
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
