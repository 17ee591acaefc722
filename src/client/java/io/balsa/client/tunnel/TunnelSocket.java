package io.balsa.client.tunnel;

import io.balsa.config.HttpEndpoint;
import io.balsa.model.HostName;
import io.balsa.threads.OwnThreads;
import io.balsa.tls.ClientCredentials;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** The client's end of one tunnel, with a thread that connects and reads, and one that writes. No method blocks. */
public final class TunnelSocket {
    private static final int CONNECT_TIMEOUT_MILLIS = 15_000;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int NONCE_BYTES = 16;

    private final HttpEndpoint endpoint;
    private final ClientCredentials credentials;
    private final Listener listener;
    private final int turn;
    private final Socket socket = new Socket();
    private final Queue<Frame> outbox = new ConcurrentLinkedQueue<>();
    private final AtomicReference<byte[]> ping = new AtomicReference<>();
    private final AtomicBoolean signalled = new AtomicBoolean();
    private final AtomicBoolean called = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile Thread writer;
    private volatile long heardAt;

    /** Is called on the threads of a socket. */
    public interface Listener {
        /** Receives the frames of one read. */
        void onFrames(TunnelSocket socket, List<Frame> frames);

        /** Is called once, also after {@link #close}. */
        void onEnd(TunnelSocket socket, Throwable reason);

        /** Is called after {@link #call}, and may send frames. */
        void onCall();
    }

    /**
     * @param turn chooses among the addresses of a host name
     */
    TunnelSocket(HttpEndpoint endpoint, ClientCredentials credentials, Listener listener, int turn) {
        this.endpoint = endpoint;
        this.credentials = credentials;
        this.listener = listener;
        this.turn = turn;
    }

    void open() {
        OwnThreads.named("balsa-tunnel-reader").newThread(this::run).start();
    }

    HttpEndpoint endpoint() {
        return endpoint;
    }

    /** Returns when bytes have last arrived, by {@link System#nanoTime}. */
    long heardAt() {
        return heardAt;
    }

    /** Queues a frame, which is written after the next {@link #flush}. */
    void send(Frame frame) {
        outbox.add(frame);
    }

    void flush() {
        if (!outbox.isEmpty() && !Thread.currentThread().equals(writer)) {
            signal();
        }
    }

    /** Has the writer call its listener. So a request needs no third thread on its way to the socket. */
    void call() {
        called.set(true);
        signal();
    }

    /** Closes the socket beneath TLS, which could wait for a writer that is stuck. */
    void close() {
        try {
            socket.close();
        } catch (IOException unused) {
            // The socket is closed all the same.
        }
        signal();
    }

    /** Completes when both threads are about to end. */
    CompletionStage<Void> ended() {
        return ended;
    }

    private void signal() {
        if (!signalled.getAndSet(true)) {
            LockSupport.unpark(writer);
        }
    }

    private void run() {
        Throwable reason = new ConnectFailure("it has closed the connection");
        try {
            read(connect());
        } catch (IOException | RuntimeException | Error failure) {
            reason = failure;
        }
        close();
        try {
            listener.onEnd(this, reason);
        } finally {
            if (writer == null) {
                ended.complete(null);
            }
            LockSupport.unpark(writer);
        }
    }

    private InputStream connect() throws IOException {
        String host = HostName.bare(endpoint.host());
        connectInTurn(InetAddress.getAllByName(host));
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(CONNECT_TIMEOUT_MILLIS);
        Socket line = endpoint.secure() ? encrypted(host) : socket;
        InputStream in = new BufferedInputStream(line.getInputStream());
        OutputStream out = line.getOutputStream();
        SecureRandom random = new SecureRandom();
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        new Handshake(endpoint, in).perform(out, nonce, credentials.token());
        Thread thread = OwnThreads.named("balsa-tunnel-writer").newThread(() -> write(out, random));
        writer = thread;
        thread.start();
        return in;
    }

    /** A name may stand for several nodes. Each round of attempts takes the next of its addresses. */
    private void connectInTurn(InetAddress[] addresses) throws IOException {
        InetAddress address = addresses[Math.floorMod(turn, addresses.length)];
        socket.connect(new InetSocketAddress(address, endpoint.port()), CONNECT_TIMEOUT_MILLIS);
    }

    private Socket encrypted(String host) throws IOException {
        SSLSocket secure = (SSLSocket) credentials.sockets().createSocket(socket, host, endpoint.port(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }

    private void read(InputStream in) throws IOException {
        List<Frame> frames = new ArrayList<>();
        TunnelReader reader = new TunnelReader(false, new Receiver(frames));
        byte[] buffer = new byte[BUFFER_BYTES];
        boolean open = true;
        boolean greeted = false;
        while (open) {
            int length = in.read(buffer);
            heardAt = System.nanoTime();
            open = length >= 0 && reader.read(buffer, length);
            if (!greeted && !frames.isEmpty()) {
                greeted = true;
                socket.setSoTimeout(0);
            }
            if (!frames.isEmpty()) {
                listener.onFrames(this, frames);
                frames.clear();
            }
        }
    }

    private final class Receiver implements TunnelReader.Receiver {
        private final List<Frame> frames;

        Receiver(List<Frame> frames) {
            this.frames = frames;
        }

        @Override
        public boolean admits(long id, int size, int kept) {
            return true;
        }

        @Override
        public void onFrame(Frame frame, int bytes) {
            frames.add(frame);
        }

        @Override
        public void onPing(byte[] payload) {
            ping.set(payload);
            signal();
        }
    }

    private void write(OutputStream out, SecureRandom random) {
        try {
            while (!socket.isClosed()) {
                writeQueued(out, random);
            }
        } catch (IOException unused) {
            // The reader notices the closed socket, and reports it.
        } finally {
            close();
            ended.complete(null);
        }
    }

    /** Without a signal it waits for one instead. */
    private void writeQueued(OutputStream out, SecureRandom random) throws IOException {
        if (!signalled.getAndSet(false)) {
            LockSupport.park(this);
            return;
        }
        if (called.getAndSet(false)) {
            listener.onCall();
        }
        byte[] payload = ping.getAndSet(null);
        if (payload != null) {
            out.write(WebSocket.pong(payload, OptionalInt.of(random.nextInt())));
        }
        List<Frame> frames = new ArrayList<>();
        for (Frame frame = outbox.poll(); frame != null; frame = outbox.poll()) {
            frames.add(frame);
        }
        if (!frames.isEmpty()) {
            out.write(WebSocket.encode(frames, OptionalInt.of(random.nextInt())));
        }
    }
}
