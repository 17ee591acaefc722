package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.it.fixture.EchoMachine;
import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.TlsClient;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.model.FormatLevel;
import io.balsa.tls.CertificateAuthority;
import io.balsa.tls.keys.ReloadedFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with access control, as curl sees it: by token, and by certificate. */
@Tag("light")
final class HttpAccessIT {
    private static final String ADMIN = "admin-token-0123456789";
    private static final String WRITER = "writer-token-0123456789";
    private static final String READER = "reader-token-0123456789";

    @TempDir
    private Path folder;

    private final CertificateAuthority ours = new CertificateAuthority("ours");
    private final Map<String, Object> settings = new HashMap<>();

    @AutoClose
    private Nodes nodes;

    @BeforeEach
    void writeTokens() throws Exception {
        write("admin alice " + ADMIN + "\nwrite bob " + WRITER + "\nread eve " + READER + "\n");
        settings.put("raft.http.token-file", file("tokens").toString());
        settings.put("raft.http.token-reload-interval", "100 ms");
        settings.put("raft.http.courtesy", "on");
    }

    @Test
    void writesNeedAToken() throws Exception {
        start();

        Answer refused = nodes.put(1, "/api/v1/kv/k", "v");
        assertThat(refused.status()).isEqualTo(401);
        assertThat(refused.header("www-authenticate")).isEqualTo("Bearer realm=\"balsa\"");
        assertThat(refused.header("content-type")).isEqualTo("application/problem+json");
        assertThat(refused.json().get("code").asText()).isEqualTo("unauthenticated");
        assertThat(refused.json().get("outcome").asText()).isEqualTo("none");

        assertThat(nodes.put(1, "/api/v1/kv/k", "v", bearer("not-one-of-them-0123"))
                        .status())
                .isEqualTo(401);
        assertThat(nodes.put(1, "/api/v1/kv/k", "v", "Authorization", "Basic " + WRITER)
                        .status())
                .isEqualTo(401);
        assertThat(nodes.put(1, "/api/v1/kv/k", "v", bearer(READER)).status()).isEqualTo(403);
        assertThat(nodes.get(1, "/req?age=42").status()).isEqualTo(401);
        assertThat(nodes.get(1, "/api/v1/kv/k", bearer(READER)).status())
                .as("nothing was done")
                .isEqualTo(404);

        assertThat(nodes.put(1, "/api/v1/kv/k", "v", bearer(WRITER)).status()).isEqualTo(201);
        assertThat(nodes.get(1, "/req?age=42", bearer(WRITER)).status()).isEqualTo(200);
    }

    @Test
    void readsCanBeOpened() throws Exception {
        settings.put("raft.http.protect-reads", "off");
        start();

        assertThat(nodes.put(1, "/api/v1/kv/k", "v").status()).isEqualTo(401);
        assertThat(nodes.get(1, "/api/v1/kv/k").status()).isEqualTo(404);
        assertThat(nodes.get(1, "/api/v1/kv/k", bearer("not-one-of-them-0123")).status())
                .as("who says who he is must be right")
                .isEqualTo(401);
    }

    @Test
    void aReaderMayQueryATypedMachineAndChangeNothing() throws Exception {
        settings.put("raft.state-machine", EchoMachine.class.getName());
        start();

        assertThat(nodes.post(1, "/api/v1/queries/Count", "", bearer(READER)).status())
                .isEqualTo(200);
        assertThat(nodes.get(1, "/api/v1/readers", bearer(READER)).status()).isEqualTo(200);
        for (String change :
                List.of("POST commands/Ping", "PUT readers/r", "DELETE readers/r", "POST readers/r/confirm")) {
            assertThat(Waiting.join(nodes.sendAsync(1, change.replace(" ", " /api/v1/"), "", bearer(READER)))
                            .status())
                    .as(change)
                    .isEqualTo(403);
        }
    }

    private static String[] bearer(String token) {
        return new String[] {"Authorization", "Bearer " + token};
    }

