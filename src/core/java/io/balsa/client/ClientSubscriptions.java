package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.client.dialer.ActorEndpoint;
import io.balsa.client.link.Endpoint;
import io.balsa.client.link.Endpoints;
import io.balsa.model.Entries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Subscription.Deliver;
import io.balsa.protocol.Subscription.Processed;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The subscriptions of a client. Each passes every entry to its consumer once and in order, and confirms it to the
 * server when the consumer has processed it. When the server is silent or a delivery was lost, it subscribes again
 * from the next index, at the next server that answers.
 *
 * <p>A subscription ends when the generation of the log changes, because its position may then belong to a lost
 * history. The consumer gets a delivery without entries when the generation is first known, and when it changes.
 */
final class ClientSubscriptions {
    /**
     * How long to wait for a delivery before subscribing again. A server without new entries may be silent too;
     * subscribing again does no harm.
     */
    static final Duration SILENCE = Duration.ofSeconds(2);

    /** How long to ignore deliveries after a loss, so that those already sent can arrive. */
    static final Duration PAUSE = Duration.ofMillis(50);

    /**
     * How many times in a row all servers must reject a subscriber before it fails. A server that lags behind may have
     * the entry later.
     */
    private static final int ROUNDS = 3;

    /** Names of subscriber actors begin with this. They receive entries on the connection for large messages too. */
    private static final String SUBSCRIBER = "feed-";

    private final ActorContext<RaftClient.Command> context;
    private final TimerScheduler<RaftClient.Command> timers;
    private final Endpoints<ActorEndpoint> endpoints;
    private final Client client;
    private final AdminRequests adminRequests;
    private final AppliedIndexes appliedIndexes;
    private final Map<ActorRef<Deliver>, State> subscriptions = new LinkedHashMap<>();

    /**
     * The last request number. These numbers count down from 0 and those of other requests count up, so they never
     * collide.
     */
    private long requests;

    private int spawned;
    private int turn;

    /** What happens to the subscription of this actor. */
    sealed interface Event {
        ActorRef<Deliver> subscriber();
    }

    private record Received(ActorRef<Deliver> subscriber, Delivered delivered, ActorRef<Processed> feed)
            implements Event {}

    private record Silent(ActorRef<Deliver> subscriber) implements Event {}

    private record Ended(ActorRef<Deliver> subscriber, Outcome<Void> outcome) implements Event {}

    private static final class State {
        private final ActorRef<Deliver> subscriber;
        private final Subscriber wish;
        private final long deadline;
        private CompletionStage<?> processed = CompletableFuture.completedFuture(null);
        private Optional<ActorEndpoint> server = Optional.empty();
        private Optional<ActorRef<Processed>> feed = Optional.empty();
        private OptionalLong generation = OptionalLong.empty();
        private long next;
        private long request;

        /** When a delivery was last missed; {@link Long#MIN_VALUE} if one has arrived since. */
        private long silentAt = Long.MIN_VALUE;

        private boolean begun;
        private boolean needsServer;
        private boolean lost;
        private int refusals;
        private int fullServers;
        private String problem = "";

        State(ActorRef<Deliver> subscriber, Subscriber wish, long deadline) {
            this.subscriber = subscriber;
            this.wish = wish;
            this.deadline = deadline;
            this.next = wish.from();
        }
    }

    ClientSubscriptions(
            ActorContext<RaftClient.Command> context,
            TimerScheduler<RaftClient.Command> timers,
            Endpoints<ActorEndpoint> endpoints,
            Client client,
            AdminRequests adminRequests) {
        this.context = context;
        this.timers = timers;
        this.endpoints = endpoints;
        this.client = client;
        this.adminRequests = adminRequests;
        this.appliedIndexes = new AppliedIndexes(endpoints, adminRequests);
    }

    /**
     * @param deadline time by which a server must have started to deliver; later deliveries have no deadline
     */
    void add(Subscriber wish, long deadline) {
        Consumer<Event> events = events();
        ActorRef<Deliver> subscriber = context.spawn(decoding(events), SUBSCRIBER + ++spawned);
        State state = new State(subscriber, wish, deadline);
        subscriptions.put(subscriber, state);
        context.watchWith(
                subscriber,
                new RaftClient.OfSubscription(
                        new Ended(subscriber, new Outcome.Unavailable<>("a server has sent damaged entries"))));
        wish.cancelled().thenRun(() -> events.accept(new Ended(subscriber, new Outcome.Done<>(null))));
        resume(state);
    }

    /** The actor that servers send entries to. It checks them, so that the client's thread need not. */
    private static Behavior<Deliver> decoding(Consumer<Event> events) {
        return Behaviors.receive((context, deliver) -> {
            Delivered delivered = new Delivered(
                    deliver.entries(),
                    deliver.commitIndex(),
                    deliver.generation().orElse(0L));
            events.accept(new Received(context.getSelf(), delivered, deliver.feed()));
            return Behaviors.same();
        });
    }

