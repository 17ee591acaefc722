package io.balsa.tls.keys;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The token, the certificate and the trusted authorities of a client on HTTP. Each is optional. Their files are read
 * again when they have changed, for the next connection.
 */
@InternalApi
public final class ClientCredentials {
    /** The next step for a client that has shown nothing. */
    public static final String ADVICE =
            "the client has sent no token; set raft.client.token-file or" + " RAFT_CLIENT_TOKEN, or use https:// with "
                    + SharedSecret.SETTING + " or with a certificate in " + TlsFiles.OWN_SETTINGS;

    private static final String TOKEN_FILE = "raft.client.token-file";

    private final SecretHolder holder = SecretHolder.client();
    private final Sources sources;
    private final Optional<ReloadedFiles<String>> token;
    private final Optional<ReloadedFiles<SSLContext>> context;

    /** The settings. An empty text or path is not set. */
    public record Sources(String token, Path tokenFile, TlsFiles tls, Duration reload) {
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
        TlsFiles files = sources.tls();
        this.context = secure && (files.hasOwn() || files.trustStore().isSet())
                ? Optional.of(new ReloadedFiles<>(sources.reload(), files.paths(), before -> readContext(files)))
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
    public void recheckFiles() {
        token.ifPresent(ReloadedFiles::checkNextTime);
        context.ifPresent(ReloadedFiles::checkNextTime);
    }

    private static boolean isSet(Path file) {
        return !file.toString().isEmpty();
    }

    private static String readToken(Path file) {
        try {
            List<String> lines = TextFile.lines(new TlsFile(TOKEN_FILE, file)).stream()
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

    private SSLContext readContext(TlsFiles files) {
        if (files.secretFile().isSet()) {
            KeyFiles issued = KeyFiles.read(files, holder);
            return context(issued.keys().toArray(KeyManager[]::new), issued.trust());
        }
        Optional<OwnKey> own = files.hasOwn() ? Optional.of(ownKey(files)) : Optional.empty();
        Optional<X509ExtendedTrustManager> authorities =
                files.trustStore().isSet() ? Optional.of(Authorities.read(files)) : Optional.empty();
        own.filter(OwnKey::isOnlyKey)
                .ifPresent(key -> authorities.ifPresent(new CertificateCheck(files, key)::meetsConstraints));
        KeyManager[] keys =
                own.map(key -> key.managers().toArray(KeyManager[]::new)).orElse(null);
        TrustManager[] trust = authorities.map(one -> new TrustManager[] {one}).orElse(null);
        return context(keys, trust);
    }

    private static SSLContext context(KeyManager[] keys, TrustManager... trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** A PKCS12 store may hold several keys, among which the JDK chooses, so its first one is not checked. */
    private static OwnKey ownKey(TlsFiles files) {
        OwnKey own = OwnKey.read(files);
        if (own.isPem()) {
            new CertificateCheck(files, own).asClient();
        }
        return own;
    }
}
