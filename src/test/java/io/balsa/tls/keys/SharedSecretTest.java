package io.balsa.tls.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.BadConfigException;
import io.balsa.config.NodeConfig;
import io.balsa.tls.CredentialFiles;
import io.balsa.tls.Credentials;
import io.balsa.tls.MemoryHandshake;
import io.balsa.tls.OwnCredentials;
import io.balsa.tls.PeerCertificate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SharedSecretTest {
    private static final String OLD = "9c4f1be07a3d58e2c6b1f09d47a8e3125fd0c97b6e2a841d03b5f7c8a96e4d21";
    private static final String NEW = "q1Zk8vR3m+Xo7TfB0yLw5uNcE2hJ9aDs/PiG4eVxK6Y=";

    @TempDir
    private Path folder;

    /** The public key was computed with Python's HMAC and OpenSSL. Nodes of two versions must agree on it. */
    @Test
    void aSecretHasTheSameAuthorityInEveryVersion() throws Exception {
        X509Certificate authority = authority(OLD);

        assertThat(HexFormat.of().formatHex(authority.getPublicKey().getEncoded()))
                .endsWith("040064bbf3c1a145d3a59c067beef80119c5e875c6da04253aa3750273796ce2fe"
                        + "efb6614f184902e64a834d5de79ced0f420122cc9321b23120b82ffa3ec5efeb");
        assertThat(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(authority.getEncoded())))
                .isEqualTo("19974ead0c16b7ccfe6dd1d8320b3811f9baf548fe7bc55d79dbd860fff98c9f");
        assertThat(Security.getProvider("BC")).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "%s\r\n", "\uFEFF%s\n", "  %s \t\n\n", "# since May\n\n%s\n"})
    void theWayOfSavingTheFileDoesNotMatter(String form) throws IOException {
        assertThat(authority(form.formatted(OLD))).isEqualTo(authority(OLD + "\n"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hunter2",
                "9c4f1be07a3d58e2c6b1f09d47a8e312",
                "correct horse battery staple and some more words for the length",
                "CorrectHorseBatteryStapleAndSomeMoreWords2027",
                "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa",
                "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
                "9c4f1be07a3d58e2c6b1f09d47a8e3129c4f1be07a3d58e2c6b1f09d47a8e312",
                "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f",
                "dGhlIHF1aWNrIGJyb3duIGZveCBqdW1wcyBvdmVyIGE="
            })
    void aWeakSecretIsRefusedInAnyLineAndNotShown(String weak) {
        assertThatThrownBy(() -> authority(OLD + "\n" + weak))
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContainingAll("weak secret in line 2", "bin/certs.sh secret", "openssl rand -hex 32")
                .hasMessageNotContainingAny(weak, OLD);
    }

    @ParameterizedTest
    @ValueSource(strings = {OLD, NEW})
    void aSecretInPlaceOfItsFileIsNotShown(String secret) {
        assertThatThrownBy(() -> KeyFiles.read(files(Path.of(secret))))
                .hasMessageContaining("name the file that holds it")
                .hasMessageNotContaining(secret.substring(0, 16));
    }

    @Test
    void aFileWithoutASecretNamesTheNextStep() throws IOException {
        Path file = folder.resolve("secret");
        assertThatThrownBy(() -> KeyFiles.read(files(file))).hasMessageContainingAll("is not there", "certs.sh secret");
        Files.writeString(file, "\n");
        assertThatThrownBy(() -> KeyFiles.read(files(file))).hasMessageContaining("holds no secret");
        Files.writeString(file, OLD, StandardCharsets.UTF_16);
        assertThatThrownBy(() -> KeyFiles.read(files(file))).hasMessageContaining("UTF-8");
    }

    @Test
    void holdersAcceptEachOtherUnderAnyHostName() throws IOException {
        SSLSession session = connect(holder(OLD), holder(OLD));

        assertThat(PeerCertificate.of(session).orElseThrow().owner()).hasToString("admin secret-holder");
    }

    @Test
    void eachSideRefusesAnotherSecret() {
        assertThatThrownBy(() -> connect(holder(NEW), holder(OLD)))
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("it has another secret");
        assertThatThrownBy(() -> connect(holder(OLD + "\n" + NEW), holder(NEW))).isInstanceOf(SSLException.class);
    }

    @Test
    void neighbouringStepsOfARotationAcceptEachOther() throws IOException {
        String[] steps = {OLD, OLD + "\n" + NEW, NEW + "\n" + OLD, NEW};
        for (int step = 1; step < steps.length; step++) {
            Credentials before = holder(steps[step - 1]);
            Credentials after = holder(steps[step]);

            assertThat(PeerCertificate.of(connect(before, after))).isPresent();
            assertThat(PeerCertificate.of(connect(after, before))).isPresent();
        }
    }

    @Test
    void aSessionIsDisownedOnceItsSecretIsRemoved() throws IOException {
        SSLSession session = connect(holder(OLD), holder(OLD));

        assertThat(KeyFiles.read(files(write(NEW + "\n" + OLD))).disowns(session))
                .isFalse();
        assertThat(KeyFiles.read(files(write(NEW))).disowns(session)).isTrue();
    }

    @Test
    void noClockMakesTheCertificateInvalidOrRaisesAnAlarm() throws IOException {
        KeyFiles keys = KeyFiles.read(files(write(OLD)));

        assertThat(keys.certificate().getNotBefore().toInstant()).isEqualTo(Instant.EPOCH);
        assertThat(keys.certificate().getNotAfter().toInstant()).isEqualTo("9999-12-31T23:59:59Z");
        assertThat(keys.ends()).isEmpty();
    }

    @Test
    void theSecretAloneProtectsBothPortsOfANode() throws IOException {
        NodeConfig node = node("");
        node.requireKeys();

        assertThat(node.settings().tls()).isTrue();
        assertThat(node.http().access().tls()).isTrue();
        assertThat(node.actorSystemConfig().getString("pekko.remote.artery.transport"))
                .isEqualTo("tls-tcp");
        assertThat(node("raft.http.tls = off").http().access().tls()).isFalse();
    }

    @Test
    void theCertificateOfANodeNamesItsHostsForHttps() throws IOException {
        Config config = node("raft { tls.extra-hosts = \"shop.example, fd00::7\", http.peers.n1 = \"front:443\" }")
                .actorSystemConfig();

        KeyFiles keys = new CredentialFiles(config).keys().get();

        assertThat(keys.identity()).hasToString("node n1");
        assertThat(new String[] {"db1.example", "shop.example", "fd00::7", "front", "localhost", "127.0.0.1", "::1"})
                .allMatch(keys::isFor);
    }

    @Test
    void settingsThatContradictTheSecretAreRefused() {
        Map.of(
                        "raft.tls.enabled = off", "contradicts raft.tls.secret-file",
                        "raft.tls.trust-store = ca.pem", "either the secret or certificates",
                        "raft.tls.extra-hosts = [\"shop:8051\"]", "without a scheme or a port")
                .forEach((line, reason) -> assertThatThrownBy(() -> node(line).requireKeys())
                        .isInstanceOf(BadConfigException.class)
                        .hasMessageContaining(reason));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aCreatedSecretIsUsableClosedToOthersAndKept() throws IOException {
        Path file = folder.resolve("secret");
        SharedSecret.createIfMissing(file);
        String first = Files.readString(file);
        SharedSecret.createIfMissing(file);

        assertThat(file).hasContent(first);
        assertThat(folder.toFile().list()).containsExactly("secret");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(authority(first)).isNotEqualTo(authority(OLD));
    }

    private NodeConfig node(String more) throws IOException {
        return NodeConfig.of(ConfigFactory.parseMap(
                        Map.of(SharedSecret.SETTING, write(OLD).toString(), "raft.data-dir", folder.toString()))
                .withFallback(ConfigFactory.parseString(
                        "raft { cluster-id = c, node-id = n1, peers.n1 = \"db1.example:7051\" }\n" + more)));
    }

    /** Returns the server's session. */
    private static SSLSession connect(Credentials client, Credentials server) throws SSLException {
        SSLEngine engine = server.server();
        engine.setNeedClientAuth(true);
        MemoryHandshake.between(client.client("behind-nat.example", 7051), engine);
        return engine.getSession();
    }

    private Credentials holder(String text) throws IOException {
        Duration any = Duration.ofDays(1);
        return OwnCredentials.of(new TlsSettings(true, files(write(text)), any, any, 1));
    }

    private X509Certificate authority(String text) throws IOException {
        return KeyFiles.read(files(write(text))).trust().getAcceptedIssuers()[0];
    }

    private Path write(String text) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "secret", ""), text);
    }

    private static TlsFiles files(Path secret) {
        return TlsFiles.of(setting -> setting.equals(SharedSecret.SETTING) ? secret : Path.of(""));
    }
}