    /** Returns what sends events to the client, from any thread. */
    private Consumer<Event> events() {
        ActorRef<RaftClient.Command> self = context.getSelf();
        return event -> self.tell(new RaftClient.OfSubscription(event));
    }

    void onEvent(Event event) {
        State state = subscriptions.get(event.subscriber());
        if (state != null && event instanceof Received received) {
            onReceived(state, received);
        } else if (state != null && event instanceof Ended ended) {
            state.server.ifPresent(server -> unsubscribe(server, state));
            end(state, ended.outcome());
        } else if (state != null && !state.processed.toCompletableFuture().isDone()) {
            expectWithin(state, SILENCE); // the server waits for the consumer; another would send a further window
        } else if (state != null) {
            state.silentAt = adminRequests.nanos();
            resume(state);
        }
    }

    private void onReceived(State state, Received received) {
        if (state.feed.isPresent() && !state.feed.get().equals(received.feed())) {
            return; // from a previous server, which will end the subscription because nothing is confirmed
        }
        state.feed = Optional.of(received.feed());
        state.begun = true;
        state.silentAt = Long.MIN_VALUE;
        state.server.ifPresent(adminRequests::askForMembersIfDue);
        if (isInSameGeneration(state, received.delivered())) {
            onEntries(state, received);
        } else {
            onEvent(new Ended(state.subscriber, Subscriber.otherGeneration(received.delivered(), state.next)));
        }
    }

    /**
     * Returns whether the delivery has the generation of the ones before. Tells the consumer the generation if it is
     * the first one or has changed.
     */
    private static boolean isInSameGeneration(State state, Delivered delivered) {
        OptionalLong before = state.generation;
        state.generation = OptionalLong.of(delivered.generation());
        if (!state.generation.equals(before)) {
            CompletionStage<?> _ = state.wish
                    .consumer()
                    .apply(new Delivered(Entries.EMPTY, delivered.commitIndex(), delivered.generation()));
        }
        return before.isEmpty() || before.equals(state.generation);
    }

    private void onEntries(State state, Received received) {
        Entries entries = received.delivered().entries();
        if (!entries.isEmpty() && entries.first().index() > state.next) {
            onLoss(state);
            return;
        }
        consume(state, entries.from(state.next), received.delivered().commitIndex());
        Processed confirmation = new Processed(state.next - 1, state.subscriber);
        state.processed.thenRun(() -> received.feed().tell(confirmation));
        expectWithin(state, SILENCE);
        if (entries.isEmpty() && received.delivered().commitIndex() < state.next) {
            onIdle(state);
        }
    }

    private void onLoss(State state) {
        if (!state.lost) {
            expectWithin(state, PAUSE);
            state.lost = true;
        }
    }

    private void consume(State state, Entries entries, long commitIndex) {
        if (entries.isEmpty()) {
            return;
        }
        Consumer<Event> events = events();
        Ended thrown = new Ended(state.subscriber, new Outcome.Unavailable<>("the subscriber has thrown an exception"));
        state.processed =
                state.wish.consumer().apply(new Delivered(entries, commitIndex, state.generation.orElseThrow()));
        state.processed.whenComplete(
                (done, failure) -> Optional.ofNullable(failure).ifPresent(any -> events.accept(thrown)));
        state.next = entries.last().index() + 1;
        state.refusals = 0;
    }

    /**
     * Handles an empty delivery. Changes to another server if that one has said that it has the next entry, which this
     * one still lacks.
     */
    private void onIdle(State state) {
        Optional<ActorEndpoint> ahead = appliedIndexes.otherWith(state.next, state.server);
        if (ahead.isPresent()) {
            state.feed = Optional.empty();
            subscribe(state, List.of(ahead.get()));
        }
        appliedIndexes.askIfDue();
    }

    private void resume(State state) {
        state.feed = Optional.empty();
        state.needsServer = true;
        expectWithin(state, SILENCE);
        subscribe();
    }

    private void expectWithin(State state, Duration time) {
        state.lost = false;
        timers.startSingleTimer(state, new RaftClient.OfSubscription(new Silent(state.subscriber)), time);
    }

    /** Ends subscriptions that no server has started in time, and subscribes the others. */
    void tick() {
        if (isIdle()) {
            return;
        }
        long now = adminRequests.nanos();
        List.copyOf(subscriptions.values()).stream()
                .filter(state -> !state.begun && state.deadline <= now)
                .forEach(state -> end(state, unserved(state, now)));
        subscribe();
    }

    /** Subscribes all that need a server. If none answers, asks all of them for the leader. */
    void subscribe() {
        List<State> unserved = subscriptions.values().stream()
                .filter(state -> state.needsServer)
                .toList();
        if (unserved.isEmpty()) {
            return;
        }
        List<ActorEndpoint> answering = endpoints.all().stream()
                .filter(endpoint -> !endpoint.isAbsent())
                .filter(endpoint -> endpoint.answers(adminRequests.nanos())
                        && adminRequests.target().known())
                .toList();
        for (State state : unserved) {
            if (answering.stream().allMatch(server -> isInDoubt(state, server))) {
                endpoints.all().forEach(adminRequests::askWhoLeads);
            } else {
                subscribe(state, answering);
            }
        }
    }

