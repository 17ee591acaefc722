package io.balsa.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.Raft;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.LogSubscription;
import io.balsa.client.Shards;
import io.balsa.client.UnavailableException;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.LogEntry;
import io.balsa.model.ShardSet;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.storage.FolderRefusedException;
import io.balsa.tls.CertificateAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four real nodes in this JVM with TLS and four shards, so that each node lacks one. */
@Tag("light")
final class ShardsIT {
    private static final ShardSet SET = new ShardSet("accounts", 4, 3);
    private static final List<String> KEYS =
            IntStream.range(0, 20).mapToObj(n -> "tenant-" + n).toList();

    private final List<String> addresses =
            Ports.free(4).stream().map(port -> "127.0.0.1:" + port).toList();
    private final List<Raft> nodes = new ArrayList<>();
    private final CompletableFuture<Void> blocked = new CompletableFuture<>();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();

    @TempDir
    private Path folder;

    @BeforeEach
    void startWithCertificates() throws IOException {
        CertificateAuthority authority = new CertificateAuthority("test");
        authority.trust(folder.resolve("trust.p12"));
        CertificateAuthority.password(folder.resolve("password"));
        IntStream.range(0, addresses.size())
                .forEach(n -> authority.issue(folder.resolve(n + ".p12"), "urn:balsa:node:n" + n));
        startAll();
    }

    private void startAll() {
        IntStream.range(0, addresses.size()).forEach(n -> nodes.add(start(n, SET)));
    }

    @AfterEach
    void stopAll() {
        unblocked.complete(null);
        nodes.forEach(Raft::close);
        nodes.clear();
    }

