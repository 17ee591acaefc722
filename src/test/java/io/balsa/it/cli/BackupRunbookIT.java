package io.balsa.it.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.InProcessClient;
import io.balsa.client.Connection;
import io.balsa.client.LogGapException;
import io.balsa.client.LogSubscription;
import io.balsa.client.RefusedException;
import io.balsa.coordination.Coordination;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the runbooks for backup, restore and the loss of a majority, with the commands of {@code backup.md}. */
@Tag("light")
final class BackupRunbookIT {
    private static final String KEYS = "/api/v1/kv";
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /**
     * The same file is restored twice, because each restore must begin a generation of its own. The last has all nodes,
     * because a client gives up only when each node that it knows has answered for another cluster.
     */
    private static final List<Restore> RESTORES =
            List.of(new Restore("shop.backup", 1), new Restore("shop.backup", 1), new Restore("download.tmp", 3));

    private record Restore(String file, int nodes) {}

    @TempDir
    private Path folder;

    private Nodes nodes;
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicBoolean writing = new AtomicBoolean(true);

    @BeforeEach
    void start() throws Exception {
        nodes = Nodes.started(folder.resolve("old"), 3, Map.of());
        nodes.awaitNewestFormats();
    }

    @AfterEach
    void stop() {
        writing.set(false);
        nodes.close();
    }

    @Test
    void backupsUnderLoadAreRestoredInNewGenerations() throws Exception {
        nodes.put(1, KEYS + "/large", "v".repeat(700_000));
        nodes.post(1, "/api/v1/snapshot", "");
        long saved = saveBothWaysUnderLoad();
        long fence = holdLock();
        Answer position = nodes.get(1, KEYS + "/count");

        try (Connection running = nodes.connect(ClientKind.ACTOR, 1)) {
            LogSubscription log = running.subscribe(1);
            Waiting.join(log.next(LIMIT));
            restoreEach(saved, fence, position);
            assertFails(log, RefusedException.class);
        }
    }

    private static void assertFails(LogSubscription log, Class<? extends Exception> failure) {
        assertThatThrownBy(() -> Waiting.await("the subscription fails", () -> Waiting.join(log.next(LIMIT)) == null))
                .hasStackTraceContaining(failure.getName());
    }

    private void restoreEach(long saved, long lostFence, Answer lostPosition) throws Exception {
        long fence = lostFence;
        Answer position = lostPosition;
        for (Restore restore : RESTORES) {
            restore(restore, "shop-" + fence);

            assertThat(Long.parseLong(
                            nodes.get(restore.nodes(), KEYS + "/count").text()))
                    .isGreaterThanOrEqualTo(saved);
            assertThat(nodes.get(restore.nodes(), KEYS + "/large").body()).hasSize(700_000);
            long before = fence;
            fence = holdLock();
            assertThat(fence).isGreaterThan(before).isLessThan(1L << 53);
            position = assertGapAfter(position);
        }
    }

    @Test
    void recoverBeginsAGenerationForClientsThatKeepRunning() throws Exception {
        try (Connection client = nodes.connect(ClientKind.ACTOR, 1, 2, 3);
                Coordination coordination = Coordination.of(client)) {
            Map<String, Optional<String>> seen = new ConcurrentHashMap<>();
            coordination.map("m").watchAll(change -> seen.put(change.key(), change.value()));
            LogSubscription log = client.subscribe(1);
            Waiting.join(log.next(LIMIT));
            nodes.crash(1);
            nodes.awaitLeader();
            coordination.map("m").put("lost", "v");
            long fence = coordination.lock("job").acquire(LIMIT).fence();
            Waiting.await("the watch has the write", () -> seen.containsKey("lost"));

            recoverFirstNode();

            assertThat(holdLock()).isGreaterThan(fence).isGreaterThan(1L << 50);
            Waiting.await("the watch learns of the loss", () -> seen.get("lost").isEmpty());
            assertFails(log, LogGapException.class);
        }
    }

    /** Returns the count that was acknowledged before both backups. A lock is held in both. */
    private long saveBothWaysUnderLoad() throws Exception {
        FutureTask<Void> load = new FutureTask<>(() -> {
            while (writing.get()) {
                assertThat(nodes.put(3, KEYS + "/count", Long.toString(acknowledged.get() + 1))
                                .status())
                        .isLessThan(300);
                acknowledged.incrementAndGet();
            }
            return null;
        });
        new Thread(load, "load").start();
        holdLock("held");
        Waiting.await("writes go on", () -> acknowledged.get() > 20);
        long saved = acknowledged.get();
        run(fromPage("save shop.backup\n"), "--endpoints", nodes.endpoint(1));
        Answer download = nodes.get(2, "/api/v1/backup");
        assertThat(download.status()).isEqualTo(200);
        Files.write(folder.resolve("download.tmp"), download.body());
        run(fromPage("inspect download.tmp"));
        Waiting.await("writes that the backups lack", () -> acknowledged.get() > saved + 40);
        writing.set(false);
        load.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        return saved;
    }