    /** A silent server counts as answering for some more seconds. The subscription does not wait that long for it. */
    private boolean isInDoubt(State state, ActorEndpoint server) {
        return state.server.equals(Optional.of(server))
                && !server.isLocal()
                && server.heardAt() < state.silentAt
                && endpoints.all().size() > 1;
    }

    private void subscribe(State state, List<ActorEndpoint> answering) {
        int place = state.server.map(last -> answering.indexOf(last) + 1).orElseGet(() -> firstPlace(answering));
        ActorEndpoint endpoint = answering.get(Math.floorMod(place, answering.size()));
        state.server.filter(last -> !last.equals(endpoint)).ifPresent(last -> unsubscribe(last, state));
        state.needsServer = false;
        state.server = Optional.of(endpoint);
        state.request = --requests;
        endpoint.send(
                new ClientRequest.Subscribe(adminRequests.target(), requests, client, state.next, state.subscriber), 0);
    }

    /**
     * Prefers a server in this process, and then the leader: a follower learns that the last entry is committed only
     * with the next heartbeat.
     */
    private int firstPlace(List<ActorEndpoint> answering) {
        Optional<String> leader = endpoints.leader(adminRequests.nanos()).map(Endpoint::address);
        return Stream.concat(
                        answering.stream().filter(ActorEndpoint::isLocal),
                        answering.stream().filter(server -> leader.equals(Optional.of(server.address()))))
                .findFirst()
                .map(answering::indexOf)
                .orElseGet(() -> turn++);
    }

    private void unsubscribe(ActorEndpoint server, State state) {
        server.send(new ClientRequest.Subscribe(adminRequests.target(), --requests, client, 0, state.subscriber), 0);
    }

    /** Returns the addresses of all servers that may deliver entries. */
    List<String> servers() {
        return endpoints.all().stream().map(ActorEndpoint::address).toList();
    }

    /** Returns whether all subscriptions are running. */
    boolean isIdle() {
        return subscriptions.isEmpty()
                || subscriptions.values().stream().allMatch(state -> state.begun && !state.needsServer);
    }

    /** Handles a rejection: the subscription fails, or is tried again at another server. */
    void onReply(ClientReply reply) {
        if (reply instanceof ClientReply.Rejected rejected) {
            subscriptions.values().stream()
                    .filter(state -> state.request == reply.request())
                    .findFirst()
                    .ifPresent(state -> onRejected(state, rejected.reason()));
        }
        subscribe();
    }

    /** Handles a rejected subscription. It is tried again at once if there are servers that have not been asked yet. */
    private void onRejected(State state, Reason reason) {
        state.problem =
                state.server.map(server -> "; " + server + " answers " + reason).orElse("");
        if (reason == Reason.FOREIGN) {
            state.server.ifPresent(server -> server.setForeign(true));
            state.needsServer = true;
        } else if (reason == Reason.NOT_LEADER) { // only a node without the shard says that to a subscriber
            state.server.ifPresent(server -> server.setAbsent(true));
            state.needsServer = true;
        } else if (reason == Reason.BUSY && !state.begun) {
            state.needsServer = ++state.fullServers % endpoints.all().size() != 0;
        } else if (reason == Reason.OUT_OF_RANGE) {
            int servers = endpoints.all().size();
            state.needsServer = ++state.refusals % servers != 0;
            if (state.refusals >= ROUNDS * servers) {
                end(state, outOfRange());
            }
        }
    }

    /** Ends all subscriptions, when the client has stopped together with its actors and timers. */
    void close() {
        subscriptions.values().forEach(state -> state.wish.ended().accept(new Outcome.Done<>(null)));
        subscriptions.clear();
    }

    void endAll(Outcome<Void> outcome) {
        List.copyOf(subscriptions.values()).forEach(state -> end(state, outcome));
    }

    private void end(State state, Outcome<Void> outcome) {
        subscriptions.remove(state.subscriber);
        timers.cancel(state);
        context.stop(state.subscriber);
        state.wish.ended().accept(outcome);
    }

    private Outcome<Void> unserved(State state, long now) {
        if (state.refusals > 0) {
            return outOfRange();
        }
        boolean noAnswer = endpoints.anyServer(now).isEmpty();
        String reason =
                noAnswer ? endpoints.describeSilence(now) : "no server has started the subscription" + state.problem;
        return Outcome.unsent(endpoints.onlyForeignAnswer(now), reason);
    }

    private static Outcome<Void> outOfRange() {
        return new Outcome.Refused<>(
                Outcome.Refusal.OUT_OF_RANGE, "no server has the entry at this index, or the one before it");
    }
}
