package io.balsa.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The checked contents of the files in {@code raft.tls}.
 *
 * @param keys managers of this process's private key
 * @param trust manager of the trusted authorities
 * @param certificate certificate of this process
 * @param identity owner of that certificate
 * @param ends validity of that certificate, of its chain, and of the trusted authorities
 */
public record KeyFiles(
        List<KeyManager> keys,
        X509ExtendedTrustManager trust,
        X509Certificate certificate,
        CertificateIdentity identity,
        List<CertificateEnd> ends) {
    static final String KEYS = "raft.tls.key-store";
    static final String TRUST = "raft.tls.trust-store";
    static final String PASSWORD = "raft.tls.password-file";
    private static final String MAKE = "; bin/certs.sh makes one, see security.md";

    /** Kinds of alternative names (RFC 5280, 4.2.1.6). */
    private static final int DNS = 2;

    private static final int IP = 7;
    private static final String LITERAL = "[0-9.]+|[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*";

    /** The key exchange for checking a certificate independently of its use. */
    private static final String ANY_EXCHANGE = "UNKNOWN";

    /**
     * Reads the files.
     *
     * @throws UnusableFileException when one is missing or unreadable, or other processes would not trust the
     *     certificate
     */
    public static KeyFiles read(TlsSettings settings) {
        char[] password = password(settings.passwordFile());
        try {
            KeyStore keys = openStore(KEYS, settings.keyStore(), password);
            KeyStore trust = openStore(TRUST, settings.trustStore(), password);
            X509ExtendedTrustManager authorities = authorities(settings.trustStore(), trust);
            X509Certificate certificate = certificate(settings, keys, authorities);
            CertificateIdentity identity = CertificateIdentity.of(certificate)
                    .orElseThrow(() -> new UnusableFileException(
                            KEYS,
                            settings.keyStore(),
                            "holds a certificate without exactly one name of the form urn:balsa:KIND:NAME" + MAKE));
            List<CertificateEnd> ends = CertificateEnd.of(chain(settings, keys), authorities.getAcceptedIssuers());
            return new KeyFiles(keyManagers(keys, password), authorities, certificate, identity, ends);
        } catch (GeneralSecurityException unusable) {
            throw new UnusableFileException(KEYS, settings.keyStore(), "cannot be used: " + unusable.getMessage());
        } finally {
            Arrays.fill(password, ' ');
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

    static char[] password(Path file) {
        try {
            List<String> lines = TextFile.lines(required(PASSWORD, file));
            if (lines.isEmpty() || lines.get(0).isBlank()) {
                throw new UnusableFileException(
                        PASSWORD, file, "is empty; its first line is the password of both stores");
            }
            return lines.get(0).strip().toCharArray();
        } catch (IOException unread) {
            throw unreadable(PASSWORD, file, unread);
        }
    }

    static byte[] bytes(String key, Path file) {
        try {
            return Files.readAllBytes(required(key, file));
        } catch (IOException unread) {
            throw unreadable(key, file, unread);
        }
    }

    private static UnusableFileException unreadable(String key, Path file, IOException failure) {
        return failure instanceof NoSuchFileException
                ? new UnusableFileException(key, file, "is not there" + MAKE)
                : UnusableFileException.unreadable(key, file, failure);
    }

    private static Path required(String key, Path file) {
        if (file.toString().isEmpty()) {
            throw new UnusableFileException(key, file, "must name a file when TLS is on" + MAKE);
        }
        return file;
    }

    static KeyStore openStore(String key, Path file, char[] password) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(new ByteArrayInputStream(bytes(key, file)), password);
            return store;
        } catch (IOException wrong) {
            boolean locked = wrong.getCause() instanceof GeneralSecurityException;
            String reason = locked ? "does not open with the password in " + PASSWORD : "is no PKCS12 store" + MAKE;
            throw new UnusableFileException(key, file, reason);
        }
    }

    /**
     * SunX509 decrypts a key once. PKIX does it for every handshake, which nearly doubles its cost, but it chooses
     * better among several keys.
     */
    static List<KeyManager> keyManagers(KeyStore keys, char[] password) throws GeneralSecurityException {
        int count = 0;
        for (String alias : Collections.list(keys.aliases())) {
            count += keys.isKeyEntry(alias) ? 1 : 0;
        }
        KeyManagerFactory factory = KeyManagerFactory.getInstance(count == 1 ? "SunX509" : "PKIX");
        factory.init(keys, password);
        return List.of(factory.getKeyManagers());
    }

    static X509ExtendedTrustManager authorities(Path file, KeyStore trust) throws GeneralSecurityException {
        boolean empty = true;
        for (String alias : Collections.list(trust.aliases())) {
            empty &= !trust.isCertificateEntry(alias);
        }
        if (empty) {
            throw new UnusableFileException(TRUST, file, "holds no certificate of an authority" + MAKE);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(trust);
        for (TrustManager manager : factory.getTrustManagers()) {
            if (manager instanceof X509ExtendedTrustManager found) {
                return found;
            }
        }
        throw new GeneralSecurityException("this Java has no trust manager for X.509");
    }

    /** Returns this process's certificate, after checking it like other processes with the same trust store would. */
    private static X509Certificate certificate(
            TlsSettings settings, KeyStore keys, X509ExtendedTrustManager authorities) throws GeneralSecurityException {
        X509Certificate[] chain = chain(settings, keys);
        try {
            chain[0].checkValidity();
            authorities.checkClientTrusted(chain, ANY_EXCHANGE);
            authorities.checkServerTrusted(chain, ANY_EXCHANGE);
            return chain[0];
        } catch (CertificateExpiredException expired) {
            throw new UnusableFileException(
                    KEYS,
                    settings.keyStore(),
                    "holds a certificate that has expired at " + chain[0].getNotAfter() + MAKE);
        } catch (CertificateNotYetValidException early) {
            throw new UnusableFileException(
                    KEYS,
                    settings.keyStore(),
                    "holds a certificate that is valid from " + chain[0].getNotBefore() + " on; is the clock right?");
        } catch (CertificateException untrusted) {
            throw new UnusableFileException(
                    KEYS,
                    settings.keyStore(),
                    "holds a certificate that the authorities in " + TRUST + " do not confirm: "
                            + untrusted.getMessage());
        }
    }

    private static X509Certificate[] chain(TlsSettings settings, KeyStore keys) throws GeneralSecurityException {
        for (String alias : Collections.list(keys.aliases())) {
            if (keys.isKeyEntry(alias) && keys.getCertificateChain(alias) != null) {
                return Arrays.stream(keys.getCertificateChain(alias))
                        .map(X509Certificate.class::cast)
                        .toArray(X509Certificate[]::new);
            }
        }
        throw new UnusableFileException(KEYS, settings.keyStore(), "holds no key with a certificate" + MAKE);
    }
}
