package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.history.Operation;
import io.balsa.it.fixture.ContendingClient;
import io.balsa.it.fixture.ContendingClients;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.MalformedException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Twelve shards go from three processes to six and back while clients of both kinds contend in each. The first
 * round has no fault, and prints the longest pause of a shard. In each further round a node is killed within
 * both plans; {@code -Dbalsa.growth.rounds=N} runs N of these. Twelve shards overload two slow cores, and the
 * pause then shows only that; {@code -Dbalsa.growth.shards} takes another even number.
 *
 * <p>In CI, {@code ShardSeedsTest} moves shards under faults, and {@code ShardedNodesIT} drains a real node.
 */
@Tag("soak")
final class ShardGrowthIT {
    private static final int ROUNDS = Integer.getInteger("balsa.growth.rounds", 1);
    private static final int SHARDS = Integer.getInteger("balsa.growth.shards", 12);
    private static final String SET = "raft.shards.accounts.count = " + SHARDS;
    private static final Config PATIENT = ConfigFactory.parseString("raft.client.timeout = 60 s");
    private static final String BALLAST = "x".repeat(500_000);
    private static final int BALLAST_KEYS = 4;

    private final List<ContendingClients> contenders = new ArrayList<>();
    private final List<String> newcomers = new ArrayList<>();
    private NodeProcesses nodes;

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        contenders.forEach(ContendingClients::close);
        nodes.close();
    }

    @Test
    void nothingIsLostAndEachKeyIsLinearizable() throws Exception {
        nodes = new NodeProcesses(folder, SET.substring("raft.".length()));
        List<String> urls = new ArrayList<>();
        for (String id : nodes.ids()) {
            urls.add(nodes.serveHttp(id));
        }
        nodes.startAll();
        try (Connection actor = nodes.connect(PATIENT);
                Connection http = Connection.open(urls, NodeProcesses.TARGET, PATIENT)) {
            List<BalsaClient> shards = Waiting.join(actor.shards("accounts")).all();
            addThreeNodes();
            contend(shards, Waiting.join(http.shards("accounts")).all());
            long begin = System.nanoTime();
            growAndShrink(Optional.empty());
            long end = System.nanoTime();
            assertThat(nodes.ids()).allSatisfy(this::assertNothingSetAside);
            for (int round = 0; round < ROUNDS; round++) {
                growAndShrink(Optional.of(nodes.ids().get(round * 5 % 6)));
            }
            withNewcomers("member", "remove");
            newcomers.forEach(nodes::kill);
            judge(begin, end);
            assertThat(shards).allSatisfy(ShardGrowthIT::assertBallast);
        }
    }

    private void addThreeNodes() throws Exception {
        for (int i = 0; i < 3; i++) {
            String id = nodes.newcomer();
            nodes.configure(
                    id,
                    verb("-o", "text", "member", "add", id, nodes.endpoint(id)) + "\n" + SET + "\nraft.warmup = off\n");
            nodes.serveHttp(id);
            nodes.start(id);
            verb("member", "promote", id);
            newcomers.add(id);
        }
    }

    private void contend(List<BalsaClient> byActor, List<BalsaClient> byHttp) throws Exception {
        for (int shard = 0; shard < byActor.size(); shard++) {
            Connection actor = byActor.get(shard).connection();
            IntStream.range(0, BALLAST_KEYS).forEach(key -> new KeyValueClient(actor).put("ballast-" + key, BALLAST));
            contenders.add(
                    new ContendingClients(List.of(actor, byHttp.get(shard).connection()), 2, Duration.ofMillis(100)));
            contenders.get(shard).awaitEachIsAnswered();
        }
    }

    private static void assertBallast(BalsaClient shard) throws MalformedException {
        for (int key = 0; key < BALLAST_KEYS; key++) {
            assertThat(new KeyValueClient(shard.connection())
                            .get("ballast-" + key)
                            .map(BALLAST::equals))
                    .contains(true);
        }
    }

    private void growAndShrink(Optional<String> victim) throws Exception {
        verb("shard", "balance", "--no-wait", "--include=node-4", "--include=node-5", "--include=node-6");
        awaitFolders(victim, Collections.nCopies(6, SHARDS / 2));
        withNewcomers("shard", "drain", "--no-wait");
        awaitFolders(victim, List.of(SHARDS, SHARDS, SHARDS, 0, 0, 0));
    }

    private void awaitFolders(Optional<String> victim, List<Integer> wanted) throws Exception {
        if (victim.isPresent()) {
            List<Integer> before = shardFolders();
            nodes.await("a move has begun", () -> !shardFolders().equals(before) || before.equals(wanted));
            nodes.kill(victim.get());
            nodes.start(victim.get());
        }
        nodes.await("the nodes have " + wanted + " shards", () -> shardFolders().equals(wanted));
    }

    /** Does not count a folder that was set aside, as that of a killed leader may be. */
    private List<Integer> shardFolders() {
        return nodes.ids().stream()
                .map(id -> nodes.data(id)
                        .getParent()
                        .toFile()
                        .list((parent, name) -> name.matches("accounts-\\d+|.*deleting"))
                        .length)
                .toList();
    }

    private void assertNothingSetAside(String id) {
        assertThat(nodes.data(id).getParent()).isDirectoryNotContaining("glob:**.kept-*");
    }

    private void judge(long begin, long end) throws Exception {
        List<Duration> pauses = new ArrayList<>();
        for (ContendingClients clients : contenders) {
            clients.awaitEachIsAnswered();
            List<ContendingClient.Note> notes = clients.end();
            ContendingClients.judge(notes);
            Operation slowest = notes.stream()
                    .map(ContendingClient.Note::operation)
                    .filter(one -> one.invoked() > begin && one.invoked() < end)
                    .max(Comparator.comparing(ShardGrowthIT::took))
                    .orElseThrow();
            System.out.println(
                    "accounts-" + pauses.size() + ": " + took(slowest).toMillis() + " ms from "
                            + Instant.now().minusNanos(System.nanoTime() - slowest.invoked()));
            pauses.add(took(slowest));
        }
        Duration longest = Collections.max(pauses);
        System.out.println("the slowest request during the moves without a fault took " + longest.toMillis() + " ms");
        assertThat(longest).isLessThan(Duration.ofSeconds(20));
    }

    private static Duration took(Operation operation) {
        return Duration.ofNanos(operation.answered() - operation.invoked());
    }

    private void withNewcomers(String... line) {
        verb(Stream.concat(Stream.of(line), newcomers.stream()).toArray(String[]::new));
    }

    private String verb(String... line) {
        Shell.Result result = nodes.verb(
                Stream.concat(Stream.of("--timeout=60s"), Stream.of(line)).toArray(String[]::new));
        assertThat(result.code()).as(result.err()).isZero();
        return result.text();
    }
}
