package io.balsa.tls;

import io.balsa.InternalApi;
import io.balsa.tls.keys.CertificateIdentity;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The certificate that the other side of a TLS connection has presented. Java checks it only in a full handshake, but
 * not when a session is resumed, which is possible for a day, and not while a connection stays open.
 *
 * @param owner owner of the certificate
 * @param expiry when the certificate expires, or the first of those between it and its authority
 */
@InternalApi
public record PeerCertificate(CertificateIdentity owner, Instant expiry) {

    /**
     * Returns the certificate; empty when the other side has presented none, or one without an owner that Balsa knows.
     */
    public static Optional<PeerCertificate> of(SSLSession session) {
        try {
            Certificate[] chain = session.getPeerCertificates();
            Optional<X509Certificate> own =
                    Optional.ofNullable(session.getLocalCertificates()).map(local -> (X509Certificate) local[0]);
            return CertificateIdentity.ofPeer((X509Certificate) chain[0], own)
                    .map(owner -> new PeerCertificate(owner, expiry(chain)));
        } catch (SSLPeerUnverifiedException none) {
            return Optional.empty();
        }
    }

    /**
     * Returns the first expiry in the chain. The authority's own certificate does not count, as in a full handshake: it
     * is trusted because it is in the trust store.
     */
    private static Instant expiry(Certificate[] chain) {
        return Arrays.stream(chain)
                .map(X509Certificate.class::cast)
                .filter(one -> !one.getIssuerX500Principal().equals(one.getSubjectX500Principal()))
                .map(one -> one.getNotAfter().toInstant())
                .min(Instant::compareTo)
                .orElse(Instant.MAX);
    }

    public boolean isExpired(Instant now) {
        return now.isAfter(expiry);
    }
}
