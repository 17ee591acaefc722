package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.Target;
import io.balsa.tls.ArteryTls;
import io.balsa.tls.keys.KeyFiles;
import io.balsa.tls.keys.SharedSecret;
import io.balsa.tls.keys.TlsSettings;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose only protection is {@code raft.tls.secret-file}. */
@Tag("light")
final class SharedSecretIT {
    private static final String RELOAD = "raft.tls.reload-interval";
    private static final Duration RELOAD_AFTER = Duration.ofMillis(100);

    /** Below the minute after which a node closes every silent connection. */
    private static final int CLOSE_MILLIS = 30_000;

    @TempDir
    private Path folder;

    @AutoClose
    private Nodes nodes;

    private Path file;
    private String old;
    private String next;

    @BeforeEach
    void createSecrets() throws IOException {
        old = create("old");
        next = create("next");
        file = Files.writeString(folder.resolve("secret"), old);
    }

    @Test
    void aRotationUnderLoadCutsOffOnlyTheHolderOfTheOldSecret() throws Exception {
        start(
                3,
                Map.of(
                        "raft.shards.accounts.count",
                        1,
                        "raft.shards.accounts.state-machine",
                        KeyValueMachine.class.getName()));
        try (Connection actors = connect(nodes.address(1), nodes.address(2), nodes.address(3));
                Connection https = connect(https(1), https(2), https(3))) {
            Connection shard =
                    Waiting.served(() -> https.shards("accounts")).all().get(0).connection();
            List<Counting> loads =
                    List.of(new Counting(actors, "a"), new Counting(https, "b"), new Counting(shard, "c"));
            awaitMore(loads);
            rotateTo(old + next);
            awaitMore(loads);
            rotateTo(next + old);
            awaitMore(loads);
            removeOldSecret();
            awaitMore(loads);
            for (Counting load : loads) {
                load.stopAndCompare();
            }
        }
    }

    @Test
    void aRemovedSecretKeepsNoConnectionAndResumesNoSession() throws Exception {
        start(1, Map.of());
        SSLContext holder = contextOf(Files.writeString(folder.resolve("kept"), old + next));
        try (SSLSocket peer = open(holder, peerPort(1));
                SSLSocket http = open(holder, nodes.port(1));
                SSLSocket resumed = askAndReopen(holder, http)) {
            assertThat(resumed.getSession().getCreationTime())
                    .isEqualTo(http.getSession().getCreationTime());

            rotateTo(next);

            assertThat(List.of(peer, http, resumed)).allMatch(SharedSecretIT::isClosedByNode);
        }
        assertThat(isAdmitted(holder, peerPort(1), false)).isFalse();
        assertThat(isAdmitted(holder, nodes.port(1), true)).isFalse();
        assertThat(isAdmitted(contextOf(file), nodes.port(1), true)).isTrue();
    }

    @Test
    void theCommandLineReachesBothPortsAndExplainsAWrongSecret() throws Exception {
        start(1, Map.of());
        for (String endpoint : List.of(nodes.endpoint(1), https(1))) {
            Shell.Result right = nodes.verb("--endpoints", endpoint, "--secret-file", file.toString(), "put", "k", "v");
            Shell.Result wrong = get("--endpoints=" + endpoint, "--secret-file=" + folder.resolve("next"));
            Shell.Result without = get("--endpoints", endpoint);

            assertThat(right.code()).as(right.err()).isZero();
            assertThat(wrong.err()).contains("it has another secret").doesNotContain(next.strip());
            assertThat(without.err()).contains("--secret-file");
        }
    }

    @Test
    void diagnoseNamesANodeThatHasMissedARotationBeforeAndAfterItIsCutOff() throws Exception {
        Path forgotten = Files.writeString(folder.resolve("forgotten"), old);
        start(3, Map.of());
        nodes.crash(3);
        nodes.start(3, Map.of(SharedSecret.SETTING, forgotten.toString()));

        rotateTo(old + next);
        awaitDiagnosis(https(1), "secrets-differ +node-3 .* it signs with .*each of node-1, node-2 ");

        rotateTo(next);
        awaitDiagnosis(https(1), "secrets-differ +node-3 .* it does not answer");
        assertThat(awaitDiagnosis(nodes.endpoint(1), "secrets-differ +node-3 .* it does not answer"))
                .doesNotContain("no-answer", "node-down");

        Files.writeString(forgotten, next);
        awaitDiagnosis(https(1), "\\A(?!(?s).*(secrets-differ|no-answer|node-down))\\S");
    }

    private String awaitDiagnosis(String endpoint, String pattern) throws Exception {
        AtomicReference<String> said = new AtomicReference<>();
        Waiting.await("diagnose says " + pattern, () -> {
            said.set(nodes.verb("--endpoints", endpoint, "--secret-file", file.toString(), "diagnose")
                    .text());
            return Pattern.compile(pattern).matcher(said.get()).find();
        });
        return said.get();
    }

