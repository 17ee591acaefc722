package io.balsa.http.tunnel;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.client.delivery.UrgentRequests;
import io.balsa.client.tunnel.Frame;
import io.balsa.model.FormatLevel;
import io.balsa.protocol.Request;
import java.util.Optional;
import java.util.function.Consumer;

/** The part of a tunnel that leads to one group. It admits a request if the client may send it and there is memory. */
final class TunnelChannel {
    /**
     * By this many bytes a frame may exceed the largest command. That covers the frame's other fields, and also a whole
     * batch of several commands, which a client keeps below this size.
     */
    private static final int BATCH = 64 * 1024;

    private final TunnelRoutes.Shared shared;
    private final TunnelAccess access;
    private final FrameSink outbox;
    private final TunnelRequests requests;
    private final TunnelSubscriptions subscriptions;
    private final TunnelMemory pending;
    private final TunnelMemory waiting;
    private volatile boolean open = true;

    /** The memory of the large frame that is being read. */
    private long incomplete;

    /** @param before the last channel of this tunnel to the same group, whose requests may still hold memory */
    TunnelChannel(
            long id,
            TunnelRoutes.Shared shared,
            TunnelAccess access,
            TunnelOutbox socket,
            Optional<TunnelChannel> before) {
        this.shared = shared;
        this.access = access;
        this.outbox = socket.channel(id, () -> open);
        this.pending = before.map(last -> last.pending).orElseGet(() -> new TunnelMemory(shared.pending()));
        this.waiting = before.map(last -> last.waiting).orElseGet(() -> new TunnelMemory(shared.waiting()));
        this.requests = new TunnelRequests(shared, access, () -> open, outbox);
        this.subscriptions =
                new TunnelSubscriptions(shared.gateway().transport(), shared.subscriptions(), outbox, access);
    }

    void greet() {
        shared.states().tell(outbox);
    }

    /** Frees what the channel has. Its open requests free their memory when they end. */
    void close() {
        open = false;
        subscriptions.cancelAll();
        shared.states().forget(outbox);
        releaseIncomplete();
    }

    boolean admits(long id, int size, int kept) {
        int limit = shared.config().client().maxCommandBytes();
        if (size > (long) limit + Request.ROOM + BATCH) {
            String reason = size + " bytes, more than the servers' raft.max-command-size " + limit;
            outbox.send(new Frame.Failed(id, false, Optional.of(Refusal.TOO_LARGE), reason));
            return false;
        } else if (size <= TunnelMemory.SMALL) {
            return true;
        } else if (!pending.tryTake(TunnelMemory.cost(kept) - incomplete, incomplete)) {
            releaseIncomplete();
            outbox.send(busy(id));
            return false;
        }
        incomplete = TunnelMemory.cost(kept);
        return true;
    }

    private void releaseIncomplete() {
        pending.release(incomplete);
        incomplete = 0;
    }

    void onFrame(Frame frame, int bytes) {

        Optional<Frame> refusal = access.refusal(frame);
        if (refusal.isPresent()) {
            outbox.send(refusal.get());
        } else if (frame instanceof Frame.Relay relay) {
            onRelay(relay, bytes);
        } else if (frame instanceof Frame.Ask ask) {
            admit(frame, bytes).ifPresent(answer -> requests.ask(ask, answer));
        } else {
            onOther(frame);
        }
        releaseIncomplete();
    }

    /**
     * Passes a request on. If there is no memory for another waiting query, the query is answered at once instead of
     * waiting, as it is by a leader that has too many.
     */
    private void onRelay(Frame.Relay relay, int bytes) {
        long cost = TunnelMemory.cost(bytes);
        if (relay.request() instanceof Request.Query query && !query.marksAllShards()) {
            outbox.send(new Frame.Failed(relay.id(), false, Optional.of(Refusal.UNSUPPORTED), FormatLevel.OLD_CLIENT));
        } else if (relay.request().mayWait() && waiting.tryTake(cost, 0)) {
            requests.relay(relay, bytes, true, answering(() -> waiting.release(cost)));
        } else {
            admit(relay, bytes).ifPresent(answer -> requests.relay(relay, bytes, false, answer));
        }
    }

    private void onOther(Frame frame) {
        if (frame instanceof Frame.Ping) {
            greet();
        } else if (frame instanceof Frame.Subscribe subscribe && subscribe.from() > 0) {
            subscriptions.subscribe(frame.id(), subscribe.from());
        } else if (frame instanceof Frame.Subscribe) {
            outbox.send(new Frame.Failed(
                    frame.id(), false, Optional.of(Refusal.OUT_OF_RANGE), "the first index of the log is 1"));
        } else if (frame instanceof Frame.Processed processed) {
            subscriptions.confirm(frame.id(), processed.index());
        } else if (frame instanceof Frame.Unsubscribe) {
            subscriptions.cancel(frame.id());
        } else {
            String reason = "this node is too old for the request; upgrade all nodes";
            outbox.send(new Frame.Failed(frame.id(), false, Optional.of(Refusal.UNSUPPORTED), reason));
        }
    }

    /**
     * Reserves memory for a request. Returns the function that sends its answer and frees the memory. If there is no
     * memory, answers that the node is busy and returns nothing.
     */
    private Optional<Consumer<Frame>> admit(Frame frame, int bytes) {
        long cost = TunnelMemory.cost(bytes);
        if (incomplete > 0 || pending.tryTake(cost, 0)) {
            incomplete = 0;
            return Optional.of(answering(() -> pending.release(cost)));
        } else if (frame instanceof Frame.Relay relay
                && !(relay.request() instanceof Request.Query)
                && pending.tryTakeReserve(UrgentRequests.isUrgent(relay.request()))) {
            return Optional.of(answering(pending::releaseReserve));
        }
        outbox.send(busy(frame.id()));
        return Optional.empty();
    }

    private Consumer<Frame> answering(Runnable release) {
        return answer -> {
            release.run();
            outbox.send(answer);
        };
    }

    private static Frame busy(long id) {
        return new Frame.Failed(
                id,
                false,
                Optional.empty(),
                "the node is busy: more than its raft.client.max-pending wait for an answer");
    }
}
