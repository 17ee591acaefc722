package io.balsa.tls;

import io.balsa.tls.keys.CertificateEnd;
import io.balsa.tls.keys.ForwardingTrustManager;
import java.security.cert.CertificateException;
import javax.net.ssl.X509ExtendedTrustManager;

/** Checks certificates like Java, and logs which one was refused and why, which Java does not. */
final class LoggingTrustManager extends ForwardingTrustManager {
    private final RateLimitedLogger refusals;
    private final SecretsSeen seen;

    LoggingTrustManager(X509ExtendedTrustManager delegate, RateLimitedLogger refusals, SecretsSeen seen) {
        super(delegate);
        this.refusals = refusals;
        this.seen = seen;
    }

    @Override
    protected void check(Peer peer, Validation validation) throws CertificateException {
        seen.note(peer);
        try {
            validation.run();
        } catch (CertificateException refusal) {
            String owner = peer.chain().length == 0 ? "an unknown owner" : CertificateEnd.subjectOf(peer.chain()[0]);
            String where = peer.isServer()
                    ? peer.engine()
                            .map(to -> " at " + to.getPeerHost() + ":" + to.getPeerPort())
                            .orElse("")
                    : " on an incoming connection";
            refusals.warn("refused the certificate of " + owner + where + ": " + innermost(refusal));
            throw refusal;
        }
    }

    private static String innermost(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause.getMessage();
    }
}