    private Config config(int node) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "cluster-id",
                "test",
                "node-id",
                "n" + node,
                "data-dir",
                folder.toString(),
                "warmup",
                false,
                "client.timeout",
                "60 s"));
        IntStream.range(0, addresses.size()).forEach(n -> settings.put("peers.n" + n, addresses.get(n)));
        settings.put("tls.enabled", true);
        settings.put("tls.key-store", folder.resolve(node + ".p12").toString());
        settings.put("tls.trust-store", folder.resolve("trust.p12").toString());
        settings.put("tls.password-file", folder.resolve("password").toString());
        return ConfigFactory.parseMap(settings).atKey("raft");
    }

    private Raft start(int node, ShardSet set) {
        Config declared = ConfigFactory.parseMap(Map.of("raft.shards.accounts.count", set.count()));
        return Raft.start(
                declared.withFallback(config(node)),
                new KeyValueMachine(),
                Map.of(set.name(), () -> NamedMachines.of(new KeyValueMachine()).with("hanging", new Hanging())));
    }

    private static Shards open(BalsaClient client) {
        return Waiting.join(client.connection().shards(SET.name()));
    }

    private static long put(BalsaClient shard, String key, byte[] value) {
        return Waiting.join(shard.submit(new KvCommand.Put(key.getBytes(UTF_8), value).encode()))
                .index();
    }

    private static KvReply get(BalsaClient shard, String key) throws MalformedException {
        byte[] query = new KvQuery.Get(key.getBytes(UTF_8)).encode();
        return KvReply.decode(
                Waiting.join(shard.read(query, Consistency.LINEARIZABLE)).reply());
    }

    @Test
    void eachKeyIsInOneShardForAllClientsAndOutlastsARestart() throws Exception {
        Shards inside = open(nodes.get(0));
        KEYS.forEach(key -> put(inside.of(key), key, key.getBytes(UTF_8)));
        stopAll();
        assertThatThrownBy(() -> get(inside.of("any"), "any")).hasCauseInstanceOf(UnavailableException.class);
        assertThatThrownBy(() -> nodes.add(start(0, new ShardSet("accounts", 5, 3))))
                .rootCause()
                .isInstanceOf(FolderRefusedException.class)
                .hasMessageContaining("count = 4");
        startAll();

        try (Connection remote = Connection.open(config(0))) {
            Shards shards = open(remote);
            for (String key : KEYS) {
                assertThat(get(shards.of(key), key).value()).asString(UTF_8).isEqualTo(key);
                assertThat(get(shards.all().get((SET.shardOf(key) + 1) % SET.count()), key)
                                .isOk())
                        .isFalse();
            }

            carriesMoreThanASmallFrame(shards.of("large"));
            open(nodes.get(0)).all().forEach(ShardsIT::servesAnyReplica);
            releasesTheSessionsOfShards(remote, shards.of("large"));
        }
    }

    /** The shutdown hook of a node does this. */
    private void releasesTheSessionsOfShards(Connection client, BalsaClient shard) throws Exception {
        Supplier<Integer> sessions = () -> addresses.stream()
                .mapToInt(address -> Waiting.join(shard.admin().nodes().status(address))
                        .replica()
                        .map(AdminReply.Replica::sessions)
                        .orElse(0))
                .max()
                .orElseThrow();
        int before = sessions.get();

        Waiting.join(client.runtime().releaseSessions());

        Waiting.await("the session has ended", () -> sessions.get() < before);
    }

    /** Stale reads and subscriptions prefer the node of the client, which may lack the shard. */
    private static void servesAnyReplica(BalsaClient shard) {
        assertThat(Waiting.join(shard.read(new KvQuery.Get(new byte[1]).encode(), Consistency.STALE))
                        .reply())
                .isNotEmpty();
        try (LogSubscription entries = shard.subscribe(1)) {
            assertThat(Waiting.join(entries.next(Waiting.LIMIT))).isNotEmpty();
        }
    }

    private static void carriesMoreThanASmallFrame(BalsaClient shard) throws MalformedException {
        long index = put(shard, "large", new byte[900_000]);

        assertThat(get(shard, "large").value()).hasSize(900_000);
        try (LogSubscription entries = shard.subscribe(index)) {
            assertThat(Waiting.join(entries.next(Waiting.LIMIT)))
                    .extracting(LogEntry::index)
                    .startsWith(index);
        }
    }

    @Test
    void aMachineThatHangsDelaysNoOtherGroup() {
        Shards shards = open(nodes.get(0));
        CompletionStage<Applied> hanging =
                shards.all().get(0).machine("hanging").submit(new byte[1]);
        Waiting.join(blocked);

        put(nodes.get(0), "main", new byte[1]);
        shards.all().subList(1, SET.count()).forEach(shard -> put(shard, "other", new byte[1]));

        assertThat(hanging.toCompletableFuture()).isNotDone();
    }

    @Test
    void aCallbackThatBlocksStopsNoOtherShardAndAnInterruptedCloseEndsAll() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        Connection remote = Connection.open(config(0));
        try {
            List<? extends BalsaClient> shards = open(remote).all();
            CompletableFuture<Void> entered = new CompletableFuture<>();
            CompletionStage<Void> callback = shards.get(0)
                    .machine("hanging")
                    .submit(new byte[1])
                    .thenRun(() -> {
                        entered.complete(null);
                        Waiting.join(released);
                    });
            unblocked.complete(null);
            Waiting.join(entered);

            assertThat(put(shards.get(1), "other", new byte[1])).isPositive();
            Thread.currentThread().interrupt();
            remote.close();

            assertThat(Thread.interrupted()).isTrue();
            assertThat(callback.toCompletableFuture()).isNotDone();

            assertThat(shards)
                    .allSatisfy(shard -> assertThatThrownBy(() -> get(shard, "other"))
                            .hasCauseInstanceOf(UnavailableException.class));
        } finally {
            released.complete(null);
            remote.close();
        }
    }

    /** Waits in each command until the test has ended. */
    private final class Hanging implements StateMachine {
        @Override
        public byte[] apply(long index, byte[] command) {
            blocked.complete(null);
            Waiting.join(unblocked);
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }
}
