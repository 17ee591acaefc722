package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Waiting;
import io.balsa.storage.offline.BackupReader;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A download of a backup over HTTP that ends early, or goes on while the cluster changes. */
@Tag("light")
final class HttpBackupIT {
    @TempDir
    private Path folder;

    @Test
    void aClientThatLeavesCausesNoErrorAndFreesItsSlot() throws Exception {
        try (Nodes nodes = new Nodes(folder, 1, Map.of());
                LogLines errors = new LogLines(Level.ERROR)) {
            nodes.start(1);
            nodes.awaitReady(1);
            for (int i = 0; i < 8; i++) {
                nodes.put(1, "/api/v1/kv/k" + i, "v".repeat(500_000));
            }

            for (int i = 0; i < 9; i++) { // more than twice as many as the leader sends at once
                Waiting.await("a download begins", () -> beginAndLeave(nodes.port(1)));
            }

            Waiting.await("a whole backup", () -> nodes.get(1, "/api/v1/backup").body().length > 4_000_000);
            assertThat(errors.all()).isEmpty();
        }
    }

    /** HTTP/1.0, which nginx speaks by default, has no last chunk: only a reset shows that the body is cut. */
    @Test
    void aDownloadOutlivesTheLeadershipOfItsSourceAndIsResetWhenTheSourceStops() throws Exception {
        try (Nodes nodes = new Nodes(folder, 2, Map.of())) {
            nodes.start(1);
            nodes.start(2, Map.of("raft.priority", 0, "raft.client.timeout", "10 s")); // it waits for a dead source
            nodes.awaitReady(1, 2);
            for (int i = 0; i < 20; i++) { // more than the sockets hold
                nodes.put(1, "/api/v1/kv/k" + i, "v".repeat(500_000));
            }
            int source = 1;
            int other = 2;
            try (Socket whole = begin(nodes.port(other));
                    Socket cut = begin(nodes.port(other))) {
                assertThat(nodes.post(source, "/api/v1/snapshot", "").status()).isEqualTo(200);
                assertThat(nodes.post(other, "/api/v1/leader/transfer", "{\"to\":\"node-2\"}")
                                .status())
                        .isEqualTo(200);
                assertThat(BackupReader.read("body", whole.getInputStream(), piece -> {}, block -> {})
                                .bytes())
                        .isGreaterThan(10_000_000);

                nodes.crash(source);

                assertThatThrownBy(cut.getInputStream()::readAllBytes).isInstanceOf(SocketException.class);
            }
        }
    }

    /** Returns a download of which the head has been read. */
    private static Socket begin(int port) throws IOException {
        Socket socket = RawHttp.send(port, "GET /api/v1/backup HTTP/1.0", "", "");
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) socket.getInputStream().readNBytes(1)[0]);
        }
        assertThat(head).contains(" 200 ");
        return socket;
    }

    private static boolean beginAndLeave(int port) throws Exception {
        try (Socket socket = RawHttp.send(port, "GET /api/v1/backup HTTP/1.1", "Host: 127.0.0.1:" + port, "", "")) {
            return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII).endsWith("200");
        }
    }
}
