package io.balsa.http.tunnel;

import io.balsa.client.Delivered;
import io.balsa.client.Subscriber;
import io.balsa.client.Transport;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.tunnel.Frame;
import io.balsa.model.Entries;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;

/**
 * The subscriptions in one tunnel. The node's client confirms entries to their server when the tunnel's client has
 * confirmed them, so a slow reader has at most {@code raft.subscription.window} bytes on their way. Thread-safe.
 */
final class TunnelSubscriptions {
    private static final String FULL =
            "the node has as many subscriptions in tunnels as raft.subscription.max; close some, or use another node";

    private final Transport transport;
    private final Semaphore slots;
    private final FrameSink outbox;
    private final TunnelAccess access;
    private final Map<Long, Running> running = new ConcurrentHashMap<>();

    /**
     * @param unconfirmed the deliveries by their last index
     */
    private record Running(
            CompletableFuture<Void> cancelled, NavigableMap<Long, CompletableFuture<Void>> unconfirmed) {}

    /**
     * @param slots shared by all tunnels of the node
     */
    TunnelSubscriptions(Transport transport, Semaphore slots, FrameSink outbox, TunnelAccess access) {
        this.transport = transport;
        this.slots = slots;
        this.outbox = outbox;
        this.access = access;
    }

    void subscribe(long id, long from) {
        if (running.containsKey(id) || !slots.tryAcquire()) {
            outbox.send(Frame.Failed.of(id, false, new Outcome.Unavailable<>(FULL)));
            return;
        }
        Running subscription = new Running(new CompletableFuture<>(), new ConcurrentSkipListMap<>());
        running.put(id, subscription);
        transport.subscribe(new Subscriber(
                from, delivered -> deliver(id, subscription, delivered), subscription.cancelled(), outcome -> {
                    running.remove(id);
                    slots.release();
                    boolean failed = outcome instanceof Outcome.Refused<?> || outcome instanceof Outcome.Unavailable<?>;
                    outbox.send(Frame.Failed.of(
                            id, false, failed ? outcome : new Outcome.Unavailable<>("the node has ended it")));
                }));
    }

    private CompletionStage<Void> deliver(long id, Running subscription, Delivered delivered) {
        Entries entries = delivered.entries();
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        if (!entries.isEmpty()) {
            subscription.unconfirmed().put(entries.last().index(), confirmed);
        }
        if (subscription.cancelled().isDone()) {
            return confirmed;
        }
        byte[] block = access.visible(entries).toByteArray();
        if (!outbox.send(new Frame.Deliver(id, delivered.commitIndex(), delivered.generation(), block))) {
            subscription.cancelled().complete(null);
        }
        return confirmed;
    }

    void confirm(long id, long index) {
        Running subscription = running.get(id);
        if (subscription != null) {
            Map<Long, CompletableFuture<Void>> done = subscription.unconfirmed().headMap(index, true);
            done.keySet().forEach(last -> done.remove(last).complete(null));
        }
    }

    void cancel(long id) {
        Running subscription = running.get(id);
        if (subscription != null) {
            subscription.cancelled().complete(null);
        }
    }

    void cancelAll() {
        running.keySet().forEach(this::cancel);
    }
}
