package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.tls.PemSamples;
import io.balsa.tls.keys.ClientCredentials;
import io.balsa.tls.keys.TlsSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with files in PEM, laid out as Kubernetes mounts a Secret, takes new ones on both ports without a restart. */
@Tag("light")
final class PemRenewalIT {
    private static final String BOTH = "root.crt vault/ca.pem";

    private final int port = Ports.free();
    private final int http = Ports.free();

    @TempDir
    private Path folder;

    @Test
    void renewalsAndANewAuthorityNeedNoRestart() throws Exception {
        mount("rsa.crt", "rsa.key", "root.crt");
        for (String name : List.of("tls.crt", "tls.key", "ca.crt")) {
            Files.createSymbolicLink(folder.resolve(name), Path.of("..data", name));
        }
        try (LogLines log = new LogLines(Level.INFO);
                Raft raft = Raft.start(node(), new KeyValueMachine())) {
            Waiting.served(() -> raft.admin().status());
            awaitPresented("CN=root", "RSA");

            PemSamples.write(folder.resolve("tls.crt"), "deep.crt upper.crt lower.crt");
            log.await("n1 raises the alarm reload-refused");
            assertThat(List.of(presented(port), presented(http))).containsOnly("CN=root RSA");
            PemSamples.write(folder.resolve("tls.key"), "ec.key");
            log.await("n1 ends the alarm reload-refused");
            awaitPresented("CN=lower", "EC");

            mount("vault/bundle.pem", "vault/bundle.pem", BOTH);
            awaitPresented("CN=intermediate", "RSA");
            Waiting.await("the metric has the end of the new certificate", () -> ownEnd() == endOf("vault/bundle.pem"));
            assertServes(client().withFallback(ConfigFactory.parseString(
                    "raft.client.endpoints = \"https://localhost:%s\"".formatted(http))));
            assertServes(client().withFallback(ConfigFactory.parseString(peers() + ", raft.tls.enabled = on")));
        }
    }

    /** Writes a new folder, and switches the link to it in one step. */
    private void mount(String certificate, String key, String trust) throws IOException {
        Path version = Files.createTempDirectory(folder, "..version");
        PemSamples.write(version.resolve("tls.crt"), certificate);
        PemSamples.write(version.resolve("tls.key"), key);
        PemSamples.write(version.resolve("ca.crt"), trust);
        Path link = Files.createSymbolicLink(folder.resolve("..data_tmp"), version.getFileName());
        Files.move(link, folder.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }

    private String peers() {
        return "raft { cluster-id = pem, peers.n1 = \"127.0.0.1:%s\" }".formatted(port);
    }

    private Config node() {
        return ConfigFactory.parseString("""
                        %s
                        raft { node-id = n1, data-dir = "%s", warmup = off
                          http { embedded = on, tls = on, port = %s }
                          tls { enabled = on, reload-interval = 100 ms } }
                        """.formatted(peers(), folder.resolve("data"), http))
                .withFallback(files(folder.resolve("tls.crt"), folder.resolve("tls.key"), folder.resolve("ca.crt")));
    }

    private Config client() throws IOException {
        Path trust = PemSamples.write(folder.resolve("both.crt"), BOTH);
        return files(PemSamples.path("admin.crt"), PemSamples.path("p384.key"), trust);
    }

    private static Config files(Path certificate, Path key, Path trust) {
        return ConfigFactory.parseMap(Map.of(
                "raft.tls.certificate-file", certificate.toString(),
                "raft.tls.key-file", key.toString(),
                "raft.tls.trust-store", trust.toString()));
    }

    /** Only a client that has shown its certificate may write. */
    private static void assertServes(Config config) {
        try (Connection connection = Connection.open(config)) {
            Applied applied =
                    Waiting.served(() -> connection.submit(new KvCommand.Put(new byte[1], new byte[1]).encode()));
            assertThat(applied.index()).isPositive();
        }
    }

    private void awaitPresented(String issuer, String algorithm) throws Exception {
        for (int each : List.of(port, http)) {
            Waiting.await(
                    "the node presents a certificate of " + issuer,
                    () -> presented(each).equals(issuer + " " + algorithm));
        }
    }

    /** Returns the issuer and the algorithm of the certificate that a new connection gets. */
    private String presented(int at) throws IOException {
        try (SSLSocket socket = (SSLSocket) sockets().createSocket(InetAddress.getLoopbackAddress(), at)) {
            socket.setSoTimeout((int) Waiting.LIMIT.toMillis());
            socket.startHandshake();
            X509Certificate shown = (X509Certificate) socket.getSession().getPeerCertificates()[0];
            return shown.getIssuerX500Principal() + " " + shown.getPublicKey().getAlgorithm();
        } catch (ConnectException notListeningYet) {
            return "";
        }
    }

    private static long endOf(String sample) throws Exception {
        String text = Files.readString(PemSamples.path(sample));
        byte[] first = text.substring(text.indexOf("-----BEGIN CERTIFICATE")).getBytes(StandardCharsets.UTF_8);
        X509Certificate certificate = (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(first));
        return certificate.getNotAfter().toInstant().getEpochSecond();
    }

    private long ownEnd() throws IOException {
        HttpsURLConnection connection = (HttpsURLConnection)
                URI.create("https://localhost:" + http + "/metrics").toURL().openConnection();
        connection.setSSLSocketFactory(sockets());
        connection.setReadTimeout((int) Waiting.LIMIT.toMillis());
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("raft_certificate_expiry") && line.contains("use=\"own\""))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .findFirst()
                    .orElse(0);
        }
    }

    private SSLSocketFactory sockets() throws IOException {
        TlsSettings tls = TlsSettings.of(client().withFallback(ConfigFactory.defaultReference()));
        ClientCredentials.Sources sources = new ClientCredentials.Sources("", Path.of(""), tls.files(), Duration.ZERO);
        return new ClientCredentials(sources, true).current().sockets();
    }
}
