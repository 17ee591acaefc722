package io.balsa.it.http;

import static io.balsa.it.fixture.Waiting.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.client.LogSubscription;
import io.balsa.client.NodeAdmin;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.coordination.Held;
import io.balsa.coordination.SharedMap;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminQuestion.Plain;
import io.balsa.protocol.Members;
import io.balsa.protocol.SessionList;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.tls.CertificateAuthority;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tunnels of a real node: who may use them for what, and their limits. */
@Tag("light")
final class TunnelIT {
    private static final String ADMIN = "admin-token-0123456789";
    private static final String WRITER = "writer-token-0123456789";
    private static final String READER = "reader-token-0123456789";

    @TempDir
    private Path folder;

    private final Map<String, Object> settings = new HashMap<>();
    private final List<Connection> clients = new ArrayList<>();
    private Nodes nodes;

    @AfterEach
    void stop() {
        clients.forEach(Connection::close);
        nodes.close();
    }

    @Test
    void eachRoleMayDoWhatItMayOnTheOtherRoutes() throws Exception {
        startWithTokens();
        Connection anybody = open("http", Map.of());
        byte[] sessions = new SessionList.Query(0, new byte[0]).encode();

        assertThat(refusalOf(anybody.submit(put(1)))).isEqualTo(Refusal.DENIED);
        assertThat(refusalOf(as(READER).submit(put(1)))).isEqualTo(Refusal.DENIED);
        assertThat(refusalOf(as("not-one-of-them-0123").admin().status())).isEqualTo(Refusal.DENIED);
        assertThat(refusalOf(as(WRITER).admin().snapshot("node-1"))).isEqualTo(Refusal.DENIED);
        assertOnlyAdministratorsChangeTheCluster();
        assertThat(refusalOf(as(WRITER).read(sessions))).isEqualTo(Refusal.DENIED);
        assertThat(refusalOf(anybody.admin().status())).isEqualTo(Refusal.DENIED);
        assertThat(join(as(READER).admin().status()).leader()).contains("node-1");
        assertThat(join(as(WRITER).submit(put(1))).index()).isPositive();
        assertThat(SessionList.decode(join(as(ADMIN).read(sessions)).reply()).more())
                .isFalse();
        LoggingTestKit.info("admin alice: tunnel TAKE_SNAPSHOT")
                .expect(nodes.system(1), () -> join(as(ADMIN).admin().snapshot("node-1")));
    }

    private void assertOnlyAdministratorsChangeTheCluster() {
        NodeAdmin writer = as(WRITER).admin().nodes();
        NodeAdmin reader = as(READER).admin().nodes();
        List<AdminQuestion> privileged = List.of(
                Plain.TAKE_SNAPSHOT,
                Plain.VERIFY,
                Plain.REFILL,
                new AdminQuestion.Backup(1, 0, false),
                new AdminQuestion.Backup(1, 1, false),
                new AdminQuestion.Skip(1),
                new AdminQuestion.Transfer(Optional.empty()),
                new AdminQuestion.ChangeMembers(Members.removing("node-1")));
        assertThat(privileged)
                .extracting(question -> refusalOf(writer.ask(nodes.address(1), question, AdminReply.class)))
                .containsOnly(Refusal.DENIED);
        assertThat(List.of(Plain.STATUS, Plain.CONDITION, Plain.SNAPSHOTS, new AdminQuestion.Log(1, 1)))
                .<Class<?>>extracting(question -> join(reader.ask(nodes.address(1), question, AdminReply.class))
                        .getClass())
                .containsExactly(
                        AdminReply.Status.class,
                        AdminReply.Condition.class,
                        AdminReply.Snapshots.class,
                        AdminReply.LogPage.class);
    }

    @Test
    void aReaderReadsAndWatchesMaps() throws Exception {
        startWithTokens();
        CompletableFuture<String> seen = new CompletableFuture<>();
        try (Coordination writer = Coordination.of(as(WRITER));
                Coordination reader = Coordination.of(as(READER))) {
            reader.map("m").watch("k", change -> change.value().ifPresent(seen::complete));

            writer.map("m").put("k", "v");

            assertThat(join(seen)).isEqualTo("v");
            assertThat(reader.map("m").get("k")).contains("v");
            assertThat(refusalOf(reader.map("m").putAsync("k", "w"))).isEqualTo(Refusal.DENIED);
        }
    }

