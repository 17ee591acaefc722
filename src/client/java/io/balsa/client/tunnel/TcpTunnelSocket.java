package io.balsa.client.tunnel;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.config.HttpEndpoint;
import io.balsa.model.HostName;
import io.balsa.threads.OwnThreads;
import io.balsa.threads.TimerThread;
import io.balsa.threads.Waits;
import io.balsa.tls.keys.ClientCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * A tunnel over TCP or TLS, with a thread that connects and reads, and one that writes.
 *
 * <p>Reading an answer takes one system call. After any timeout on the socket, the JDK would need three for each later
 * read, and a {@code BufferedInputStream} would add a fourth. So a timer limits the wait for the greeting.
 */
final class TcpTunnelSocket extends TunnelSocket {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int NONCE_BYTES = 16;

    /** How long the closing handshake may take (RFC 6455 §7.1.1). */
    private static final Duration LINGER = Duration.ofMillis(200);

    private final HttpEndpoint endpoint;
    private final ClientCredentials credentials;
    private final Listener listener;
    private final LookUp<HostAddresses> choice;
    private final Duration greetingTimeout;
    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private final Queue<Frame> outbox = new ConcurrentLinkedQueue<>();
    private final AtomicReference<byte[]> ping = new AtomicReference<>();
    private final AtomicBoolean writerWoken = new AtomicBoolean();
    private final AtomicBoolean workRequested = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> allRead = new CompletableFuture<>();
    private Future<?> greetingTimer = CompletableFuture.completedFuture(null);
    private Future<?> linger = CompletableFuture.completedFuture(null);
    private volatile short closeCode = WebSocket.NORMAL_CLOSURE;
    private volatile boolean closing;
    private volatile boolean timedOut;
    private volatile Thread writer;
    private volatile long heardAt;
    private volatile Optional<HostAddresses> dialled = Optional.empty();

    /**
     * @param choice chooses among the addresses of a host name
     * @param greetingTimeout how long it may take from connecting until the node's first frame
     */
    TcpTunnelSocket(
            HttpEndpoint endpoint,
            ClientCredentials credentials,
            Listener listener,
            LookUp<HostAddresses> choice,
            Duration greetingTimeout) {
        this.endpoint = endpoint;
        this.credentials = credentials;
        this.listener = listener;
        this.choice = choice;
        this.greetingTimeout = greetingTimeout;
    }

    @Override
    void open() {
        OwnThreads.named("balsa-tunnel-reader").newThread(this::run).start();
    }

    @Override
    HttpEndpoint endpoint() {
        return endpoint;
    }

    @Override
    Optional<HostAddresses> dialled() {
        return dialled;
    }

    @Override
    long heardAt() {
        return heardAt;
    }

    @Override
    void send(Frame frame) {
        outbox.add(frame);
    }

    @Override
    void flush() {
        if (!outbox.isEmpty() && !Thread.currentThread().equals(writer)) {
            wakeWriter();
        }
    }

    @Override
    void requestWork() {
        workRequested.set(true);
        wakeWriter();
    }

    @Override
    synchronized void close() {
        if (writer == null) {
            abort();
        } else if (!closing) {
            closing = true;
            linger = TimerThread.after(LINGER, this::abort);
            wakeWriter();
        }
    }

    /**
     * Closes the TCP socket directly. Closing the TLS socket on top of it could block behind a writer that is stuck.
     */
    private synchronized void abort() {
        closing = true;
        linger.cancel(false);
        try {
            socket.close();
        } catch (IOException _) {
            // The socket is closed all the same.
        }
        wakeWriter();
    }

    private void timeOut() {
        timedOut = true;
        abort();
    }

    @Override
    CompletionStage<Void> ended() {
        return ended;
    }

    private void wakeWriter() {
        if (!writerWoken.getAndSet(true)) {
            LockSupport.unpark(writer);
        }
    }

    private void run() {
        Throwable reason = new ConnectFailure("it has closed the connection");
        try {
            ClientCredentials.Shown shown = credentials.current();
            read(connect(shown), shown);
        } catch (IOException | RuntimeException | Error failure) {
            reason = timedOut && !ConnectFailure.isRefusal(failure) ? new ConnectFailure("no answer in time") : failure;
        }
        greetingTimer.cancel(false);
        if (writer == null) {
            credentials.recheckFiles();
        } else if (reason instanceof ProtocolException) {
            closeCode = WebSocket.PROTOCOL_ERROR;
        }
        close();
        allRead.complete(null);
        try {
            listener.onEnd(this, reason);
        } finally {
            if (writer == null) {
                ended.complete(null);
            }
            LockSupport.unpark(writer);
        }
    }

