package io.balsa.http.monitoring;

import io.balsa.InternalApi;
import io.balsa.threads.TimerThread;
import io.balsa.trace.RaftEvent;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The newest events of a node, up to a fixed number. Readers fetch the events after the last one that they have, at
 * their own pace. The ring stores nothing for a reader, and tells one that was too slow that it has missed events.
 *
 * <p>Events are numbered from 1 in each process. The id that readers see also contains a random id of the process,
 * because a number says nothing about the events of another process.
 */
@InternalApi
public final class EventRing {
    private final String processId;
    private final int capacity;
    private final ArrayDeque<Numbered> events = new ArrayDeque<>();
    private final Map<Long, CompletableFuture<Batch>> waiting = new LinkedHashMap<>();
    private long readers;
    private long last;
    private boolean closed;

    /**
     * @param processId distinguishes this process from earlier ones and from other nodes
     * @param capacity how many events to keep, at least 1
     */
    public EventRing(String processId, int capacity) {
        this.processId = processId;
        this.capacity = capacity;
    }

    /**
     * An event with its number.
     *
     * @param name in camelCase
     * @param fields for {@link io.balsa.show.Json}
     */
    record Numbered(long number, String name, Map<String, Object> fields) {}

    /**
     * The events after a position.
     *
     * @param missed whether some events after the position are no longer stored
     * @param events in order; empty when none has come for a while
     * @param position where to continue
     * @param over whether there will be no more events
     */
    record Batch(boolean missed, List<Numbered> events, long position, boolean over) {}

    /** Adds an event. Called by one thread at a time. */
    void add(RaftEvent event) {
        List<CompletableFuture<Batch>> readersToComplete;
        Batch batch;
        synchronized (this) {
            last++;
            Map<String, Object> fields = EventFields.of(event);
            fields.put("time", Instant.now().truncatedTo(ChronoUnit.MILLIS).toString());
            Numbered numbered = new Numbered(last, EventFields.name(event), fields);
            events.add(numbered);
            if (events.size() > capacity) {
                events.remove();
            }
            batch = new Batch(false, List.of(numbered), last, false);
            readersToComplete = takeWaiting();
        }
        readersToComplete.forEach(reader -> reader.complete(batch));
    }

    /** Ends the batches of all readers; there will be no more events. */
    public void close() {
        List<CompletableFuture<Batch>> readersToComplete;
        synchronized (this) {
            closed = true;
            readersToComplete = takeWaiting();
        }
        readersToComplete.forEach(reader -> reader.complete(new Batch(false, List.of(), 0, true)));
    }

    /** Returns all stored events. */
    synchronized List<Numbered> all() {
        return List.copyOf(events);
    }

    /** Returns the id of an event as readers see it. */
    String id(long number) {
        return processId + "-" + number;
    }

    /** Returns the position after the newest event. */
    synchronized long end() {
        return last;
    }

    /** Returns the position before the oldest stored event. */
    synchronized long beginning() {
        return events.isEmpty() ? last : events.element().number() - 1;
    }

    /** Returns the position for an id; empty when the id does not come from this process. */
    synchronized Optional<Long> position(String id) {
        String prefix = processId + "-";
        if (!id.startsWith(prefix)) {
            return Optional.empty();
        }
        try {
            long number = Long.parseLong(id.substring(prefix.length()));
            return number >= 0 && number <= last ? Optional.of(number) : Optional.empty();
        } catch (NumberFormatException foreign) {
            return Optional.empty();
        }
    }

    /**
     * Returns the events after a position, as soon as there are any. A caller that no longer needs them completes the
     * future itself.
     *
     * @param timeout after this time without an event the batch is empty
     */
    public CompletableFuture<Batch> after(long position, Duration timeout) {
        CompletableFuture<Batch> reader = new CompletableFuture<>();
        long ticket;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.completedFuture(new Batch(false, List.of(), position, true));
            }
            if (position < last) {
                return CompletableFuture.completedFuture(storedAfter(position));
            }
            ticket = ++readers;
            waiting.put(ticket, reader);
        }
        TimerThread.unlessDone(reader, timeout, () -> reader.complete(new Batch(false, List.of(), position, false)));
        CompletableFuture<Batch> result = reader.whenComplete((batch, failure) -> forget(ticket));
        cancelAfter(result, reader);
        return result;
    }

    /**
     * Cancels the timer as soon as the batch is complete, so that nothing is kept for a reader that has disconnected.
     */
    private static void cancelAfter(CompletionStage<Batch> result, CompletableFuture<Batch> reader) {
        result.whenComplete((batch, failure) -> reader.cancel(false));
    }

    private Batch storedAfter(long position) {
        List<Numbered> newer =
                events.stream().filter(event -> event.number() > position).toList();
        return new Batch(newer.get(0).number() > position + 1, newer, last, false);
    }

    private List<CompletableFuture<Batch>> takeWaiting() {
        List<CompletableFuture<Batch>> taken = List.copyOf(waiting.values());
        waiting.clear();
        return taken;
    }

    private synchronized void forget(long ticket) {
        waiting.remove(ticket);
    }

    /** Returns the number of readers that wait for an event. */
    synchronized int waiting() {
        return waiting.size();
    }
}