    @Test
    void onlyAnAdministratorSeesTheIdsOfSessions() throws Exception {
        startWithTokens();
        Connection writer = as(WRITER);
        long session = join(writer.openSession());
        long index = join(writer.submit(session, 1, put(1))).index();
        join(writer.machine(CoordinationMachines.LOCKS)
                .submit(new LockCommand.ReleaseFor("l", session, 1, true).encode()));
        join(writer.closeSession(session));
        byte[] secret = ByteBuffer.allocate(Long.BYTES).putLong(session).array();

        for (Connection client : List.of(writer, as(ADMIN))) {
            List<LogEntry> page = join(client.admin().nodes().log(nodes.address(1), 1, 1000))
                    .entries()
                    .toList();
            try (LogSubscription log = client.subscribe(index)) {
                Payload.Command command =
                        (Payload.Command) join(log.next(Waiting.LIMIT)).get(0).payload();
                assertThat(command.session() == session).isEqualTo(client != writer);
            }
            assertThat(page.toString().contains(Long.toString(session))).isEqualTo(client != writer);
            assertThat(page.stream().anyMatch(entry -> quotes(entry, secret))).isEqualTo(client != writer);
        }
    }

    private static boolean quotes(LogEntry entry, byte[] secret) {
        return entry.payload() instanceof Payload.Command sent
                && HexFormat.of()
                        .formatHex(sent.command())
                        .contains(HexFormat.of().formatHex(secret));
    }

    @Test
    void aRevokedTokenLosesItsTunnel() throws Exception {
        startWithTokens();
        Connection writer = as(WRITER);
        join(writer.submit(put(1)));
        Listener listener = new Listener();
        join(nodes.client()
                .newWebSocketBuilder()
                .subprotocols("balsa.1")
                .header("Authorization", "Bearer " + WRITER)
                .buildAsync(URI.create("ws://127.0.0.1:" + nodes.port(1) + "/api/v1/tunnel"), listener));

        Files.writeString(folder.resolve("tokens"), "admin alice " + ADMIN + "\n");

        assertThat(join(listener.status)).isEqualTo(WebSocket.NORMAL_CLOSURE);
        Waiting.await("the tunnel ends", () -> tunnels() == 0);
        assertThat(refusalOf(writer.submit(put(1)))).isEqualTo(Refusal.DENIED);
    }

    @Test
    void httpsNeedsATrustedNodeAndTakesACertificate() throws Exception {
        CertificateAuthority ours = new CertificateAuthority("ours");
        Map<String, Object> trust = Map.of(
                "raft.tls.trust-store", ours.trust(folder.resolve("trust")).toString(),
                "raft.tls.password-file",
                        CertificateAuthority.password(folder.resolve("password"))
                                .toString());
        settings.putAll(trust);
        settings.putAll(Map.of("raft.http.tls", "on", "raft.http.protect-reads", "off"));
        settings.put(
                "raft.tls.key-store",
                ours.issue(folder.resolve("node"), "urn:balsa:node:node-1").toString());
        nodes = new Nodes(folder.resolve("data"), 1, settings);
        nodes.start(1);
        Map<String, Object> writer = new HashMap<>(trust);
        writer.put(
                "raft.tls.key-store",
                ours.issue(folder.resolve("bob"), "urn:balsa:write:bob").toString());
        Connection reader = open(
                "https",
                Map.of("raft.tls.trust-store", pemOf(folder.resolve("trust")).toString()));

        Waiting.served(() -> reader.read(new KvQuery.Get(new byte[1]).encode()));
        assertThat(join(open("https", writer).submit(put(300_000))).index()).isPositive();
        assertThat(join(reader.admin().status()).leader()).contains("node-1");
        assertThat(refusalOf(reader.submit(put(1)))).isEqualTo(Refusal.DENIED);
        assertThatThrownBy(() -> join(open("https", Map.of()).admin().status()))
                .hasMessageContaining("set raft.tls.trust-store");
    }

