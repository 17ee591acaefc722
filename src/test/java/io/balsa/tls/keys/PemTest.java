package io.balsa.tls.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.tls.CertificateAuthority;
import io.balsa.tls.Credentials;
import io.balsa.tls.MemoryHandshake;
import io.balsa.tls.OwnCredentials;
import io.balsa.tls.PeerCertificate;
import io.balsa.tls.PemSamples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that other tools have written serve for a handshake, or the message has the file and the cause. */
@Tag("long")
final class PemTest {
    private static final Duration ANY = Duration.ofSeconds(1);

    private final Map<String, Path> paths = new HashMap<>();

    @TempDir
    private Path folder;

    @BeforeEach
    void writeFilesThatFit() throws IOException {
        use("rsa.crt", "rsa.key", "root.crt");
    }

    @ParameterizedTest
    @CsvSource({
        "rsa.crt, rsa.key, root.crt",
        "no-subject.crt, rsa-pkcs8.key, root.der",
        "ec.crt, ec.key, root-trusted.crt",
        "ec-text.crt, ec-text.key, namesake.crt cfssl/ca.pem root.crt root.crt",
        "p384.crt, p384.key, root.crt",
        "ed25519.crt, ed25519.key, root.crt",
        "pss.crt, pss.key, root.crt",
        "pss-sha256.crt, pss-sha256.key, root.crt",
        "bags.pem, bags.pem, root.crt",
        "deep.crt, ec.key, lower.crt",
        "cfssl/n1.pem, cfssl/n1-key.pem, cfssl/ca.pem",
        "vault/bundle.pem, vault/bundle.pem, vault/ca.pem",
        "vault/table.txt, vault/table.txt, vault/ca.pem vault/ca.pem root.crt"
    })
    void whatToolsWriteServesForAHandshake(String certificate, String key, String trust) throws IOException {
        use(certificate, key, trust);

        assertThat(CertificateIdentity.of((X509Certificate) presented()[0]).orElseThrow())
                .hasToString("node n1");
    }

    @ParameterizedTest
    @CsvSource({"cfssl/n1.pem, cfssl/n1-key.pem, true", "ec.crt, ec.key, false"})
    void aDnsNameGivesARoleOnlyAtANodeThatIsNamedInThatWayToo(String certificate, String key, boolean hasRole)
            throws IOException {
        use("cfssl/n1.pem", "cfssl/n1-key.pem", "cfssl/ca.pem root.crt");
        Credentials client = credentials();
        use(certificate, key, "cfssl/ca.pem root.crt");
        Credentials node = credentials();

        // The second handshake resumes the session of the first.
        for (int handshake = 0; handshake < 2; handshake++) {
            assertThat(PeerCertificate.of(handshake(client, node)).isPresent()).isEqualTo(hasRole);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ec.key deep.crt lower.crt upper.crt",
                "root.crt upper.crt lower.crt deep.crt ec.key",
                "lower-expired.crt upper.crt ec.key cfssl/ca.pem deep.crt lower.crt deep.crt"
            })
    void oneFileMayHaveKeyAndChainInAnyOrder(String names) throws IOException {
        useStore(names);

        assertThat(presented())
                .extracting(link -> CertificateEnd.subjectOf((X509Certificate) link))
                .startsWith("CN=n1", "CN=lower", "CN=upper");
        assertThat(KeyFiles.read(files()).ends())
                .noneMatch(end -> end.isExpired(Instant.now()))
                .extracting(end -> end.use().label() + " " + end.subject())
                .containsExactly("own CN=n1", "chain CN=lower", "chain CN=upper", "authority CN=root");
    }

    @Test
    void aPkcs12StoreAndAnAuthorityInPemGoTogether() throws IOException {
        useStore("ec.p12");
        refuses(TlsFiles.PASSWORD_FILE, "must name a file with the password of the PKCS12 store in raft.tls.key-store");
        paths.put(TlsFiles.PASSWORD_FILE, CertificateAuthority.password(folder.resolve("password")));

        assertThat(presented()).hasSize(2);
    }

