package io.balsa.it.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Timing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower needs a snapshot with several tables, while clients write and the leader takes newer snapshots. In CI,
 * {@code SnapshotFilesTest} and {@code SnapshotRetentionTest} stand in, and {@code StoreSeedsTest} crashes both sides.
 */
@Tag("soak")
@Timing
final class StoreTransferIT {
    /** Tables of the bulk have about 4 MiB. All other files are smaller than this. */
    private static final long LARGE = 3 << 20;

    /** Values of 50 kB. */
    private static final int BULK = Integer.getInteger("balsa.store.bulk", 400);

    private static final String SENDER = "node-1";
    private static final String OTHER = "node-2";
    private static final String RECEIVER = "node-3";

    private DiskCluster cluster;
    private NodeProcesses nodes;
    private StoreFolder receiver;

    @TempDir
    private Path folder;

    /** The second name of a file that has arrived, which keeps its inode from being used again. */
    private record Arrived(Path inPool, Path link) {}

    /** The other node never leads, so the sender leads again after its restart. */
    @BeforeEach
    void start() throws Exception {
        cluster = new DiskCluster(folder, DiskCluster.FEW_SNAPSHOTS);
        nodes = cluster.nodes();
        nodes.set(OTHER, "raft.priority = 0");
        nodes.set(RECEIVER, "raft.priority = 0");
        receiver = cluster.folder(RECEIVER);
        cluster.startWithProcesses(SENDER, RECEIVER);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aTransferOutlastsNewerSnapshotsAndRestartsOfBothSides() throws Exception {
        nodes.kill(RECEIVER);
        cluster.addBulk(BULK);
        cluster.leaveBehind(RECEIVER);
        awaitCompactions();
        long before = receiver.snapshotIndex();

        nodes.start(RECEIVER);
        List<Arrived> first = freezeAfterAnotherTable(0);
        nodes.kill(RECEIVER);
        nodes.start(RECEIVER);
        List<Arrived> second = freezeAfterAnotherTable(first.size());
        cluster.expectOutage();
        nodes.kill(SENDER);
        nodes.thaw(RECEIVER);
        assertThat(receiver.snapshotIndex()).as("the transfer has not ended").isEqualTo(before);
        nodes.start(SENDER);
        Set<Long> taken = snapshotsOfSenderUntilInstalled(before);

        for (Arrived table : second) {
            assertThat(Files.isSameFile(table.inPool(), table.link()))
                    .as("%s was sent once", table)
                    .isTrue();
        }
        assertThat(second).containsAll(first);
        assertThat(taken).as("snapshots of the sender during the transfer").hasSizeGreaterThan(2);
        cluster.verify();
    }

    /** Tables that the sender's engine replaces would rightly be sent anew. */
    private void awaitCompactions() throws Exception {
        for (int i = 0; i < 10; i++) {
            cluster.awaitWrites();
            cluster.takeSnapshot(SENDER);
        }
    }

    /** Links keep the name of their first arrival, so a table that is sent again has another inode than its link. */
    private List<Arrived> freezeAfterAnotherTable(int known) throws Exception {
        cluster.catchMoment("table " + (known + 1) + " at the receiver", () -> tables().size() > known);
        nodes.freeze(RECEIVER);
        List<Arrived> arrived = new ArrayList<>();
        for (Path table : tables()) {
            arrived.add(new Arrived(table, linkOnce(table)));
        }
        return arrived;
    }

    private Path linkOnce(Path table) throws IOException {
        Path link = folder.resolve(table.getFileName());
        return Files.exists(link) ? link : Files.createLink(link, table);
    }

    private List<Path> tables() {
        return receiver.pool().stream()
                .filter(file -> !StoreFolder.isPart(file) && file.toFile().length() > LARGE)
                .toList();
    }

    /** Takes snapshots as fast as the sender can. */
    private Set<Long> snapshotsOfSenderUntilInstalled(long before) throws Exception {
        Set<Long> taken = new HashSet<>();
        cluster.awaitWrites();
        cluster.await("the end of the transfer", () -> {
            taken.add(cluster.takeSnapshot(SENDER));
            return receiver.snapshotIndex() > before;
        });
        return taken;
    }
}
