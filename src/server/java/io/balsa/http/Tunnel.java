package io.balsa.http;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.client.tunnel.Frame;
import io.balsa.client.tunnel.FrameReader;
import io.balsa.protocol.Request;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The node's end of one tunnel: it reads frames, and admits a request if the client may send it and there is memory for
 * it. {@link TunnelStage} calls it from one thread at a time.
 *
 * <p>Requests without an answer take of memory that all tunnels share. A few small ones of each tunnel are admitted
 * also when that is full, so that a flood of other clients costs no lock.
 */
final class Tunnel implements FrameReader.Receiver {
    /** The memory of a request besides its bytes. */
    private static final int OVERHEAD = 512;

    private static final int SMALL = 512;
    private static final int ALWAYS_ADMITTED = 4;

    /** The fields of a frame around its commands. A message with several has fewer bytes than one command may. */
    private static final int BATCH = 64 * 1024;

    /** A client pings every five seconds. */
    private static final Duration LEAST_IDLE_TIMEOUT = Duration.ofSeconds(15);

    private final TunnelRoutes.Shared shared;
    private final TunnelAccess access;
    private final TunnelOutbox outbox;
    private final TunnelRequests requests;
    private final TunnelSubscriptions subscriptions;
    private final FrameReader reader = new FrameReader(true, this);
    private final AtomicInteger beyondLimit = new AtomicInteger();
    private volatile boolean open = true;

    /** The time since the last whole frame, counted in checks so that a pause of this process does not count. */
    private Duration silence = Duration.ZERO;

    /** The memory of the large frame that is being read. */
    private long incomplete;

    Tunnel(TunnelRoutes.Shared shared, TunnelAccess access) {
        this.shared = shared;
        this.access = access;
        this.outbox = new TunnelOutbox(shared.unsent());
        this.requests = new TunnelRequests(
                shared.gateway(),
                shared.config().client().timeout(),
                shared.config().settings().address(),
                access,
                () -> open);
        this.subscriptions =
                new TunnelSubscriptions(shared.gateway().transport(), shared.subscriptions(), outbox, access);
    }

    TunnelOutbox outbox() {
        return outbox;
    }

    /** Greets the client. */
    void start(Runnable onOutboxChange) {
        outbox.onChange(onOutboxChange);
        shared.states().tell(outbox);
    }

    /** Reads the next bytes. Returns false if the client has closed the tunnel, or sends no frames. */
    boolean receive(byte[] bytes) {
        try {
            return reader.read(bytes, bytes.length);
        } catch (ProtocolException malformed) {
            return false;
        }
    }

    /** Returns false if the tunnel must end: its client has gone, or has lost its role. */
    boolean check(Duration sinceLastCheck) {
        silence = silence.plus(sinceLastCheck);
        Duration idleTimeout = shared.config().http().limits().idleTimeout();
        return (silence.compareTo(idleTimeout) <= 0 || silence.compareTo(LEAST_IDLE_TIMEOUT) <= 0)
                && access.isUnchanged();
    }

    /** Frees what the tunnel has. Its open requests free their memory when they end. */
    void close() {
        open = false;
        outbox.abort();
        subscriptions.cancelAll();
        shared.states().forget(outbox);
        shared.pending().release(incomplete);
        incomplete = 0;
    }

    @Override
    public boolean admits(long id, int bytes) {
        int limit = shared.config().client().maxCommandBytes();
        if (bytes > (long) limit + Request.ROOM + BATCH) {
            String reason = bytes + " bytes, more than the servers' raft.max-command-size " + limit;
            outbox.send(new Frame.Failed(id, false, Optional.of(Refusal.TOO_LARGE), reason));
            return false;
        }
        if (bytes > SMALL && !shared.pending().tryTake(cost(bytes))) {
            outbox.send(busy(id));
            return false;
        }
        incomplete = bytes > SMALL ? cost(bytes) : 0;
        return true;
    }

    @Override
    public void onFrame(Frame frame, int bytes) {
        silence = Duration.ZERO;
        Optional<Frame> refusal = access.refusal(frame);
        if (refusal.isPresent()) {
            outbox.send(refusal.get());
        } else if (frame instanceof Frame.Relay relay) {
            admit(frame, bytes).ifPresent(answer -> requests.relay(relay, bytes, answer));
        } else if (frame instanceof Frame.Ask ask) {
            admit(frame, bytes).ifPresent(answer -> requests.ask(ask, answer));
        } else {
            onOther(frame);
        }
        shared.pending().release(incomplete);
        incomplete = 0;
    }

    private void onOther(Frame frame) {
        if (frame instanceof Frame.Ping) {
            shared.states().tell(outbox);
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

    @Override
    public void onPing(byte[] payload) {
        outbox.pong(payload);
    }

    /** Takes the memory of a request. Returns what sends its answer and frees that; empty if the node is busy. */
    private Optional<Consumer<Frame>> admit(Frame frame, int bytes) {
        boolean taken = incomplete > 0 || shared.pending().tryTake(cost(bytes));
        incomplete = 0;
        if (taken) {
            return Optional.of(answer -> {
                shared.pending().release(cost(bytes));
                outbox.send(answer);
            });
        } else if (beyondLimit.get() < ALWAYS_ADMITTED) {
            beyondLimit.incrementAndGet();
            return Optional.of(answer -> {
                beyondLimit.decrementAndGet();
                outbox.send(answer);
            });
        }
        outbox.send(busy(frame.id()));
        return Optional.empty();
    }

    private static long cost(int bytes) {
        return (long) bytes + OVERHEAD;
    }

    private static Frame busy(long id) {
        return new Frame.Failed(
                id,
                false,
                Optional.empty(),
                "the node is busy: more than its raft.client.max-pending wait for an answer");
    }
}
