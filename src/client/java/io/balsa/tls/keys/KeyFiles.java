package io.balsa.tls.keys;

import io.balsa.InternalApi;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The checked contents of the files in {@code raft.tls}.
 *
 * @param keys managers of this process's private key
 * @param trust manager of the trusted authorities; none with a secret
 * @param certificate certificate of this process
 * @param identity owner of that certificate
 * @param ends validity of that certificate, of its chain, and of the trusted authorities
 */
@InternalApi
public record KeyFiles(
        List<KeyManager> keys,
        X509ExtendedTrustManager trust,
        X509Certificate certificate,
        CertificateIdentity identity,
        List<CertificateEnd> ends) {
    /** Kinds of alternative names (RFC 5280, 4.2.1.6). */
    private static final int DNS = 2;

    private static final int IP = 7;
    private static final String LITERAL = "[0-9.]+|[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*";

    /**
     * Reads the files.
     *
     * @throws UnusableFileException when one is missing or unreadable, or other processes would not trust the
     *     certificate
     */
    public static KeyFiles read(TlsFiles files) {
        return read(files, SecretHolder.client());
    }

    /** @param holder the owner of the certificate, if that is made from a secret */
    public static KeyFiles read(TlsFiles files, SecretHolder holder) {
        if (files.secretFile().isSet()) {
            SharedSecret secret = SharedSecret.read(files, holder.secrets());
            OwnKey issued = secret.issue(holder);
            return new KeyFiles(issued.managers(), secret.trust(), issued.certificate(), holder.identity(), List.of());
        }
        OwnKey own = OwnKey.read(files);
        X509ExtendedTrustManager authorities = Authorities.read(files);
        CertificateCheck check = new CertificateCheck(files, own);
        check.asPeer(authorities);
        List<CertificateEnd> ends =
                CertificateEnd.of(own.chain().toArray(X509Certificate[]::new), authorities.getAcceptedIssuers());
        return new KeyFiles(own.managers(), authorities, own.certificate(), check.identity(), ends);
    }

    /** Returns whether the other side has presented a certificate that no trusted authority has signed itself. */
    public boolean disowns(SSLSession session) {
        try {
            X509Certificate peer = (X509Certificate) session.getPeerCertificates()[0];
            return Stream.of(trust.getAcceptedIssuers()).noneMatch(authority -> OwnKey.hasSigned(authority, peer));
        } catch (SSLPeerUnverifiedException none) {
            return false;
        }
    }

    /** Returns whether the certificate is valid for this host (RFC 6125). */
    public boolean isFor(String host) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names != null
                    && names.stream().anyMatch(name -> switch ((Integer) name.get(0)) {
                        case DNS -> isName(name.get(1).toString(), host);
                        case IP -> isAddress(name.get(1).toString(), host);
                        default -> false;
                    });
        } catch (CertificateParsingException malformed) {
            return false;
        }
    }

    private static boolean isName(String name, String host) {
        boolean wild = name.startsWith("*.") && host.indexOf('.') > 0;
        return wild
                ? name.substring(1).equalsIgnoreCase(host.substring(host.indexOf('.')))
                : name.equalsIgnoreCase(host);
    }

    /** Compares IP addresses, because an IPv6 address can be written in several ways. Never looks up a name. */
    private static boolean isAddress(String address, String host) {
        try {
            return host.matches(LITERAL) && InetAddress.getByName(host).equals(InetAddress.getByName(address));
        } catch (UnknownHostException noAddress) {
            return false;
        }
    }
}
