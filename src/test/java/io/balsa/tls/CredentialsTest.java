package io.balsa.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.tls.keys.KeyFiles;
import io.balsa.tls.keys.TlsSettings;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509KeyManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which certificates are trusted, and which new files are used. The certificates are for localhost and 127.0.0.1.
 */
@Tag("long")
final class CredentialsTest {
    private static final Duration ANY = Duration.ofSeconds(1);

    @TempDir
    private Path folder;

    private final CertificateAuthority ours = new CertificateAuthority("ours");
    private Path keys;
    private TlsSettings settings;
    private Credentials credentials;

    @BeforeEach
    void read() throws IOException {
        keys = ours.issue(folder.resolve("keys"), "urn:balsa:node:n1");
        Path trust = ours.trust(folder.resolve("trust"));
        Path password = CertificateAuthority.password(folder.resolve("password"));
        settings = new TlsSettings(true, CertificateAuthority.files(keys, trust, password), Duration.ZERO, ANY, 1);
        credentials = OwnCredentials.of(settings);
    }

    /** A key store is made slow to decrypt, against guessing its password. */
    @Test
    void theKeyIsNotDecryptedForEachHandshake() {
        X509KeyManager manager =
                (X509KeyManager) KeyFiles.read(settings.files()).keys().get(0);

        PrivateKey first = manager.getPrivateKey(manager.chooseServerAlias("EC", null, null));
        PrivateKey second = manager.getPrivateKey(manager.chooseServerAlias("EC", null, null));

        assertThat(second).isNotNull().isSameAs(first);
    }

    @Test
    void withOnlyTheQuickCompilerTheServerChoosesChaChaAndStillSpeaksAes() throws SSLException {
        boolean quick = ManagementFactory.getRuntimeMXBean().getInputArguments().contains("-XX:TieredStopAtLevel=1");
        SSLEngine any = credentials.client("localhost", 7051);
        SSLEngine onlyAes = credentials.client("localhost", 7051);
        onlyAes.setEnabledCipherSuites(new String[] {"TLS_AES_128_GCM_SHA256"});

        shake(any, credentials.server());
        shake(onlyAes, credentials.server());

        assertThat(any.getSession().getCipherSuite()).contains(quick ? "CHACHA20" : "AES");
        assertThat(onlyAes.getSession().getCipherSuite()).isEqualTo("TLS_AES_128_GCM_SHA256");
    }

    /** Such a certificate was meant for another node, and all peers would reject this one. */
    @Test
    void theCertificateOfAnotherIsNotTakenIntoUse() {
        ours.issue(keys, "urn:balsa:node:n2");

        assertThat(List.of(credentials.identity(), credentials.identity()))
                .allSatisfy(who -> assertThat(who).hasToString("node n1"));
    }

    @Test
    void whoIsDialledMustHaveACertificateForThatHost() throws SSLException {
        assertThat(shake(credentials.client("localhost", 7051), credentials.server()))
                .isEqualTo("TLSv1.3");
        assertThat(shake(credentials.client("127.0.0.1", 7051), credentials.server()))
                .isEqualTo("TLSv1.3");
        assertThatThrownBy(() -> shake(credentials.client("db1.example", 7051), credentials.server()))
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("db1.example");
    }

    @Test
    void anOlderProtocolIsNotSpoken() {
        SSLEngine old = credentials.client("localhost", 7051);
        old.setEnabledProtocols(new String[] {"TLSv1.2"});

        assertThatThrownBy(() -> shake(old, credentials.server())).isInstanceOf(SSLException.class);
    }

    /** After chmod, only reading the file shows that it is readable. */
    @Test
    void aFileThatBecomesReadableWithoutAChangeOfItsTimesIsUsed() throws Exception {
        BigInteger before = serial();
        byte[] renewed = Files.readAllBytes(ours.issue(folder.resolve("renewed"), "urn:balsa:node:n1"));
        FileTime time = FileTime.from(Instant.now().plusSeconds(60));

        Files.write(keys, new byte[renewed.length]);
        Files.setLastModifiedTime(keys, time);
        assertThat(serial()).isEqualTo(before);
        Files.write(keys, renewed);
        Files.setLastModifiedTime(keys, time);

        assertThat(serial()).isNotEqualTo(before);
    }

    /** Returns the serial number of the certificate that a server presents now. */
    private BigInteger serial() throws SSLException {
        SSLEngine client = credentials.client("localhost", 7051);
        MemoryHandshake.between(client, credentials.server());
        return ((X509Certificate) client.getSession().getPeerCertificates()[0]).getSerialNumber();
    }

    /** Runs a handshake and returns the agreed protocol. */
    private static String shake(SSLEngine client, SSLEngine server) throws SSLException {
        MemoryHandshake.between(client, server);
        return client.getSession().getProtocol();
    }
}