    private Path pemOf(Path trust) throws Exception {
        KeyStore store = KeyStore.getInstance(trust.toFile(), CertificateAuthority.PASSWORD.toCharArray());
        String text = Base64.getMimeEncoder()
                .encodeToString(
                        store.getCertificate(store.aliases().nextElement()).getEncoded());
        return Files.writeString(
                folder.resolve("authority.pem"),
                "\uFEFF-----BEGIN CERTIFICATE-----\r\n" + text + "\r\n-----END CERTIFICATE-----");
    }

    @Test
    void aThousandWatchesShareOneTunnel() throws Exception {
        start();
        CountDownLatch changed = new CountDownLatch(1000);
        try (Coordination shared = Coordination.of(open("http", Map.of()))) {
            IntStream.range(0, 1000)
                    .mapToObj(n -> shared.map("m").watchAsync("k", change -> changed.countDown()))
                    .toList()
                    .forEach(Waiting::join);
            shared.map("m").put("k", "v");

            assertThat(changed.await(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(tunnels()).isEqualTo(1);
        }
    }

    /** One listener stands still for half of the changes. Some values are too large to be shared. */
    @Test
    void watchesInManyTunnelsSeeEachChangeOnceAndInOrder() throws Exception {
        start();
        CompletableFuture<Void> half = new CompletableFuture<>();
        List<List<String>> seen = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            List<String> own = new CopyOnWriteArrayList<>();
            CompletableFuture<Void> mayGoOn = i == 0 ? half : CompletableFuture.completedFuture(null);
            seen.add(own);
            Coordination.of(open("http", Map.of())).map("m").watch("k", change -> {
                own.add(change.value().orElseThrow().strip());
                join(mayGoOn);
            });
        }
        SharedMap map = Coordination.of(open("http", Map.of())).map("m");
        List<String> all = IntStream.range(0, 200).mapToObj(Integer::toString).toList();

        for (int i = 0; i < all.size(); i++) {
            map.put("k", all.get(i) + " ".repeat(i % 50 == 49 ? 200_000 : 0));
            if (i == all.size() / 2) {
                half.complete(null);
            }
        }

        Waiting.await("the last change everywhere", () -> seen.stream().allMatch(own -> own.contains("199")));
        assertThat(seen).containsOnly(all);
    }

    @Test
    void aFloodWaitsForItsTurnAndCostsNoLock() throws Exception {
        settings.putAll(Map.of("raft.client.max-pending", "64 KiB", "raft.max-command-size", "32 KiB"));
        start();
        Connection flood = open("http", Map.of());
        try (Coordination shared = Coordination.of(open("http", Map.of()));
                Held lock = shared.lock("l").acquire(Waiting.LIMIT)) {
            List<Long> indexes = IntStream.range(0, 100).mapToObj(n -> flood.submit(put(30_000))).toList().stream()
                    .map(stage -> join(stage).index())
                    .toList();

            assertThat(indexes).doesNotHaveDuplicates();
            assertThat(refusalOf(flood.submit(put(500_000)))).isEqualTo(Refusal.TOO_LARGE);
            assertThat(refusalOf(flood.submit(put(50_000)))).isEqualTo(Refusal.TOO_LARGE);
            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void aNodeAsksOnlyMembers() throws Exception {
        start();

        assertThatThrownBy(() -> join(open("http", Map.of()).admin().nodes().status(nodes.address(2))))
                .hasCauseInstanceOf(UnavailableException.class)
                .hasMessageContaining("asks only the members");
    }

    /** The JDK's client is another implementation of the standard. */
    @Test
    void itIsAWebSocketThatNoPageMayOpenAndThatNonsenseEnds() throws Exception {
        start();
        URI uri = URI.create("ws://127.0.0.1:" + nodes.port(1) + "/api/v1/tunnel");
        Listener listener = new Listener();
        WebSocket socket = join(
                nodes.client().newWebSocketBuilder().subprotocols("balsa.1").buildAsync(uri, listener));

        join(socket.sendPing(ByteBuffer.wrap(new byte[] {7})));
        assertThat(join(listener.pong)).isEqualTo((byte) 7);
        join(socket.sendText("nonsense", true));
        assertThat(join(listener.closed)).contains(nodes.address(1));
        assertThat(join(listener.status)).as("a protocol error").isEqualTo(1002);
        Waiting.await("its slot is free", () -> nodes.waitingRequests(1) == 0);
        assertThatThrownBy(() -> join(nodes.client()
                        .newWebSocketBuilder()
                        .subprotocols("balsa.1")
                        .header("Origin", "http://elsewhere.example")
                        .buildAsync(uri, new Listener())))
                .cause()
                .isInstanceOfSatisfying(
                        WebSocketHandshakeException.class,
                        refused ->
                                assertThat(refused.getResponse().statusCode()).isEqualTo(403));
        assertThat(nodes.get(1, "/api/v1/tunnel").text()).contains("Upgrade and Connection");
    }

    @Test
    void anotherVersionOfWebSocketIsToldThatOfTheNode() throws Exception {
        start();
        String request = """
                GET /api/v1/tunnel HTTP/1.1\r
                Host: localhost\r
                Upgrade: websocket\r
                Connection: close\r
                Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
                Sec-WebSocket-Version: 8\r
                \r
                """;

        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.port(1))) {
            socket.setSoTimeout((int) Waiting.LIMIT.toMillis());
            socket.getOutputStream().write(request.getBytes(UTF_8));

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .startsWith("HTTP/1.1 400")
                    .contains("Sec-WebSocket-Version: 13");
        }
    }

    private static final class Listener implements WebSocket.Listener {
        private final ByteArrayOutputStream received = new ByteArrayOutputStream();
        private final CompletableFuture<Byte> pong = new CompletableFuture<>();
        private final CompletableFuture<Integer> status = new CompletableFuture<>();
        private final CompletableFuture<String> closed = new CompletableFuture<>();

        @Override
        public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            while (data.hasRemaining()) {
                received.write(data.get());
            }
            return WebSocket.Listener.super.onBinary(socket, data, last);
        }

        @Override
        public CompletionStage<?> onPong(WebSocket socket, ByteBuffer message) {
            pong.complete(message.get());
            return WebSocket.Listener.super.onPong(socket, message);
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
            status.complete(code);
            closed.complete(received.toString(UTF_8));
            return closed;
        }
    }

