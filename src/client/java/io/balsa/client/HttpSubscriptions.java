package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.client.tunnel.Failover;
import io.balsa.client.tunnel.Frame;
import io.balsa.model.CorruptEntryException;
import io.balsa.model.Entries;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The subscriptions of an {@link HttpTransport}. The node at the other end of the tunnel runs each of them as one of
 * its {@code ClientSubscriptions}. On a new tunnel a subscription goes on from its next index.
 */
final class HttpSubscriptions {
    /** How long to wait before asking again for a subscription that a node could not keep. */
    private static final long PAUSE = Duration.ofMillis(200).toNanos();

    private final Failover tunnel;
    private final LongSupplier ids;
    private final Executor transport;
    private final Set<State> subscriptions = new LinkedHashSet<>();

    private static final class State {
        private final Subscriber wish;
        private final long deadline;
        private CompletionStage<?> processed = CompletableFuture.completedFuture(null);
        private OptionalLong generation = OptionalLong.empty();
        private Optional<String> problem = Optional.empty();
        private long pausedUntil;
        private long next;

        /** The id in the current tunnel; 0 while it has none. */
        private long id;

        State(Subscriber wish, long deadline, long now) {
            this.wish = wish;
            this.deadline = deadline;
            this.pausedUntil = now;
            this.next = wish.from();
        }
    }

    /**
     * @param transport runs a task in turn with all other calls of this object
     */
    HttpSubscriptions(Failover tunnel, LongSupplier ids, Executor transport) {
        this.tunnel = tunnel;
        this.ids = ids;
        this.transport = transport;
    }

    /**
     * @param deadline time by which a node must have started to deliver; later deliveries have no deadline
     */
    void add(Subscriber wish, long deadline, long now) {
        State state = new State(wish, deadline, now);
        subscriptions.add(state);
        wish.cancelled().thenRun(() -> transport.execute(() -> end(state, new Outcome.Done<>(null))));
    }

    boolean isIdle() {
        return subscriptions.isEmpty();
    }

    /**
     * Subscribes those that have no subscription in the current tunnel. One whose consumer is still processing entries
     * waits, so that it never holds two windows of entries. Call it only while the node answers.
     */
    void sendPending(long now) {
        for (State state : subscriptions) {
            if (state.id == 0
                    && now - state.pausedUntil >= 0
                    && state.processed.toCompletableFuture().isDone()) {
                state.id = ids.getAsLong();
                tunnel.sendChecked(new Frame.Subscribe(state.id, state.next), now);
            }
        }
    }

    void connectionLost() {
        subscriptions.forEach(state -> state.id = 0);
    }

    /** Passes a delivery or a failure to its subscription. Ignores the frames of other requests. */
    void onFrame(Frame frame, long now) {
        State state = subscriptions.stream()
                .filter(one -> one.id == frame.id())
                .findFirst()
                .orElse(null);
        if (state != null && frame instanceof Frame.Deliver deliver) {
            onDeliver(state, deliver);
        } else if (state != null && frame instanceof Frame.Failed failed) {
            state.id = 0;
            state.problem = Optional.of(failed.reason());
            state.pausedUntil = now + PAUSE;
            failed.refusal().ifPresent(refusal -> end(state, failed.outcome()));
        }
    }

    private void onDeliver(State state, Frame.Deliver deliver) {
        OptionalLong before = state.generation;
        state.generation = OptionalLong.of(deliver.generation());
        Delivered nothing = new Delivered(Entries.EMPTY, deliver.commitIndex(), deliver.generation());
        if (!state.generation.equals(before)) {
            CompletionStage<?> _ = state.wish.consumer().apply(nothing);
        }
        if (before.isPresent() && !before.equals(state.generation)) {
            end(state, Subscriber.otherGeneration(nothing, state.next));
        } else if (deliver.block().length > 0) {
            consume(state, deliver);
        }
    }

    private void consume(State state, Frame.Deliver deliver) {
        Entries entries;
        try {
            entries = Entries.decode(deliver.block());
        } catch (CorruptEntryException damaged) {
            end(state, new Outcome.Unavailable<>("a server has sent damaged entries"));
            return;
        }
        state.next = entries.last().index() + 1;
        Frame.Processed confirmation =
                new Frame.Processed(state.id, entries.last().index());
        state.processed =
                state.wish.consumer().apply(new Delivered(entries, deliver.commitIndex(), deliver.generation()));
        state.processed.whenComplete((done, failure) -> transport.execute(() -> {
            if (failure != null) {
                end(state, new Outcome.Unavailable<>("the subscriber has thrown an exception"));
            } else if (state.id == confirmation.id()) {
                tunnel.send(confirmation);
            }
        }));
    }

    /** Ends the subscriptions that no node has started in time. */
    void expire(long now) {
        for (State state : List.copyOf(subscriptions)) {
            if (state.generation.isEmpty() && state.deadline - now <= 0) {
                String silence = tunnel.answers(now)
                        ? "no server has started the subscription"
                        : "none of [" + tunnel + "] answers";
                end(state, new Outcome.Unavailable<>(state.problem.orElse(silence)));
            }
        }
    }

    void endAll(Outcome<Void> outcome) {
        List.copyOf(subscriptions).forEach(state -> end(state, outcome));
    }

    private void end(State state, Outcome<Void> outcome) {
        if (subscriptions.remove(state)) {
            if (state.id != 0) {
                tunnel.send(new Frame.Unsubscribe(state.id));
            }
            state.id = 0;
            state.wish.ended().accept(outcome);
        }
    }
}