    /** The password file may be absent, be empty, or have the password of the other store. */
    @ParameterizedTest
    @CsvSource({
        "no-password.p12,",
        "no-password-legacy.p12,",
        "no-password.p12, ''",
        "no-password.p12, of-the-trust-store",
        "blanks.p12, ' password of tests '"
    })
    void aStoreMayHaveAnEmptyPasswordOrOneWithBlanks(String store, String password) throws IOException {
        useStore(store);
        if (password != null) {
            usePassword(password);
        }

        assertThat(presented()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "camellia.p12, password-of-tests, an algorithm that Java lacks",
        "md5-mac.p12, password-of-tests, an algorithm that Java lacks",
        "camellia-key.p12, password-of-tests, a cipher that Java lacks",
        "plain-key.p12, password-of-tests, -keypbe NONE",
        "ec.p12, grüße, does not open with the password"
    })
    void aStoreThatJavaCannotReadIsNamedWithTheCause(String store, String password, String cause) throws IOException {
        useStore(store);
        usePassword(password);

        refuses(TlsFiles.KEY_STORE, cause);
    }

    @Test
    void aStoreThatIsCutOffIsNotBlamedOnThePassword() throws IOException {
        useStore("ec.p12");
        Path store = paths.get(TlsFiles.KEY_STORE);
        Files.write(store, Arrays.copyOf(Files.readAllBytes(store), 500));

        refuses(TlsFiles.KEY_STORE, "cut off");
    }

