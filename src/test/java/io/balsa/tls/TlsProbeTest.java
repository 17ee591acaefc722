package io.balsa.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Ports;
import io.balsa.model.PeerAddress;
import io.balsa.tls.TlsProbe.Verdict;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TlsProbeTest {
    /** TLS 1.2: a fatal alert, "handshake failure". */
    private static final byte[] ALERT = {21, 3, 3, 0, 2, 2, 40};

    @TempDir
    private Path folder;

    @Test
    void findsOneThatSpeaksTlsEvenIfItWantsACertificate() throws Exception {
        try (ServerSocket server = secure()) {
            assertThat(verdict(server, new byte[0])).isEqualTo(Verdict.TLS);
        }
    }

    @Test
    void whoRefusesInTheWordsOfTlsSpeaksIt() throws Exception {
        try (ServerSocket server = plain(ServerSocketFactory.getDefault())) {
            assertThat(verdict(server, ALERT)).isEqualTo(Verdict.TLS);
        }
    }

    /** Like the HTTP port of a node, which users easily confuse with the node's own port. */
    @Test
    void whoAnswersInHttpServesIt() throws Exception {
        byte[] refusal = "HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        try (ServerSocket server = plain(ServerSocketFactory.getDefault())) {
            assertThat(verdict(server, refusal)).isEqualTo(Verdict.HTTP);
        }
        try (SSLServerSocket server = secure()) {
            server.setNeedClientAuth(false);
            assertThat(verdict(server, refusal)).isEqualTo(Verdict.HTTP);
        }
    }

    @Test
    void whoSaysSomethingElseIsAnotherProgram() throws Exception {
        try (ServerSocket server = plain(ServerSocketFactory.getDefault())) {
            assertThat(verdict(server, "SSH-2.0".getBytes(StandardCharsets.US_ASCII)))
                    .isEqualTo(Verdict.OTHER);
        }
    }

    @Test
    void whoHangsUpMaySpeakItOrNot() throws Exception {
        try (ServerSocket server = plain(ServerSocketFactory.getDefault())) {
            assertThat(verdict(server, new byte[0])).isEqualTo(Verdict.HANGS_UP);
        }
    }

    @Test
    void whoSaysNothingIsNotJudged() throws Exception {
        try (ServerSocket server = plain(ServerSocketFactory.getDefault())) {
            TlsProbe probe = new TlsProbe(Duration.ofMillis(100));
            assertThat(probe.ask(address(server))).isEqualTo(Verdict.SILENCE);
        }
    }

    @Test
    void withoutAListenerTheVerdictIsSilence() throws Exception {
        ServerSocket gone = plain(ServerSocketFactory.getDefault());
        gone.close();

        assertThat(new TlsProbe(Duration.ofSeconds(20)).ask(address(gone))).isEqualTo(Verdict.SILENCE);
    }

    /**
     * Returns the verdict for a server that reads the first bytes, answers with the given bytes, and closes the
     * connection.
     */
    private static Verdict verdict(ServerSocket server, byte... says) throws IOException {
        CompletableFuture<Void> served = CompletableFuture.runAsync(() -> {
            while (!server.isClosed()) {
                answer(server, says);
            }
        });
        Verdict verdict = new TlsProbe(Duration.ofSeconds(20)).ask(address(server));
        server.close();
        served.join();
        return verdict;
    }

    private static void answer(ServerSocket server, byte... says) {
        try (Socket caller = server.accept()) {
            caller.getInputStream().read(new byte[4096]);
            caller.getOutputStream().write(says);
        } catch (IOException hungUp) {
            return;
        }
    }

    private static PeerAddress address(ServerSocket server) {
        return new PeerAddress("raft", "127.0.0.1", server.getLocalPort());
    }

    private static ServerSocket plain(ServerSocketFactory factory) throws IOException {
        return factory.createServerSocket(Ports.free(), 5, InetAddress.getLoopbackAddress());
    }

    private SSLServerSocket secure() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        char[] password = CertificateAuthority.PASSWORD.toCharArray();
        Path file = new CertificateAuthority("ours").issue(folder.resolve("keys"), "urn:balsa:node:node-1");
        try (var in = Files.newInputStream(file)) {
            store.load(in, password);
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, password);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.getKeyManagers(), null, null);
        SSLServerSocket server = (SSLServerSocket) plain(context.getServerSocketFactory());
        server.setNeedClientAuth(true);
        return server;
    }
}
