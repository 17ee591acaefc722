package io.balsa.typed;

import io.balsa.InternalApi;
import io.balsa.client.BalsaClient;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.threads.Waits;
import io.balsa.typed.protocol.Bookmark;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The events of a typed machine for one named reader, each once and in order, from {@link TypedClient#events}. It
 * continues when leaders change or nodes fail.
 *
 * <p>Prefer {@link io.balsa.coordination.EventReader}, because this class has two traps. {@link #next} goes on after
 * the events that it has returned, and a confirmation includes all earlier events. So a loop that catches an exception
 * and goes on loses events: close the subscription and subscribe again instead. And processes that read under one name
 * each get every event.
 *
 * <p>The cluster keeps an event until all readers have confirmed it. So a reader that restarts gets the events again
 * that it has handled and not confirmed, with the same positions.
 *
 * @param <E> the type of the events
 */
public final class EventSubscription<E> implements AutoCloseable {

    private final BalsaClient client;
    private final ReaderRequests requests;
    private final String reader;
    private final Supplier<CompletionStage<Long>> register;
    private final Decoder<E> decoder;
    private final Confirmations confirmations;
    private final AtomicLong reportedUnreadable = new AtomicLong();

    /** Has the position after which this subscription begins. */
    private CompletableFuture<Long> registered;

    /** The stage of the last {@link #next}. Its events count as read only if it has completed with them. */
    private CompletableFuture<List<Event<E>>> stage = CompletableFuture.completedFuture(List.of());

    /** The position of the last event that was read before that stage; 0 before the first. */
    private Bookmark read = new Bookmark(0, Bookmark.NO_SOURCE);

    private boolean closed;

    /** Makes an event from the name of its record, a blank, and the record. */
    @InternalApi
    public interface Decoder<E> {
        E decode(byte[] event) throws IOException;
    }

    /** @param register adds the reader, and returns the position after which it goes on */
    EventSubscription(BalsaClient client, String reader, Supplier<CompletionStage<Long>> register, Decoder<E> decoder) {
        this.client = client;
        this.requests = new ReaderRequests(client);
        this.reader = reader;
        this.register = register;
        this.decoder = decoder;
        this.confirmations = new Confirmations(client, position -> requests.confirm(reader, position));
        this.registered = register.get().toCompletableFuture();
    }

    /**
     * Returns the next events as soon as there are any, or an empty list when the wait is over. It waits through an
     * outage, and may then take {@code raft.client.timeout} longer. If you stop waiting for the stage earlier, cancel
     * it: the next call then returns its events. Once a stage has completed normally, the cluster knows the reader.
     *
     * @return fails with a {@link RefusedException} when the machine emits no events, the reader was removed, the
     *     cluster does not have the reader's position, or the next event is not of this subscription's type. No event
     *     is ever skipped. Fails with an {@link UnavailableException} when the reader could not be added, which the
     *     next call tries again, and when the subscription or its client is closed
     * @throws IllegalStateException when the stage of the last call is still waiting for events
     */
    public CompletionStage<List<Event<E>>> next(Duration wait) {
        long until = Polling.endOf(wait);
        CompletableFuture<List<Event<E>>> fresh = client.connection().runtime().newStage();
        Bookmark last = replaceStage(fresh);
        registration().whenComplete((begin, failure) -> {
            if (failure == null) {
                ask(new Bookmark(Math.max(begin, last.position()), last.source()), until, fresh);
            } else {
                Throwable cause = Waits.causeOf(failure);
                fresh.completeExceptionally(
                        cause instanceof OutcomeUnknownException
                                ? new UnavailableException(cause.getMessage())
                                : cause);
            }
        });
        return fresh;
    }

    private synchronized Bookmark replaceStage(CompletableFuture<List<Event<E>>> fresh) {
        if (!stage.isDone()) {
            throw new IllegalStateException("the stage of an earlier next() is still waiting, and will get the next"
                    + " events: wait for that stage, or cancel it");
        }
        List<Event<E>> taken = stage.isCompletedExceptionally() ? null : stage.join();
        if (taken != null && !taken.isEmpty()) {
            Event<E> last = taken.get(taken.size() - 1);
            read = new Bookmark(last.position(), last.source());
        }
        stage = fresh;
        return read;
    }

    /** Completes when the cluster knows the reader. It tries again if the last attempt has failed. */
    @InternalApi
    public synchronized CompletionStage<Long> registration() {
        if (closed) {
            return CompletableFuture.failedFuture(closedException());
        }
        if (registered.isCompletedExceptionally()) {
            registered = register.get().toCompletableFuture();
        }
        return registered;
    }

    private void ask(Bookmark after, long until, CompletableFuture<List<Event<E>>> result) {
        if (result.isDone()) {
            return;
        }
        long askedAt = System.nanoTime();
        long wait = Math.max(0, Math.min(until - askedAt, Polling.LONGEST_QUERY.toNanos()));
        requests.read(reader, after, Duration.ofNanos(wait))
                .thenApply(this::decode)
                .whenComplete((events, failure) -> {
                    if (failure != null && !Polling.mayPass(client, failure)) {
                        result.completeExceptionally(Waits.causeOf(failure));
                    } else if (failure == null && !events.isEmpty()) {
                        result.complete(events);
                    } else if (System.nanoTime() - until >= 0) {
                        result.complete(List.of());
                    } else {
                        Polling.again(client, askedAt, () -> ask(after, until, result));
                    }
                });
    }

    /** Returns the events before one that cannot be read, and fails when that one is the first. */
    private List<Event<E>> decode(List<Event<byte[]>> encoded) {
        List<Event<E>> events = new ArrayList<>(encoded.size());
        try {
            for (Event<byte[]> one : encoded) {
                events.add(one.with(decoder.decode(one.value())));
            }
        } catch (IOException e) {
            if (events.isEmpty()) {
                throw unreadable(encoded.get(0), e);
            }
        }
        return List.copyOf(events);
    }

    private RefusedException unreadable(Event<byte[]> event, IOException why) {
        if (reportedUnreadable.getAndSet(event.position()) != event.position()) {
            requests.reportStuck(reader, event.position(), "it cannot read the record: " + TypedClient.firstLine(why));
        }
        return new RefusedException(
                Refusal.FAILED_QUERY,
                "the event at position " + event.position() + " cannot be read (" + TypedClient.firstLine(why)
                        + "); give the reader the records that version " + event.version()
                        + " of the machine emits. The event is kept");
    }

    /**
     * Says that this reader needs no event up to a position any more. Call it as often as you like: one confirmation
     * is under way at a time, and the next one has the newest position.
     *
     * @return completes when the cluster has stored it, and fails as a command does. You need not wait for it: after an
     *     outage it is sent again, until the subscription is closed
     * @throws IllegalArgumentException when the position is negative
     */
    public CompletionStage<Void> confirm(long position) {
        return confirmations.add(position);
    }

    /**
     * Ends the subscription; a stage of {@link #next} that is waiting fails. A confirmation that has queued up is sent
     * at once. The reader stays, and so do its events.
     */
    @Override
    public void close() {
        CompletableFuture<List<Event<E>>> waiting;
        synchronized (this) {
            closed = true;
            waiting = stage;
        }
        confirmations.close();
        waiting.completeExceptionally(closedException());
    }

    private static UnavailableException closedException() {
        return new UnavailableException("the subscription is closed");
    }
}
