package io.balsa.it.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.SmallDisk;
import io.balsa.it.fixture.Timing;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Another file takes all the room of a node's disk while the engine writes. In CI, {@code FaultyDiskTest} denies room
 * to the real engine, {@code StateOnDiskTest} to a leader, and {@code FullDiskIT} fills the disk of a process.
 */
@Tag("soak")
@Timing
final class StoreFullDiskIT {
    /** The only process. It never leads, so the others keep a majority while it waits for room. */
    private static final String FOLLOWER = "node-3";

    private final Map<String, SmallDisk> disks = new TreeMap<>();
    private DiskCluster cluster;
    private NodeProcesses nodes;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        cluster = new DiskCluster(folder);
        nodes = cluster.nodes();
        for (String id : nodes.ids()) {
            disks.put(id, SmallDisk.mount(folder.resolve(id), "64m"));
            cluster.place(id, disks.get(id).folder());
        }
        nodes.set(FOLLOWER, "raft.priority = 0");
        cluster.startWithProcesses(FOLLOWER);
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        for (SmallDisk disk : disks.values()) {
            disk.close();
        }
    }

    @Test
    void aNodeWaitsForRoomWhileItRunsAndWhenItStarts() throws Exception {
        for (int round = 0; round < Integer.getInteger("balsa.store.fills", 1); round++) {
            fillInCheckpoint(FOLLOWER);
            cluster.awaitWrites();
            disks.get(FOLLOWER).makeRoom();
            cluster.awaitSound();
            cluster.awaitSnapshot(FOLLOWER);
        }

        startsOnAFullDisk(FOLLOWER);
        refusesWritesWhileAllAreShortOfRoom();
        assertThat(nodes.output()).doesNotContain("damaged");
        cluster.verify();
    }

    /** Every node saves its vote at its start, and ends if it cannot. Room for that is too little for the engine. */
    private void startsOnAFullDisk(String id) throws Exception {
        nodes.kill(id);
        disks.get(id).fillCompletely();
        nodes.start(id);
        assertThat(nodes.awaitEnd(id)).as(nodes.output()).isEqualTo(8);
        assertThat(cluster.said(id, "No space left on device; free space in ")).isPresent();

        disks.get(id).fillExcept(8 << 10);
        nodes.start(id);
        cluster.awaitStatus(id, "has an alarm", StoreFullDiskIT::isFull);
        cluster.awaitWrites();
        disks.get(id).makeRoom();
        cluster.awaitSound();
    }

    /** These disks still have room for a vote, without which a node ends. */
    private void refusesWritesWhileAllAreShortOfRoom() throws Exception {
        cluster.expectOutage();
        for (SmallDisk disk : disks.values()) {
            disk.fillUpTo(4 << 20);
        }
        for (String id : nodes.ids()) {
            cluster.awaitStatus(id, "has an alarm", StoreFullDiskIT::isFull);
        }
        assertThat(nodes.verb("--timeout", "1s", "put", "refused", "1").code()).isNotZero();
        for (SmallDisk disk : disks.values()) {
            disk.makeRoom();
        }
        cluster.awaitSound();
    }

    /** The node stands still while its disk is filled, so it cannot see the end of the room coming. */
    private void fillInCheckpoint(String id) throws Exception {
        cluster.catchMoment("a snapshot of " + id, cluster.folder(id)::hasDraft);
        nodes.freeze(id);
        disks.get(id).fillCompletely();
        nodes.thaw(id);
        awaitAlarm(id);
    }

    /** Takes what the node frees meanwhile, too. */
    private void awaitAlarm(String id) throws Exception {
        cluster.await(id + " has an alarm", () -> {
            disks.get(id).fillCompletely();
            return nodes.status(id).filter(StoreFullDiskIT::isFull).isPresent();
        });
    }

    private static boolean isFull(Status status) {
        return status.alarms().stream().anyMatch(alarm -> alarm.name().equals(Alarm.STORE_FULL));
    }
}
