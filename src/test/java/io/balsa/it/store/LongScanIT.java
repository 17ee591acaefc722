package io.balsa.it.store;

import static io.balsa.it.fixture.KeyValueClient.bytes;
import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.Waiting;
import io.balsa.machine.DiskMachine;
import io.balsa.protocol.Target;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Queries of a machine on RocksDB that scan until the test lets them end. */
final class LongScanIT {
    private static final int KEYS = 100;
    private static final byte[] COUNT = new byte[0];

    /** Longer than a client waits before it repeats a request, and than a node passes one on for HTTP. */
    private static final Duration SCAN = Duration.ofSeconds(6);

    private final Queue<String> begun = new ConcurrentLinkedQueue<>();
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicBoolean mayEnd = new AtomicBoolean();

    /** Each command adds a key, and each query counts the keys. A query with a name does so again and again. */
    private final class Counting extends DiskMachine {
        @Override
        protected byte[] apply(Origin origin, byte[] command, Store store) {
            store.put(bytes("k" + origin.index()), command);
            return COUNT;
        }

        @Override
        protected byte[] query(byte[] query, StoreView view) {
            if (query.length > 0) {
                scan(new String(query, StandardCharsets.UTF_8), view);
            }
            return ByteBuffer.allocate(Long.BYTES)
                    .putLong(view.withPrefix(bytes("k")).count())
                    .array();
        }

        private void scan(String name, StoreView view) {
            running.incrementAndGet();
            begun.add(name);
            try {
                while (!mayEnd.get() && view.withPrefix(bytes("k")).count() >= KEYS) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                }
            } finally {
                running.decrementAndGet();
            }
        }
    }

    @AfterEach
    void endScans() {
        mayEnd.set(true);
    }

    @Test
    void scansRunOnceAndDelayNeitherWritesNorReadsNorALock() throws Exception {
        try (TestCluster cluster = ClientKind.servedBy(builder())
                        .setting("raft.client.timeout", "5 s")
                        .start();
                Connection actor = open(cluster, ClientKind.ACTOR);
                Connection http = open(cluster, ClientKind.HTTP);
                Coordination coordination = Coordination.of(actor, SCAN.minusSeconds(1));
                Held lock = coordination.lock("short").acquire(Waiting.LIMIT)) {
            fill(actor, cluster);
            List<CompletableFuture<Applied>> scans = List.of(
                    scan(actor, "actor", Consistency.LINEARIZABLE),
                    scan(actor, "stale", Consistency.STALE),
                    scan(http, "http", Consistency.LINEARIZABLE));

            long end = System.nanoTime() + SCAN.toNanos();
            for (long keys = KEYS + 1; System.nanoTime() < end; keys++) {
                Connection client = keys % 2 == 0 ? actor : http;
                join(inTime(client.submit(COUNT)));
                assertThat(countOf(join(inTime(client.read(COUNT, Consistency.LINEARIZABLE)))))
                        .isEqualTo(keys);
                TimeUnit.MILLISECONDS.sleep(50);
            }

            assertThat(lock.isHeld()).isTrue();
            mayEnd.set(true);
            assertThat(scans).allSatisfy(scan -> assertThat(countOf(join(scan))).isEqualTo(KEYS));
            assertThat(begun).containsExactly("actor", "stale", "http");
        }
    }

    @Test
    void closingANodeEndsItsScan() throws Exception {
        try (TestCluster cluster = builder().nodes(1).start()) {
            fill(cluster.client(), cluster);
            Raft raft = cluster.leader().raft();
            CompletableFuture<Applied> scan = scan(raft.connection(), "embedded", Consistency.LINEARIZABLE);

            join(CompletableFuture.runAsync(raft::close));

            Waiting.await("the end of the scan", () -> running.get() == 0 && scan.isDone());
            assertThat(scan).isCompletedExceptionally();
        }
    }

    private TestCluster.Builder builder() {
        return TestCluster.of(Counting::new).setting("raft.store.memory", "16 MiB");
    }

    /** A scan ends when its client gives up, so these clients wait for much longer than {@link #SCAN}. */
    private static Connection open(TestCluster cluster, ClientKind kind) {
        return Connection.open(
                cluster.nodes().stream().map(kind::endpoint).toList(),
                new Target("", ""),
                ConfigFactory.parseString("raft.client.timeout = 1 m").withFallback(cluster.config()));
    }

    /** A snapshot moves the keys from the heap into the engine. */
    private static void fill(Connection client, TestCluster cluster) {
        for (int i = 0; i < KEYS; i++) {
            join(client.submit(new byte[100]));
        }
        cluster.awaitApplied();
        for (TestNode node : cluster.nodes()) {
            join(client.admin().snapshot(node.id()));
        }
    }

    private CompletableFuture<Applied> scan(Connection client, String name, Consistency consistency) throws Exception {
        CompletableFuture<Applied> answer =
                client.read(bytes(name), consistency).toCompletableFuture();
        Waiting.await("the scan " + name, () -> begun.contains(name));
        return answer;
    }

    /** Gives a short request no more than the default timeout. */
    private static CompletableFuture<Applied> inTime(CompletionStage<Applied> request) {
        return request.toCompletableFuture().orTimeout(5, TimeUnit.SECONDS);
    }

    private static long countOf(Applied answer) {
        return ByteBuffer.wrap(answer.reply()).getLong();
    }
}
