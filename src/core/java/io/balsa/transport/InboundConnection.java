package io.balsa.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.util.ByteString;

/** A connection that another process has opened. One thread at a time reads its bytes, but any thread may close it. */
final class InboundConnection {
    private final ActorRef socket;
    private final InetSocketAddress from;
    private final FrameReader frames;
    private final PeerPort port;
    private volatile long heardAt = System.nanoTime();
    private volatile long frameBegunAt = heardAt;
    private int kept;
    private boolean ended;

    /**
     * @param socket Pekko's actor for the socket
     * @param from address of the other process
     */
    InboundConnection(ActorRef socket, InetSocketAddress from, FrameReader frames, PeerPort port) {
        this.socket = socket;
        this.from = from;
        this.frames = frames;
        this.port = port;
    }

    ActorRef socket() {
        return socket;
    }

    InetAddress source() {
        return from.getAddress();
    }

    /** Returns the id of the other process; empty before the first frame. */
    OptionalLong origin() {
        return frames.origin();
    }

    int stream() {
        return frames.stream();
    }

    boolean isOrdinary() {
        return frames.isOrdinary();
    }

    boolean isControl() {
        return frames.isControl();
    }

    /**
     * Returns whether the process repeats its handshake request and sends nothing else, which shows that no response
     * reaches it.
     */
    boolean onlyAsks() {
        return frames.requestsInARow() > 1;
    }

    /** Returns when the last bytes arrived, in nanoseconds. */
    long heardAt() {
        return heardAt;
    }

    /** Returns when the current incomplete frame began, in nanoseconds. */
    long frameBegunAt() {
        return frameBegunAt;
    }

    /** Returns how many bytes of an incomplete frame Pekko keeps for it. */
    synchronized int kept() {
        return kept;
    }

    /** Records that encrypted bytes have arrived. */
    void hear() {
        heardAt = System.nanoTime();
    }

    /** Returns whether Artery may receive these decrypted or plain bytes. If not, the connection is closed. */
    boolean admits(ByteString bytes) {
        hear();
        Optional<String> fault = frames.read(bytes.asByteBuffer());
        if (fault.isPresent()) {
            port.refuse(this, fault.get());
            return false;
        }
        int unfinished = frames.incompleteBytes();
        if (unfinished <= bytes.size()) {
            frameBegunAt = heardAt;
        }
        port.keep(keep(unfinished));
        return !hasEnded();
    }

    /** Updates the number of kept bytes. Returns the difference. */
    private synchronized int keep(int bytes) {
        int change = ended ? 0 : bytes - kept;
        kept += change;
        return change;
    }

    private synchronized boolean hasEnded() {
        return ended;
    }

    /** Marks the connection as ended. Returns how many bytes were kept for it. */
    synchronized int end() {
        int freed = kept;
        kept = 0;
        ended = true;
        return freed;
    }

    /** Closes the connection at once. */
    void abort() {
        socket.tell(TcpMessage.abort(), ActorRef.noSender());
    }

    @Override
    public String toString() {
        return "the connection from " + from.getAddress().getHostAddress() + ":" + from.getPort();
    }
}