    /** The witnesses show when each node has closed connections. Those between nodes must stay open. */
    private void removeOldSecret() throws Exception {
        Path kept = Files.writeString(folder.resolve("kept"), old + next);
        try (LogLines log = new LogLines(ArteryTls.class);
                Connection stale = Connection.open(List.of(nodes.address(1)), new Target("", ""), settings(kept));
                SSLSocket first = open(contextOf(kept), peerPort(1));
                SSLSocket second = open(contextOf(kept), peerPort(2));
                SSLSocket third = open(contextOf(kept), peerPort(3))) {
            assertThat(stale.admin().nodes().status(nodes.address(1))).succeedsWithin(Waiting.LIMIT);

            rotateTo(next);

            assertThat(List.of(first, second, third)).allMatch(SharedSecretIT::isClosedByNode);
            assertThat(stale.admin().nodes().status(nodes.address(1))).failsWithin(Duration.ofSeconds(2));
            assertThat(log.all()).noneMatch(line -> line.contains("closed a connection of node"));
        }
    }

    private int peerPort(int node) {
        return PeerAddress.parse(nodes.address(node)).port();
    }

    private static void awaitMore(List<Counting> loads) throws Exception {
        for (Counting load : loads) {
            load.awaitMore();
        }
    }

    private Shell.Result get(String option, String another) {
        return nodes.verb(option, another, "--timeout=3s", "get", "k");
    }

    /** Sends increments one after the other. */
    private static final class Counting {
        private final Connection connection;
        private final String key;
        private final AtomicLong confirmed = new AtomicLong();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private volatile boolean stopping;

        Counting(Connection connection, String key) {
            this.connection = connection;
            this.key = key;
            send();
        }

        private void send() {
            connection.submit(KeyValueClient.increment(key)).whenComplete((applied, failure) -> {
                confirmed.incrementAndGet();
                if (failure != null) {
                    ended.completeExceptionally(failure);
                } else if (stopping) {
                    ended.complete(null);
                } else {
                    send();
                }
            });
        }

        void awaitMore() throws Exception {
            long wanted = confirmed.get() + 20;
            Waiting.await("more increments of " + key, () -> ended.isDone() || confirmed.get() >= wanted);
        }

        void stopAndCompare() throws Exception {
            stopping = true;
            Waiting.join(ended);
            assertThat(new KeyValueClient(connection).get(key)).contains(Long.toString(confirmed.get()));
        }
    }

    /** Returns when the nodes and the clients of the test would use the new content for a new connection. */
    private void rotateTo(String content) throws Exception {
        Files.move(Files.writeString(folder.resolve("draft"), content), file, StandardCopyOption.ATOMIC_MOVE);
        long written = System.nanoTime();
        Waiting.await("the reload interval has passed", () -> System.nanoTime() - written > RELOAD_AFTER.toNanos());
    }

    private void start(int count, Map<String, Object> more) throws Exception {
        nodes = new Nodes(folder.resolve("data"), count, more);
        nodes.set(SharedSecret.SETTING, file.toString());
        nodes.set(RELOAD, RELOAD_AFTER);
        nodes.set("raft.tls.handshake-timeout", "25 s");
        nodes.start(IntStream.rangeClosed(1, count).toArray());
        SSLContext holder = contextOf(file);
        Waiting.await(
                "HTTPS is served",
                () -> IntStream.rangeClosed(1, count).allMatch(node -> isAdmitted(holder, nodes.port(node), true)));
    }

    private String create(String name) throws IOException {
        SharedSecret.createIfMissing(folder.resolve(name));
        return Files.readString(folder.resolve(name));
    }

    private String https(int node) {
        return "https://127.0.0.1:" + nodes.port(node);
    }

    private Connection connect(String... endpoints) {
        return Connection.open(List.of(endpoints), new Target("", ""), settings(file));
    }

    private static Config settings(Path secret) {
        return ConfigFactory.parseMap(Map.of(SharedSecret.SETTING, secret.toString(), RELOAD, RELOAD_AFTER))
                .withFallback(Timeouts.client());
    }

    private static SSLContext contextOf(Path secret) throws GeneralSecurityException {
        KeyFiles keys = KeyFiles.read(TlsSettings.of(settings(secret)).files());
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.keys().toArray(KeyManager[]::new), new TrustManager[] {keys.trust()}, null);
        return context;
    }

    private static SSLSocket open(SSLContext context, int port) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port);
        socket.setSoTimeout(CLOSE_MILLIS);
        socket.startHandshake();
        return socket;
    }

    /** The client reads its ticket for the next connection together with an answer. */
    private SSLSocket askAndReopen(SSLContext context, SSLSocket http) throws IOException {
        assertThat(status(http)).isEqualTo("HTTP/1.1 200");
        SSLSocket again = open(context, nodes.port(1));
        assertThat(status(again)).isEqualTo("HTTP/1.1 200");
        return again;
    }

    private static String status(SSLSocket http) throws IOException {
        http.getOutputStream()
                .write("GET /api/v1/status HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return new String(http.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    }

    private static boolean isAdmitted(SSLContext context, int port, boolean http) {
        try (SSLSocket socket = open(context, port)) {
            return http ? status(socket).equals("HTTP/1.1 200") : !isClosedByNode(socket);
        } catch (IOException refused) {
            return false;
        }
    }

    private static boolean isClosedByNode(SSLSocket socket) {
        try {
            socket.getInputStream().readAllBytes();
            return true;
        } catch (SocketTimeoutException stillOpen) {
            return false;
        } catch (IOException reset) {
            return true;
        }
    }
}
