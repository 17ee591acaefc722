package io.balsa.http.socket;

import io.balsa.InternalApi;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.stream.Attributes;

/**
 * One connection, as its {@link SocketStage} and its {@link ConnectionStage} share it. They find it among the
 * attributes of their stream, and may run on different threads. It tells the {@link ConnectionTable} whether the
 * connection is large.
 */
@InternalApi
public final class OpenConnection implements ConnectionTable.Connection, Attributes.Attribute {
    /** A request with more bytes makes its connection large. */
    public static final int SMALL_BYTES = 4096;

    /**
     * A connection also counts as large when it has seen more than this many header names, because its parser keeps
     * every name.
     */
    private static final int SMALL_NAMES = 32;

    private final ConnectionTable table;
    private final CompletableFuture<Done> closing = new CompletableFuture<>();
    private final CompletableFuture<Done> givingUp = new CompletableFuture<>();
    private final CompletableFuture<Done> aborting = new CompletableFuture<>();
    private final CompletableFuture<Done> ended = new CompletableFuture<>();

    /** The bytes since a request last began or ended. */
    private final AtomicLong received = new AtomicLong();

    private final Set<String> headerNames = new HashSet<>();

    /**
     * Whether any request had a large head. The connection then stays large, because the buffers of its parser never
     * shrink.
     */
    private boolean hadLargeHead;

    private volatile boolean hadRequest;
    private volatile boolean underWay;
    private volatile long answerBytes;

    /**
     * Present after the upgrade to a tunnel. The connection then counts as waiting for good, and the tunnel limits its
     * memory.
     */
    private volatile Optional<Upgrade> tunnel = Optional.empty();

    /**
     * @param handshakeBytes what the connection may receive before its first request
     */
    public OpenConnection(ConnectionTable table, int handshakeBytes) {
        this.table = table;
        received.set(-handshakeBytes);
    }

    /** The protocol that takes the connection over after the last HTTP answer. The only one is the tunnel. */
    public interface Upgrade {
        void close();
    }

    public static OpenConnection of(Attributes attributes) {
        return attributes.getAttribute(OpenConnection.class).orElseThrow();
    }

    void received(int bytes) {
        if (tunnel.isEmpty() && received.addAndGet(bytes) > SMALL_BYTES) {
            table.markLarge(this);
        }
    }

    /** Notes that a request begins. A small request that has arrived by itself makes the connection small again. */
    void begin(HttpRequest request) {
        hadRequest = true;
        underWay = true;
        long bytes = received.getAndSet(0);
        hadLargeHead = hadLargeHead || isLargeHead(request);
        table.markBusy(this);
        if (hadLargeHead) {
            table.markLarge(this);
        } else if (bytes > 0 && bytes <= SMALL_BYTES) {
            table.markSmall(this);
        }
    }

    /** Notes that the request begins to wait. Returns false if it is too large for that now. */
    boolean startWaiting() {
        return table.markWaiting(this);
    }

    /** Returns whether the request under way may get an answer of this size now. */
    boolean hasRoomFor(long bytes) {
        return bytes <= SocketStage.PIECE || table.hasRoomForAnswer(this);
    }

    /** Notes the size of an answer that is in memory as a whole; 0 for a streamed one. */
    void answerBytes(long bytes) {
        answerBytes = bytes;
    }

    long answerBytes() {
        return answerBytes;
    }

    /** Notes that no request is under way any more. */
    void idle() {
        if (tunnel.isEmpty()) {
            underWay = false;
            received.set(0);
            table.markIdle(this);
        }
    }

    /** Notes that there will be no more requests. The last answer may still be on its way. */
    void finish() {
        if (tunnel.isEmpty()) {
            underWay = false;
            close();
        }
    }

    /** Notes that the next answer is the last one in HTTP. Returns a stage that completes when the socket is closed. */
    CompletionStage<?> upgrade(Upgrade opened) {
        tunnel = Optional.of(opened);
        return ended;
    }

    public Optional<Upgrade> tunnel() {
        return tunnel;
    }

    public void endTunnel() {
        tunnel.ifPresent(Upgrade::close);
        underWay = false;
        close();
    }

    boolean hadRequest() {
        return hadRequest;
    }

    boolean isUnderWay() {
        return underWay;
    }

    /**
     * Whether the head of a request makes the connection large. The request's target is counted too, because it is
     * among the headers as {@code Raw-Request-URI}.
     */
    private boolean isLargeHead(HttpRequest request) {
        long bytes = 0;
        for (HttpHeader header : request.getHeaders()) {
            bytes += header.name().length() + header.value().length();
            headerNames.add(header.name());
        }
        return bytes > SMALL_BYTES || headerNames.size() > SMALL_NAMES;
    }

    @Override
    public void close() {
        closing.complete(Done.getInstance());
    }

    @Override
    public void giveUp() {
        givingUp.complete(Done.getInstance());
    }

    @Override
    public void abort() {
        aborting.complete(Done.getInstance());
    }

    public void onClose(Runnable action) {
        var _ = closing.thenRun(action);
    }

    void onGiveUp(Runnable action) {
        var _ = givingUp.thenRun(action);
    }

    void onAbort(Runnable action) {
        var _ = aborting.thenRun(action);
    }

    /** Returns a future that the {@link SocketStage} completes when it has stopped. */
    CompletableFuture<Done> ended() {
        return ended;
    }
}
