package io.balsa.tls.keys;

import static java.util.stream.Collectors.joining;

import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Checks certificates like Java, and explains a refusal that is due to the name constraints of an authority (RFC 5280,
 * 4.2.1.10). A URI without a host, such as {@code urn:balsa:node:n1}, meets no constraint on URIs, and Java throws a
 * {@link NullPointerException} when it compares the two.
 */
final class ConstraintsTrustManager extends ForwardingTrustManager {
    private static final String NAME_CONSTRAINTS = "2.5.29.30";

    /** A certificate does not meet the name constraints of an authority in its chain. */
    static final class UnmetConstraints extends CertificateException {
        private UnmetConstraints(String message) {
            super(message);
        }
    }

    ConstraintsTrustManager(X509ExtendedTrustManager delegate) {
        super(delegate);
    }

    @Override
    protected void check(Peer peer, Validation validation) throws CertificateException {
        X509Certificate[] chain = peer.chain();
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
}
