package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What browsers get with the dashboard: its answers, and the headers that decide which pages may read them. */
@Tag("light")
final class HttpPageIT {
    private static final String MEMBER = "http://127.0.0.1:18052";
    private static final String ALLOWED = "access-control-allow-origin";

    @TempDir
    private static Path folder;

    @AutoClose
    private static Nodes nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = Nodes.started(folder, 1, Map.of("raft.http.peers.node-2", "127.0.0.1:18052"));
    }

    @Test
    void aNodeServesThePageWithAStrictPolicy() throws Exception {
        Answer page = nodes.get(1, "/");
        assertThat(page.status()).isEqualTo(200);
        assertThat(page.header("content-type")).startsWith("text/html");
        assertThat(page.header("content-security-policy"))
                .contains("default-src 'none'", "script-src 'self'", "frame-ancestors 'none'")
                .contains("require-trusted-types-for 'script'")
                .contains("connect-src 'self' 127.0.0.1:")
                .contains("127.0.0.1:18052", "localhost:18052")
                .doesNotContain("unsafe");
        assertThat(page.header("referrer-policy")).isEqualTo("no-referrer");
        assertThat(page.header("x-content-type-options")).isEqualTo("nosniff");

        Answer script = nodes.get(1, "/page/main.mjs");
        assertThat(script.header("content-type")).startsWith("text/javascript");
        assertThat(nodes.get(1, "/page/icon.svg").status()).isEqualTo(200);
        HttpIT.assertProblem(nodes.get(1, "/page/other.js"), 404, "no-such-resource");
        HttpIT.assertProblem(nodes.get(1, "/page/..%2Fopenapi.json"), 404, "no-such-resource");
    }

    /** The findings themselves depend on the load of the machine; {@code DiagnosisTest} has them. */
    @Test
    void theDiagnosisIsThatOfTheVerb() throws Exception {
        JsonNode ofRoute = nodes.get(1, "/api/v1/diagnosis").json();
        JsonNode ofVerb =
                new ObjectMapper().readTree(nodes.verb("diagnose", "--json").out());

        assertThat(ofRoute.fieldNames()).toIterable().containsExactlyElementsOf(ofVerb::fieldNames);
        assertThat(ofRoute.get("versions")).isEqualTo(ofVerb.get("versions"));
        assertThat(ofRoute.at("/versions/node-1").asText()).isNotEmpty();
    }

    @Test
    void sessionsAreListedInPagesOfTheWantedSize() throws Exception {
        nodes.post(1, "/api/v1/sessions", "");
        nodes.post(1, "/api/v1/sessions", "");
        JsonNode all = nodes.get(1, "/api/v1/sessions").json();

        JsonNode first = nodes.get(1, "/api/v1/sessions?limit=1").json();
        JsonNode second = nodes.get(
                        1, "/api/v1/sessions?limit=1&next=" + first.get("next").asText())
                .json();

        assertThat(first.findValues("session")).containsExactly(all.at("/sessions/0/session"));
        assertThat(second.findValues("session")).containsExactly(all.at("/sessions/1/session"));
    }

    @Test
    void theHolderOfALockIsFoundAndItsHoldingsAreListedInParts() throws Exception {
        nodes.awaitNewestFormats();
        nodes.post(1, "/api/v1/sessions", "");
        String holder = nodes.post(1, "/api/v1/sessions?ttl=10m", "")
                .json()
                .get("session")
                .asText();
        for (int number = 1; number <= 12; number++) {
            nodes.put(1, "/api/v1/locks/job-" + number, "", "Idempotency-Key", holder + ":" + number);
        }

        assertThat(nodes.get(1, "/api/v1/sessions?lock=job-12").json().findValuesAsText("session"))
                .containsExactly(holder);
        assertThat(nodes.get(1, "/api/v1/sessions?skip=10&session=" + holder)
                        .json()
                        .findValues("name"))
                .hasSize(2);
        HttpIT.assertProblem(nodes.get(1, "/api/v1/sessions?skip=10"), 400, "bad-request");
    }

    @Test
    void theHistoryContinuesAfterAnEventOfThisProcess() throws Exception {
        List<String> ids = nodes.get(1, "/api/v1/history").json().findValuesAsText("id");

        assertThat(nodes.get(1, "/api/v1/history?lastEventId=" + ids.get(0))
                        .json()
                        .findValuesAsText("id"))
                .startsWith(ids.get(1));
        assertThat(nodes.get(1, "/api/v1/history?lastEventId=other-1").json().findValuesAsText("id"))
                .startsWith(ids.get(0));
    }

    @Test
    void aPageOfAnotherMemberMayReadTheListsOfShardsAndNothingElseOfThem() throws Exception {
        for (String shown : List.of(
                "/groups/eu.a-1/api/v1/sessions",
                "/sets/a/api/v1/kv",
                "/sets/a/api/v1/locks",
                "/groups/main/api/v1/readers",
                "/api/v1/readers")) {
            assertThat(nodes.get(1, shown, "Origin", MEMBER).header(ALLOWED))
                    .as(shown)
                    .isEqualTo(MEMBER);
            assertThat(nodes.get(1, shown, "Origin", "http://127.0.0.1:18053").header(ALLOWED))
                    .as(shown)
                    .isEmpty();
        }
        for (String other : List.of(
                "/groups/a-1/api/v1/backup",
                "/sets/a/api/v1/kv/k",
                "/groups/a-1/api/v1/config",
                "/api/v1/readers/r/events")) {
            assertThat(nodes.get(1, other, "Origin", MEMBER).header(ALLOWED))
                    .as(other)
                    .isEmpty();
        }
    }

    @Test
    void noOtherAnswerIsRendered() throws Exception {
        nodes.put(1, "/api/v1/kv/k", "<script>alert(1)</script>");
        Answer value = nodes.get(1, "/api/v1/kv/k");
        assertThat(value.header("content-security-policy")).isEqualTo("default-src 'none'; frame-ancestors 'none'");
        assertThat(value.header("x-content-type-options")).isEqualTo("nosniff");
        assertThat(nodes.get(1, "/nothing").header("content-security-policy")).startsWith("default-src 'none'");
    }

    @Test
    void aPageOfAnotherMemberMayReadWhatItShows() throws Exception {
        Answer status = nodes.get(1, "/api/v1/status", "Origin", MEMBER);
        assertThat(status.header(ALLOWED)).isEqualTo(MEMBER);
        assertThat(status.header("vary")).isEqualTo("Origin");
        assertThat(status.header("access-control-allow-credentials")).isEmpty();
        assertThat(nodes.get(1, "/metrics", "Origin", "http://localhost:18052").header(ALLOWED))
                .isEqualTo("http://localhost:18052");
        for (String shown : List.of("locks", "kv", "sessions", "diagnosis")) {
            assertThat(nodes.get(1, "/api/v1/" + shown, "Origin", MEMBER).header(ALLOWED))
                    .as(shown)
                    .isEqualTo(MEMBER);
        }
        assertThat(nodes.get(1, "/api/v1/directory", "Origin", MEMBER)
                        .json()
                        .get("http")
                        .get("node-2")
                        .asText())
                .isEqualTo("127.0.0.1:18052");
        assertThat(nodes.get(1, "/api/v1/kv/k", "Origin", MEMBER).header(ALLOWED))
                .isEmpty();
        assertThat(nodes.get(1, "/api/v1/config", "Origin", MEMBER).header(ALLOWED))
                .isEmpty();
    }

    @Test
    void aPageOfAnotherServerMayNotReadIt() throws Exception {
        for (String origin :
                new String[] {"http://127.0.0.1:18053", "https://evil.example", "null", "127.0.0.1:18052.x"}) {
            assertThat(nodes.get(1, "/api/v1/status", "Origin", origin).header(ALLOWED))
                    .as(origin)
                    .isEmpty();
        }
    }

    @Test
    void aPageOfAMemberMaySendItsToken() throws Exception {
        String[] request = {"Origin", MEMBER, "Access-Control-Request-Method", "GET"};
        Answer leave = nodes.send(1, "OPTIONS /api/v1/status", BodyPublishers.noBody(), request);
        assertThat(leave.status()).isEqualTo(204);
        assertThat(leave.header(ALLOWED)).isEqualTo(MEMBER);
        assertThat(leave.header("access-control-allow-methods")).isEqualTo("GET");
        assertThat(leave.header("access-control-allow-headers")).isEqualTo("Authorization");
        request[1] = "https://evil.example";
        Answer refused = nodes.send(1, "OPTIONS /api/v1/status", BodyPublishers.noBody(), request);
        assertThat(refused.header(ALLOWED)).isEmpty();
    }

    /**
     * The name of another server can lead to this host, so that its page has the same origin as the node (DNS
     * rebinding).
     */
    @Test
    void aNodeOnLoopbackAnswersToItsOwnNamesOnly() throws Exception {
        assertThat(raw("GET /api/v1/status", "evil.example:" + nodes.port(1)))
                .startsWith("HTTP/1.1 403")
                .contains("foreign-origin", "raft.http.peers");
        assertThat(raw("DELETE /api/v1/kv/k", "evil.example")).startsWith("HTTP/1.1 403");
        assertThat(raw("GET /alive", "localhost:" + nodes.port(1))).startsWith("HTTP/1.1 200");
    }

    private String raw(String line, String host) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.port(1))) {
            String request = line + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            InputStream in = socket.getInputStream();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