    @Test
    void administrationNeedsAnAdministratorAndIsLogged() throws Exception {
        start();

        assertThat(nodes.post(1, "/api/v1/members", "{}", bearer(WRITER)).status())
                .isEqualTo(403);
        assertThat(nodes.delete(1, "/api/v1/members/node-9", bearer(WRITER)).status())
                .isEqualTo(403);
        for (String path : List.of("verify", "purge", "members/node-1/refill", "log/1/skip")) {
            assertThat(nodes.post(1, "/api/v1/" + path, "", bearer(WRITER)).status())
                    .isEqualTo(403);
        }
        assertThat(nodes.post(1, "/api/v1/leader/transfer", "{}", bearer(WRITER))
                        .status())
                .isEqualTo(403);
        assertThat(nodes.get(1, "/api/v1/backup", bearer(WRITER)).status()).isEqualTo(403);

        LoggingTestKit.info("admin alice: POST /api/v1/snapshot: ok")
                .withLoggerName("io.balsa.audit")
                .expect(nodes.system(1), () -> post("/api/v1/snapshot", "", 200));
        LoggingTestKit.info("admin alice: POST /api/v1/members {\"remove\":[\"node-9\"]}: no-such-member")
                .withLoggerName("io.balsa.audit")
                .expect(nodes.system(1), () -> post("/api/v1/members", "{\"remove\":[\"node-9\"]}", 404));
    }

    private Void post(String path, String body, int status) {
        try {
            Answer answer = nodes.post(1, path, body, bearer(ADMIN));
            assertThat(answer.status()).as(answer.text()).isEqualTo(status);
            return null;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void everyRouteButTheProbesNeedsAToken() throws Exception {
        settings.put("raft.shards.parts", Map.of("count", 1, "state-machine", KeyValueMachine.class.getName()));
        start();
        Waiting.await(
                "the shard serves",
                () -> nodes.get(1, "/sets/parts/api/v1/kv", bearer(READER)).status() == 200);
        Set<String> open = new TreeSet<>();

        for (Map.Entry<String, JsonNode> path :
                nodes.get(1, "/api/v1/openapi.json").json().get("paths").properties()) {
            for (String method : List.of("GET", "HEAD", "PUT", "POST", "DELETE")) {
                Stream.of("", "/groups/parts-0", "/sets/parts")
                        .filter(group ->
                                !Set.of(401, 404, 405).contains(statusWithoutToken(method, group + path.getKey())))
                        .forEach(group -> open.add(path.getKey()));
            }
        }

        assertThat(open).containsExactly("/", "/alive", "/api/v1/openapi.json", "/health", "/metrics", "/ready");
        assertThat(List.of("/api/v1/kv/k", "/groups/parts-0/api/v1/kv/k", "/sets/parts/api/v1/kv/k"))
                .allMatch(absent -> statusWithoutToken("GET", absent) == 401);
    }

    private int statusWithoutToken(String method, String template) {
        HttpRequest request = nodes.request(1, template.replaceAll("\\{[a-z]+}", "1"))
                .method(method, BodyPublishers.noBody())
                .build();
        return Waiting.join(nodes.client().sendAsync(request, BodyHandlers.discarding()))
                .statusCode();
    }

    @Test
    void probesAndMetricsRevealNoData() throws Exception {
        settings.put("raft.quota", "64 KiB");
        start();
        nodes.put(1, "/api/v1/kv/private-key", "private-".repeat(8000), bearer(WRITER));
        nodes.get(1, "/private-path", bearer(WRITER));
        Waiting.await("an alarm", () -> nodes.get(1, "/health").text().contains("quota-"));

        assertThat(nodes.get(1, "/api/v1/status", bearer(READER)).text()).contains("of its quota");
        for (String path : List.of("/alive", "/ready", "/health", "/metrics")) {
            assertThat(nodes.get(1, path).text()).doesNotContain("private-", "of its quota");
        }
    }

    @Test
    void changedTokensAreReloaded() throws Exception {
        start();
        assertThat(nodes.put(1, "/api/v1/kv/k", "v", bearer(WRITER)).status()).isEqualTo(201);

        write("admin alice " + ADMIN + "\n");
        Waiting.await(
                "the token is gone",
                () -> nodes.put(1, "/api/v1/kv/k", "v", bearer(WRITER)).status() == 401);

        try (LogLines log = new LogLines(ReloadedFiles.class)) {
            write("nonsense\n");
            Waiting.await("it has been looked at", () -> {
                nodes.get(1, "/api/v1/kv/k", bearer(ADMIN));
                return log.has("The old content stays in use");
            });
        }
        assertThat(nodes.put(1, "/api/v1/kv/k", "v", bearer(ADMIN)).status())
                .as("a file that makes no sense changes nothing")
                .isEqualTo(200);
    }

    @Test
    void aNodeRevealsNoSecrets() throws Exception {
        start();

        String config = nodes.get(1, "/api/v1/config", bearer(READER)).text();
        assertThat(config).contains("raft.http.token-file", "raft.tls.password-file");
        assertThat(config).doesNotContain(ADMIN, WRITER, READER, CertificateAuthority.PASSWORD);
    }

    @Test
    void aCertificateWorksInPlaceOfAToken() throws Exception {
        startWithTls();
        HttpClient writer = client("urn:balsa:write:bob");

        assertThat(send(writer, "PUT", "/api/v1/kv/k")).isEqualTo(201);
        assertThat(send(writer, "POST", "/api/v1/snapshot")).isEqualTo(403);
        assertThat(send(client("urn:balsa:read:eve"), "PUT", "/api/v1/kv/k")).isEqualTo(403);
        assertThat(send(client("urn:balsa:admin:alice"), "POST", "/api/v1/snapshot"))
                .isEqualTo(200);
        assertThat(send(client("urn:elsewhere:x"), "PUT", "/api/v1/kv/k")).isEqualTo(401);
    }

    @Test
    void aConnectionWithoutAFinishedHandshakeIsClosed() throws Exception {
        settings.put("raft.http.idle-timeout", "1 s");
        startWithTls();

        try (Socket silent = RawHttp.send(nodes.port(1), "");
                Socket stopped = RawHttp.send(nodes.port(1), "\u0016\u0003\u0001")) {
            assertThat(RawHttp.isClosed(silent)).isTrue();
            assertThat(RawHttp.isClosed(stopped)).isTrue();
        }
    }

    @Test
    void aClientWithTlsThatGoesAwayDoesNotWaitAnyLonger() throws Exception {
        startWithTls();
        HttpClient reader = client("urn:balsa:read:eve");
        Waiting.await(
                "it knows reads that wait",
                () -> text(reader, "/api/v1/status").contains("\"formatLevel\":" + FormatLevel.NEWEST));
        String waiting = "raft_http_waiting_requests{cluster=\"http\",group=\"main\"} ";
        long index = new ObjectMapper()
                .readTree(text(reader, "/api/v1/kv"))
                .get("index")
                .asLong();
        String request = "GET /api/v1/kv/k?wait=5m&after=" + index + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
        SSLContext context = TlsClient.context(file("client"), file("trust"));
        try (Socket client = context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), nodes.port(1))) {
            client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            Waiting.await("it waits", () -> text(reader, "/metrics").contains(waiting + "1.0"));
        }
        Waiting.await("it has gone", () -> text(reader, "/metrics").contains(waiting + "0.0"));
    }

