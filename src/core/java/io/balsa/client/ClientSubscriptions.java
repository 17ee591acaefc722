package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.client.link.Endpoint;
import io.balsa.client.link.Endpoints;
import io.balsa.client.link.EntrySubscriber;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Subscription.Deliver;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The subscriptions of a client. Subscribes each {@link EntrySubscriber} at a server that answers, and uses the next
 * server for each new attempt.
 */
final class ClientSubscriptions {
    /**
     * How many times in a row all servers must reject a subscriber before it fails. A server that lags behind may have
     * the entry later.
     */
    private static final int ROUNDS = 3;

    private static final long STATUS_TIMEOUT = Duration.ofSeconds(2).toNanos();

    private final Endpoints endpoints;
    private final Client client;
    private final Consumer<ActorRef<Deliver>> stop;
    private final Map<ActorRef<Deliver>, SubscriptionState> subscriptions = new LinkedHashMap<>();
    /**
     * The last request number. It counts down from 0, while the numbers of other requests count up, so that they never
     * collide.
     */
    private long requests;

    private int turn;

    /** The state of one subscription. */
    private static final class SubscriptionState {
        private final long deadline;
        private final Consumer<? super Outcome<Void>> ended;
        private long next;
        private long request;
        private long appliedElsewhere;
        private Optional<Endpoint> server = Optional.empty();
        private boolean begun;
        private boolean waiting;
        private int refusals;
        private String problem = "";

        SubscriptionState(long deadline, Consumer<? super Outcome<Void>> ended) {
            this.deadline = deadline;
            this.ended = ended;
        }
    }

    /**
     * @param stop stops the actor of a subscription that has ended
     */
    ClientSubscriptions(Endpoints endpoints, Client client, Consumer<ActorRef<Deliver>> stop) {
        this.endpoints = endpoints;
        this.client = client;
        this.stop = stop;
    }

    /** Returns a subscription whose entries are processed when its function returns. */
    static RaftClient.SubscribeAsync withBlockingConsumer(RaftClient.Subscribe request, CompletionStage<?> cancelled) {
        EntrySubscriber.EntryConsumer consumer = (entries, commitIndex) -> {
            try {
                request.subscriber().accept(new Delivered(entries, commitIndex));
            } catch (Error fatal) {
                throw new IllegalStateException(fatal); // Pekko would end the actor system, and a node with it
            }
            return CompletableFuture.completedFuture(null);
        };
        return new RaftClient.SubscribeAsync(request.from(), consumer, cancelled, request.ended());
    }

    /**
     * @param deadline time by which a server must have started to deliver; later deliveries have no deadline
     * @param ended called when there will be no more entries
     */
    void add(ActorRef<Deliver> subscriber, long deadline, Consumer<? super Outcome<Void>> ended) {
        subscriptions.put(subscriber, new SubscriptionState(deadline, ended));
    }

    /** Handles a report of a subscriber: it has received its first delivery, needs a server, is idle or cancelled. */
    void onReport(EntrySubscriber.Report report, AdminRequests adminRequests) {
        SubscriptionState state = subscriptions.get(report.subscriber());
        if (state != null && report instanceof EntrySubscriber.Resume resume) {
            state.refusals = resume.next() == state.next ? state.refusals : 0;
            state.next = resume.next();
            state.waiting = true;
            subscribe(adminRequests);
        } else if (state != null && report instanceof EntrySubscriber.Idle idle) {
            onIdle(idle, state, adminRequests);
        } else if (state != null && report instanceof EntrySubscriber.Cancelled) {
            state.server.ifPresent(server -> unsubscribe(server, report.subscriber(), adminRequests));
            end(report.subscriber(), new Outcome.Done<>(null));
        } else if (state != null) {
            state.begun = true;
        }
    }

    /**
     * Leaves a server that still lacks an entry which another one had at the last report. The subscriber then hears
     * nothing, and asks for the next server.
     */
    private void onIdle(EntrySubscriber.Idle idle, SubscriptionState state, AdminRequests adminRequests) {
        if (state.appliedElsewhere >= idle.next()) {
            state.server.ifPresent(server -> unsubscribe(server, idle.subscriber(), adminRequests));
        }
        AdminRequests.Question<AdminReply.Status> question =
                new AdminRequests.Question<>(AdminReply.Status.class, false, AdminRequest.GetStatus::new, outcome -> {
                    if (outcome instanceof Outcome.Done<AdminReply.Status> status) {
                        state.appliedElsewhere =
                                Math.max(state.appliedElsewhere, status.value().applied());
                    }
                });
        servers().forEach(server -> adminRequests.ask(server, adminRequests.nanos() + STATUS_TIMEOUT, question));
    }

