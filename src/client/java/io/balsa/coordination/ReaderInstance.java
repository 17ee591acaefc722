package io.balsa.coordination;

import io.balsa.InternalApi;
import io.balsa.client.Connection;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.threads.Log;
import io.balsa.threads.TimerThread;
import io.balsa.threads.Waits;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.ReaderRequests;
import io.balsa.typed.TypedClient;
import io.balsa.typed.protocol.Bookmark;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One of the instances that read under a name, for an {@link EventReader}, a subscriber actor or a stream. It hands out
 * events only while it is elected, and begins each term where the reader has got to by then. It repeats what may
 * succeed later, and tells an orderly end of the client from a failure.
 *
 * <p>One call of {@link #next} may be under way at a time. Any thread may confirm and close.
 *
 * @param <E> the type of the events
 */
@InternalApi
public final class ReaderInstance<E> {
    /** After this time with one event, the program counts as hanging. */
    public static final Duration SLOW = Duration.ofSeconds(30);

    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

    private final Connection connection;
    private final ReaderRequests requests;
    private final String name;
    private final String description;
    private final Function<Bookmark, EventSubscription<E>> subscriptions;
    private final Supplier<CompletionStage<Bookmark>> start;
    private final boolean registersAtOnce;
    private final ReaderFailures failures;
    private final ReaderElection election;
    private final Queue<Event<E>> fetched = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private volatile boolean closed;

    /** Null before the first subscription. */
    private volatile EventSubscription<E> events;

    /** Whether the cluster has known the reader. If it then no longer does, adding it again could skip events. */
    private volatile boolean wasRegistered;

    /** Whether {@link #events} was opened in the present term, and may go on. */
    private volatile boolean isSubscribed;

    /** The program has the events up to this one, so a later term does not hand them out again. */
    private volatile Optional<Event<E>> handedOut = Optional.empty();

    private volatile Bookmark begunAt = Bookmark.CONFIRMED;
    private volatile Bookmark refusedAt = Bookmark.CONFIRMED;
    private volatile long confirmed;
    private volatile CompletionStage<?> lastConfirmation = CompletableFuture.completedFuture(null);
    private volatile Runnable onLost = () -> {};

    /** Where a reader begins. */
    public sealed interface Start {
        /** After the events that it has confirmed. */
        Start CONFIRMED = new At(Bookmark.CONFIRMED);

        /** @throws IllegalArgumentException when the position is negative */
        static Start after(long position) {
            return new At(Bookmark.parse(Long.toString(position)));
        }

        /** After a bookmark that the program has read once. */
        record At(Bookmark bookmark) implements Start {}

        /** After the bookmark that the program has stored when a term begins. Null stands for none. */
        record Stored(Supplier<? extends CompletionStage<String>> bookmark) implements Start {}
    }

    /** @throws IllegalArgumentException as {@link TypedClient#events} does */
    public ReaderInstance(TypedClient client, String name, Class<E> type, Start from, Log log) {
        this.connection = client.connection();
        this.requests = client.readerRequests();
        this.name = name;
        this.subscriptions = client.subscriptions(name, type);
        this.description = "the reader \"" + name + "\""
                + connection.runtime().shard().map(shard -> " in " + shard).orElse("");
        this.failures = new ReaderFailures(connection, description, log);
        this.election = new ReaderElection(
                client,
                name,
                this::onTermLost,
                refused -> failures.warn(
                        "reads without an election, so other instances may read too", refused.getMessage()));
        this.registersAtOnce = from instanceof Start.At;
        if (from instanceof Start.At at) {
            this.start = () -> CompletableFuture.completedFuture(resumed(at.bookmark()));
            this.events = subscriptions.apply(at.bookmark()); // so that events are kept during the election
            this.begunAt = at.bookmark();

        } else {
            this.start = () -> ((Start.Stored) from)
                    .bookmark()
                    .get()
                    .thenApply(text -> Bookmark.parse(text == null || text.isBlank() ? "0" : text));
        }
    }

    private Bookmark resumed(Bookmark first) {
        return first.equals(Bookmark.CONFIRMED) || confirmed == 0
                ? first
                : new Bookmark(confirmed, handedOut.map(Event::source).orElse(first.source()));
    }

    /** Returns the next event, however long that takes; or nothing when the reader or its client was closed. */
    public CompletionStage<Optional<Event<E>>> next() {
        CompletableFuture<Optional<Event<E>>> result = new CompletableFuture<>();
        advance(result);
        return result;
    }

    private void advance(CompletableFuture<Optional<Event<E>>> result) {
        if (closed) {
            result.complete(Optional.empty());
        } else if (registersAtOnce && !wasRegistered) { // so a wrong position is refused even on a standby
            continueAfter(events.registration().thenRun(() -> wasRegistered = true), result);
        } else if (!election.isActive()) {
            isSubscribed = false;
            continueAfter(election.campaign(), result);
        } else if (!isSubscribed) {
            continueAfter(subscribeAgain(), result);
        } else if (fetched.isEmpty()) {
            continueAfter(events.next(WAIT).thenAccept(this::onFetched), result);
        } else {
            handedOut = Optional.of(fetched.remove());
            if (handedOut.get().position() <= confirmed) { // it was rewound, or has another source
                confirmed = 0;
            }
            result.complete(handedOut);
        }
    }

    private void continueAfter(CompletionStage<?> step, CompletableFuture<Optional<Event<E>>> result) {
        step.whenComplete((done, failure) -> {
            if (failure == null || closed) {
                advance(result);
            } else {
                onFailure(Waits.causeOf(failure), result);
            }
        });
    }

    private void onFailure(Throwable failure, CompletableFuture<Optional<Event<E>>> result) {
        if (connection.runtime().isClosedInOrder()) {
            result.complete(Optional.empty());
        } else if (mayBeOvertaken(failure)) {
            isSubscribed = false;
            advance(result);
        } else {
            isSubscribed = false;
            failures.awaitRetry(failure).thenAccept(again -> {
                if (again) {
                    advance(result);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        }
    }

    /**
     * A late confirmation of another instance, or that of an operator, may have removed the events that this one asks
     * for. A new subscription then begins further on, unless it has the same bookmark again.
     */
    private boolean mayBeOvertaken(Throwable failure) {
        if (!ReaderFailures.is(Refusal.OUT_OF_RANGE, failure)) {
            return false;
        }
        boolean isFirst = begunAt.equals(Bookmark.CONFIRMED) || !begunAt.equals(refusedAt);
        refusedAt = begunAt;
        return isFirst;
    }

    private CompletionStage<Void> subscribeAgain() {
        return lastConfirmation
                .thenCompose(ended ->
                        wasRegistered ? requests.requireKnown(name) : CompletableFuture.<Void>completedFuture(null))
                .thenCompose(known -> start.get())
                .thenAccept(this::subscribe);
    }

    private synchronized void subscribe(Bookmark after) {
        if (!closed) {
            Optional.ofNullable(events).ifPresent(EventSubscription::close);
            fetched.clear();
            if (!registersAtOnce && after.position() < confirmed) { // the program has lost what it had stored
                handedOut = Optional.empty();
            }
            events = subscriptions.apply(after);
            begunAt = after;
            isSubscribed = true;
        }
    }

    private void onFetched(List<Event<E>> some) {
        failures.onAnswer();
        wasRegistered = true;
        for (Event<E> event : some) {
            failures.onEvents();
            if (!isHandedOut(event)) {
                fetched.add(event);
            } else if (event.position() <= confirmed) {
                sendConfirmation(event.position()); // the first one was lost with an earlier term
            }
        }
    }

    /** A state machine gets its source with its first date, so an earlier event may have none. */
    private boolean isHandedOut(Event<E> event) {
        return handedOut
                .filter(last -> event.position() <= last.position()
                        && (last.source() == event.source() || last.source() == Bookmark.NO_SOURCE))
                .isPresent();
    }

    private void onTermLost(String reason) {
        if (!closed && !connection.runtime().isClosedInOrder()) {
            failures.warn("has lost its session, so another instance may take over", reason);
        }
        onLost.run();
    }

    /** Sets what runs when a term ends because the session is lost. */
    void whenLost(Runnable action) {
        onLost = action;
    }

    boolean isActive() {
        return !closed && election.isActive();
    }

    /** Says that the program has handled the events up to a position. */
    public void confirm(long position) {
        sendConfirmation(position);
        confirmed = position;
        checkDrained();
    }

    private void checkDrained() {
        if (closed && handedOut.filter(last -> last.position() > confirmed).isEmpty()) {
            drained.complete(null);
        }
    }

    private void sendConfirmation(long position) {
        lastConfirmation = events.confirm(position).exceptionally(repeatedLater -> null);
    }

    /** Raises an alarm in the cluster until the event is confirmed. Position 0 stands for the next one. */
    void reportStuck(long position, String problem) {
        requests.reportStuck(name, position, problem);
    }

    /** Says that the program hangs. It may be repeated, because confirming an event does not end that. */
    public void reportHanging(String what) {
        reportStuck(0, what + " for " + SLOW.toSeconds() + " s or more. If it hangs, restart it first");
    }

    /**
     * Begins again where the reader has got to, because the program has failed on an event.
     *
     * @param yields whether another instance gets a chance first
     */
    CompletionStage<?> rewind(boolean yields) {
        handedOut = Optional.empty();
        isSubscribed = false;
        return yields ? lastConfirmation.thenCompose(ended -> election.resign()) : lastConfirmation;
    }

    /** Lets another instance take over after the last confirmation. The stage completes then, and does not fail. */
    public CompletionStage<?> close() {
        drained.complete(null);
        return closeWhenDrained();
    }

    /** Does {@link #close} for a program that may still be handling events, and gives it a moment to confirm them. */
    public CompletionStage<?> closeWhenDrained() {
        synchronized (this) {
            if (closed) {
                return left;
            }
            closed = true;
        }
        election.endCampaign();
        Optional.ofNullable(events).ifPresent(EventSubscription::close);
        checkDrained();
        Future<?> unused = TimerThread.completeAfter(drained, null, DRAIN_TIMEOUT)
                .thenCompose(over -> lastConfirmation)
                .thenCompose(ended -> election.leave())
                .whenComplete((done, expiresLater) -> left.complete(null));
        return left;
    }

    public CompletionStage<?> whenClosed() {
        return left;
    }

    @Override
    public String toString() {
        return description;
    }
}
