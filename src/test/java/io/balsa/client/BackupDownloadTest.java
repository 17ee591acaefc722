package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.it.fixture.Waiting;
import io.balsa.model.EntryId;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.Digests;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which leaders are no source for a backup. */
final class BackupDownloadTest {
    private final NodeAdmin nodes = new ConnectionNodeAdmin(null);

    @Test
    void aSuspendedReplicaIsNoSourceButAPoisonedOneIs() {
        assertThatThrownBy(() ->
                        new BackupDownload(nodes, leaderWith(Alarm.REPLICA_SUSPENDED), "a1", Timers.OF_PROCESS, false))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("differs");
        assertThat(new BackupDownload(nodes, leaderWith(Alarm.POISON_COMMAND), "a1", Timers.OF_PROCESS, false)
                        .isComplete())
                .isFalse();
    }

    @Test
    void aLeaderThatTakesNoSnapshotIsASourceOnlyOfABackupWithDeletedData() {
        NodeAdmin older = (NodeAdmin) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {NodeAdmin.class},
                (proxy, method, arguments) -> CompletableFuture.completedFuture(
                        new AdminReply.BackupPiece(1, new byte[] {1}, false, Optional.empty())));
        AdminReply.Status leader = leaderWith(Alarm.POISON_COMMAND);

        assertThat(new BackupDownload(older, leader, "a1", Timers.OF_PROCESS, false).next())
                .failsWithin(Waiting.LIMIT)
                .withThrowableThat()
                .withMessageContainingAll("upgrade it", "--with-deleted-data");
        assertThat(new BackupDownload(older, leader, "a1", Timers.OF_PROCESS, true).next())
                .succeedsWithin(Waiting.LIMIT)
                .isEqualTo(new byte[] {1});
    }

    private static AdminReply.Status leaderWith(String alarm) {
        List<Alarm> alarms = List.of(new Alarm(alarm, true, "", ""));
        return leader(Optional.of(new AdminReply.Replica(
                0,
                0,
                0,
                0,
                Digests.NONE,
                0,
                0,
                false,
                alarms,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty())));
    }

    private static AdminReply.Status leader(Optional<AdminReply.Replica> replica) {
        EntryId end = new EntryId(1, 1);
        Optional<String> self = Optional.of("n1");
        return new AdminReply.Status(
                1,
                "demo",
                "main",
                "n1",
                "Leader",
                1,
                self,
                self,
                true,
                end,
                end,
                1,
                1,
                1,
                0,
                "ok",
                List.of(),
                Optional.empty(),
                replica);
    }
}
