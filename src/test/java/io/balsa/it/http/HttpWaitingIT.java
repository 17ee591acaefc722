package io.balsa.it.http;

import static io.balsa.it.http.HttpIT.assertProblem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Waiting;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The connections of requests that wait: how many there may be, and what ends them. */
@Tag("light")
final class HttpWaitingIT {
    private static final String HOST = "Host: localhost";

    @TempDir
    private static Path folder;

    @AutoClose
    private static Nodes nodes;

    /** A read that waits for a change which never comes, up to the value of {@code wait}. */
    private static String unchanged;

    @BeforeAll
    static void start() throws Exception {
        nodes = Nodes.started(folder, 1, Map.of("raft.http.max-waiting", 2, "raft.http.idle-timeout", "1 s"));
        nodes.awaitNewestFormats();
        long index = nodes.put(1, "/api/v1/kv/k", "v").json().get("index").asLong();
        unchanged = "/api/v1/kv/k?after=" + index + "&wait=";
    }

    @Test
    void aWaitIsLongerThanAConnectionMayBeIdle() throws Exception {
        long begin = System.nanoTime();

        assertThat(nodes.get(1, unchanged + "3s").text()).isEqualTo("v");

        assertThat(System.nanoTime() - begin).isGreaterThan(2_900_000_000L);
    }

    @Test
    void anIdleConnectionIsClosed() throws Exception {
        try (Socket idle = RawHttp.send(nodes.port(1), "GET /alive HTTP/1.1", HOST, "", "");
                Socket incomplete = RawHttp.send(nodes.port(1), "GET /alive HTTP/1.1")) {
            assertThat(RawHttp.isClosed(idle)).isTrue();
            assertThat(RawHttp.isClosed(incomplete)).isTrue();
        }
    }

    @Test
    void onlySoManyRequestsMayWait() throws Exception {
        String[] request = {"GET " + unchanged + "5m HTTP/1.1", HOST, "", ""};
        try (Socket first = RawHttp.send(nodes.port(1), request);
                Socket second = RawHttp.send(nodes.port(1), request)) {
            Waiting.await("two wait", () -> nodes.waitingRequests(1) == 2);

            Answer refused = nodes.get(1, unchanged + "3s");
            assertProblem(refused, 503, "unavailable");
            assertThat(refused.json().get("detail").asText()).contains("raft.http.max-waiting");
            assertThat(nodes.get(1, "/api/v1/kv/k?after=0").status())
                    .as("it does not wait")
                    .isEqualTo(200);

            for (Socket waiting : List.of(first, second)) {
                waiting.shutdownOutput();
                assertThat(waiting.getInputStream()).asString(UTF_8).startsWith("HTTP/1.1 200 ");
            }
        }
        Waiting.await("the slots are free", () -> nodes.waitingRequests(1) == 0);
    }

    /** A client may close its side of the connection after the request, and still read the answer. */
    @Test
    void aClientThatSendsNoMoreGetsItsAnswerAtOnce() throws Exception {
        try (Socket client = RawHttp.send(nodes.port(1), "GET " + unchanged + "5m HTTP/1.1", HOST, "", "")) {
            Waiting.await("it waits", () -> nodes.waitingRequests(1) == 1);
            client.shutdownOutput();

            assertThat(new String(client.getInputStream().readAllBytes(), UTF_8))
                    .startsWith("HTTP/1.1 200 ")
                    .endsWith("v");
        }
    }

    /** RFC 9112 §9.3.2: answers come in the order of the requests. */
    @Test
    void aRequestBehindAWaitingOneIsAnsweredAfterIt() throws Exception {
        String both = RawHttp.exchange(
                nodes.port(1),
                "GET " + unchanged + "1s HTTP/1.1",
                HOST,
                "",
                "GET /alive HTTP/1.1",
                HOST,
                "Connection: close",
                "",
                "");

        assertThat(both).containsSubsequence("HTTP/1.1 200 ", "Raft-Index: ", "v", "HTTP/1.1 200 ", "\"alive\":true");
    }
}
