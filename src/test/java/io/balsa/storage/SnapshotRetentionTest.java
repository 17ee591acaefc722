package io.balsa.storage;

import static io.balsa.storage.SnapshotFolder.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A file of the store stays while anything needs it, and no longer. */
final class SnapshotRetentionTest {
    private final SnapshotFolder leader = new SnapshotFolder();
    private final SnapshotFolder follower = new SnapshotFolder();

    @BeforeEach
    void publish() throws IOException {
        leader.publish(10, 1, 2);
    }

    @Test
    void onlyTheNewestStaysAndADiscardedDraftLeavesNothing() throws IOException {
        leader.publish(20, 2, 3);
        leader.write(30, 3, 4);
        leader.store.discard();

        leader.checkOnly(20, 2, 3);
    }

    @Test
    void aSlowTransferOutlastsManySnapshotsAndThenLeavesNothing() throws IOException {
        IncomingSnapshot incoming = follower.store.receive(id(10));
        for (int i = 1; i <= 40; i++) {
            leader.send(incoming, 10, 10L * i);
            leader.publish(10 + i, 10 + i);
        }
        leader.send(incoming, 30, Long.MAX_VALUE);
        follower.store.accept(incoming, 1);
        follower.checkNewest(10, 1, 2);

        for (int i = 1; i <= 21; i++) {
            leader.store.expireTransfers();
        }
        leader.checkOnly(50, 50);
    }

    @Test
    void aBackupKeepsItsFilesUntilItIsClosed() throws IOException {
        IncomingSnapshot incoming = follower.store.receive(id(10));
        try (OpenSnapshot backup = leader.store.openNewest(10).orElseThrow()) {
            leader.publish(20, 3);
            while (backup.hasNext()) {
                incoming.add(incoming.length(), backup.next(64));
            }
        }
        follower.store.accept(incoming, 1);
        follower.checkNewest(10, 1, 2);

        leader.publish(30, 4);
        leader.checkOnly(30, 4);
    }

    @Test
    void aPurgeThatABackupHoldsUpCancelsNoTransfer() throws IOException {
        IncomingSnapshot incoming = follower.store.receive(id(10));
        leader.send(incoming, 10, 10);
        try (OpenSnapshot backup = leader.store.openNewest(10).orElseThrow()) {
            leader.publish(20, 3);

            assertThat(leader.store.keepOnly(id(20))).get().asString().contains("a backup");
            assertThat(leader.store.ids()).contains(id(10));
            assertThat(backup.hasNext()).isTrue();
        }
        assertThat(leader.store.keepOnly(id(20))).isEmpty();
        leader.checkOnly(20, 3);
    }

    @Test
    void aReceivedSnapshotStaysUntilTheApplierHasRestoredANewerOne() throws IOException {
        follower.receive(leader, 10, 100);
        leader.publish(20, 3);
        follower.receive(leader, 20, 100);

        assertThat(follower.store.filesOf(id(10))).allMatch(file -> follower.disk.exists(FilePool.nameOf(file)));
        follower.store.restored(id(10));
        follower.store.restored(id(20));
        follower.checkOnly(20, 3);
    }

    @Test
    void receivedSnapshotsOfAStateOnTheHeapStayUntilTheApplierHasPassedThem() throws IOException {
        for (long index : List.of(20L, 30L, 40L)) {
            leader.publish(index);
            follower.receive(leader, index, 100);
        }
        assertThat(follower.store.ids()).containsExactly(id(40), id(30), id(20));

        follower.store.restored(id(40));
        follower.publish(50);

        assertThat(follower.store.ids()).containsExactly(id(50), id(40));
    }

    @Test
    void aDraftKeepsItsFilesWhileAnotherSnapshotArrives() throws IOException {
        follower.write(30, 8, 9);
        follower.receive(leader, 10, 100);

        follower.store.publish(id(30), 2);

        follower.checkOnly(30, 8, 9);
    }

    @Test
    void aTransferThatTheLogHasOvertakenLeavesNothing() throws IOException {
        leader.send(follower.store.receive(id(10)), 100, 350);
        follower.restart();

        follower.publish(11, 7);

        follower.checkOnly(11, 7);
    }

    @Test
    void aSnapshotIsRefusedIfAFileIsGoneThatHadArrived() throws IOException {
        IncomingSnapshot incoming = follower.store.receive(id(10));
        leader.send(incoming, 100, Long.MAX_VALUE);
        follower.disk.remove(FilePool.nameOf(incoming.files().get(1)));

        assertThatThrownBy(() -> follower.store.accept(incoming, 1)).hasMessageContaining("is gone");
        assertThat(follower.store.ids()).isEmpty();
    }

    @Test
    void aServerThatIsBackOnTheHeapKeepsNoFile() throws IOException {
        leader.publish(20);

        leader.checkOnly(20);
    }

    @Test
    void noFileIsDeletedWhileTheListOfASnapshotIsDamaged() throws IOException {
        leader.disk.flip(SnapshotFile.name(id(10)), 20, 0);

        leader.store.discard();

        assertThat(leader.disk.list(FilePool.FOLDER)).hasSize(2);
    }
}
