package io.balsa.typed;

import io.balsa.client.BalsaClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/** Sends the confirmations of one reader, one at a time. Those that queue up meanwhile become one. */
final class Confirmations {
    private final BalsaClient client;
    private final LongFunction<CompletionStage<Long>> send;
    private boolean sending;
    private boolean closed;

    /** The newest position that waits to be sent, and the stage of all that wait; null when none does. */
    private long waiting;

    private CompletableFuture<Void> next;

    Confirmations(BalsaClient client, LongFunction<CompletionStage<Long>> send) {
        this.client = client;
        this.send = send;
    }

    CompletionStage<Void> add(long position) {
        if (position < 0) {
            throw new IllegalArgumentException("no event has the position " + position + ": the first has 1");
        }
        CompletionStage<Void> own;
        boolean idle;
        synchronized (this) {
            waiting = next == null ? position : Math.max(waiting, position);
            next = next == null ? client.connection().callbacks().newStage() : next;
            own = next.copy();
            idle = !sending;
            sending = true;
        }
        if (idle) {
            sendNext();
        }
        return own;
    }

    /** Sends what waits without its turn, because the program may close its client next. */
    void close() {
        synchronized (this) {
            closed = true;
        }
        sendNext();
    }

    private void sendNext() {
        long position;
        CompletableFuture<Void> stage;
        synchronized (this) {
            position = waiting;
            stage = next;
            next = null;
            sending = stage != null;
        }
        if (stage != null) {
            long sentAt = Polling.timersOf(client).nanos();
            send.apply(position).whenComplete((confirmed, failure) -> {
                if (Polling.mayPass(client, failure)) {
                    Polling.again(client, sentAt, () -> repeat(position));
                } else {
                    sendNext();
                }
                boolean _ = failure == null ? stage.complete(null) : stage.completeExceptionally(failure);
            });
        }
    }

    /** Events that fill the quota let no further event come, and so no later confirmation. */
    private void repeat(long position) {
        boolean isOpen;
        synchronized (this) {
            isOpen = !closed;
        }
        if (isOpen) {
            add(position);
        }
        sendNext();
    }
}
