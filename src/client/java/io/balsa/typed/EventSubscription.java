package io.balsa.typed;

import io.balsa.InternalApi;
import io.balsa.client.BalsaClient;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.threads.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The events of a typed machine for one named reader, each once and in order, from {@link TypedClient#events}. It
 * continues when leaders change or nodes fail.
 *
 * <pre>{@code
 * try (EventSubscription<Dead> dead = queue.events("mail", Dead.class)) {
 *     while (true) {
 *         for (Event<Dead> event : dead.next(Duration.ofMinutes(1)).toCompletableFuture().join()) {
 *             report(event.value());
 *             dead.confirm(event.position());
 *         }
 *     }
 * }
 * }</pre>
 *
 * <p>The cluster keeps an event until all readers have confirmed it. So a reader that restarts gets the events again
 * that it has handled and not confirmed, with the same positions. Only one process at a time should read under a name.
 *
 * @param <E> the type of the events
 */
public final class EventSubscription<E> implements AutoCloseable {
    /** Longer waits are as good as endless, and would overflow the clock. */
    private static final long LONGEST_WAIT_NANOS = Long.MAX_VALUE / 2;

    private final BalsaClient client;
    private final ReaderRequests requests;
    private final String reader;
    private final long first;
    private final Decoder<E> decoder;
    private final Confirmations confirmations;

    /** Has the position after which this subscription begins. */
    private CompletableFuture<Long> registered;

    /** The stage of the last {@link #next}. Its events count as read only if it has completed with them. */
    private CompletableFuture<List<Event<E>>> stage = CompletableFuture.completedFuture(List.of());

    /** The position of the last event that was read before that stage; 0 before the first. */
    private long read;

    private boolean closed;

    /** Makes an event from the name of its record, a blank, and the record. */
    @InternalApi
    public interface Decoder<E> {
        E decode(byte[] event) throws IOException;
    }

    /** @param after a position, or {@link io.balsa.typed.protocol.EffectRequest#CONFIRMED} */
    @InternalApi
    public EventSubscription(BalsaClient client, String reader, long after, Decoder<E> decoder) {
        this.client = client;
        this.requests = new ReaderRequests(client);
        this.reader = reader;
        this.first = after;
        this.decoder = decoder;
        this.confirmations = new Confirmations(client, position -> requests.confirm(reader, position));
        this.registered = requests.register(reader, after).toCompletableFuture();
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
        long nanos = Math.max(0, Math.min(TimeUnit.NANOSECONDS.convert(wait), LONGEST_WAIT_NANOS));
        long until = System.nanoTime() + nanos;
        CompletableFuture<List<Event<E>>> fresh = client.connection().runtime().newStage();
        long last = replaceStage(fresh);
        registration().whenComplete((begin, failure) -> {
            if (failure == null) {
                ask(Math.max(begin, last), until, fresh);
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

    private synchronized long replaceStage(CompletableFuture<List<Event<E>>> fresh) {
        if (!stage.isDone()) {
            throw new IllegalStateException("the stage of an earlier next() is still waiting, and will get the next"
                    + " events: wait for that stage, or cancel it");
        }
        List<Event<E>> taken = stage.isCompletedExceptionally() ? null : stage.join();
        if (taken != null && !taken.isEmpty()) {
            read = taken.get(taken.size() - 1).position();
        }
        stage = fresh;
        return read;
    }

    private synchronized CompletionStage<Long> registration() {
        if (closed) {
            return CompletableFuture.failedFuture(closedException());
        }
        if (registered.isCompletedExceptionally()) {
            registered = requests.register(reader, first).toCompletableFuture();
        }
        return registered;
    }

    private void ask(long after, long until, CompletableFuture<List<Event<E>>> result) {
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
                events.add(new Event<>(
                        one.position(), one.index(), one.time(), one.version(), decoder.decode(one.value())));
            }
        } catch (IOException e) {
            if (events.isEmpty()) {
                throw unreadable(encoded.get(0), e);
            }
        }
        return List.copyOf(events);
    }

    private static RefusedException unreadable(Event<byte[]> event, IOException why) {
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
