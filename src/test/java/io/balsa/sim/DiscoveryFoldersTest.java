package io.balsa.sim;

import static io.balsa.sim.NumberedServers.A_WHILE;
import static io.balsa.sim.NumberedServers.ids;
import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static io.balsa.sim.cluster.Cluster.S4;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.balsa.it.fixture.LogLines;
import io.balsa.model.NodeId;
import io.balsa.protocol.Members;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code raft.discovery} with data folders that have a past, and what a node logs when it needs an operator. */
@Tag("long")
final class DiscoveryFoldersTest {
    private final LogLines log = new LogLines(Level.WARN);

    @AfterEach
    void closeLog() {
        log.close();
    }

    @Test
    void restoredFoldersVoteAlthoughTheyAreSetToJoin() {
        NumberedServers servers = NumberedServers.unchecked(5);
        Backup backup = backupOfAnotherCluster();
        for (NodeId id : ids(1, 5)) {
            ClusterServer server = servers.cluster().server(id);
            ForcedConfiguration.restore(
                    backup, server.disk(), server.storageOptions(), SimEnvironment.configuration(ids(1, 5)));
        }

        servers.withJoin().start(ids(3, 5), 3, true).awaitVoters(ids(3, 5), ids(1, 5));

        assertThat(servers.inspect(S4).configuration().decisions().generation()).isPositive();
    }

    @Test
    void aRecoveredServerThatIsNoFounderLeads() {
        NumberedServers servers = NumberedServers.unchecked(4).start(ids(1, 4), 3, true);
        ClusterServer survivor =
                servers.awaitVoters(ids(1, 4)).cluster().crash(S1, S2, S3, S4).server(S4);
        ForcedConfiguration.recover(
                survivor.disk(), survivor.storageOptions(), SimEnvironment.configuration(List.of(S4)));

        servers.start(ids(4, 4), 3, true).awaitVoters(ids(4, 4));

        assertThat(servers.cluster().roleOf(S4)).isEqualTo("Leader");
    }

    @Test
    void foundersFromPeersKeepTheirVotesWhenTheyAreSetToJoin() {
        NumberedServers servers = ofPeers().start(ids(1, 3), 3, true).awaitVoters(ids(1, 3));
        long term = servers.cluster().term(S1);

        servers.withJoin().start(ids(1, 3), 3, true).awaitVoters(ids(1, 3));

        assertThat(servers.cluster().term(S1)).isGreaterThan(term);
    }

    /** Nothing on its disk tells S3 from a folder that has joined under the name of an earlier voter. */
    @Test
    void aFolderWithoutProofDoesNotVoteAndSaysWhatToDo() {
        NumberedServers servers = ofPeers();
        Cluster cluster = servers.cluster().crash(S1);

        servers.start(ids(2, 3), 2, true);
        cluster.runFor(A_WHILE);
        assertThat(List.of(cluster.roleOf(S2), cluster.roleOf(S3))).doesNotContain("Leader");
        expectOnce("S3 does not vote");

        servers.start(ids(3, 3), 3, true).awaitVoters(ids(2, 3), ids(1, 3));
    }

    @Test
    void aFounderThatFirstStartsInAClusterOfPeersStopsAsking() {
        NumberedServers servers = NumberedServers.unchecked(3);
        servers.cluster().restart(S1, S2);
        servers.awaitVoters(ids(1, 2), ids(1, 3)).start(ids(1, 3), 3, true).awaitVoters(ids(1, 3));

        ClusterServer late = servers.cluster().runFor(A_WHILE).server(S3);

        assertThat(new ReplicaFiles(late.disk()).isJoining()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRemovedServerWithItsOldFolderSaysWhatToDo(boolean stoppedFirst) {
        NumberedServers servers = NumberedServers.checked(1, 4).start(ids(1, 4), 3, true);
        Cluster cluster = servers.awaitVoters(ids(1, 4)).cluster().runFor(A_WHILE);
        assertThat(log.all()).noneMatch(line -> line.contains("is not a member") || line.contains("found no cluster"));
        if (stoppedFirst) {
            cluster.crash(S4);
        }
        cluster.members().change(Members.removing("S4"));

        servers.start(ids(4, 4), 3, true);
        cluster.runFor(A_WHILE.multipliedBy(2));

        expectOnce("S4 is not a member, and does not ask to join");
    }

    @Test
    void aServerThatHearsNoFounderSaysSo() {
        NumberedServers.checked(1, 4).start(ids(4, 4), 3, true).expectEmptyLogs(ids(4, 4));

        expectOnce("S4 has found no cluster to join");
    }

    @Test
    void aSingleFounderAmongSeveralMembersWarns() {
        ofPeers().start(ids(1, 1), 1, false).cluster().runFor(A_WHILE);

        expectOnce("S1 has raft.discovery.count = 1 in a cluster of several members");
    }

    private void expectOnce(String words) {
        assertThat(log.all()).filteredOn(line -> line.contains(words)).hasSize(1);
    }

    /** S1 to S3 have founded a cluster by {@code raft.peers}. */
    private static NumberedServers ofPeers() {
        NumberedServers servers = NumberedServers.unchecked(3);
        servers.cluster().boot();
        return servers.awaitVoters(ids(1, 3));
    }

    /** A restore needs a new cluster id, and all simulated clusters have the same. So it takes a step in between. */
    private static Backup backupOfAnotherCluster() {
        NumberedServers first = NumberedServers.unchecked(1).start(ids(1, 1), 1, false);
        SimDisk old =
                first.awaitVoters(ids(1, 1)).cluster().crash(S1).server(S1).disk();
        SimDisk between = new SimDisk();
        StorageOptions options = new StorageOptions("between", SimEnvironment.GROUP, S1, true, 4096, 0, () -> 1);
        ForcedConfiguration.restore(backupOf(old), between, options, SimEnvironment.configuration(ids(1, 1)));
        return backupOf(between);
    }

    private static Backup backupOf(SimDisk disk) {
        Backup backup = new Backup(new SimDisk(), "backup", "backup.tmp");
        try (FolderCheck source = FolderCheck.of(disk)) {
            backup.save(source);
        }
        return backup;
    }
}