    private Path tokens() throws Exception {
        return Files.writeString(
                folder.resolve("tokens"),
                "admin alice " + ADMIN + "\nwrite bob " + WRITER + "\nread eve " + READER + "\n");
    }

    private void startWithTokens() throws Exception {
        settings.put("raft.http.token-file", tokens().toString());
        settings.put("raft.http.token-reload-interval", "100 ms");
        start("Authorization", "Bearer " + READER);
    }

    private void start(String... headers) throws Exception {
        nodes = Nodes.started(folder.resolve("data"), 1, settings);
        nodes.awaitNewestFormats(headers);
    }

    private Connection as(String token) {
        return open("http", Map.of("raft.client.token", token));
    }

    private Connection open(String scheme, Map<String, Object> more) {
        Map<String, Object> own = new HashMap<>(more);
        own.put("raft.client.endpoints", List.of(scheme + "://127.0.0.1:" + nodes.port(1)));
        clients.add(Connection.open(Timeouts.with(ConfigFactory.parseMap(own))));
        return clients.get(clients.size() - 1);
    }

    private int tunnels() throws Exception {
        String line = nodes.get(1, "/metrics")
                .text()
                .lines()
                .filter(one -> one.startsWith("raft_http_tunnels"))
                .findFirst()
                .orElseThrow();
        return (int) Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    }

    private static byte[] put(int bytes) {
        return new KvCommand.Put("k".getBytes(UTF_8), new byte[bytes]).encode();
    }

    private static Refusal refusalOf(CompletionStage<?> stage) {
        Throwable failure =
                join(stage.handle((value, why) -> why instanceof CompletionException ? why.getCause() : why));
        assertThat(failure).isInstanceOf(RefusedException.class);
        return ((RefusedException) failure).refusal();
    }
}
