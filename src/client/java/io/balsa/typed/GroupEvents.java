package io.balsa.typed;

import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.Timers;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.threads.Waits;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.Bookmarks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The events of one group for one reader. */
final class GroupEvents<E> implements EventFeed<E> {

    private final BalsaClient client;
    private final Timers timers;
    private final ReaderRequests requests;
    private final String reader;
    private final Supplier<CompletionStage<Long>> register;
    private final WantedEvents<E> wanted;
    private final Confirmations confirmations;
    private final AtomicLong reportedUnreadable = new AtomicLong();

    /** Has the position after which this subscription begins. */
    private CompletableFuture<Long> registered;

    /** The stage of the last {@link #next}. Its events count as read only if it has completed with them. */
    private CompletableFuture<List<Event<E>>> stage = CompletableFuture.completedFuture(List.of());

    /** The position of the last event that was read before that stage; 0 before the first. */
    private Bookmark read = new Bookmark(0, Bookmark.NO_SOURCE);

    /** All events from {@link #read} up to this one, if it is later, are of kinds that the reader does not want. */
    private Bookmark passed = read;

    /** The newest position that the program has confirmed. */
    private volatile long handled;

    private boolean closed;

    /**
     * @param register adds the reader, and returns the position after which it goes on
     */
    GroupEvents(BalsaClient client, String reader, Supplier<CompletionStage<Long>> register, WantedEvents<E> wanted) {
        this.client = client;
        this.timers = Polling.timersOf(client);
        this.requests = new ReaderRequests(client);
        this.reader = reader;
        this.register = register;
        this.wanted = wanted;
        this.confirmations = new Confirmations(client, this::send);
        this.registered = register();
    }

    /** The command goes on when a shared connection is closed, but nothing may wait for it any longer. */
    private CompletableFuture<Long> register() {
        Connection connection = client.connection();
        return connection.isClosed()
                ? CompletableFuture.failedFuture(
                        new UnavailableException(connection.runtime().closedReason()))
                : timers.failAtEnd(register.get().toCompletableFuture());
    }

    private CompletionStage<Long> send(long position) {
        long last = handled;
        return position <= last ? requests.confirm(reader, position) : requests.pass(reader, position, last);
    }

    @Override
    public CompletionStage<List<Event<E>>> next(Duration wait) {
        long until = timers.deadline(wait);
        CompletableFuture<List<Event<E>>> fresh =
                client.connection().callbacks().newStage();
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
        EventFeed.lastTaken(stage).ifPresent(last -> read = new Bookmark(last.position(), last.source()));
        stage = fresh;
        return reached();
    }

    private synchronized Bookmark reached() {
        return passed.position() > read.position() ? passed : read;
    }

    /** Asks again where the reader goes on, before the first {@link #next}. An operator may have moved it since. */
    synchronized void registerAgain() {
        if (!closed) {
            registered = register();
        }
    }

    /** Completes when the cluster knows the reader. It tries again if the last attempt has failed. */
    @Override
    public synchronized CompletionStage<Long> registration() {
        if (closed) {
            return CompletableFuture.failedFuture(closedException());
        }
        if (registered.isCompletedExceptionally()) {
            registered = register();
        }
        return registered;
    }

    /** Asks whether the open call of {@link #next} has events to return. */
    CompletionStage<Boolean> hasNext() {
        Bookmark last = reached();
        return registration()
                .thenCompose(begin -> requests.read(
                        reader, new Bookmark(Math.max(begin, last.position()), last.source()), Duration.ZERO))
                .thenApply(events -> events.stream().anyMatch(event -> wanted.includes(event.value())));
    }

    private void ask(Bookmark after, long until, CompletableFuture<List<Event<E>>> result) {
        if (result.isDone()) {
            return;
        }
        long askedAt = timers.nanos();
        long wait = Math.max(0, Math.min(until - askedAt, Polling.LONGEST_QUERY.toNanos()));
        requests.read(reader, after, Duration.ofNanos(wait))
                .thenApply(this::decode)
                .whenComplete((events, failure) -> {
                    Bookmark next = reached();
                    if (failure != null && !Polling.mayPass(client, failure)) {
                        result.completeExceptionally(Waits.causeOf(failure));
                    } else if (failure == null && !events.isEmpty()) {
                        result.complete(events);
                    } else if (next.position() > after.position()
                            && askedAt - until < client.connection().timeout().toNanos()) {
                        ask(next, until, result); // wanted events may be behind those that it has passed over
                    } else if (timers.hasPassed(until)) {
                        result.complete(List.of());
                    } else {
                        Polling.again(client, askedAt, () -> ask(after, until, result));
                    }
                });
    }

    /** Returns the wanted events before one that cannot be read, and fails when that one is the first of all. */
    private List<Event<E>> decode(List<Event<byte[]>> encoded) {
        List<Event<E>> events = new ArrayList<>(encoded.size());
        int count = 0;
        try {
            for (Event<byte[]> one : encoded) {
                wanted.decode(one.value()).map(one::with).ifPresent(events::add);
                count++;
            }
        } catch (IOException e) {
            if (count == 0) {
                throw unreadable(encoded.get(0), e);
            }
        }
        if (events.isEmpty() && count > 0) {
            passOver(encoded.get(count - 1));
        }
        return List.copyOf(events);
    }

    /** Confirms unwanted events, but only once the program has confirmed all wanted ones before them. */
    private void passOver(Event<byte[]> last) {
        boolean isAllHandled;
        synchronized (this) {
            passed = last.position() > passed.position() ? new Bookmark(last.position(), last.source()) : passed;
            isAllHandled = !closed && handled >= read.position();
        }
        if (isAllHandled) {
            CompletionStage<Void> _ = confirmations.add(last.position());
        }
    }

    private RefusedException unreadable(Event<byte[]> event, IOException why) {
        if (reportedUnreadable.getAndSet(event.position()) != event.position()) {
            requests.reportStuck(reader, event.position(), "it cannot read the record: " + TypedClient.firstLine(why));
        }
        return new RefusedException(
                Refusal.FAILED_QUERY,
                "the event at position " + event.position() + " cannot be read (" + TypedClient.firstLine(why)
                        + "); give the reader the records that version " + event.version()
                        + " of the machine emits, as one sealed interface. The event is kept");
    }

    @Override
    public CompletionStage<Void> confirm(Bookmarks upTo) {
        long position = upTo.in(0).position();
        synchronized (this) {
            handled = Math.max(handled, position);
            position = position >= read.position() ? Math.max(position, passed.position()) : position;
        }
        return confirmations.add(position);
    }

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

    static UnavailableException closedException() {
        return new UnavailableException("the subscription is closed");
    }
}
