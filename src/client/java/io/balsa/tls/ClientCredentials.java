package io.balsa.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * The token, the certificate and the trusted authorities of a client on HTTP. Each is optional. Their files are read
 * again when they have changed, for the next connection.
 */
public final class ClientCredentials {
    /** The next step for a client that has shown nothing. */
    public static final String ADVICE = "set raft.client.token in the configuration of the client (for client.sh also"
            + " RAFT_CLIENT_TOKEN), or use https:// with a certificate in raft.tls.key-store";

    private static final String TOKEN_FILE = "raft.client.token-file";
    private static final String PEM = "-----BEGIN CERTIFICATE-----";

    private final Sources sources;
    private final Optional<ReloadedFiles<String>> token;
    private final Optional<ReloadedFiles<SSLContext>> context;

    /** The settings. An empty text or path is not set. */
    public record Sources(
            String token, Path tokenFile, Path keyStore, Path trustStore, Path passwordFile, Duration reload) {
        @Override
        public String toString() {
            return "the credentials of a client";
        }
    }

    /** What a client shows on one connection. Two are equal unless a file was read again between them. */
    public record Shown(Optional<String> token, Optional<SSLContext> context) {
        /** Returns the JVM's default without a key store and a trust store. */
        public SSLSocketFactory sockets() {
            return context.map(SSLContext::getSocketFactory)
                    .orElseGet(() -> (SSLSocketFactory) SSLSocketFactory.getDefault());
        }

        @Override
        public String toString() {
            return "the credentials of a connection";
        }
    }

    /**
     * @param secure whether the client needs TLS
     * @throws UnusableFileException when one of the files cannot be used
     */
    public ClientCredentials(Sources sources, boolean secure) {
        this.sources = sources;
        this.token = Optional.of(sources.tokenFile())
                .filter(ClientCredentials::isSet)
                .map(file -> new ReloadedFiles<>(sources.reload(), List.of(file), before -> readToken(file)));
        List<Path> files = List.of(sources.keyStore(), sources.trustStore(), sources.passwordFile());
        this.context = secure && (isSet(sources.keyStore()) || isSet(sources.trustStore()))
                ? Optional.of(new ReloadedFiles<>(sources.reload(), files, before -> readContext(sources)))
                : Optional.empty();
    }

    /** Returns whether a text can stand in a header as a token. */
    public static boolean isToken(String text) {
        return !text.isEmpty() && text.chars().allMatch(character -> character > ' ' && character <= '~');
    }

    public Optional<String> token() {
        return token.map(ReloadedFiles::get)
                .or(() -> Optional.of(sources.token()))
                .filter(text -> !text.isEmpty());
    }

    /** Returns what a new connection shows. */
    public Shown current() {
        return new Shown(token(), context.map(ReloadedFiles::get));
    }

    /** Has the files checked at their next use, because what they held has not been accepted. */
    public void doubt() {
        token.ifPresent(ReloadedFiles::checkNextTime);
        context.ifPresent(ReloadedFiles::checkNextTime);
    }

    private static boolean isSet(Path file) {
        return !file.toString().isEmpty();
    }

    private static String readToken(Path file) {
        try {
            List<String> lines = TextFile.lines(file).stream()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
            if (lines.size() != 1 || !isToken(lines.get(0))) {
                throw new UnusableFileException(
                        TOKEN_FILE,
                        file,
                        "must hold one token and nothing else, unlike raft.http.token-file of a node");
            }
            return lines.get(0);
        } catch (NoSuchFileException absent) {
            throw new UnusableFileException(TOKEN_FILE, file, "is not there");
        } catch (IOException unread) {
            throw UnusableFileException.unreadable(TOKEN_FILE, file, unread);
        }
    }

    private static SSLContext readContext(Sources sources) {
        KeyManager[] keys = isSet(sources.keyStore()) ? keys(sources) : null;
        try {
            TrustManager[] trust = isSet(sources.trustStore())
                    ? new TrustManager[] {KeyFiles.authorities(sources.trustStore(), trusted(sources))}
                    : null;
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException | IOException unusable) {
            throw new UnusableFileException(
                    KeyFiles.TRUST, sources.trustStore(), "cannot be used: " + unusable.getMessage());
        }
    }

    private static KeyManager[] keys(Sources sources) {
        char[] password = KeyFiles.password(sources.passwordFile());
        try {
            KeyStore store = KeyFiles.openStore(KeyFiles.KEYS, sources.keyStore(), password);
            return KeyFiles.keyManagers(store, password).toArray(KeyManager[]::new);
        } catch (GeneralSecurityException unusable) {
            throw new UnusableFileException(
                    KeyFiles.KEYS, sources.keyStore(), "cannot be used: " + unusable.getMessage());
        } finally {
            Arrays.fill(password, ' ');
        }
    }

    /** Reads a PKCS12 store, or certificates in PEM, which need no password. */
    private static KeyStore trusted(Sources sources) throws GeneralSecurityException, IOException {
        byte[] bytes = KeyFiles.bytes(KeyFiles.TRUST, sources.trustStore());
        int start = new String(bytes, ISO_8859_1).indexOf(PEM);
        if (start < 0) {
            return KeyFiles.openStore(KeyFiles.TRUST, sources.trustStore(), KeyFiles.password(sources.passwordFile()));
        }
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        ByteArrayInputStream text = new ByteArrayInputStream(bytes, start, bytes.length - start);
        for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(text)) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        return store;
    }
}
