package io.balsa.client;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.InFlightRequests;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.QueryAwaitingChange;
import io.balsa.client.delivery.RequestDispatcher;
import io.balsa.client.link.Endpoint;
import io.balsa.client.tunnel.Frame;
import io.balsa.protocol.reply.ClientReply;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * The queries that the node has sent on behalf of watches, before the client asked for them. A watch that asks while
 * such a query is open shares its answer, and sends nothing. No answer is kept for a watch that asks later: that watch
 * sends its own query, and gets all changes since its last answer.
 */
final class HttpWatches {
    private final RequestQueue requestQueue;
    private final RequestDispatcher dispatcher;
    private final InFlightRequests inFlight;

    /** The outcomes of the open queries, by their bytes. */
    private final Map<ByteBuffer, CompletableFuture<Outcome<Applied>>> open = new ConcurrentHashMap<>();

    HttpWatches(RequestQueue requestQueue, RequestDispatcher dispatcher, InFlightRequests inFlight) {
        this.requestQueue = requestQueue;
        this.dispatcher = dispatcher;
        this.inFlight = inFlight;
    }

    /** Shares the answer of an equal query. Returns false if none is open. Any thread may call it. */
    boolean share(byte[] query, Consumer<? super Outcome<Applied>> answer) {
        CompletableFuture<Outcome<Applied>> outcome = open.get(ByteBuffer.wrap(query));
        if (outcome != null) {
            Future<?> _ = outcome.thenAccept(answer);
        }
        return outcome != null;
    }

    /**
     * Passes on the answer to a watch's query. First registers the next query, which the node has already sent, so that
     * the watch finds it when it asks again.
     */
    void onContinued(Frame.Continued frame, Endpoint tunnel, long now) {
        ByteBuffer key = ByteBuffer.wrap(frame.next());
        CompletableFuture<Outcome<Applied>> shared = new CompletableFuture<>();
        open.put(key, shared);
        Optional<QueryAwaitingChange> next = requestQueue.waitingQuery(
                frame.next(), Consistency.STALE, Duration.ofMillis(frame.waitMillis()), outcome -> {
                    open.remove(key, shared);
                    shared.complete(outcome);
                });
        ClientReply reply =
                new ClientReply.Queried(frame.id(), Consistency.STALE, frame.index(), new byte[][] {frame.answer()});
        dispatcher.onRelayed(frame.id(), new Outcome.Done<>(reply), false, now);
        next.ifPresent(query -> inFlight.adopt(frame.id(), query, tunnel, now));
    }
}
