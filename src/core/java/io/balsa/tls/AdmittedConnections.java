package io.balsa.tls;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;

/**
 * The open connections of one port. When a secret is removed from {@code raft.tls.secret-file}, the connections of its
 * holders are closed, and their sessions cannot be resumed. Java checks a certificate only in a full handshake. Without
 * a secret this class does nothing.
 */
@InternalApi
public final class AdmittedConnections {
    static final String REMOVED = "its secret is no longer in " + SharedSecret.SETTING;

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Map<TlsConnection, SSLEngine> open = new ConcurrentHashMap<>();
    private final ReloadedFiles<KeyFiles> files;
    private final RateLimitedLogger refusals;
    private final boolean hasSecret;
    private volatile KeyFiles checked;

    public AdmittedConnections(ActorSystem system, RateLimitedLogger refusals) {
        this.files = CredentialFiles.of(system).keys();
        this.refusals = refusals;
        this.checked = files.get();
        this.hasSecret = TlsSettings.hasSecret(system.settings().config());
        if (hasSecret) {
            system.scheduler()
                    .scheduleWithFixedDelay(
                            INTERVAL,
                            INTERVAL,
                            this::closeRemoved,
                            system.dispatchers().lookup("pekko.actor.default-blocking-io-dispatcher"));
        }
    }

    /** Adds the connection whose actor this thread is constructing, and returns its engine. */
    public SSLEngine add(SSLEngine engine) {
        if (hasSecret) {
            open.keySet().removeIf(TlsConnection::isClosed);
            open.put(TlsConnection.underConstruction(), engine);
        }
        return engine;
    }

    /**
     * Checks a session at the end of its handshake.
     *
     * @throws SecurityException when the secret of the other side was removed
     */
    public void verify(SSLSession session) {
        if (isRemoved(session)) {
            throw new SecurityException(REMOVED);
        }
    }

    boolean isRemoved(SSLSession session) {
        return hasSecret && files.get().disowns(session);
    }

    private void closeRemoved() {
        open.keySet().removeIf(TlsConnection::isClosed);
        KeyFiles newest = files.get();
        if (newest.equals(checked)) {
            return;
        }
        checked = newest;
        open.forEach((connection, engine) -> {
            if (newest.disowns(engine.getSession())) {
                refusals.warn("closed a connection, because " + REMOVED + "; a process with a current one reconnects");
                connection.close(REMOVED);
            }
        });
    }
}
