package io.balsa.it.http;

import static io.balsa.it.http.HttpIT.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that keep connections open, and others that must still be able to connect. */
@Tag("light")
final class HttpConnectionsIT {
    private static final int LIMIT = 12;
    private static final int MANY = 60;

    @TempDir
    private Path folder;

    private final List<Socket> open = new ArrayList<>();
    private Nodes nodes;

    @BeforeEach
    void start() throws Exception {
        Map<String, Object> limits = Map.of(
                "raft.http.max-connections",
                LIMIT,
                "raft.http.max-waiting",
                1,
                "raft.http.max-event-streams",
                LIMIT,
                "raft.http.body-timeout",
                "1 h",
                "raft.http.idle-timeout",
                "1 h");
        nodes = Nodes.started(folder, 1, limits);
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : open) {
            socket.close();
        }
        nodes.close();
    }

    @Test
    void pipelinedRequestsAreCarriedOutInOrder() throws Exception {
        String put = "PUT /api/v1/kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3\r\n\r\n";
        String get = "GET /api/v1/kv/k HTTP/1.1\r\nHost: localhost\r\n";

        Socket socket = send(put + "old" + get + "\r\n" + put + "new" + get + "Connection: close\r\n\r\n");

        assertThat(socket.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains("\r\n\r\nold")
                .endsWith("new");
    }

    @Test
    void aClientThatOffersHttp2KeepsItsConnection() throws Exception {
        String offer = "Host: localhost\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk\r\n";
        String put = "PUT /api/v1/kv/k HTTP/1.1\r\nConnection: Upgrade, HTTP2-Settings\r\nContent-Length: 3\r\n";
        String get = "GET /api/v1/kv/k HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";

        Socket socket = send(put + offer + "\r\nnew" + get);

        assertThat(socket.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .startsWith("HTTP/1.1 20")
                .endsWith("new");
    }

    @Test
    void aClientThatInsistsOnHttp2IsToldWhatToSend() throws Exception {
        Socket socket = send("PRI * HTTP/2.0", "", "SM", "", "");

        assertThat(socket.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .startsWith("HTTP/1.1 505")
                .contains("send HTTP/1.1");
    }

    @Test
    void theLongestIdleConnectionGivesWayToANewOne() throws Exception {
        for (int i = 0; i < MANY; i++) {
            assertThat(firstLine(get("/alive"))).isEqualTo("HTTP/1.1 200 OK");
        }
        for (int i = 0; i < MANY; i++) {
            send("");
        }

        assertWatched();
        assertThat(open.get(0).getInputStream().readAllBytes())
                .as("what is left of the answer, and the end")
                .isNotEmpty();
    }

    @Test
    void aNodeWithAllRequestsUnderWayIsStillWatched() throws Exception {
        List<Socket> uploads = new ArrayList<>();
        for (int i = 0; i < LIMIT / 2; i++) {
            firstLine(get("/api/v1/events"));
        }
        for (int i = 0; i < LIMIT / 2; i++) {
            Socket slow = send(
                    "PUT /api/v1/kv/slow HTTP/1.1",
                    "Host: localhost",
                    "Content-Length: 9",
                    "Expect: 100-continue",
                    "",
                    "");
            assertThat(firstLine(slow)).as("it is under way").isEqualTo("HTTP/1.1 100 Continue");
            skipHead(slow);
            uploads.add(slow);
        }

        assertProblem(nodes.put(1, "/api/v1/kv/k", "v"), 503, "unavailable");
        for (int i = 0; i < MANY; i++) {
            send("");
        }
        assertWatched();

        uploads.get(0).getOutputStream().write("123456789".getBytes(StandardCharsets.US_ASCII));
        assertThat(firstLine(uploads.get(0))).as("none of them was closed").startsWith("HTTP/1.1 20");
        assertThat(nodes.put(1, "/api/v1/kv/k", "v").status()).isLessThan(300);
    }

    @Test
    void aStreamEndsWhenItsReaderHasGone() throws Exception {
        for (int i = 0; i < LIMIT; i++) {
            firstLine(get("/api/v1/events"));
        }
        assertThat(nodes.eventStreams(1)).isEqualTo(LIMIT);

        for (Socket socket : open) {
            socket.close();
        }

        Waiting.await("the slots are free", () -> nodes.eventStreams(1) == 0);
    }

    private void assertWatched() throws Exception {
        for (String path : new String[] {"/alive", "/ready", "/health", "/metrics"}) {
            assertThat(firstLine(get(path))).as(path).isEqualTo("HTTP/1.1 200 OK");
        }
    }

    /** Opens a connection and keeps it open. */
    private Socket send(String... lines) throws IOException {
        Socket socket = RawHttp.send(nodes.port(1), lines);
        open.add(socket);
        return socket;
    }

    private Socket get(String path) throws IOException {
        return send("GET " + path + " HTTP/1.1", "Host: localhost", "", "");
    }

    /** Reads what follows the first line, up to the body or the next answer. */
    private static void skipHead(Socket socket) throws IOException {
        for (String line = firstLine(socket); !line.equals("\n"); line = firstLine(socket)) {
            assertThat(line).as("the head goes on").isNotEmpty();
        }
        assertThat(socket.getInputStream().read()).isEqualTo('\n');
    }

    private static String firstLine(Socket socket) throws IOException {
        StringBuilder line = new StringBuilder();
        int next = socket.getInputStream().read();
        while (next >= 0 && next != '\r') {
            line.append((char) next);
            next = socket.getInputStream().read();
        }
        return line.toString();
    }
}
