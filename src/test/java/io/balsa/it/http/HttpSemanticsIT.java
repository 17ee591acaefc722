package io.balsa.it.http;

import static io.balsa.it.http.HttpIT.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.RawHttp;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What ordinary clients expect by RFC 9110, RFC 9112 and RFC 9457. */
@Tag("light")
final class HttpSemanticsIT {
    private static final int LARGE = 3 * 1024 * 1024;

    @TempDir
    private static Path folder;

    @AutoClose
    private static Nodes nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = Nodes.started(folder, 1, Map.of("raft.http.max-body-size", LARGE, "raft.http.max-event-streams", 1));
    }

    /** RFC 9112 §3.2: HTTP/1.1 requires the Host header. HTTP/1.0, which load balancers use, does not have it. */
    @Test
    void onlyHttp11NeedsAHost() throws Exception {
        assertThat(exchange("GET /ready HTTP/1.0")).startsWith("HTTP/1.1 200 ");
        assertThat(exchange("GET /ready HTTP/1.1")).startsWith("HTTP/1.1 400 ").contains("Host");
        assertThat(exchange("GET /ready HTTP/1.2")).startsWith("HTTP/1.1 505 ").contains("unsupported-version");
    }

    /** RFC 9110 §9.3.7. HAProxy uses OPTIONS by default. */
    @ParameterizedTest
    @CsvSource({
        "/,                'GET, HEAD, OPTIONS'",
        "/ready,           'GET, HEAD, OPTIONS'",
        "/api/v1/kv/k,     'GET, HEAD, PUT, DELETE, OPTIONS'",
        "/api/v1/commands, 'POST, OPTIONS'",
        "*,                'GET, HEAD, PUT, DELETE, POST, OPTIONS'"
    })
    void everyPathListsItsMethods(String target, String methods) throws Exception {
        assertThat(exchange("OPTIONS " + target + " HTTP/1.0"))
                .startsWith("HTTP/1.1 20")
                .contains("Allow: " + methods);
    }

    /** RFC 9110 §9.1. */
    @Test
    void anUnsupportedMethodDiffersFromAnUnknownOne() throws Exception {
        Answer refused = nodes.send(1, "PATCH /api/v1/kv/k", BodyPublishers.noBody());

        assertProblem(refused, 405, "method-not-allowed");
        assertThat(refused.header("Allow")).isEqualTo("GET, HEAD, PUT, DELETE, OPTIONS");
        assertProblem(nodes.send(1, "BREW /api/v1/kv/k", BodyPublishers.noBody()), 501, "unknown-method");
    }

    /** RFC 9110 §14.5: otherwise {@code curl -C} would replace a value by its last part. */
    @Test
    void aPartialValueIsRefused() throws Exception {
        String path = "/api/v1/kv/resumed";
        nodes.put(1, path, "0123456789");

        assertProblem(nodes.put(1, path, "56789", "Content-Range", "bytes 5-9/10"), 400, "bad-request");
        Answer packed = nodes.put(1, path, "56789", "Content-Encoding", "gzip");

        assertProblem(packed, 415, "unsupported-encoding");
        assertThat(packed.header("Accept-Encoding")).isEqualTo("identity");
        assertThat(nodes.get(1, path).text()).isEqualTo("0123456789");
    }

    /** RFC 9110 §9.3.4. */
    @Test
    void creatingAKeyDiffersFromReplacingItsValue() throws Exception {
        String path = "/api/v1/kv/created";

        assertThat(nodes.put(1, path, "one").status()).isEqualTo(201);
        assertThat(nodes.put(1, path, "two").status()).isEqualTo(200);
        nodes.delete(1, path);
        assertThat(nodes.put(1, path, "three", "If-None-Match", "*").status()).isEqualTo(201);
        assertThat(nodes.put(1, path, "four", "If-Match", nodes.get(1, path).header("ETag"))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void aRepeatedCommandGetsTheFirstAnswerAndAnotherCommandIsRefused() throws Exception {
        String key = nodes.post(1, "/api/v1/sessions", "").json().get("session").asLong() + ":1";
        String path = "/api/v1/kv/replayed";
        Answer first = nodes.put(1, path, "one", "Idempotency-Key", key);

        Answer again = nodes.put(1, path, "one", "Idempotency-Key", key);

        assertThat(again.status()).isEqualTo(first.status()).isEqualTo(201);
        assertThat(again.text()).isEqualTo(first.text());
        assertThat(again.header("ETag"))
                .isEqualTo(first.header("ETag"))
                .isEqualTo(nodes.get(1, path).header("ETag"));
        assertProblem(nodes.put(1, path, "two", "Idempotency-Key", key), 422, "key-reused");
        assertProblem(nodes.delete(1, path, "Idempotency-Key", key), 422, "key-reused");
        for (String command : new String[] {
            "{\"op\":\"incr\",\"key\":\"n\"}",
            "{\"op\":\"append\",\"text\":\"t\"}",
            "{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}"
        }) {
            assertProblem(nodes.post(1, "/api/v1/commands", command, "Idempotency-Key", key), 422, "key-reused");
        }
        assertThat(nodes.get(1, path).text()).isEqualTo("one");
    }

    /** RFC 9110 §13.1; TAG stands for the tag of the value. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "If-None-Match | TAG              | 304",
                "If-None-Match | W/TAG            | 304",
                "If-None-Match | \"a,b\", TAG     | 304",
                "If-None-Match | *                | 304",
                "If-None-Match | \"other\"        | 200",
                "If-Match      | TAG              | 200",
                "If-Match      | \"other\" , TAG  | 200",
                "If-Match      | *                | 200",
                "If-Match      | W/TAG            | 412",
                "If-Match      | \"other\"        | 412"
            })
    void aReadDependsOnTheTag(String header, String tags, int status) throws Exception {
        String path = "/api/v1/kv/conditions";
        nodes.put(1, path, "v");
        String tag = nodes.get(1, path).header("ETag");

        assertThat(nodes.get(1, path, header, tags.replace("TAG", tag)).status())
                .isEqualTo(status);
        String[] onTwoLines = {header, tags.equals("*") ? "" : "\"x\"", header, tags.replace("TAG", tag)};
        assertThat(nodes.get(1, path, onTwoLines).status())
                .as("a list on two lines")
                .isEqualTo(status);
        assertThat(nodes.get(1, "/api/v1/kv/nothing", header, tags).status())
                .as("§13.2.1: without a value there is nothing to compare")
                .isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {".", "..", "%2E", "%2e%2E", "a+b", "*", "%25"})
    void aKeyMayBeAnyText(String key) throws Exception {
        assertThat(nodes.put(1, "/api/v1/kv/" + key, key).status()).isLessThan(300);
        assertThat(nodes.get(1, "/api/v1/kv/" + key).text()).isEqualTo(key);
    }

    @Test
    void aBodyMayComeInOneChunk() throws Exception {
        String large = "x".repeat(LARGE / 2);
        String answer = RawHttp.exchange(
                nodes.port(1),
                "POST /api/v1/commands HTTP/1.1",
                "Host: localhost",
                "Connection: close",
                "Content-Type: application/json",
                "Transfer-Encoding: chunked",
                "",
                Integer.toHexString(large.length()),
                large,
                "0",
                "",
                "");

        assertThat(answer)
                .as("read whole, and no JSON")
                .startsWith("HTTP/1.1 400 ")
                .contains("not valid JSON");
    }

    /** RFC 9457 §4.2.1: with {@code about:blank} the title would have to be the phrase of the status. */
    @Test
    void aProblemHasATypeOfItsOwn() throws Exception {
        assertThat(nodes.get(1, "/api/v1/kv/nothing").json().get("type").asText())
                .isEqualTo("urn:balsa:problem:no-such-key");
    }

    /** WHATWG: after any other status than 200 an EventSource never connects again. */
    @Test
    void aBrowserWithoutASlotIsAskedToConnectLater() throws Exception {
        try (var reader = RawHttp.send(nodes.port(1), "GET /api/v1/events HTTP/1.0", "", "")) {
            assertThat(reader.getInputStream().read()).isPositive();

            Answer later = nodes.get(1, "/api/v1/events", "Accept", "text/event-stream");

            assertThat(later.status()).isEqualTo(200);
            assertThat(later.header("Content-Type")).startsWith("text/event-stream");
            assertThat(later.text()).startsWith("retry: 10000\n: as many streams as raft.http.max-event-streams");
            assertProblem(nodes.get(1, "/api/v1/events"), 503, "unavailable");
        }
    }

    private static String exchange(String line) throws Exception {
        return RawHttp.exchange(nodes.port(1), line, "Connection: close", "", "");
    }
}
