package io.balsa.tls.keys;

import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Checks the certificate of this process as others will. A failed handshake would tell neither side the file or the
 * cause. Each method throws an {@link UnusableFileException} that does.
 */
final class CertificateCheck {
    /** Extended key usages (RFC 5280, 4.2.1.12). */
    private static final String SERVER = "1.3.6.1.5.5.7.3.1";

    private static final String CLIENT = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USE = "2.5.29.37.0";

    /** The key exchange for checking a certificate independently of its use. */
    private static final String ANY_EXCHANGE = "UNKNOWN";

    private final TlsFiles files;
    private final OwnKey own;

    CertificateCheck(TlsFiles files, OwnKey own) {
        this.files = files;
        this.own = own;
    }

    /** Checks the certificate of a process that only opens connections. */
    void asClient() {
        Optional<String> untimely = untimely(own.certificate());
        if (untimely.isPresent()) {
            throw refused("that " + untimely.get());
        }
        requireUse(CLIENT, "clientAuth", "a connection to a node needs");
    }

    /** Checks only the name constraints in a client's chain, because the nodes may trust other authorities. */
    void meetsConstraints(X509ExtendedTrustManager authorities) {
        X509Certificate[] chain = own.chain().toArray(X509Certificate[]::new);
        try {
            if (ConstraintsTrustManager.hasConstraints(chain)) {
                authorities.checkClientTrusted(chain, ANY_EXCHANGE);
            }
        } catch (CertificateException untrusted) {
            if (untrusted instanceof ConstraintsTrustManager.UnmetConstraints) {
                throw unconfirmed(untrusted.getMessage());
            }
        }
    }

    /** Checks the certificate of a process that also accepts connections, from others with the same authorities. */
    void asPeer(X509ExtendedTrustManager authorities) {
        asClient();
        requireUse(SERVER, "serverAuth", "nodes and their actor clients need beside clientAuth");
        List<X509Certificate> trusted = List.of(authorities.getAcceptedIssuers());
        X509Certificate certificate = own.certificate();
        if (own.isPem() && trusted.equals(List.of(certificate)) && !OwnKey.hasSigned(certificate, certificate)) {
            throw files.trustStore()
                    .unusable("holds only the certificate of this process; name that of its authority, such as ca.crt");
        }
        try {
            X509Certificate[] chain = own.chain().toArray(X509Certificate[]::new);
            authorities.checkClientTrusted(chain, ANY_EXCHANGE);
            authorities.checkServerTrusted(chain, ANY_EXCHANGE);
        } catch (CertificateException untrusted) {
            throw unconfirmed(untimelyIssuer().or(() -> missingIssuer(trusted)).orElseGet(untrusted::getMessage));
        }
    }

    /** Returns the owner of the certificate. */
    CertificateIdentity identity() {
        return CertificateIdentity.of(own.certificate())
                .orElseThrow(() -> refused("without exactly one name of the form urn:balsa:KIND:NAME; request it with"
                        + " a URI such as urn:balsa:node:node-1 among its alternative names, as security.md shows"));
    }

    private void requireUse(String use, String name, String who) {
        try {
            List<String> uses = own.certificate().getExtendedKeyUsage();
            if (uses != null && !uses.contains(use) && !uses.contains(ANY_USE)) {
                throw refused("without the extended key usage " + name + ", which " + who
                        + "; request it as security.md shows");
            }
        } catch (CertificateParsingException malformed) {
            throw refused("whose extended key usages cannot be read; issue it again");
        }
    }

    private static Optional<String> untimely(X509Certificate certificate) {
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        Instant now = Instant.now();
        if (now.isAfter(until)) {
            return Optional.of("has expired at " + until + "; renew it as security.md shows");
        }
        return Optional.of("is valid from " + from + " on; is the clock right?").filter(early -> now.isBefore(from));
    }

    private Optional<String> untimelyIssuer() {
        return own.chain().stream()
                .flatMap(link -> untimely(link).map(why -> link.getSubjectX500Principal() + " " + why).stream())
                .findFirst();
    }

    private Optional<String> missingIssuer(List<X509Certificate> trusted) {
        if (own.chain().stream().anyMatch(link -> trusted.stream().anyMatch(one -> OwnKey.hasSigned(one, link)))) {
            return Optional.empty();
        }
        X509Certificate last = own.chain().get(own.chain().size() - 1);
        boolean hasNamesake =
                trusted.stream().anyMatch(one -> one.getSubjectX500Principal().equals(last.getIssuerX500Principal()));
        String issuer = "its chain ends at the issuer " + last.getIssuerX500Principal();
        if (hasNamesake) {
            return Optional.of(issuer + ", and the trusted authority of that name has another key; take certificate"
                    + " and trust store from the same authority");
        }
        return Optional.of(
                OwnKey.hasSigned(last, last)
                        ? issuer + "; add that authority to the trust store"
                        : issuer + "; if that is an intermediate authority, add its certificate to this file, and"
                                + " otherwise to the trust store");
    }

    private UnusableFileException unconfirmed(String reason) {
        return refused("that the authorities in " + files.trustStore() + " do not confirm: " + reason);
    }

    private UnusableFileException refused(String reason) {
        return files.own().unusable("holds a certificate " + reason);
    }
}
