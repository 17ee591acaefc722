package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static io.balsa.sim.cluster.Cluster.S4;
import static io.balsa.sim.cluster.Cluster.S5;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.model.Configuration;
import io.balsa.model.History;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.released.Levels;
import io.balsa.sim.cluster.AdminClient;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.OldFolders;
import io.balsa.sim.cluster.ServerAssert;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.Tuning;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One test for each mistake of an operator that makes a second history, or would. No server may end by itself. */
@Tag("long")
final class TwoHistoriesTest {
    private static final Duration A_WHILE = Duration.ofSeconds(4);

    private final ClusterEnvironment environment = ClusterEnvironment.of(1, Tuning.ORDINARY);
    private Cluster cluster;

    @Test
    void emptyServersThatHaveHeardTheSurvivorFoundNothingAndAnswerNothing() {
        found().write("a");
        empty(S2, S3);
        cluster.silence(S2, S3).restart(S2, S3).runFor(A_WHILE);

        cluster.crash(S1, S2, S3).heal().restart(S2, S3).runFor(Duration.ofSeconds(12));

        for (NodeId id : List.of(S2, S3)) {
            cluster.expect(id).log().role("Follower");
            assertThat(cluster.awaitAnswer(cluster.query(id, Consistency.STALE)))
                    .isInstanceOf(ClientReply.Rejected.class);
            assertThat(alarms(id)).extracting(Alarm::name).containsExactly(Alarm.EMPTY_FOLDER);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSurvivorRefusesAClusterThatWasFoundedWhileItWasDown(boolean isUpgraded) {
        (isUpgraded ? upgradeOldFolders() : found()).write("a");
        cluster.crash(S1);
        empty(S2, S3);
        cluster.restart(S2, S3);
        write("x", "y", "z");
        cluster.runFor(Duration.ofSeconds(30));

        expectSurvivorKeeps("a");
        assertThat(alarms(S2)).extracting(Alarm::name).containsExactly(Alarm.OTHER_HISTORY);
        write("more");
    }

    @Test
    void aClusterThatWasFoundedJustBeforeTheSurvivorWasHeardHasNoLeaderWhileThatRuns() {
        found().write("a");
        cluster.crash(S1);
        empty(S2, S3);
        cluster.restart(S2, S3);
        write("x");

        cluster.restart(S1).runFor(Duration.ofMinutes(1));

        assertThat(leaders()).isEmpty();
        assertThat(alarms(S2).get(0).problem()).contains("its own cluster was bootstrapped just now");
        cluster.crash(S1).runFor(Duration.ofSeconds(30));
        write("y");
    }

    @Test
    void twoOfThreeFoundAClusterWithAnIdAndTheThirdTakesItLater() {
        cluster = Cluster.unchecked(environment, List.of(S1, S2, S3)).restart(S1, S2);
        write("a");
        History founded = history(S1);

        cluster.restart(S3).runFor(A_WHILE).expect(S3).committed("a");

        assertThat(founded.origin()).isEqualTo(History.Origin.FOUNDED);
        assertThat(founded.settled()).isTrue();
        assertThat(history(S3)).isEqualTo(founded);
    }

    @Test
    void anUpgradeGivesAllFoldersOneId() {
        upgradeOldFolders().write("a");

        assertThat(history(S1).binds()).isTrue();
        assertThat(List.of(history(S2), history(S3))).containsOnly(history(S1));
    }

    @Test
    void theRecoveredServerGoesOnAndThoseThatWereGivenUpElectNoLeader() {
        found().write("a");
        cluster.crash(S1, S2, S3);
        recover(S1);
        cluster.restart(S1);
        write("b");

        cluster.silence(S2, S3).restart(S2, S3).runFor(A_WHILE).heal().runFor(A_WHILE);
        write("c");
        cluster.crash(S1).runFor(Duration.ofMinutes(1));

        assertThat(leaders()).isEmpty();
        assertThat(alarms(S2))
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.problem())
                        .contains("it refuses S1", "(recovered)", "recover has given up its own history"));
        cluster.restart(S1).runFor(A_WHILE).expect(S1).leads().committed("a", "b", "c");
    }

    @Test
    void aLeaderThatWasElectedJustBeforeItHeardOfTheRecoveryStepsDown() {
        found().write("a");
        cluster.crash(S1, S2, S3);
        recover(S1);
        cluster.restart(S2, S3);
        write("late");

        cluster.restart(S1).runFor(A_WHILE);

        assertThat(leaders()).containsExactly(S1);
        assertThat(wordsOnDisk(S2)).containsExactly("a", "late");
    }

    @Test
    void aRecoveryBesideALivingMajorityChangesNeither() {
        found().write("a");
        cluster.runFor(Duration.ofSeconds(30)).crash(S1);
        recover(S1);
        write("b");
        NodeId leader = leaders().get(0);

        cluster.restart(S1).runFor(A_WHILE);
        cluster.awaitAnswer(cluster.submitTo(leader, "c"));
        cluster.awaitAnswer(cluster.submitTo(S1, "x"));

        cluster.expect(leader).committed("a", "b", "c");
        cluster.expect(S1).committed("a", "x");
        assertThat(alarms(leader)).extracting(Alarm::name).containsExactly(Alarm.OTHER_HISTORY);
    }