    /** Ends subscriptions that no server has started in time, and subscribes the others. */
    void tick(AdminRequests adminRequests) {
        if (isIdle()) {
            return;
        }
        List<ActorRef<Deliver>> late = subscriptions.keySet().stream()
                .filter(subscriber -> isLate(subscriptions.get(subscriber), adminRequests.nanos()))
                .toList();
        late.forEach(subscriber -> end(subscriber, unserved(subscriptions.get(subscriber), adminRequests.nanos())));
        subscribe(adminRequests);
    }

    /** Subscribes all that are waiting. If no server answers, asks all of them for the leader. */
    void subscribe(AdminRequests adminRequests) {
        List<Endpoint> answering = endpoints.all().stream()
                .filter(endpoint -> endpoint.answers(adminRequests.nanos())
                        && adminRequests.target().known())
                .toList();
        subscriptions.forEach((subscriber, state) -> {
            if (state.waiting && !answering.isEmpty()) {
                int place =
                        state.server.map(last -> answering.indexOf(last) + 1).orElseGet(() -> turn++);
                Endpoint endpoint = answering.get(Math.floorMod(place, answering.size()));
                state.server
                        .filter(last -> !last.equals(endpoint))
                        .ifPresent(last -> unsubscribe(last, subscriber, adminRequests));
                state.waiting = false;
                state.server = Optional.of(endpoint);
                state.request = --requests;
                endpoint.send(
                        new ClientRequest.Subscribe(adminRequests.target(), requests, client, state.next, subscriber),
                        0);
            }
        });
        boolean unserved = subscriptions.values().stream().anyMatch(state -> state.waiting);
        if (answering.isEmpty() && unserved) {
            endpoints.all().forEach(adminRequests::askWhoLeads);
        }
    }

    private void unsubscribe(Endpoint server, ActorRef<Deliver> subscriber, AdminRequests adminRequests) {
        server.send(new ClientRequest.Subscribe(adminRequests.target(), --requests, client, 0, subscriber), 0);
    }

    /** Returns the addresses of all servers that may deliver entries. */
    List<String> servers() {
        return endpoints.all().stream().map(Endpoint::address).toList();
    }

    /** Returns whether all subscriptions are running. */
    boolean isIdle() {
        return subscriptions.isEmpty()
                || subscriptions.values().stream().allMatch(state -> state.begun && !state.waiting);
    }

    /** Handles a rejection: the subscription fails, or is tried again at another server. */
    void onReply(ClientReply reply, AdminRequests adminRequests) {
        List<ActorRef<Deliver>> over = new ArrayList<>();
        subscriptions.forEach((subscriber, state) -> {
            boolean turnedAway = state.request == reply.request() && reply instanceof ClientReply.Rejected;
            if (turnedAway && isOver(state, ((ClientReply.Rejected) reply).reason())) {
                over.add(subscriber);
            }
        });
        over.forEach(subscriber -> end(subscriber, outOfRange()));
        subscribe(adminRequests);
    }

    /**
     * Handles the end of a subscriber actor. If this client has not stopped it, the user's function has thrown an
     * exception.
     */
    void onEnded(ActorRef<?> subscriber) {
        SubscriptionState state = subscriptions.remove(subscriber);
        if (state != null) {
            state.ended.accept(new Outcome.Unavailable<>("the subscriber has thrown an exception"));
        }
    }

    /** Ends all subscriptions. */
    void close() {
        for (ActorRef<Deliver> subscriber : List.copyOf(subscriptions.keySet())) {
            end(subscriber, new Outcome.Done<>(null));
        }
    }

    private void end(ActorRef<Deliver> subscriber, Outcome<Void> outcome) {
        SubscriptionState state = subscriptions.remove(subscriber);
        stop.accept(subscriber);
        state.ended.accept(outcome);
    }

    private boolean isLate(SubscriptionState state, long now) {
        return !state.begun && (state.deadline <= now || endpoints.areAllForeign());
    }

    private Outcome<Void> unserved(SubscriptionState state, long now) {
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

    /**
     * Returns whether a rejected subscription fails. Otherwise it is tried again, at once if other servers have not
     * been asked yet.
     */
    private boolean isOver(SubscriptionState state, Reason reason) {
        state.problem =
                state.server.map(server -> "; " + server + " answers " + reason).orElse("");
        if (reason == Reason.FOREIGN) {
            state.server.ifPresent(server -> server.foreign(true));
            state.waiting = true;
        }
        if (reason != Reason.OUT_OF_RANGE) {
            return false;
        }
        state.refusals++;
        int servers = endpoints.all().size();
        state.waiting = state.refusals % servers != 0;
        return state.refusals >= ROUNDS * servers;
    }
}
