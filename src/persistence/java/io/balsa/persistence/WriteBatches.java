package io.balsa.persistence;

import io.balsa.persistence.machine.HistoryRequests.Write;
import io.balsa.persistence.machine.HistoryRequests.Written;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Lets the writes of several entities share a command. They wait only while two commands are in flight, and only until
 * they fill a command. No timer delays a write.
 */
final class WriteBatches {
    private static final int IN_FLIGHT = 2;

    private final Function<List<Write>, CompletionStage<List<Written>>> send;
    private final int mostBytes;
    private Batch open = new Batch();
    private int inFlight;

    private static final class Batch {
        private final List<Write> writes = new ArrayList<>();
        private final CompletableFuture<List<Written>> replies = new CompletableFuture<>();
        private long bytes;
    }

    /** @param mostBytes those of a shared command. A larger write gets a command of its own */
    WriteBatches(Function<List<Write>, CompletionStage<List<Written>>> send, int mostBytes) {
        this.send = send;
        this.mostBytes = mostBytes;
    }

    CompletionStage<Written> add(Write write, long bytes) {
        List<Batch> due = new ArrayList<>(2);
        CompletionStage<Written> reply;
        synchronized (this) {
            if (!open.writes.isEmpty() && open.bytes + bytes > mostBytes) {
                due.add(take());
            }
            int place = open.writes.size();
            open.writes.add(write);
            open.bytes += bytes;
            reply = open.replies.thenApply(all -> all.get(place));
            if (inFlight < IN_FLIGHT || open.bytes >= mostBytes) {
                due.add(take());
            }
        }
        due.forEach(this::send);
        return reply;
    }

    private Batch take() {
        Batch taken = open;
        open = new Batch();
        inFlight++;
        return taken;
    }

    private void send(Batch batch) {
        send.apply(batch.writes).whenComplete((replies, failure) -> {
            afterCommand().forEach(this::send);
            if (failure == null) {
                batch.replies.complete(replies);
            } else {
                batch.replies.completeExceptionally(failure);
            }
        });
    }

    private synchronized List<Batch> afterCommand() {
        inFlight--;
        return inFlight < IN_FLIGHT && !open.writes.isEmpty() ? List.of(take()) : List.of();
    }
}
