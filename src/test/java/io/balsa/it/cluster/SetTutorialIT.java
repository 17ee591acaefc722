package io.balsa.it.cluster;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.cli.InProcessClient;
import io.balsa.client.Connection;
import io.balsa.example.WalletApp;
import io.balsa.example.Wallets;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.typed.TypedClient;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays shards.md: one node, then three, then five, and the loss of the first, all under load. */
@Tag("slow-2")
final class SetTutorialIT {
    private final List<Integer> ports = Ports.free(5);
    private final List<Raft> nodes = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        nodes.forEach(node -> node.internals().system().terminate());
        nodes.forEach(SetTutorialIT::kill);
    }

    @Test
    void noCommandOrEventIsLostOrDoubled() throws Exception {
        start(1);
        try (Connection cluster = Connection.open(List.of(address(1)), new Target("", ""), Timeouts.client());
                WalletApp app = new WalletApp(cluster)) {
            AtomicLong sent = new AtomicLong();
            AtomicBoolean ends = new AtomicBoolean();
            CompletableFuture<Void> load = CompletableFuture.runAsync(
                    () -> {
                        while (!ends.get()) {
                            app.deposit();
                            sent.incrementAndGet();
                        }
                    },
                    task -> new Thread(task).start());
            Waiting.await("the single node has its alarm", () -> alarms(cluster).contains("fewer than 3 replicas"));
            grow(cluster, 2, 3);
            Waiting.await("the alarm has ended", () -> !alarms(cluster).contains("fewer than 3 replicas"));
            grow(cluster, 4, 5);
            kill(nodes.get(0));
            long atKill = sent.get();
            Waiting.await("all wallets are served again", () -> sent.get() > atKill + 100 || load.isDone());
            ends.set(true);
            join(load);

            Waiting.await(
                    "all events are confirmed",
                    () -> join(TypedClient.ofSet(cluster, "wallets").readers()).kept() == 0);
            assertThat(app.counts()).isEqualTo("sent " + sent + ", stored " + sent + ", reported " + sent);
        }
    }

    private String alarms(Connection cluster) {
        return join(cluster.admin().nodes().status("pekko://raft@" + address(1) + "/user/raft"))
                .alarms()
                .toString();
    }

    private void grow(Connection cluster, int... numbers) {
        for (int number : numbers) {
            verb("member", "add", "node-" + number, address(number));
            start(number);
            verb("member", "promote", "node-" + number);
        }
        verb("shard", "balance");
        List<ShardStatus> shards =
                join(cluster.admin().administration().shards().list()).shards();
        assertThat(shards).allMatch(shard -> shard.replicas() == 3);
        assertThat(shards.stream().flatMap(shard -> shard.nodes().stream()).distinct())
                .hasSize(nodes.size());
    }

    private void verb(String... line) {
        InProcessClient.Ended ended = InProcessClient.run(
                Shell.HOME,
                Map.of("RAFT_ENDPOINTS", address(1), "RAFT_CLIENT_TIMEOUT", "60s"),
                new ByteArrayOutputStream(),
                line);
        assertThat(ended.code()).as(ended.err()).isZero();
    }

    private void start(int number) {
        Map<String, Object> own = new HashMap<>(Timeouts.elections());
        own.putAll(Map.of(
                "raft.cluster-id",
                "shop",
                "raft.node-id",
                "node-" + number,
                "raft.join",
                number > 1,
                "raft.warmup",
                "off"));
        own.putAll(Map.of("raft.data-dir", folder.toString(), "raft.shards.wallets.count", 4));
        IntStream.of(1, number).forEach(peer -> own.put("raft.peers.node-" + peer, address(peer)));
        nodes.add(Raft.start(
                NodesInTestJvm.asGuest(ConfigFactory.parseMap(own)),
                new KeyValueMachine(),
                Map.of("wallets", Wallets::new)));
    }

    private String address(int number) {
        return "127.0.0.1:" + ports.get(number - 1);
    }

    private static void kill(Raft node) {
        node.internals().system().terminate();
        join(node.internals().system().getWhenTerminated());
        node.close();
    }
}
