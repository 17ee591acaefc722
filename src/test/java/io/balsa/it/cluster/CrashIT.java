package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.it.fixture.NodeLog;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients write unique values while processes are killed. Afterwards every acknowledged value must be in the logs of
 * all nodes, applied once, in the order of the acknowledgements. {@code -Dbalsa.crash.rounds=100} runs it long.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CrashIT {
    private static final int ROUNDS = Integer.getInteger("balsa.crash.rounds", 1);
    private static final int CLIENTS = 10;

    /** So many writes are acknowledged before each fault, and so many after it. */
    private static final int WRITES = 300;

    /** Long enough to fill the window of a follower: commands after that never leave the leader. */
    private static final int ALONE_MILLIS = 500;

    private NodeProcesses nodes;
    private final AtomicInteger answers = new AtomicInteger();

    /** Writes that were under way while no majority ran for longer than the timeout. Each may have been applied. */
    private final Set<String> unknown = ConcurrentHashMap.newKeySet();

    /**
     * The acknowledgements of each client in their order, for all tests, because the values of earlier tests must stay.
     */
    private final List<List<Acknowledgement>> acknowledged = new ArrayList<>();

    /** A value, and the index with which it was acknowledged. */
    private record Acknowledgement(String value, long index) {}

    private interface Fault {
        void strike() throws Exception;
    }

    @BeforeAll
    void configure(@TempDir Path folder) throws Exception {
        nodes = new NodeProcesses(folder, NodeProcesses.NO_VERIFICATION);
    }

    @BeforeEach
    void complete() throws Exception {
        List<String> missing = new ArrayList<>(nodes.ids());
        missing.removeAll(nodes.running());
        nodes.start(missing.toArray(String[]::new));
        nodes.awaitLeader();
        nodes.awaitEqualLogs();
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @Test
    void nothingAcknowledgedIsLostOrDoubledWhenAllNodesAreKilledAtOnce() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            write(() -> {
                nodes.killAll();
                nodes.startAll();
            });
        }
        verify();
    }

    /** In CI, {@code SeedsTest} crashes followers under load, and {@code FaultsIT} kills a real one. */
    @Test
    @Tag("soak")
    void theClusterGoesOnWhenAFollowerIsKilledUnderLoad() throws Exception {
        write(() -> nodes.kill(nodes.others(nodes.awaitLeader()).get(0)));
        complete();
        verify();
    }

    @Test
    @Tag("soak")
    void theClusterGoesOnWhenTheLeaderIsKilledUnderLoad() throws Exception {
        write(() -> nodes.kill(nodes.awaitLeader()));
        complete();
        verify();
    }

    @Test
    void aLeaderWhoseFollowersStandStillAcknowledgesNothingThatDiesWithIt() throws Exception {
        write(() -> {
            String leader = nodes.awaitLeader();
            for (String id : nodes.others(leader)) {
                nodes.freeze(id);
            }
            TimeUnit.MILLISECONDS.sleep(ALONE_MILLIS);
            nodes.kill(leader);
            for (String id : nodes.others(leader)) {
                nodes.thaw(id);
            }
        });
        complete();
        verify();
    }

    /** Writes before, during and after a fault. Fails unless the cluster takes writes again. */
    private void write(Fault fault) throws Exception {
        AtomicBoolean over = new AtomicBoolean();
        ExecutorService pool = Executors.newFixedThreadPool(CLIENTS);
        try (Connection connection = nodes.connect()) {
            List<Future<List<Acknowledgement>>> writers = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                String prefix = "v-" + (acknowledged.size() + client) + "-";
                writers.add(pool.submit(() -> writeUntil(over, connection, prefix)));
            }
            awaitWrites();
            fault.strike();
            awaitWrites();
            over.set(true);
            for (Future<List<Acknowledgement>> writer : writers) {
                acknowledged.add(writer.get(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS));
            }
        } finally {
            over.set(true);
            pool.shutdownNow();
        }
    }

    private void awaitWrites() throws Exception {
        int wanted = answers.get() + WRITES;
        nodes.await(WRITES + " more acknowledgements", () -> answers.get() >= wanted);
    }

    private List<Acknowledgement> writeUntil(AtomicBoolean over, Connection connection, String prefix) {
        List<Acknowledgement> told = new ArrayList<>();
        for (int number = 0; !over.get(); number++) {
            String value = prefix + number;
            byte[] command = new KvCommand.Increment(value.getBytes(StandardCharsets.UTF_8), 1).encode();
            try {
                Applied applied =
                        connection.submit(command).toCompletableFuture().join();
                told.add(new Acknowledgement(value, applied.index()));
                answers.incrementAndGet();
            } catch (CompletionException e) {
                noteIfUnknown(value, e.getCause());
            }
        }
        return told;
    }

    private void noteIfUnknown(String value, Throwable failure) {
        if (failure instanceof OutcomeUnknownException) {
            unknown.add(value);
        }
    }

    private void verify() throws Exception {
        nodes.awaitEqualLogs();
        Map<String, Long> counts = counts();
        assertThat(counts.values()).as("each applied once").allMatch(count -> count == 1);
        List<NodeLog> logs = logsOfOneLength();
        for (NodeLog log : logs) {
            assertThat(log.checksum())
                    .as("the bytes of all logs")
                    .isEqualTo(logs.get(0).checksum());
            acknowledged.forEach(client -> verify(client, log));
        }
        Set<String> told = acknowledged.stream()
                .flatMap(List::stream)
                .map(Acknowledgement::value)
                .collect(Collectors.toSet());
        assertThat(told).as("acknowledged, so applied").allMatch(counts::containsKey);
        assertThat(counts.keySet())
                .as("applied, so acknowledged or with an unknown outcome")
                .allMatch(value -> told.contains(value) || unknown.contains(value));
    }

    /** A leader appends entries of its own, after an election and to compare replicas, also while the logs are read. */
    private List<NodeLog> logsOfOneLength() throws Exception {
        List<NodeLog> logs = new ArrayList<>();
        nodes.await("logs of one length", () -> {
            logs.clear();
            nodes.ids().forEach(id -> logs.add(nodes.log(id)));
            return logs.stream().map(NodeLog::lastIndex).distinct().count() == 1;
        });
        return logs;
    }

    /** Fails unless all values that were acknowledged to one client are at their indexes, in the same order. */
    private static void verify(List<Acknowledgement> client, NodeLog log) {
        assertThat(client)
                .allSatisfy(told -> assertThat(log.indexOf(told.value())).isEqualTo(told.index()));
        assertThat(client.stream().map(Acknowledgement::index)).isSorted().doesNotHaveDuplicates();
    }

    private Map<String, Long> counts() throws MalformedException {
        Map<String, Long> counts = new HashMap<>();
        Optional<KvQuery.Scan> scan = Optional.of(KvQuery.Scan.of("v-".getBytes(StandardCharsets.UTF_8)));
        try (Connection connection = nodes.connect()) {
            while (scan.isPresent()) {
                KvQuery.Scan asked = scan.get();
                byte[] answer =
                        Waiting.served(() -> connection.read(asked.encode())).reply();
                KvReply.Page page = KvReply.decode(answer).page();
                page.pairs().forEach(pair -> counts.put(text(pair.key()), Long.valueOf(text(pair.value()))));
                scan = page.next().map(asked::after);
            }
        }
        return counts;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
