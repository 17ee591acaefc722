package io.balsa.tls;

import io.balsa.InternalApi;
import io.balsa.platform.PekkoVersions;
import io.balsa.tls.keys.CertificateIdentity;
import io.balsa.tls.keys.TlsSettings;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * Provides TLS for Artery. It uses only version 1.3. Both sides must present a certificate, and the certificate of a
 * server must belong to the node that is expected at its address. A node accepts other nodes, and clients with the
 * certificate of an administrator. A client accepts only nodes, except that all holders of a secret accept each other,
 * as the members of a Pekko Cluster must. Pekko creates this class by its name.
 */
@InternalApi
public final class ArteryTls implements SSLEngineProvider {
    private final ActorSystem system;
    private final InstantSource clock;
    private final RateLimitedLogger refusals = new RateLimitedLogger(ArteryTls.class.getName());
    private final Credentials credentials;
    private final PendingHandshakes pendingHandshakes;
    private final DialledConnections dialled;
    private final AdmittedConnections admitted;

    /**
     * @throws io.balsa.tls.keys.UnusableFileException when one of the files of {@code raft.tls} cannot be used
     */
    public ArteryTls(ActorSystem system) {
        this(system, InstantSource.system());
    }

    ArteryTls(ActorSystem system, InstantSource clock) {
        // Pekko creates this class before it loads any extension.
        PekkoVersions.requireSupported(IllegalStateException::new);
        TlsSettings settings = TlsSettings.of(system.settings().config());
        this.system = system;
        this.clock = clock;
        CredentialFiles files = CredentialFiles.of(system);
        this.credentials = new Credentials(files.keys(), refusals, files.secretsSeen());
        this.pendingHandshakes = new PendingHandshakes(system, settings.maxHandshakes(), settings.handshake());
        this.dialled = new DialledConnections(system);
        this.admitted = new AdmittedConnections(system, credentials, refusals);
    }

    /** Tests whether this class can close connections, for which it uses internals of Pekko. */
    public static boolean canCloseConnections(ActorSystem system, Duration limit) {
        return TlsConnection.canBeClosed(system, TlsConnection::underConstruction, limit);
    }

    @Override
    public SSLEngine createServerSSLEngine(String host, int port) {
        SSLEngine engine = credentials.server();
        engine.setNeedClientAuth(true);
        pendingHandshakes.begin(engine);
        return admitted.add(engine);
    }

    @Override
    public SSLEngine createClientSSLEngine(String host, int port) {
        dialled.add(TlsConnection.underConstruction());
        return admitted.add(credentials.client(host, port));
    }

    /** Checks the session of a connection that this process has opened, where it is the TLS client. */
    @Override
    public Option<Throwable> verifyClientSession(String host, SSLSession session) {
        Optional<String> refusal = refusal(session)
                .or(() -> VerifiedAddresses.of(system)
                        .verify(
                                host + ":" + session.getPeerPort(),
                                PeerCertificate.of(session).orElseThrow().owner()));
        return verdict(refusal);
    }

    /** Checks the session of a connection that another process has opened. */
    @Override
    public Option<Throwable> verifyServerSession(String host, SSLSession session) {
        pendingHandshakes.succeed(session);
        return verdict(refusal(session));
    }

    private Option<Throwable> verdict(Optional<String> refusal) {
        refusal.ifPresent(refusals::warn);
        return refusal.<Option<Throwable>>map(why -> Option.apply(new SecurityException(why)))
                .orElseGet(Option::empty);
    }

    private Optional<String> refusal(SSLSession session) {
        Optional<PeerCertificate> peer = PeerCertificate.of(session);
        if (peer.isEmpty()) {
            return Optional.of("refused a certificate without exactly one name of the form urn:balsa:KIND:NAME"
                    + "; it must be a URI, unless the certificate of this process has it as a DNS name too");
        }
        CertificateIdentity owner = peer.get().owner();
        if (admitted.isRemoved(session)) {
            return Optional.of("refused " + owner + ", because " + AdmittedConnections.REMOVED);
        }
        if (peer.get().isExpired(clock.instant())) {
            return Optional.of("refused the certificate of " + owner + ", which has expired at "
                    + peer.get().expiry());
        }
        boolean client = owner.kind() == CertificateIdentity.Kind.ADMIN;
        boolean hasSecret = TlsSettings.hasSecret(system.settings().config());
        boolean served = client && (hasSecret || credentials.identity().kind() == CertificateIdentity.Kind.NODE);
        return served || owner.kind() == CertificateIdentity.Kind.NODE
                ? Optional.empty()
                : Optional.of("refused the certificate of " + owner + ", which is valid only for HTTP");
    }
}
