package io.balsa.http.monitoring;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A client that reads the event stream, until it disconnects. */
final class EventStreamClient {
    private static final EventRing.Batch OVER = new EventRing.Batch(false, List.of(), 0, true);

    private final EventRing ring;
    private final Duration keepAlive;
    private volatile boolean gone;
    private volatile CompletableFuture<EventRing.Batch> next = CompletableFuture.completedFuture(OVER);

    /**
     * @param keepAlive after this time without an event the next batch is empty
     */
    EventStreamClient(EventRing ring, Duration keepAlive) {
        this.ring = ring;
        this.keepAlive = keepAlive;
    }

    /** Returns the events after a position; a batch that is {@code over} when the client has disconnected. */
    CompletionStage<EventRing.Batch> after(long position) {
        CompletableFuture<EventRing.Batch> batch = ring.after(position, keepAlive);
        next = batch;
        if (gone) {
            batch.complete(OVER);
        }
        return batch;
    }

    /** The client has disconnected: completes the pending batch. */
    void leave() {
        gone = true;
        next.complete(OVER);
    }
}
