package io.balsa.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.config.NodeConfig;
import io.balsa.http.handler.Gateway;
import io.balsa.http.monitoring.EventListener;
import io.balsa.http.socket.ConnectionTable;
import io.balsa.http.socket.OpenConnection;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.role.NodeView;
import io.balsa.shard.LocalShards;
import io.balsa.shard.NodeShards;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The routes of a real node, while the test fills their table of connections. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CrowdedServerTest {
    private static final int SLOTS = 64;
    private static final int UNREAD_LIMIT = 1 << 20;

    /** More than the reads that run at a time. */
    private static final int WATCHERS = 40;

    private final ActorTestKit kit = ActorTestKit.create();
    private final ConnectionTable table = new ConnectionTable(SLOTS, 1000, UNREAD_LIMIT);
    private final int port = Ports.free();
    private final List<OpenConnection> others = new ArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();
    private Raft node;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        Config settings = ConfigFactory.parseMap(Map.of(
                "raft.cluster-id", "c",
                "raft.node-id", "n",
                "raft.peers.n", "pekko://raft@127.0.0.1:" + Ports.free() + "/user/raft",
                "raft.data-dir", folder.toString(),
                "raft.client.timeout", "1 m",
                "raft.http.body-timeout", "10 m",
                "raft.http.port", Integer.toString(port)));
        node = Raft.start(
                ConfigFactory.parseString("raft.http.enabled = off").withFallback(settings), new KeyValueMachine());
        NodeConfig config = NodeConfig.of(settings);
        HttpServer.Setup setup = new HttpServer.Setup(
                config,
                new NodeView(),
                EventListener.of(config),
                true,
                new LocalShards(config.settings(), NodeShards.NONE));
        Gateway gateway = new Gateway(
                node.connection(), node.connection(), config, kit.system().executionContext());
        assertThat(HttpServer.listen(kit.system(), setup, gateway, table)).succeedsWithin(Duration.ofSeconds(30));
        Waiting.await("the node has locks", () -> ask("GET /api/v1/locks").startsWith("HTTP/1.1 200"));
    }

    @AfterEach
    void leave() throws Exception {
        others.forEach(table::closed);
        for (Socket socket : sockets) {
            socket.close();
        }
        awaitWaiting(0);
    }

    @AfterAll
    void stop() {
        kit.shutdownTestKit();
        node.close();
    }

    @Test
    void aFloodIsRefusedButTheNodeStaysAlive() throws IOException {
        overrun();

        assertThat(ask("GET /alive")).startsWith("HTTP/1.1 200");
        assertThat(ask("OPTIONS /alive")).startsWith("HTTP/1.1 200");
        for (String path : List.of("/ready", "/health", "/metrics", "/api/v1/status")) {
            assertThat(ask("GET " + path)).startsWith("HTTP/1.1 503").contains("raft.http.max-connections");
        }
    }

    @Test
    void aFloodCannotStayByHoldingBackBodies() throws IOException {
        overrun();

        Socket withoutBody = send("GET /alive", "Content-Length: 1");

        assertThat(withoutBody.getInputStream().readNBytes(12)).asString(UTF_8).isEqualTo("HTTP/1.1 503");
    }

    @Test
    void aBacklogHoldsBackTheReadOfAWatcher() throws Exception {
        put("held", "first");
        OpenConnection slowReader = backlog();
        Socket watcher = send("GET /api/v1/kv/held?after=0&wait=5m");
        awaitWaiting(1);

        put("held", "second");
        put("held", "third");
        table.closed(slowReader);

        assertThat(watcher.getInputStream()).asString(UTF_8).endsWith("third");
    }

    @Test
    void aBacklogDoesNotHoldBackTheGrantOfALock() throws Exception {
        backlog();
        for (int i = 0; i < WATCHERS; i++) {
            send("GET /api/v1/kv/other?after=0&wait=5m");
        }
        awaitWaiting(WATCHERS);
        String session = ask("POST /api/v1/sessions?ttl=1m").replaceFirst("(?s).*\"session\": ?(\\d+).*", "$1");

        assertThat(ask("PUT /api/v1/locks/l?wait=5m", "Idempotency-Key: " + session + ":1"))
                .startsWith("HTTP/1.1 200")
                .contains("fence");
    }

    private void overrun() {
        while (!table.isOverrun()) {
            table.markBusy(other());
        }
    }

    private OpenConnection backlog() {
        OpenConnection slowReader = other();
        table.markBlocked(slowReader, UNREAD_LIMIT + 1);
        return slowReader;
    }

    private OpenConnection other() {
        OpenConnection other = new OpenConnection(table, 0);
        table.opened(other);
        others.add(other);
        return other;
    }

    private void awaitWaiting(int count) throws Exception {
        Waiting.await(
                count + " requests wait",
                () -> ask("GET /metrics")
                        .lines()
                        .anyMatch(line ->
                                line.startsWith("raft_http_waiting_requests") && line.endsWith(" " + count + ".0")));
    }

    private void put(String key, String value) throws IOException {
        Socket socket = send("PUT /api/v1/kv/" + key, "Content-Length: " + value.length());
        socket.getOutputStream().write(value.getBytes(UTF_8));
        assertThat(socket.getInputStream()).asString(UTF_8).startsWith("HTTP/1.1 20");
    }

    private String ask(String request, String... headers) throws IOException {
        try (Socket socket = send(request, headers)) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private Socket send(String request, String... headers) throws IOException {
        Stream<String> head = Stream.of(request + " HTTP/1.1", "Host: localhost", "Connection: close");
        String[] lines = Stream.of(head, Stream.of(headers), Stream.of("", ""))
                .flatMap(part -> part)
                .toArray(String[]::new);
        sockets.add(RawHttp.send(port, lines));
        return sockets.get(sockets.size() - 1);
    }
}