    private String text(HttpClient client, String path) throws Exception {
        URI uri = URI.create("https://127.0.0.1:" + nodes.port(1) + path);
        return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                .body();
    }

    private void startWithTls() throws Exception {
        settings.remove("raft.http.token-file");
        settings.put("raft.http.tls", "on");
        settings.put(
                "raft.tls.key-store",
                ours.issue(file("node-1"), "urn:balsa:node:node-1").toString());
        settings.put("raft.tls.trust-store", ours.trust(file("trust")).toString());
        settings.put(
                "raft.tls.password-file",
                CertificateAuthority.password(file("password")).toString());
        nodes = new Nodes(folder.resolve("data"), 1, settings);
        nodes.start(1);
        HttpClient reader = client("urn:balsa:read:eve");
        Waiting.await("it is ready", () -> isReady(reader));
    }

    private boolean isReady(HttpClient client) throws InterruptedException {
        try {
            return send(client, "GET", "/ready") == 200;
        } catch (IOException notYet) {
            return false;
        }
    }

    private HttpClient client(String urn) {
        Path keys = ours.issue(file("client"), urn);
        return HttpClient.newBuilder()
                .sslContext(TlsClient.context(keys, file("trust")))
                .build();
    }

    private int send(HttpClient client, String method, String path) throws IOException, InterruptedException {
        URI plain = nodes.request(1, path).build().uri();
        URI uri = URI.create(plain.toString().replace("http:", "https:"));
        HttpRequest request = HttpRequest.newBuilder(uri)
                .method(method, method.equals("PUT") ? BodyPublishers.ofString("v") : BodyPublishers.noBody())
                .build();
        return client.send(request, BodyHandlers.discarding()).statusCode();
    }

    private void start() throws Exception {
        nodes = Nodes.started(folder.resolve("data"), 1, settings);
    }

    private void write(String tokens) throws Exception {
        // In one step, or the node could read an empty file.
        Files.move(Files.writeString(file("draft"), tokens), file("tokens"), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path file(String name) {
        return folder.resolve(name);
    }
}
