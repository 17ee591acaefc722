package io.balsa.tls;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;

/**
 * Incoming connections that have not authenticated yet. Their number and duration are limited: above the limit the
 * oldest is closed for a new one, and each is closed after a timeout. Pekko would wait for ever, and use about 100 KiB
 * for each.
 */
final class PendingHandshakes {
    private static final String ENDED = "a connection has ended without a valid certificate: one of another"
            + " authority or secret, none at all, plain text on the TLS port, or another version of TLS. Or the other"
            + " side gave up, because this process was too slow";

    private final Deque<Handshake> open = new ArrayDeque<>();
    private final ActorSystem system;
    private final int maxOpen;
    private final Duration timeout;
    private final RateLimitedLogger refusals = new RateLimitedLogger(PendingHandshakes.class.getName());

    private record Handshake(SSLEngine engine, TlsConnection connection) {
        void close() {
            connection.close("no certificate");
        }
    }

    PendingHandshakes(ActorSystem system, int maxOpen, Duration timeout) {
        this.system = system;
        this.maxOpen = maxOpen;
        this.timeout = timeout;
    }

    /**
     * Adds a connection. Pekko's actor that encrypts the connection must call this while it is constructed, because
     * only then can the actor be found.
     */
    void begin(SSLEngine engine) {
        Handshake handshake = new Handshake(engine, TlsConnection.underConstruction());
        synchronized (this) {
            makeRoom();
            open.add(handshake);
        }
        system.scheduler().scheduleOnce(timeout, () -> onTimeout(handshake), system.dispatcher());
    }

    private void makeRoom() {
        if (open.removeIf(other -> other.connection().isClosed())) {
            refusals.warn(ENDED);
        }
        if (open.size() >= maxOpen) {
            open.remove().close();
            refusals.warn("closed a connection that had not shown a certificate, to have room for a new one");
        }
    }

    /** Removes the connection with this session, because the other side has authenticated. */
    synchronized void succeed(SSLSession session) {
        open.removeIf(handshake -> handshake.engine().getSession() == session);
    }

    private synchronized void onTimeout(Handshake handshake) {
        if (!open.remove(handshake)) {
            return;
        }
        if (handshake.connection().isClosed()) {
            refusals.warn(ENDED);
        } else {
            handshake.close();
            refusals.warn("closed a connection that had not shown a certificate within raft.tls.handshake-timeout");
        }
    }
}
