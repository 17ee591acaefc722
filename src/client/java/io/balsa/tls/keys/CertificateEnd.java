package io.balsa.tls.keys;

import io.balsa.InternalApi;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The validity of a certificate that a process depends on.
 *
 * @param subject the distinguished name of its owner
 */
@InternalApi
public record CertificateEnd(Use use, String subject, Instant from, Instant until) {
    /** Programs that renew certificates do so with a third or a half of their life left, so they come before this. */
    private static final int LAST_PART = 5;

    /** What a certificate is to this process. */
    public enum Use {
        OWN(30),
        CHAIN(30),
        /** A new authority needs three rounds over all nodes and clients, so its notice is longer. */
        AUTHORITY(90);

        private final int noticeDays;

        Use(int noticeDays) {
            this.noticeDays = noticeDays;
        }

        /** Returns the name in metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Returns the certificates of a key and of the trusted authorities, in the order of {@link Use}. Of an authority
     * that was issued several times, only the trusted copy that lasts longest counts.
     */
    static List<CertificateEnd> of(X509Certificate[] chain, X509Certificate[] trusted) {
        Stream<CertificateEnd> between = Arrays.stream(chain, 1, chain.length)
                .takeWhile(link -> copies(link, trusted).findAny().isEmpty())
                .map(link -> of(Use.CHAIN, link));
        Stream<CertificateEnd> authorities = Stream.of(trusted)
                .filter(one -> copies(one, trusted)
                        .noneMatch(copy -> copy.getNotAfter().toInstant().isAfter(end(one))))
                .map(one -> of(Use.AUTHORITY, one));
        return Stream.of(Stream.of(of(Use.OWN, chain[0])), between, authorities)
                .flatMap(ends -> ends)
                .toList();
    }

    private static Stream<X509Certificate> copies(X509Certificate one, X509Certificate[] all) {
        return Stream.of(all)
                .filter(other -> other.getSubjectX500Principal().equals(one.getSubjectX500Principal())
                        && other.getPublicKey().equals(one.getPublicKey()));
    }

    private static CertificateEnd of(Use use, X509Certificate certificate) {
        return new CertificateEnd(
                use, subjectOf(certificate), certificate.getNotBefore().toInstant(), end(certificate));
    }

    /** Returns the distinguished name. Tools such as cert-manager leave it empty, and then Balsa's name stands in. */
    public static String subjectOf(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName();
        return subject.isEmpty()
                ? CertificateIdentity.of(certificate).map(Object::toString).orElse("an unnamed owner")
                : subject;
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    public boolean isExpired(Instant now) {
        return now.isAfter(until);
    }

    /** Returns whether the last fifth of its life has begun, and the notice for its use. */
    public boolean isExpiring(Instant now) {
        Duration left = Duration.between(now, until);
        return !isExpired(now)
                && left.compareTo(Duration.ofDays(use.noticeDays)) <= 0
                && left.compareTo(Duration.between(from, until).dividedBy(LAST_PART)) <= 0;
    }
}
