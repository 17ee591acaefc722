package io.balsa.tls;

import io.balsa.InternalApi;
import io.balsa.tls.keys.KeyFiles;
import io.balsa.tls.keys.ReloadedFiles;
import io.balsa.tls.keys.SharedSecret;
import io.balsa.tls.keys.TlsSettings;
import java.net.InetSocketAddress;
import java.security.PublicKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import scala.concurrent.ExecutionContextExecutor;

/**
 * The open connections of one port. When a secret is removed from {@code raft.tls.secret-file}, the connections of its
 * holders are closed, and their sessions cannot be resumed. Java checks a certificate only in a full handshake. Without
 * a secret this class does nothing.
 *
 * <p>After a rotation, the connections between nodes are from the old secret too, and closing them all would cause an
 * election. So a connection stays open if {@link CurrentHolders} finds its key in a certificate from a current secret.
 */
@InternalApi
public final class AdmittedConnections {
    static final String REMOVED = "its secret is no longer in " + SharedSecret.SETTING;

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Map<TlsConnection, SSLEngine> open = new ConcurrentHashMap<>();
    private final ReloadedFiles<KeyFiles> files;
    private final Credentials credentials;
    private final RateLimitedLogger refusals;
    private final TlsSettings settings;
    private final ExecutionContextExecutor blocking;
    private final boolean hasSecret;
    private volatile KeyFiles checked;

    public AdmittedConnections(ActorSystem system, Credentials credentials, RateLimitedLogger refusals) {
        this.files = CredentialFiles.of(system).keys();
        this.credentials = credentials;
        this.refusals = refusals;
        this.settings = TlsSettings.of(system.settings().config());
        this.blocking = system.dispatchers().lookup("pekko.actor.default-blocking-io-dispatcher");
        this.checked = files.get();
        this.hasSecret = TlsSettings.hasSecret(system.settings().config());
        if (hasSecret) {
            system.scheduler().scheduleWithFixedDelay(INTERVAL, INTERVAL, this::closeRemoved, blocking);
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
        Map<TlsConnection, SSLEngine> outdated = new HashMap<>(open);
        outdated.values().removeIf(engine -> !newest.disowns(engine.getSession()));
        Set<InetSocketAddress> dialled = outdated.values().stream()
                .filter(SSLEngine::getUseClientMode)
                .map(engine -> InetSocketAddress.createUnresolved(engine.getPeerHost(), engine.getPeerPort()))
                .collect(Collectors.toSet());
        Set<PublicKey> current = CurrentHolders.at(dialled, credentials.context(), settings.handshake(), blocking);
        outdated.values().removeIf(engine -> hasKey(engine.getSession(), current));
        outdated.forEach(this::close);
    }

    private static boolean hasKey(SSLSession session, Set<PublicKey> keys) {
        try {
            return keys.contains(session.getPeerCertificates()[0].getPublicKey());
        } catch (SSLPeerUnverifiedException none) {
            return false;
        }
    }

    private void close(TlsConnection connection, SSLEngine engine) {
        String owner = PeerCertificate.of(engine.getSession())
                .map(peer -> peer.owner().toString())
                .orElse("an unknown owner");
        refusals.warn("closed a connection of " + owner + ", because " + REMOVED);
        connection.close(REMOVED);
    }
}
