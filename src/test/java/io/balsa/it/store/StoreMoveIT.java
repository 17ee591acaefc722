package io.balsa.it.store;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.balsa.Consistency;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.coordination.SharedMap;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Timing;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster under load moves its key-value store to disk and back, by restarting one node after the other.
 *
 * <p>In CI, {@code StoreSeedsTest} moves the store under faults, {@code ReleasedDataOnDiskTest} moves it into RocksDB
 * and back, and {@code KvOnDiskTest} refuses a heap that is too small.
 */
@Tag("soak")
@Timing
final class StoreMoveIT {
    /** More than the quota of the heap. */
    private static final int BULK = 100;

    /** The exit code for a data folder that a node refuses. */
    private static final int REFUSED = 7;

    private final Map<String, String> watched = new ConcurrentHashMap<>();
    private DiskCluster cluster;
    private NodeProcesses nodes;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        // A leader on the heap keeps only retain-size of its log, which must outlast the restart of a follower.
        cluster = new DiskCluster(
                folder,
                DiskCluster.FEW_SNAPSHOTS,
                "store.key-values = heap",
                "quota = 4 MiB",
                "snapshot.retain-size = 32 MiB");
        nodes = cluster.nodes();
        cluster.startInJvm();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void keysSessionsWatchesAndLocksSurviveTheWayToDiskAndBack() throws Exception {
        try (Coordination observer = Coordination.of(cluster.load().client())) {
            observer.map("m")
                    .watchAll(change -> watched.compute(
                            change.key(), (key, old) -> change.value().orElse(null)));
            try (Coordination holder = Coordination.of(cluster.load().client())) {
                Held lock = holder.lock("l").acquire(Waiting.LIMIT);
                SharedMap map = holder.map("m");
                map.put("expiring", "1", Duration.ofDays(1));
                map.putWhileAlive("since-heap", "2");
                moveAllTo("disk");
                map.putWhileAlive("since-disk", "3");
                refusesToMoveBackWithTooMuch(cluster.inJvm().awaitLeader());
                moveAllTo("heap");
                map.put("back", "4");

                awaitWatched(observer, Map.of("expiring", "1", "since-heap", "2", "since-disk", "3", "back", "4"));
                assertThat(lock.isHeld()).isTrue();
                assertThat(observer.lock("l").tryAcquire()).isEmpty();
            }
            awaitWatched(observer, Map.of("expiring", "1", "back", "4"));
            assertThat(observer.lock("l").tryAcquire()).isPresent();
        }
        cluster.verify();
    }

    private void awaitWatched(Coordination observer, Map<String, String> expected) throws Exception {
        cluster.await("the watch has seen " + expected, () -> watched.equals(expected));
        assertThat(observer.map("m").entries()).isEqualTo(expected);
    }

    private void moveAllTo(String place) throws Exception {
        for (String id : nodes.ids()) {
            cluster.keepOn(id, place);
            cluster.inJvm().stop(id);
            cluster.inJvm().start(id);
            cluster.awaitSound();
            cluster.await(id + " has only snapshots on the " + place, () -> {
                cluster.takeSnapshot(id);
                return cluster.folder(id).pool().isEmpty() == place.equals("heap");
            });
        }
    }

    /** This start is that of a process, which has an exit code and last words. */
    private void refusesToMoveBackWithTooMuch(String id) throws Exception {
        cluster.addBulk(BULK);
        cluster.awaitSound();
        cluster.takeSnapshot(id);
        cluster.inJvm().stop(id);
        cluster.keepOn(id, "heap");
        nodes.start(id);

        assertThat(nodes.awaitEnd(id)).as(nodes.output()).isEqualTo(REFUSED);
        assertThat(nodes.said(id))
                .last()
                .asString()
                .contains("raft.quota of 4", "set raft.store.key-values = disk", "nothing is lost");
        cluster.awaitWrites();
        cluster.keepOn(id, "disk");
        try (LogLines said = new LogLines(Level.INFO)) {
            cluster.inJvm().start(id);
            cluster.awaitSound();
            assertThat(said.all()).anyMatch(line -> line.contains(id + " recovered"));
            assertThat(said.all()).noneMatch(line -> line.contains("damaged"));
        }
        removeBulk(cluster.load().client());
    }

    /** A node restores its newest snapshot, so the way back is free when each has one without the bulk. */
    private void removeBulk(Connection client) throws Exception {
        Map<String, ByteBuffer> bulk = CheckedLoad.scan(client, "bulk/", Consistency.LINEARIZABLE);
        assertThat(bulk)
                .hasSize(BULK)
                .allSatisfy((key, value) -> assertThat(value.array()).isEqualTo(Slot.value(key, 1, value.limit())));
        bulk.keySet().stream()
                .map(key -> client.submit(new KvCommand.Delete(KeyValueClient.bytes(key)).encode()))
                .toList()
                .forEach(Waiting::join);
        cluster.awaitSound();
        nodes.ids().forEach(cluster::takeSnapshot);
    }
}
