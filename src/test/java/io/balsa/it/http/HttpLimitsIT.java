package io.balsa.it.http;

import static io.balsa.it.http.HttpIT.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Waiting;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests that are too slow or too large for a node. */
@Tag("light")
final class HttpLimitsIT {
    private static final int LIMIT = 64 * 1024;
    private static final int FAR = 1_000_000;
    private static final int TIMEOUT_MILLIS = 60_000;

    @TempDir
    private Path folder;

    @Test
    void aNodeLimitsRequests() throws Exception {
        try (Nodes nodes = Nodes.started(folder, 1, Map.of("raft.http.body-timeout", "1 s"))) {

            assertThat(slowBody(nodes.port(1)))
                    .startsWith("HTTP/1.1 408 ")
                    .contains("application/problem+json", "\"code\":\"timeout\"", "\"outcome\":\"none\"");
            String tooLong = "{\"promote\":[\"" + "x".repeat(16 * 1024) + "\"]}";
            assertProblem(nodes.post(1, "/api/v1/members", tooLong), 413, "too-large");
            assertProblem(nodes.post(1, "/api/v1/leader/transfer", "{\"whom\":\"node-1\"}"), 400, "bad-request");

            long session =
                    nodes.post(1, "/api/v1/sessions", "").json().get("session").asLong();
            Answer beyond = nodes.put(1, "/api/v1/kv/k", "v", "Idempotency-Key", session + ":" + FAR);
            assertProblem(beyond, 409, "beyond-window");
            assertThat(beyond.json().get("outcome").asText()).isEqualTo("none");
            assertThat(nodes.get(1, "/api/v1/kv/k").status()).isEqualTo(404);
        }
    }

    @Test
    void aBodyThatIsTooLargeIsRefused() throws Exception {
        try (Nodes nodes = Nodes.started(folder, 1, Map.of("raft.http.max-body-size", LIMIT))) {
            byte[] large = new byte[LIMIT + 1];

            assertProblem(nodes.send(1, "PUT /api/v1/kv/l", BodyPublishers.ofByteArray(large)), 413, "too-large");
            assertProblem(
                    nodes.send(
                            1, "PUT /api/v1/kv/l", BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(large))),
                    413,
                    "too-large");
            assertThat(nodes.send(1, "PUT /api/v1/kv/l", BodyPublishers.ofByteArray(new byte[LIMIT]))
                            .status())
                    .isEqualTo(201);
        }
    }

    @Test
    void manyClientsMayFetchALargeValueAtOnce() throws Exception {
        try (Nodes nodes = Nodes.started(folder, 1, Map.of())) {
            assertThat(nodes.put(1, "/api/v1/kv/k", "v".repeat(1_000_000)).status())
                    .isEqualTo(201);
            HttpRequest get = nodes.request(1, "/api/v1/kv/k").build();

            var answers = Stream.generate(() -> nodes.client().sendAsync(get, BodyHandlers.discarding()))
                    .limit(100)
                    .toList();

            for (var answer : answers) {
                assertThat(answer.get(1, TimeUnit.MINUTES).statusCode()).isEqualTo(200);
            }
        }
    }

    @Test
    void largeBodiesThatArriveSlowlyHaveALimitTogether() throws Exception {
        String large = "v".repeat(40_000);
        Map<String, Object> settings = Map.of("raft.client.max-pending", "64 KiB", "raft.http.body-timeout", "10 m");
        try (Nodes nodes = Nodes.started(folder, 1, settings)) {

            // The refusal of either shows that the other one is counted.
            try (Socket one = beginSlowly(nodes.port(1));
                    Socket other = beginSlowly(nodes.port(1))) {
                awaitRefusalOfEither(one, other);
                assertThat(nodes.put(1, "/api/v1/kv/k", large).status()).isEqualTo(503);
                assertThat(nodes.put(1, "/api/v1/kv/small", "v").status()).isEqualTo(201);
            }

            Waiting.await("room", () -> nodes.put(1, "/api/v1/kv/k", large).status() == 201);
        }
    }

    @Test
    void bodiesInChunksCountAsTheyArrive() throws Exception {
        Map<String, Object> settings = Map.of("raft.client.max-pending", "64 KiB", "raft.http.body-timeout", "10 m");
        try (Nodes nodes = Nodes.started(folder, 1, settings)) {

            try (Socket one = beginInChunks(nodes.port(1));
                    Socket other = beginInChunks(nodes.port(1))) {
                awaitRefusalOfEither(one, other);
                assertThat(putInChunks(nodes, 100)).isEqualTo(201);
            }

            Waiting.await("room", () -> putInChunks(nodes, 40_000) < 300);
        }
    }

    private static Socket beginInChunks(int port) throws Exception {
        String head = "PUT /api/v1/kv/slow HTTP/1.1\r\nHost: 127.0.0.1:" + port;
        return RawHttp.send(port, head, "Transfer-Encoding: chunked", "", "20000", "x".repeat(0x20000), "");
    }

    private static Socket beginSlowly(int port) throws Exception {
        String head = "PUT /api/v1/kv/slow HTTP/1.1\r\nHost: 127.0.0.1:" + port;
        return RawHttp.send(port, head, "Content-Length: 100000", "", "x");
    }

    private static void awaitRefusalOfEither(Socket one, Socket other) throws Exception {
        Waiting.await("a refusal", () -> hasAnswer(one) || hasAnswer(other));
        assertThat((hasAnswer(one) ? one : other).getInputStream().readNBytes(12))
                .asString(StandardCharsets.US_ASCII)
                .isEqualTo("HTTP/1.1 503");
    }

    private static boolean hasAnswer(Socket socket) throws Exception {
        return socket.getInputStream().available() > 0;
    }

    private static int putInChunks(Nodes nodes, int bytes) throws Exception {
        return nodes.send(
                        1,
                        "PUT /api/v1/kv/k",
                        BodyPublishers.fromPublisher(BodyPublishers.ofByteArray(new byte[bytes])))
                .status();
    }

    /** Announces ten bytes and sends one. */
    private static String slowBody(int port) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            String head = "PUT /api/v1/kv/slow HTTP/1.1\r\nHost: 127.0.0.1:" + port
                    + "\r\nContent-Length: 10\r\nConnection: close\r\n\r\nx";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