    private InputStream connect(ClientCredentials.Shown shown) throws IOException {
        HostAddresses addresses = choice.of(HostName.bare(endpoint.host()));
        dialled = Optional.of(addresses);
        greetingTimer = TimerThread.after(greetingTimeout, this::timeOut);
        socket.connect(new InetSocketAddress(addresses.chosen(), endpoint.port()));
        socket.setTcpNoDelay(true);
        Socket line = endpoint.secure() ? encrypted(shown.sockets()) : socket;
        InputStream in = line.getInputStream();
        SecureRandom random = new SecureRandom();
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        new Handshake(endpoint, in).perform(line.getOutputStream(), nonce, shown.token());
        Thread thread = OwnThreads.named("balsa-tunnel-writer").newThread(() -> write(line, random));
        writer = thread;
        thread.start();
        return in;
    }

    /**
     * Starts TLS. It names the host explicitly, because gateways choose their certificate and route by that name, and
     * the JDK by itself sends only names that have a dot.
     */
    private Socket encrypted(SSLSocketFactory sockets) throws IOException {
        String host = HostName.bare(HostName.canonical(endpoint.host()));
        SSLSocket secure = (SSLSocket) sockets.createSocket(socket, host, endpoint.port(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        parameters.setApplicationProtocols(new String[] {"http/1.1"});
        parameters.setServerNames(serverNames(host));
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }

    /**
     * Returns the host as a server name for TLS. There is none for an IP address, or for a name with an underscore,
     * because TLS does not allow those (RFC 6066 §3).
     */
    static List<SNIServerName> serverNames(String host) {
        try {
            return host.matches("[0-9.]+") ? List.of() : List.of(new SNIHostName(host));
        } catch (IllegalArgumentException noName) {
            return List.of();
        }
    }

    private void read(InputStream in, ClientCredentials.Shown shown) throws IOException {
        Receiver receiver = new Receiver();
        TunnelReader reader = new TunnelReader(false, receiver);
        byte[] buffer = new byte[BUFFER_BYTES];
        boolean open = true;
        while (open) {
            int length = in.read(buffer);
            heardAt = System.nanoTime();
            open = length >= 0 && reader.read(buffer, length) && !(receiver.denied && isOutdated(shown));
            receiver.denied = false;
            if (!receiver.frames.isEmpty()) {
                greetingTimer.cancel(false);
                listener.onFrames(this, receiver.frames);
                receiver.frames.clear();
            }
        }
    }

    /**
     * Returns whether the token or certificate has changed since this tunnel was opened. A node fixes the client's role
     * when the tunnel opens, so the client must open another tunnel to use the new credentials.
     */
    private boolean isOutdated(ClientCredentials.Shown shown) {
        credentials.recheckFiles();
        return !credentials.current().equals(shown);
    }

    private final class Receiver implements TunnelReader.Receiver {
        private final List<Frame> frames = new ArrayList<>();

        /** Whether the node has refused the role of this client in one of the frames. */
        private boolean denied;

        @Override
        public boolean admits(long id, int size, int kept) {
            return true;
        }

        @Override
        public void onFrame(Frame frame, int bytes) {
            frames.add(frame);
            denied |= frame instanceof Frame.Failed failed && failed.refusal().equals(Optional.of(Refusal.DENIED));
        }

        @Override
        public void onPing(byte[] payload) {
            ping.set(payload);
            wakeWriter();
        }
    }

    private void write(Socket line, SecureRandom random) {
        Optional<IntSupplier> masks = Optional.of(random::nextInt);
        try {
            OutputStream out = line.getOutputStream();
            while (!closing) {
                writeQueued(out, masks);
            }
            out.write(WebSocket.close(closeCode, masks));
            Waits.uninterruptibly(allRead, LINGER);
            line.close();
        } catch (IOException _) {
            // The reader notices the closed socket, and reports it.
        } finally {
            abort();
            ended.complete(null);
        }
    }

    /** Does one round of the writer's work. If nothing has woken the writer since the last round, it sleeps instead. */
    private void writeQueued(OutputStream out, Optional<IntSupplier> masks) throws IOException {
        if (!writerWoken.getAndSet(false)) {
            LockSupport.park(this);
            return;
        }
        if (workRequested.getAndSet(false)) {
            listener.onWorkRequested();
        }
        byte[] payload = ping.getAndSet(null);
        if (payload != null) {
            out.write(WebSocket.pong(payload, masks));
        }
        List<Frame> frames = new ArrayList<>();
        for (Frame frame = outbox.poll(); frame != null; frame = outbox.poll()) {
            frames.add(frame);
        }
        if (!frames.isEmpty() && !closing) {
            out.write(WebSocket.encode(frames, masks));
        }
    }
}