    @ParameterizedTest
    @ValueSource(strings = {"#", "  ## ", "; ", "// ", "# retired: ", "# Åland: "})
    void aBlockThatIsCommentedOutIsIgnored(String mark) throws IOException {
        String root = Files.readString(PemSamples.path("root.crt"));
        String hidden = Files.readString(PemSamples.path("upper.crt")).replaceAll("(?m)^", mark);
        Path trust = Files.writeString(paths.get(TlsFiles.TRUST_STORE), hidden + "# Our root\n" + root);
        assertThat(KeyFiles.read(files()).trust().getAcceptedIssuers())
                .extracting(CertificateEnd::subjectOf)
                .containsExactly("CN=root");

        String flat = hidden.replace(mark, "").replace('\n', ' ');
        Files.writeString(trust, mark + flat + flat + "\n" + root);
        assertThat(KeyFiles.read(files()).trust().getAcceptedIssuers()).hasSize(1);

        Files.writeString(trust, "\n" + mark + root);
        refuses(TlsFiles.TRUST_STORE, "outside of comments");
        String key = Files.readString(PemSamples.path("rsa.key"));
        refusesKey(hidden + root + key.replaceAll("(?m)^", mark), "holds no private key, but CERTIFICATE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"crlf", "cr", "mark", "utf-16", "utf-16 without a mark", "indented", "one line"})
    void filesAreReadAsPeopleSaveThem(String way) throws IOException {
        use("deep.crt lower.crt upper.crt", "ec.key", "cfssl/ca.pem root.crt");
        for (Path file : paths.values()) {
            Files.write(file, saved(Files.readString(file), way));
        }

        assertThat(presented()).hasSize(3);
    }

    private static byte[] saved(String text, String way) {
        return switch (way) {
            case "crlf" -> text.replace("\n", "\r\n").getBytes(UTF_8);
            case "cr" -> text.replace("\n", "\r").getBytes(UTF_8);
            case "mark" -> text.replace("-----BEGIN", "\uFEFF-----BEGIN").getBytes(UTF_8);
            case "utf-16" -> text.getBytes(UTF_16);
            case "utf-16 without a mark" -> text.getBytes(UTF_16LE);
            case "indented" -> text.indent(4).getBytes(UTF_8);
            default -> text.replace("\n", "").getBytes(UTF_8);
        };
    }

    @ParameterizedTest
    @CsvSource({
        "rsa.key, rsa.crt, root.crt, certificate-file, raft.tls.key-file swapped?",
        "rsa.crt, rsa.crt, root.crt, key-file, 'holds no private key, but CERTIFICATE'",
        "rsa.crt, ec.key, root.crt, certificate-file, fits the private key in raft.tls.key-file",
        "rsa.crt, pss.key, root.crt, certificate-file, fits the private key",
        "ec.crt, rsa.key, root.crt, certificate-file, fits the private key",
        "ec.crt, p384.key, root.crt, certificate-file, fits the private key",
        "ec.crt, cfssl/n1-key.pem, root.crt, certificate-file, fits the private key",
        "ec.crt, ec.key rsa.key, root.crt, key-file, several private keys",
        "ec.crt, encrypted.key, root.crt, key-file, openssl pkey -in",
        "rsa.crt, encrypted-rsa.key, root.crt, key-file, openssl pkey -in",
        "k256.crt, k256.key, root.crt, key-file, P-256",
        "dsa.crt, dsa.key, root.crt, key-file, does not allow DSA",
        "ec.csr, ec.key, root.crt, certificate-file, but CERTIFICATE REQUEST",
        "ec.crt, ec.pub, root.crt, key-file, but PUBLIC KEY",
        "ec.p12, ec.key, root.crt, certificate-file, belongs in raft.tls.key-store",
        "ec.crt, root.der, root.crt, key-file, convert DER",
        "vault/answer.json, ec.key, root.crt, certificate-file, jq -r",
        "deep.crt upper.crt, ec.key, root.crt, certificate-file, 'issuer CN=lower; if that is an intermediate'",
        "deep.crt lower-expired.crt upper.crt, ec.key, root.crt, certificate-file, CN=lower has expired at 2020",
        "ec.crt, ec.key, namesake.crt, certificate-file, has another key",
        "bags.pem, ec.key, cfssl/ca.pem, certificate-file, add that authority to the trust store",
        "server-only.crt, ec.key, root.crt, certificate-file, without the extended key usage clientAuth",
        "client-only.crt, ec.key, root.crt, certificate-file, without the extended key usage serverAuth",
        "no-owner.crt, ec.key, root.crt, certificate-file, urn:balsa:KIND:NAME",
        "in-a-domain.crt, ec.key, root.crt, certificate-file, urn:balsa:KIND:NAME",
        "ec.crt, ec.key, ec.crt, trust-store, holds only the certificate of this process",
        "ec.crt, ec.key, ec.key, trust-store, name the certificate of the authority",
        "ec.crt, ec.key, root-rejected.crt, trust-store, marked as rejected",
        "ec.crt, ec.key, no-keys.p12, trust-store, openssl pkcs12 -nokeys"
    })
    void aWrongFileIsNamedWithTheCause(String certificate, String key, String trust, String setting, String cause)
            throws IOException {
        use(certificate, key, trust);
        paths.put(TlsFiles.PASSWORD_FILE, CertificateAuthority.password(folder.resolve("password")));

        refuses("raft.tls." + setting, cause);
    }

    @Test
    void aKeyThatWasChangedOnItsWayIsNamedWithTheCause() throws IOException {
        String key = Files.readString(PemSamples.path("rsa.key")).replace("\r", "");
        refusesKey(Base64.getEncoder().encodeToString(key.getBytes(UTF_8)), "base64 -d");
        refusesKey(key.replace("\n", "\\n"), "jq -r");
        refusesKey("\n\n" + key.substring(0, 500), "is cut off or changed in its block number 1");
        refusesKey(key.substring(1), "is cut off or changed");
        refusesKey(key.replaceFirst("\n.*\n", "\n"), "characters are missing or changed");
        refusesKey(key.replace("RSA", "OPENSSH"), "for SSH, not for TLS");
        refusesKey("", "is empty");
    }

    /** An authority that is left out without a word would show only when its first certificate is refused. */
    @Test
    void aBundleThatIsCutOffWithinItsLastCertificateIsRefused() throws IOException {
        String first = Files.readString(PemSamples.path("root.crt"));
        String last = Files.readString(PemSamples.path("upper.crt")).strip();
        TlsFile file = files().trustStore();
        for (int length = "-----B".length(); length < last.length(); length++) {
            byte[] bytes = (first + last.substring(0, length)).getBytes(UTF_8);
            assertThat(catchThrowableOfType(UnusableFileException.class, () -> new PemFile(file, bytes)))
                    .hasMessageContaining("cut off");
        }
    }

    @Test
    void keyAndCertificateAreGivenInOneWay() throws IOException {
        set(TlsFiles.KEY_STORE, "bags.pem");
        refuses(TlsFiles.KEY_STORE, "is set together with raft.tls.key-file");
        paths.remove(TlsFiles.KEY_STORE);
        paths.remove(TlsFiles.KEY_FILE);
        refuses(TlsFiles.CERTIFICATE_FILE, "needs raft.tls.key-file too");
    }

    @Test
    void aClientOnHttpNeedsOnlyTheUsageOfAClient() throws IOException {
        use("client-only.crt", "ec.key", "root.der");
        ClientCredentials.Sources sources = new ClientCredentials.Sources("", Path.of(""), files(), ANY);
        assertThat(new ClientCredentials(sources, true).current().context()).isPresent();

        set(TlsFiles.CERTIFICATE_FILE, "server-only.crt");
        assertThat(catchThrowableOfType(UnusableFileException.class, () -> new ClientCredentials(sources, true)))
                .hasMessageContaining("clientAuth");
    }

    private void refusesKey(String text, String cause) throws IOException {
        Files.writeString(paths.get(TlsFiles.KEY_FILE), text);
        refuses(TlsFiles.KEY_FILE, cause);
    }

    private void refuses(String setting, String cause) throws IOException {
        UnusableFileException refusal = catchThrowableOfType(UnusableFileException.class, () -> KeyFiles.read(files()));
        assertThat(refusal)
                .hasMessageStartingWith(setting + " = \"" + paths.getOrDefault(setting, Path.of("")))
                .hasMessageContaining(cause);
        for (Path file : paths.values()) {
            Stream<String> encoded =
                    Arrays.stream(Files.readString(file, ISO_8859_1).split("[^A-Za-z0-9+/]"));
            assertThat(encoded.filter(part -> part.length() > 20)).noneMatch(refusal.getMessage()::contains);
        }
    }

    /** Returns the chain that the client has shown in a handshake, in which both sides use the files. */
    private Certificate[] presented() throws SSLException {
        Credentials credentials = credentials();
        return handshake(credentials, credentials).getPeerCertificates();
    }

    private Credentials credentials() {
        return OwnCredentials.of(new TlsSettings(true, files(), Duration.ofDays(1), ANY, 1));
    }

    private static SSLSession handshake(Credentials client, Credentials node) throws SSLException {
        SSLEngine server = node.server();
        server.setNeedClientAuth(true);
        MemoryHandshake.between(client.client("localhost", 7051), server);
        return server.getSession();
    }

    private void use(String certificate, String key, String trust) throws IOException {
        set(TlsFiles.CERTIFICATE_FILE, certificate);
        set(TlsFiles.KEY_FILE, key);
        set(TlsFiles.TRUST_STORE, trust);
    }

    private void useStore(String names) throws IOException {
        paths.keySet().retainAll(List.of(TlsFiles.TRUST_STORE));
        set(TlsFiles.KEY_STORE, names);
    }

    private void usePassword(String password) throws IOException {
        paths.put(TlsFiles.PASSWORD_FILE, Files.writeString(folder.resolve("password"), password));
    }

    private void set(String setting, String names) throws IOException {
        paths.put(setting, PemSamples.write(folder.resolve(setting), names));
    }

    private TlsFiles files() {
        return TlsFiles.of(setting -> paths.getOrDefault(setting, Path.of("")));
    }
}
