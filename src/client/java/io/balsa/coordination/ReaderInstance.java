package io.balsa.coordination;

import io.balsa.InternalApi;
import io.balsa.client.Connection;
import io.balsa.client.Timers;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.threads.Log;
import io.balsa.threads.Waits;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.TypedClient;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.Bookmarks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One of the instances that read under a name, for an {@link EventReader}, a subscriber actor or a stream. It hands out
 * events only while it is elected, and begins each term where the reader has got to by then. It repeats what may
 * succeed later, and tells an orderly end of the client from a failure.
 *
 * <p>A reader without a stored bookmark confirms what the program confirms. One with a stored bookmark confirms only
 * what a fetch of that bookmark has shown, at the times that {@link BookmarkChecks} chooses.
 *
 * <p>One call of {@link #next} may be under way at a time. Any thread may confirm and close.
 *
 * @param <E> the type of the events
 */
@InternalApi
public final class ReaderInstance<E> {
    /** After this time with one event, the program counts as hanging. */
    public static final Duration SLOW = Duration.ofSeconds(30);

    private static final Bookmarks NOTHING = Bookmarks.CONFIRMED;
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration CHECK_STORED = Duration.ofSeconds(1);
    private static final Duration CHECK_RESETTING = Duration.ofSeconds(20);
    private static final Duration ABRUPT_DRAIN = Duration.ofSeconds(2);
    private static final Duration BETWEEN_CHECKS = Duration.ofMillis(100);

    private final Connection connection;
    private final Timers timers;
    private final TypedClient client;
    private final String name;
    private final String description;
    private final Function<Bookmarks, EventSubscription<E>> subscriptions;
    private final Supplier<CompletionStage<Bookmarks>> start;
    private final boolean registersAtOnce;
    private final ReaderFailures failures;
    private final ReaderElection election;
    private final BookmarkChecks checks;
    private final Queue<Event<E>> fetched = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    /** For each shard in which the program has failed, the pause before it gets that event again. */
    private final Map<Integer, CompletableFuture<Void>> pauses = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /** Null before the first subscription. */
    private volatile EventSubscription<E> events;

    /** The open request of {@link #events}, if there is one. It stays open during a check of the bookmark. */
    private volatile Optional<CompletableFuture<List<Event<E>>>> asked = Optional.empty();

    /** Completes when a {@link Start.Resetting} bookmark is to be fetched before the next event. */
    private volatile CompletableFuture<Void> checkDue = new CompletableFuture<>();

    private volatile boolean wasRegistered;

    /** Whether {@link #events} was opened in the present term, and may go on. */
    private volatile boolean isSubscribed;

    /** The program has the events up to these, so a later term does not hand them out again. */
    private volatile Bookmarks handedOut = NOTHING;

    /** The shard of the last of those events. */
    private volatile int shard;

    /** Present once a stream has ended, and has dropped the events after these from its buffer. */
    private volatile Optional<Bookmarks> lastDelivered = Optional.empty();

    private volatile Bookmarks begunAt = Bookmarks.CONFIRMED;
    private volatile Bookmarks refusedAt = Bookmarks.CONFIRMED;
    private volatile Bookmarks confirmed = NOTHING;
    private volatile CompletionStage<?> lastConfirmation = CompletableFuture.completedFuture(null);
    private volatile Runnable onLost = () -> {};

    /** Where a reader begins. */
    public sealed interface Start {
        /** After the events that it has confirmed. */
        Start CONFIRMED = new At(Bookmarks.CONFIRMED);

        /** @throws IllegalArgumentException when the position is negative */
        static Start after(long position) {
            return new At(Bookmarks.parse(Long.toString(position)));
        }

        /** After a bookmark that the program has read once. */
        record At(Bookmarks bookmark) implements Start {}

        /**
         * After the bookmark that the program has stored when a term begins. Null stands for none. Fetching it has no
         * effect, so the reader also does that while the program handles events.
         */
        record Stored(Supplier<? extends CompletionStage<String>> bookmark) implements Start {}

        /**
         * Like {@link Stored}, but a fetch discards the program's uncommitted results. So the reader fetches only
         * between two events, and always resumes at the result.
         */
        record Resetting(Supplier<? extends CompletionStage<String>> bookmark) implements Start {}
    }

    /** @throws IllegalArgumentException as {@link TypedClient#events} does */
    public ReaderInstance(TypedClient client, String name, Class<E> type, Start from, Log log) {
        this.connection = client.connection();
        this.timers = connection.timers();
        this.client = client;
        this.name = name;
        this.checks = from instanceof Start.Resetting
                ? new BookmarkChecks(timers, CHECK_RESETTING, () -> checkDue.complete(null))
                : new BookmarkChecks(timers, CHECK_STORED, this::checkInBackground);
        this.subscriptions = client.subscriptions(name, type, checks::onRead);
        this.description = "the reader \"" + name + "\""
                + client.set()
                        .or(connection.runtime()::shard)
                        .map(place -> " in " + place)
                        .orElse("");
        this.failures = new ReaderFailures(connection, description, log);
        this.election = new ReaderElection(
                client,
                name,
                this::onTermLost,
                refused -> failures.warn(
                        "reads without an election, so other instances may read too", refused.getMessage()));
        this.registersAtOnce = from instanceof Start.At;
        this.start = () -> bookmarkOf(from);
        if (from instanceof Start.At at) {
            this.events = subscriptions.apply(at.bookmark()); // so that events are kept during the election
            this.begunAt = at.bookmark();
        }
    }

    private CompletionStage<Bookmarks> bookmarkOf(Start from) {
        if (from instanceof Start.At at) {
            return CompletableFuture.completedFuture(resumed(at.bookmark()));
        }
        return (from instanceof Start.Stored stored ? stored.bookmark() : ((Start.Resetting) from).bookmark())
                .get()
                .thenApply(text -> Bookmarks.parse(text == null || text.isBlank() ? "0" : text));
    }

    private Bookmarks resumed(Bookmarks first) {
        return first.equals(Bookmarks.CONFIRMED) || confirmed.equals(NOTHING) ? first : confirmed;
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
        } else if (checkDue.isDone()) {
            continueAfter(start.get().thenAccept(this::onReset), result);
        } else if (fetched.isEmpty()) {
            continueAfter(awaitEventsOrCheck(), result);
        } else {
            result.complete(Optional.of(handOut(fetched.remove())));
        }
    }

    private CompletionStage<?> awaitEventsOrCheck() {
        CompletableFuture<List<Event<E>>> request =
                asked.orElseGet(() -> events.next(WAIT).toCompletableFuture());
        asked = Optional.of(request);
        return CompletableFuture.anyOf(request, checkDue).thenRun(() -> {
            if (request.isDone()) {
                asked = Optional.empty();
                onFetched(request.join());
            }
        });
    }

    /** The program has discarded all results after this bookmark, so it gets those events again. */
    private void onReset(Bookmarks stored) {
        Bookmarks handled = confirmed;
        checks.onChecked(stored);
        checkDue = new CompletableFuture<>();
        if (stored.within(handled).equals(handled) && !handled.areBehind(stored)) {
            sendConfirmation(handled);
        } else {
            subscribe(stored, handled);
        }
    }

    private void checkInBackground() {
        Bookmarks handled = confirmed;
        CompletableFuture<Bookmarks> fetch = CompletableFuture.completedFuture(closed)
                .thenCompose(isClosed -> isClosed ? CompletableFuture.completedFuture(NOTHING) : start.get());
        timers.unlessDone(fetch, SLOW, () -> fetch.completeExceptionally(new TimeoutException("it has not answered")));
        Future<?> _ = fetch.whenComplete((stored, failure) -> {
            if (failure != null) {
                failures.warn("cannot read its bookmark, so its events are kept", String.valueOf(failure));
            }
            if (!closed) {
                onChecked(failure == null ? stored.within(handled) : NOTHING);
            }
        });
    }

    private void onChecked(Bookmarks covered) {
        if (checks.onChecked(covered)) {
            sendConfirmation(covered);
        }
        checks.repeatIfBehind();
    }

    /** The bookmark of the event also covers what an earlier term has handed out in other shards. */
    private Event<E> handOut(Event<E> next) {
        Bookmark last = handedOut.in(next.shard());
        if (last.hasSource() && last.source() != next.source()) { // the cluster was set up anew
            handedOut = NOTHING;
            confirmed = NOTHING;
            checks.onResumed(NOTHING);
        }
        Event<E> event = next.in(next.shard(), next.before().atLeast(handedOut));
        handedOut = event.bookmarks();
        shard = event.shard();
        if (event.position() <= confirmed.in(event.shard()).position()) { // it was rewound, or has another source
            confirmed = NOTHING;
        }
        return event;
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
        boolean isFirst = begunAt.equals(Bookmarks.CONFIRMED) || !begunAt.equals(refusedAt);
        refusedAt = begunAt;
        return isFirst;
    }

    private CompletionStage<Void> subscribeAgain() {
        long deadline = timers.deadline(SLOW);
        return lastConfirmation.thenCompose(ended -> subscribeBy(deadline));
    }

    /** Events that are held come again, with all later ones. So a stream first finishes those that it is handling. */
    private CompletionStage<Void> subscribeBy(long deadline) {
        Bookmarks handled = confirmed;
        if (checks.holdsEvents() && handled.areBehind(handedOut) && !closed && !timers.hasPassed(deadline)) {
            return timers.pause(BETWEEN_CHECKS).thenCompose(over -> subscribeBy(deadline));
        }
        return start.get().thenAccept(after -> {
            checks.onResumed(after);
            checkDue = new CompletableFuture<>();
            subscribe(after, handled);
        });
    }

    /** @param handled what the program had confirmed before it fetched its bookmark */
    private synchronized void subscribe(Bookmarks after, Bookmarks handled) {
        if (!closed) {
            Optional.ofNullable(events).ifPresent(EventSubscription::close);
            asked = Optional.empty();
            fetched.clear();
            if (!registersAtOnce && after.areBehind(handled)) { // the program may have lost results
                handedOut = NOTHING;
            }
            events = subscriptions.apply(after);
            pauses.values().removeIf(CompletableFuture::isDone);
            pauses.forEach(events::postpone);
            begunAt = after;
            isSubscribed = true;
        }
    }

    private void onFetched(List<Event<E>> some) {
        failures.onAnswer();
        wasRegistered = true;
        refusedAt = Bookmarks.CONFIRMED;
        boolean isConfirmationLost = false;
        for (Event<E> event : some) {
            failures.onEvents();
            if (!isHandedOut(event)) {
                fetched.add(event);
            } else if (event.position() <= confirmed.in(event.shard()).position()) {
                isConfirmationLost = true; // with an earlier term
            }
        }
        if (isConfirmationLost && registersAtOnce) {
            sendConfirmation(confirmed);
        }
    }

    /** A state machine gets its source with its first date, so an earlier event may have none. */
    private boolean isHandedOut(Event<E> event) {
        Bookmark last = handedOut.in(event.shard());
        return event.position() <= last.position() && (last.source() == event.source() || !last.hasSource());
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

    /** Says that the program has handled this event, and all that it has got before. */
    public void confirm(Event<E> event) {
        Bookmarks handled = event.bookmarks();
        if (registersAtOnce) {
            sendConfirmation(handled);
        } else {
            checks.onHandled(handled);
        }
        confirmed = handled;
        checkDrained();
    }

    private void checkDrained() {
        if (closed && !confirmed.areBehind(lastDelivered.orElse(handedOut))) {
            drained.complete(null);
        }
    }

    private void sendConfirmation(Bookmarks handled) {
        if (!handled.equals(NOTHING)) {
            lastConfirmation = events.confirm(handled).exceptionally(repeatedLater -> null);
        }
    }

    /** Raises an alarm in the cluster until the event is confirmed. Position 0 stands for the next one. */
    void reportStuck(long position, String problem) {
        int last = shard;
        client.reportStuck(name, other -> position == 0 || other == last, position, problem);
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
        handedOut = NOTHING;
        isSubscribed = false;
        return yields ? lastConfirmation.thenCompose(ended -> election.resign()) : lastConfirmation;
    }

    /**
     * Gets no events of one shard for a time, from the next {@link #rewind} on. Returns false, and does nothing, for
     * the reader of a single group.
     */
    boolean pauseShard(int number, Duration time) {
        client.set().ifPresent(any -> pauses.put(number, timers.completeAfter(new CompletableFuture<>(), null, time)));
        return client.set().isPresent();
    }

    /** Lets another instance take over after the last confirmation. The stage completes then, and does not fail. */
    public CompletionStage<?> close() {
        drained.complete(null);
        return closeWhenDrained();
    }

    /** Does {@link #closeWhenDrained} for a program that gets no event after these, although it has asked for more. */
    public CompletionStage<?> closeAfter(Bookmarks delivered) {
        lastDelivered = Optional.of(delivered);
        checkDrained();
        return closeWhenDrained();
    }

    /** Does {@link #close} for a program that has failed or is terminated, and gives it a moment to confirm. */
    public CompletionStage<?> closeAbruptly() {
        Future<?> _ = drainWithin(ABRUPT_DRAIN);
        return closeWhenDrained();
    }

    /**
     * Does {@link #close} for a program that may still be handling events. This instance stays elected until the
     * program has confirmed them, or counts as {@linkplain #SLOW hanging}.
     */
    public CompletionStage<?> closeWhenDrained() {
        synchronized (this) {
            if (closed) {
                return left;
            }
            closed = true;
        }
        election.endCampaign();
        checks.cancel();
        Optional.ofNullable(events).ifPresent(EventSubscription::close);
        checkDrained();
        Future<?> _ = drainWithin(SLOW)
                .thenCompose(over -> lastConfirmation)
                .thenCompose(ended -> election.leave())
                .whenComplete((done, expiresLater) -> left.complete(null));
        return left;
    }

    /** Returns the words with which an operator finds an event. */
    public String placeOf(Event<E> event) {
        return "position " + event.position()
                + client.set().map(set -> " of " + set + "-" + event.shard()).orElse("");
    }

    public CompletionStage<?> whenClosed() {
        return left;
    }

    @Override
    public String toString() {
        return description;
    }

    /** The limit must not wait for the program's callbacks, because one of them may be what hangs. */
    private CompletableFuture<Void> drainWithin(Duration limit) {
        return connection.runtime().timers().completeAfter(drained, null, limit);
    }
}
