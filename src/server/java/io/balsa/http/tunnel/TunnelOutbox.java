package io.balsa.http.tunnel;

import io.balsa.client.tunnel.Frame;
import io.balsa.client.tunnel.WebSocket;
import io.balsa.http.socket.SocketStage;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.pekko.util.ByteString;

/**
 * What a node has not yet written to one tunnel. Thread-safe.
 *
 * <p>While this outbox holds a quarter of the {@link TunnelBacklog}'s limit, or the backlog is full, a large answer is
 * replaced by a failure that makes the client ask again. A client that meanwhile lets its small answers pile up loses
 * its tunnel.
 */
final class TunnelOutbox {
    /** An answer with more bytes is large. */
    static final int SMALL = 2048;

    /** How many bytes of small answers an outbox may hold beyond its limit. That is enough for a thousand watches. */
    private static final int MOST_EXCESS = 128 * 1024;

    private static final int SHARES = 4;
    private static final String BACKLOG = "too many answers of the node have not been read yet";

    private final TunnelBacklog backlog;
    private ByteString unsent = ByteString.emptyByteString();
    private Runnable wake = () -> {};
    private boolean closing;

    /** When the socket last took a piece, or the outbox last was empty. */
    private long progressAt;

    /** The bytes that were added beyond the limit, less those that were taken since. */
    private int excess;

    TunnelOutbox(TunnelBacklog backlog) {
        this.backlog = backlog;
    }

    /** Sets what is called when there is something to {@link #take}, or the outbox has ended. */
    synchronized void open(Runnable onChange) {
        wake = onChange;
        backlog.add(this);
    }

    /** Returns the way to one channel, which drops all frames when that is no longer open. */
    FrameSink channel(long id, BooleanSupplier isOpen) {
        return new FrameSink() {
            @Override
            public boolean send(Frame frame) {
                return isOpen.getAsBoolean() && TunnelOutbox.this.send(id, frame);
            }

            @Override
            public boolean offer(Frame frame) {
                return isOpen.getAsBoolean() && TunnelOutbox.this.offer(id, frame);
            }
        };
    }

    private boolean send(long channel, Frame frame) {
        boolean full = isFull();
        byte[] bytes = encode(channel, frame);
        boolean fits = bytes.length <= SMALL || !full;
        add(fits ? bytes : encode(channel, new Frame.Failed(frame.id(), true, Optional.empty(), BACKLOG)), full);
        return fits;
    }

    private boolean offer(long channel, Frame frame) {
        boolean room = !backlog.isFull() && isKeepingUp();
        if (room) {
            add(encode(channel, frame), false);
        }
        return room;
    }

    private synchronized boolean isKeepingUp() {
        return !closing && unsent.size() <= SMALL;
    }

    void pong(byte[] payload) {
        add(WebSocket.pong(payload, Optional.empty()), isFull());
    }

    /** Closes the WebSocket after the frames that are already queued. */
    void close() {
        close(WebSocket.NORMAL_CLOSURE);
    }

    /** Closes the WebSocket with this code. Later calls have no effect. */
    synchronized void close(short code) {
        add(WebSocket.close(code, Optional.empty()), false);
        closing = true;
    }

    /** Drops what was not written, and all later frames. */
    synchronized void abort() {
        backlog.remove(this);
        backlog.bytes().release(unsent.size());
        unsent = ByteString.emptyByteString();
        closing = true;
        wake.run();
    }

    /**
     * Aborts the tunnel if its client has read nothing since a time.
     *
     * @param time a value of {@link System#nanoTime}
     */
    synchronized void abortIfUnreadSince(long time) {
        if (unsent.nonEmpty() && progressAt - time <= 0) {
            abort();
        }
    }

    /** Removes the next piece for the socket, which may be empty. */
    synchronized ByteString take() {
        ByteString piece = unsent.take(SocketStage.PIECE);
        unsent = unsent.drop(SocketStage.PIECE);
        backlog.bytes().release(piece.size());
        excess = Math.max(0, excess - piece.size());
        progressAt = System.nanoTime();
        return piece;
    }

    synchronized boolean hasEnded() {
        return closing && unsent.isEmpty();
    }

    private boolean isFull() {
        return backlog.isFull() || size() > backlog.bytes().limit() / SHARES;
    }

    private synchronized int size() {
        return unsent.size();
    }

    private synchronized void add(byte[] bytes, boolean beyondLimit) {
        excess += beyondLimit && !closing ? bytes.length : 0;
        if (excess > MOST_EXCESS) {
            abort();
        } else if (!closing) {
            boolean wasEmpty = unsent.isEmpty();
            backlog.bytes().take(bytes.length);
            unsent = unsent.concat(ByteString.fromArrayUnsafe(bytes));
            if (wasEmpty) {
                progressAt = System.nanoTime();
                wake.run();
            }
        }
    }

    private static byte[] encode(long channel, Frame frame) {
        return WebSocket.encode(
                channel == 0 ? List.of(frame) : List.of(new Frame.OnChannel(channel), frame), Optional.empty());
    }
}
