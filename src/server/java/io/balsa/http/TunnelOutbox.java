package io.balsa.http;

import io.balsa.client.tunnel.Frame;
import io.balsa.client.tunnel.WebSocket;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.pekko.util.ByteString;

/**
 * What a node has not yet written to one tunnel. Thread-safe.
 *
 * <p>While the outboxes of a node are full together, a large answer is replaced by one that makes its client ask again,
 * and a client that does not read its small ones loses its tunnel. Neither loses a command.
 */
final class TunnelOutbox {
    /** An answer with more bytes is large. */
    private static final int SMALL = 2048;

    /** How many bytes one outbox may have beyond the shared limit. */
    private static final int UNREAD = 2 * SMALL;

    private static final String BACKLOG = "too many clients have not read their answers yet";

    private final SharedBytes shared;
    private ByteString unsent = ByteString.emptyByteString();
    private Runnable wake = () -> {};
    private boolean closing;

    /** The bytes that were added beyond the shared limit, less those that were taken since. */
    private int excess;

    TunnelOutbox(SharedBytes shared) {
        this.shared = shared;
    }

    /** Sets what is called when there is something to {@link #take}, or the outbox has ended. */
    synchronized void onChange(Runnable action) {
        wake = action;
    }

    /** Returns false if the frame was replaced by a failure. */
    boolean send(Frame frame) {
        byte[] bytes = encode(frame);
        boolean fits = bytes.length <= SMALL || !shared.isFull();
        add(fits ? bytes : encode(new Frame.Failed(frame.id(), true, Optional.empty(), BACKLOG)));
        return fits;
    }

    void pong(byte[] payload) {
        add(WebSocket.pong(payload, OptionalInt.empty()));
    }

    /** Ends the WebSocket after what it has got so far. */
    synchronized void close() {
        add(WebSocket.close(OptionalInt.empty()));
        closing = true;
    }

    /** Drops what was not written, and all later frames. */
    synchronized void abort() {
        shared.release(unsent.size());
        unsent = ByteString.emptyByteString();
        closing = true;
        wake.run();
    }

    /** Removes the next piece for the socket, which may be empty. */
    synchronized ByteString take() {
        ByteString piece = unsent.take(SocketStage.PIECE);
        unsent = unsent.drop(SocketStage.PIECE);
        shared.release(piece.size());
        excess = Math.max(0, excess - piece.size());
        return piece;
    }

    synchronized boolean hasEnded() {
        return closing && unsent.isEmpty();
    }

    private synchronized void add(byte[] bytes) {
        if (closing) {
            return;
        }
        int before = unsent.size();
        excess += shared.isFull() ? Math.min(bytes.length, SMALL) : 0;
        if (before > 0 && excess > UNREAD) {
            abort();
            return;
        }
        shared.take(bytes.length);
        unsent = unsent.concat(ByteString.fromArrayUnsafe(bytes));
        if (before == 0) {
            wake.run();
        }
    }

    private static byte[] encode(Frame frame) {
        return WebSocket.encode(List.of(frame), OptionalInt.empty());
    }
}
