package io.balsa.tls;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.Alarm;
import io.balsa.tls.keys.CertificateEnd;
import io.balsa.tls.keys.TlsFiles;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Says what an operator must know about the certificates and tokens of a node. */
@InternalApi
public final class CredentialAlarms {
    private CredentialAlarms() {}

    /**
     * Returns at most one alarm of each name.
     *
     * @param refusals why changed files are not in use
     */
    public static List<Alarm> of(List<CertificateEnd> certificates, List<String> refusals, Instant now) {
        return Stream.of(
                        first(certificates, one -> one.isExpired(now)).map(CredentialAlarms::expired),
                        first(certificates, one -> one.isExpiring(now)).map(CredentialAlarms::expiring),
                        Optional.of(refusals).filter(all -> !all.isEmpty()).map(CredentialAlarms::refused))
                .flatMap(Optional::stream)
                .toList();
    }

    /** An old authority that was left in the trust store must not hide the node's own certificate. */
    private static Optional<CertificateEnd> first(List<CertificateEnd> all, Predicate<CertificateEnd> wanted) {
        return all.stream()
                .filter(wanted)
                .min(Comparator.comparing(CredentialAlarms::isAuthority).thenComparing(CertificateEnd::until));
    }

    private static boolean isAuthority(CertificateEnd certificate) {
        return certificate.use() == CertificateEnd.Use.AUTHORITY;
    }

    /** Java does not check the dates of a trusted authority, so the nodes go on with an expired one. */
    private static Alarm expired(CertificateEnd certificate) {
        String effect = isAuthority(certificate) ? "clients such as curl refuse it" : "new connections fail";
        return new Alarm(
                Alarm.CERTIFICATE_EXPIRED,
                !isAuthority(certificate),
                name(certificate) + " has expired at " + certificate.until() + ", so " + effect,
                nextStep(certificate));
    }

    private static Alarm expiring(CertificateEnd certificate) {
        String problem = name(certificate) + " expires at " + certificate.until();
        return new Alarm(Alarm.CERTIFICATE_EXPIRING, false, problem, nextStep(certificate));
    }

    private static Alarm refused(List<String> refusals) {
        return new Alarm(
                Alarm.RELOAD_REFUSED,
                false,
                String.join(". ", refusals),
                "correct the file before a restart, which would fail; until then the node uses the old content");
    }

    private static String name(CertificateEnd certificate) {
        return switch (certificate.use()) {
            case OWN -> "its certificate";
            case CHAIN -> "the certificate " + certificate.subject() + " in its chain";
            case AUTHORITY -> "the certificate of the trusted authority " + certificate.subject();
        };
    }

    private static String nextStep(CertificateEnd certificate) {
        return isAuthority(certificate)
                ? "move to a new authority as security.md says, and remove this one from " + TlsFiles.TRUST_STORE
                : "replace the file of " + TlsFiles.OWN_SETTINGS + ", as security.md says; the node needs no restart";
    }
}