    private void restore(Restore restore, String cluster) throws Exception {
        nodes.close();
        String data = folder.resolve(cluster).toString();
        int[] members = IntStream.rangeClosed(1, restore.nodes()).toArray();
        String peers = IntStream.of(members)
                .mapToObj(node -> "node-" + node + "=" + nodes.endpoint(node))
                .collect(Collectors.joining(","));
        for (int node : members) {
            run(fromPage("restore shop.backup")
                    .replace("shop.backup", restore.file())
                    .replace("shop-2", cluster)
                    .replace("--data restored --node node-1", "--data " + data + " --node node-" + node)
                    .replaceFirst("--peers \\S+", "--peers " + peers));
        }
        nodes.set("raft.cluster-id", cluster);
        nodes.set("raft.data-dir", data);
        nodes.start(members);
        nodes.awaitReady(members);
        assertThat(nodes.get(1, "/api/v1/locks/held").json().get("fence").asLong())
                .as("the lock of the backup")
                .isZero();
    }

    private void recoverFirstNode() throws Exception {
        nodes.close();
        Path conf = Files.writeString(
                folder.resolve("node-1.conf"),
                "raft { cluster-id = http, node-id = node-1, peers.node-1 = \"" + nodes.address(1) + "\" }");
        run(
                "recover --i-accept-data-loss",
                "--config",
                conf.toString(),
                "--data",
                folder.resolve("old/node-1/main").toString());
        nodes.start(1);
        nodes.awaitReady(1);
    }

    /** Lets the log grow past a position of an earlier generation, and returns one of the present generation. */
    private Answer assertGapAfter(Answer position) throws Exception {
        long index = Long.parseLong(position.header("Raft-Index"));
        long generation = Long.parseLong(position.header("Raft-Generation"));
        Waiting.await("the log has passed the position", () -> {
            nodes.put(1, KEYS + "/other", "v");
            return Long.parseLong(nodes.get(1, KEYS + "/other").header("Raft-Index")) > index;
        });

        assertThat(nodes.get(1, KEYS + "?after=" + index + "&generation=" + generation)
                        .status())
                .isEqualTo(410);
        Answer now = nodes.get(1, KEYS + "/count?wait=5m&after=" + index + "&generation=" + generation);
        String present = now.header("Raft-Generation");
        assertThat(nodes.get(1, KEYS + "?after=" + index + "&generation=" + present)
                        .status())
                .isEqualTo(200);
        try (Connection client = nodes.connect(ClientKind.ACTOR, 1)) {
            assertThat(client.subscribe(index + 1).inGeneration(generation).next(LIMIT))
                    .failsWithin(LIMIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(LogGapException.class);
            assertThat(Waiting.join(client.subscribe(index + 1)
                            .inGeneration(Long.parseLong(present))
                            .next(LIMIT)))
                    .isNotEmpty();
        }
        return now;
    }

    private long holdLock() throws Exception {
        return holdLock("job");
    }

    private long holdLock(String name) throws Exception {
        String session = nodes.post(1, "/api/v1/sessions?ttl=10m", "")
                .json()
                .get("session")
                .asText();
        return nodes.put(1, "/api/v1/locks/" + name, "", "Idempotency-Key", session + ":1")
                .json()
                .get("fence")
                .asLong();
    }

    /** Returns the arguments of the page's line for {@code client.sh backup} that begins so. */
    private static String fromPage(String beginning) throws IOException {
        String page = Files.readString(Path.of("src/site/markdown/backup.md")).replace("\\\n", "");
        int start = page.indexOf("backup " + beginning);
        assertThat(start).as(beginning).isPositive();
        return page.substring(start, page.indexOf('\n', start));
    }

    private void run(String line, String... more) {
        List<String> words = new ArrayList<>();
        Arrays.stream(line.split(" +", -1))
                .map(word ->
                        word.matches(".*\\.(backup|tmp)") ? folder.resolve(word).toString() : word)
                .forEach(words::add);
        words.addAll(List.of(more));
        InProcessClient.Ended ended = InProcessClient.run(Shell.HOME, words.toArray(String[]::new));
        assertThat(ended.code()).as(ended.err()).isZero();
    }
}