    @Test
    void theAlarmEndsWhenTheOtherFolderIsEmptied() {
        aRecoveryBesideALivingMajorityChangesNeither();

        cluster.server(S1).loseDisk(members(S1, S2, S3));
        cluster.restart(S1).runFor(A_WHILE);

        assertThat(alarms(S2)).isEmpty();
        cluster.crash(S2).restart(S2);
        write("d");
    }

    /** The copies are of stopped servers, so both histories go on in the same term. */
    @Test
    void theSurvivorRefusesAMajorityThatLeadsItsTermAgain() {
        List<SimDisk> copies = copiesOfStoppedCluster();
        write("b");
        long term = cluster.term(S1);

        setBack(copies);
        write("x", "y");

        assertThat(cluster.term(S2)).isEqualTo(term);
        expectSurvivorKeeps("a", "b");
        assertThat(alarms(S1).get(0).problem()).contains("term " + term + " has had two leaders");
    }

    /** The copies are of running servers, and S1 has lost its commit index with a power cut. */
    @Test
    void theSurvivorRefusesALaterLeaderThatLacksWhatItHasCommitted() {
        found().write("a");
        List<SimDisk> copies = Stream.of(S2, S3)
                .map(id -> cluster.server(id).disk().syncedCopy())
                .toList();
        write("b", "c", "d", "e");

        setBack(copies);
        write("x");

        expectSurvivorKeeps("a", "b", "c", "d", "e");
        assertThat(alarms(S1).get(0).problem()).contains("its log has parted");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 40})
    void theSnapshotOfSuchALeaderReplacesNothing(int laterLeaders) {
        found().write("a");
        List<SimDisk> copies = Stream.of(S2, S3)
                .map(id -> cluster.server(id).disk().syncedCopy())
                .toList();
        write("b");

        setBack(copies);
        NodeId leader = write("x");
        for (int i = 0; i < laterLeaders; i++) {
            admin().transfer(cluster.server(leader), Optional.empty());
            cluster.runFor(Duration.ofMillis(500));
            leader = leaders().get(0);
        }
        long end = lastIndexOnDisk(S1);
        while (cluster.clusterState().inspect(leader).base().index() <= end) {
            cluster.awaitAnswer(cluster.submitTo(leader, "y".repeat(500)));
            admin().snapshot(cluster.server(leader));
        }

        expectSurvivorKeeps("a", "b");
    }

    @Test
    void serversThatWereRestoredFromDifferentBackupsRefuseEachOther() {
        found().write("a");
        Backup early = backup(S1);
        write("b");
        Backup late = backup(S1);
        empty(S1, S2, S3);
        restore(late, S1);
        restore(early, S2);
        restore(early, S3);

        cluster.restart(S2, S3);
        write("x");

        expectSurvivorKeeps("a", "b");
        cluster.expect(S2).committed("a", "x");
        assertThat(alarms(S1).get(0).problem()).contains("belongs to the history", "(restored)");
    }

    @Test
    void aServerThatWasGivenUpVotesForNoneThatHasNotHeardOfIt() {
        found().write("a");
        cluster.crash(S1, S2, S3);
        recover(S1);
        cluster.restart(S1, S2).runFor(A_WHILE);

        cluster.silence(S1, S3).restart(S3).runFor(A_WHILE);

        assertThat(leaders()).containsExactly(S1);
    }

    @Test
    void aServerThatWasRecoveredByMistakeIsForgottenWithItsRemoval() {
        foundFive().write("a");
        cluster.runFor(Duration.ofSeconds(30)).crash(S1);
        recover(S1);
        NodeId leader = write("b");
        cluster.restart(S1).runFor(A_WHILE).crash(S1);

        admin().change(cluster.server(leader), Members.removing("S1"));
        cluster.runFor(Duration.ofSeconds(30)).crash(leader);

        write("c");
    }

    @Test
    void theRecoveryOfAnEmptyFolderGivesNothingUp() {
        found().write("a");
        empty(S1);
        cluster.restart(S1).runFor(A_WHILE).crash(S1, S2, S3);
        recover(S1);

        cluster.boot().runFor(A_WHILE);

        assertThat(leaders()).containsAnyOf(S2, S3);
    }

    @Test
    void anEmptyServerThatHasHeardTheSurvivorFollowsNoOtherFounder() {
        foundFive().write("a");
        empty(S2, S3, S4, S5);
        cluster.restart(S2).runFor(A_WHILE);

        cluster.crash(S1).restart(S3, S4, S5);
        write("x");

        cluster.expect(S2).log();
    }

    @Test
    void aYoungClusterGoesOnBesideAMemberThatHasFoundedItsOwn() {
        found().write("a");
        empty(S1);
        cluster.server(S1).usePeers(members(S1));

        cluster.partition(S1).restart(S1).runFor(A_WHILE).heal();

        assertThat(write("b")).isIn(S2, S3);
    }

    private TwoHistoriesTest foundFive() {
        cluster = Cluster.unchecked(environment, List.of(S1, S2, S3, S4, S5)).boot();
        return this;
    }

    private TwoHistoriesTest found() {
        cluster = Cluster.unchecked(environment, List.of(S1, S2, S3)).boot();
        return this;
    }

    private TwoHistoriesTest upgradeOldFolders() {
        cluster = Cluster.unchecked(environment, List.of(S1, S2, S3));
        OldFolders.fill(cluster, Levels.FOURTH, environment.random());
        cluster.boot();
        return this;
    }

    /** Has the only leader commit these words, and lets all servers learn and save that. */
    private NodeId write(String... words) {
        cluster.runFor(A_WHILE);
        assertThat(leaders()).as("%s", cluster).hasSize(1);
        NodeId leader = leaders().get(0);
        for (String word : words) {
            assertThat(cluster.awaitAnswer(cluster.submitTo(leader, word))).isInstanceOf(ClientReply.Submitted.class);
        }
        cluster.runFor(Duration.ofSeconds(2));
        return leader;
    }

    private List<NodeId> leaders() {
        return cluster.ids().stream()
                .filter(id -> cluster.server(id).isUp() && cluster.roleOf(id).equals("Leader"))
                .toList();
    }

    private void empty(NodeId... ids) {
        Stream.of(ids).map(cluster::server).forEach(ClusterServer::emptyDisk);
    }

    private List<SimDisk> copiesOfStoppedCluster() {
        found().write("a");
        cluster.crash(S1, S2, S3);
        List<SimDisk> copies = Stream.of(S2, S3)
                .map(id -> cluster.server(id).disk().syncedCopy())
                .toList();
        cluster.boot();
        return copies;
    }

    private void setBack(List<SimDisk> copies) {
        cluster.crashPower(S1, S2, S3);
        cluster.server(S2).rollBackDisk(copies.get(0));
        cluster.server(S3).rollBackDisk(copies.get(1));
        cluster.restart(S2, S3);
    }

    private void recover(NodeId id) {
        ClusterServer server = cluster.server(id);
        ForcedConfiguration.recover(server.disk(), server.storageOptions(), members(id));
    }

    /** A restore needs a new cluster id, and all simulated clusters have the same. So it takes a step in between. */
    private Backup backup(NodeId id) {
        SimDisk between = new SimDisk();
        StorageOptions options = new StorageOptions("between", SimEnvironment.GROUP, id, true, 4096, 0, () -> 1);
        ForcedConfiguration.restore(backupOf(cluster.server(id).disk().syncedCopy()), between, options, members(id));
        return backupOf(between);
    }

    private static Backup backupOf(SimDisk disk) {
        Backup backup = new Backup(new SimDisk(), "backup", "backup.tmp");
        try (FolderCheck source = FolderCheck.of(disk)) {
            backup.save(source);
        }
        return backup;
    }

    private void restore(Backup backup, NodeId id) {
        ClusterServer server = cluster.server(id);
        ForcedConfiguration.restore(backup, server.disk(), server.storageOptions(), members(S1, S2, S3));
    }

    /** S1 starts beside the other history, twice. It follows no leader, and its log stays as it is. */
    private void expectSurvivorKeeps(String... words) {
        long end = lastIndexOnDisk(S1);
        for (int start = 0; start < 2; start++) {
            cluster.crash(S1).restart(S1).runFor(A_WHILE);

            assertThat(cluster.server(S1).view().leader()).isEmpty();
            assertThat(alarms(S1)).extracting(Alarm::name).containsExactly(Alarm.OTHER_HISTORY);
            assertThat(lastIndexOnDisk(S1)).isEqualTo(end);
            assertThat(wordsOnDisk(S1)).containsExactly(words);
        }
        cluster.expect(S1).committed(ServerAssert.nothing());
    }

    private List<String> wordsOnDisk(NodeId id) {
        List<String> words = new ArrayList<>();
        try (FolderCheck folder = folder(id)) {
            folder.forEach(1, Long.MAX_VALUE, entry -> {
                if (entry.payload() instanceof Payload.Command command) {
                    words.add(new String(command.command(), StandardCharsets.UTF_8));
                }
            });
        }
        return words;
    }

    private long lastIndexOnDisk(NodeId id) {
        try (FolderCheck folder = folder(id)) {
            return folder.last().index();
        }
    }

    private History history(NodeId id) {
        try (FolderCheck folder = folder(id)) {
            return folder.history();
        }
    }

    private FolderCheck folder(NodeId id) {
        return FolderCheck.of(cluster.server(id).disk().syncedCopy());
    }

    private List<Alarm> alarms(NodeId id) {
        long request = admin().status(cluster.server(id));
        cluster.until(() -> admin().answer(request).isPresent(), id + " tells its status");
        return ((AdminReply.Status) admin().answer(request).orElseThrow()).alarms();
    }

    private AdminClient admin() {
        return cluster.members().adminClient();
    }

    private static Configuration members(NodeId... ids) {
        return SimEnvironment.configuration(List.of(ids));
    }
}
