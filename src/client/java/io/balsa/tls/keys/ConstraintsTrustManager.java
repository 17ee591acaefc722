package io.balsa.tls.keys;

import static java.util.stream.Collectors.joining;

import java.net.Socket;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Checks certificates like Java, and explains a refusal that is due to the name constraints of an authority (RFC 5280,
 * 4.2.1.10). A URI without a host, such as {@code urn:balsa:node:n1}, meets no constraint on URIs, and Java throws a
 * {@link NullPointerException} when it compares the two.
 */
final class ConstraintsTrustManager extends X509ExtendedTrustManager {
    private static final String NAME_CONSTRAINTS = "2.5.29.30";

    private final X509ExtendedTrustManager delegate;

    /** A certificate does not meet the name constraints of an authority in its chain. */
    static final class UnmetConstraints extends CertificateException {
        private UnmetConstraints(String message) {
            super(message);
        }
    }

    private interface Validation {
        void run() throws CertificateException;
    }

    ConstraintsTrustManager(X509ExtendedTrustManager delegate) {
        this.delegate = delegate;
    }

    private static void explain(X509Certificate[] chain, Validation validation) throws CertificateException {
        try {
            validation.run();
        } catch (CertificateException refusal) {
            if (refusal.getCause() instanceof CertPathValidatorException cause
                    && cause.getReason() == PKIXReason.INVALID_NAME) {
                throw new UnmetConstraints("the name constraints of the authority " + constrained(chain)
                        + " do not allow all names in the certificate; request the certificate with only the names"
                        + " that they allow, or from another authority. Without a DNS name, the common name counts as"
                        + " a host name, so add a DNS name that they allow");
            }
            throw refusal;
        } catch (NullPointerException failure) {
            if (hasConstraints(chain)) {
                throw new UnmetConstraints("the authority " + constrained(chain)
                        + " has name constraints on URIs, which no name of the form urn:balsa:KIND:NAME can meet;"
                        + " request the certificate from an authority that does not constrain URIs, or use"
                        + " bin/certs.sh");
            }
            throw failure;
        }
    }

    /** Returns whether an authority in the chain has name constraints. */
    static boolean hasConstraints(X509Certificate[] chain) {
        return !constrained(chain).isEmpty();
    }

    /** Returns the names of the authorities in the chain that have name constraints. */
    private static String constrained(X509Certificate[] chain) {
        return Stream.of(chain)
                .filter(link -> link.getExtensionValue(NAME_CONSTRAINTS) != null)
                .map(CertificateEnd::subjectOf)
                .collect(joining(" or "));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange, SSLEngine engine)
            throws CertificateException {
        explain(chain, () -> delegate.checkClientTrusted(chain, exchange, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange, Socket socket)
            throws CertificateException {
        explain(chain, () -> delegate.checkClientTrusted(chain, exchange, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange) throws CertificateException {
        explain(chain, () -> delegate.checkClientTrusted(chain, exchange));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange, SSLEngine engine)
            throws CertificateException {
        explain(chain, () -> delegate.checkServerTrusted(chain, exchange, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange, Socket socket)
            throws CertificateException {
        explain(chain, () -> delegate.checkServerTrusted(chain, exchange, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange) throws CertificateException {
        explain(chain, () -> delegate.checkServerTrusted(chain, exchange));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }
}
