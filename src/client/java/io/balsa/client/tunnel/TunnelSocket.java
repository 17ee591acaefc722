package io.balsa.client.tunnel;

import io.balsa.InternalApi;
import io.balsa.config.HttpEndpoint;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The client's end of one tunnel. No method blocks. Outside of simulations it is a {@code TcpTunnelSocket}. */
@InternalApi
public abstract class TunnelSocket {
    /** Receives the events of a socket, on the socket's own threads. */
    public interface Listener {
        /** Receives the frames of one read. */
        void onFrames(TunnelSocket socket, List<Frame> frames);

        /** Reports that the socket has ended. It is called at most once, perhaps even after {@link #close}. */
        void onEnd(TunnelSocket socket, Throwable reason);

        /** Runs on the writer thread after {@link #requestWork}. The frames that it sends are written at once. */
        void onWorkRequested();
    }

    /** Looks up a host name, which may take long. */
    interface LookUp<T> {
        T of(String host) throws UnknownHostException;
    }

    abstract void open();

    abstract HttpEndpoint endpoint();

    /** Returns the address of this tunnel; empty until its name has been looked up. */
    abstract Optional<HostAddresses> dialled();

    /** Returns when bytes have last arrived, by the clock of the client. */
    abstract long heardAt();

    /** Queues a frame, which is written after the next {@link #flush}. */
    abstract void send(Frame frame);

    abstract void flush();

    /**
     * Asks the writer thread to call {@link Listener#onWorkRequested}. The writer then does the client's work itself,
     * so a request needs no third thread on its way to the socket.
     */
    abstract void requestWork();

    /** Drops the queued frames and sends Close. The socket is closed when the other end has answered, or is late. */
    abstract void close();

    /** Completes when both threads are about to end. */
    abstract CompletionStage<Void> ended();

    /** Whether it uses the connection of another group, and so has not tried the endpoint that it was made for. */
    boolean isBorrowed() {
        return false;
    }
}
