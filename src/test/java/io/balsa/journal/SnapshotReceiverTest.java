package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.LogLines;
import io.balsa.model.Bytes;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Local;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.SnapshotFolder;
import io.balsa.storage.SnapshotStore;
import java.io.IOException;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The receiver of a snapshot with files. Its list has 75 bytes with their length, and each of its two files 200. */
final class SnapshotReceiverTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final EntryId LAST = new EntryId(20, 1);
    private static final Sender LEADER = new Sender("demo", "main", NodeId.of("a"), NodeId.of("b"), 1, 0);

    private final SnapshotFolder leader = new SnapshotFolder();
    private final SimDisk disk = new SimDisk();
    private final SnapshotFolder follower = new SnapshotFolder(disk);
    private final TestProbe<Local> raft = KIT.createTestProbe();
    private final ActorRef<SnapshotReceiver.Take> receiver =
            KIT.spawn(SnapshotReceiver.create(follower.store, raft.ref(), 2));

    @BeforeEach
    void sendOneFileAndAHalf() throws IOException {
        leader.publish(20, 1, 2);
        for (long offset : new long[] {0, 75, 175, 275}) {
            assertThat(send(1, offset, data -> {}).taken()).isTrue();
        }
    }

    @AfterAll
    static void shutDown() {
        KIT.shutdownTestKit();
    }

    @Test
    void aNewTermGoesOnWhereTheOldOneHasEnded() throws IOException {
        assertThat(send(2, 0, data -> {}).offset()).isEqualTo(275);
        assertThat(send(2, 75, data -> {}).taken())
                .as("sent before the leader knew")
                .isTrue();
        assertThat(send(2, 275, data -> {}).offset()).isEqualTo(375);
        assertThat(send(1, 375, data -> {}).taken()).as("of the old term").isFalse();

        finish(2, 375);
    }

    @Test
    void aFileThatArrivesDamagedIsAskedForAgain() throws IOException {
        Local.ChunkTaken refused = send(1, 375, data -> data[0]++);

        assertThat(refused.taken()).isFalse();
        assertThat(refused.offset()).isEqualTo(275);
        finish(1, 275);
    }

    /** The leader sends the chunk again with each heartbeat. */
    @Test
    void aFullDiskIsReportedOnceForASnapshot() throws IOException {
        disk.full(true);
        try (LogLines lines = new LogLines(SnapshotReceiver.class)) {
            for (int i = 0; i < 3; i++) {
                assertThat(send(1, 375, data -> {}).taken()).isFalse();
            }
            assertThat(lines.all()).singleElement().asString().contains("no room", "free space");
        }

        disk.full(false);
        finish(1, send(1, 375, data -> {}).offset());
    }

    private void finish(long term, long from) throws IOException {
        Local.ChunkTaken answer = send(term, from, data -> {});
        while (answer.whole().isEmpty()) {
            assertThat(answer.taken()).isTrue();
            answer = send(term, answer.offset(), data -> {});
        }
        follower.checkNewest(20, 1, 2);
    }

    private Local.ChunkTaken send(long term, long offset, Consumer<byte[]> change) {
        SnapshotStore.Chunk chunk = leader.store.chunk(LAST, offset, 100).orElseThrow();
        byte[] data = chunk.bytes();
        change.accept(data);
        receiver.tell(new SnapshotReceiver.Take(
                new InstallSnapshot.Request(LEADER, term, LAST, offset, data, Bytes.crc32c(data), chunk.isLast())));
        return raft.expectMessageClass(Local.ChunkTaken.class);
    }
}
