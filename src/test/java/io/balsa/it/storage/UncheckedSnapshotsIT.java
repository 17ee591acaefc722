package io.balsa.it.storage;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BackupDownload;
import io.balsa.client.Timers;
import io.balsa.machine.StateMachine;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.testkit.TestCluster;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A state machine that has left its snapshot empty lives on its log, until its user asks for something else. */
@Tag("light")
final class UncheckedSnapshotsIT {
    @Test
    void neitherTheDeadlineNorABackupReplacesTheLog() {
        try (TestCluster cluster = started(false)) {
            cluster.await("the alarm is raised", () -> !status(cluster).alarms().isEmpty());
            assertThat(status(cluster).alarms().getFirst().toString())
                    .contains("purge-overdue", Sum.class.getName(), "raft.snapshot.restores-whole-state = on");

            assertThatThrownBy(() -> backup(cluster))
                    .hasMessageContainingAll("cannot check", "restores-whole-state", "--with-deleted-data");

            cluster.nodes().getFirst().crash();
            cluster.nodes().getFirst().restart();
            assertThat(join(cluster.client().read(new byte[1])).reply()).containsExactly(7);
            assertThat(status(cluster).snapshotIndex()).isZero();

            join(cluster.client().admin().purge(Duration.ofMinutes(1)));
            assertThat(status(cluster).snapshotIndex()).isPositive();
        }
    }

    @Test
    void onceTheUserVouchesBothDo() {
        try (TestCluster cluster = started(true)) {
            cluster.await("the log is purged", () -> status(cluster).firstIndex() > 1);
            join(cluster.client().submit(new byte[] {1}));

            assertThat(backup(cluster)).isPositive();
        }
    }

    private static TestCluster started(boolean vouches) {
        TestCluster cluster = TestCluster.of(Sum::new)
                .nodes(1)
                .setting("raft.purge-within", "100 ms")
                .setting("raft.snapshot.restores-whole-state", vouches)
                .start();
        join(cluster.client().submit(new byte[] {7}));
        return cluster;
    }

    /** Returns the size of a backup of the live data. */
    private static int backup(TestCluster cluster) {
        String address = cluster.nodes().getFirst().address();
        BackupDownload download = new BackupDownload(
                cluster.client().admin().nodes(), status(cluster), address, Timers.OF_PROCESS, false);
        int bytes = 0;
        while (!download.isComplete()) {
            bytes += join(download.next()).length;
        }
        return bytes;
    }

    private static Status status(TestCluster cluster) {
        return join(cluster.client()
                .admin()
                .nodes()
                .status(cluster.nodes().getFirst().address()));
    }

    private static final class Sum implements StateMachine {
        private byte sum;

        @Override
        public byte[] apply(long index, byte[] command) {
            sum += command[0];
            return new byte[0];
        }

        @Override
        public byte[] query(byte[] query) {
            return new byte[] {sum};
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }
}
