package io.balsa.sim;

import static io.balsa.sim.NumberedServers.A_WHILE;
import static io.balsa.sim.NumberedServers.ids;
import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static io.balsa.sim.cluster.Cluster.S4;
import static io.balsa.sim.cluster.Cluster.S5;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Discovery;
import io.balsa.model.AddressPattern;
import io.balsa.model.NodeId;
import io.balsa.protocol.Members;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RequestVote;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.network.NetworkConditions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of {@code raft.discovery}, one situation at a time (decisions 44 and 45). */
@Tag("long")
final class DiscoveryTest {

    @Test
    void theFirstStartWaitsForAllFoundersAndLaterOnesDoNot() {
        NumberedServers servers = NumberedServers.checked(1, 3).start(ids(1, 2), 3, false);
        servers.cluster().runFor(Duration.ofMinutes(1));
        servers.expectEmptyLogs(ids(1, 2));

        servers.start(ids(3, 3), 3, false).awaitVoters(ids(1, 3));
        assertThat(servers.inspect(S1).configuration().storageIds()).containsOnlyKeys(ids(1, 3));

        servers.cluster().crash(S1, S2, S3).restart(S2, S3).awaitLeader();
    }

    /** The first election needs the votes of all founders, so a second candidate would spoil it. */
    @Test
    void foundersThatAskAtOnceLeaveTheElectionToTheFirstName() {
        NumberedServers servers = NumberedServers.checked(1, 3).start(ids(1, 3), 3, false);
        Set<NodeId> asking = new TreeSet<>();
        Set<NodeId> candidates = new TreeSet<>();
        Cluster cluster = servers.cluster()
                .onEach(PreVote.Request.class, request -> asking.add(request.from()))
                .onEach(RequestVote.Request.class, request -> candidates.add(request.from()));
        cluster.environment()
                .network()
                .use(new NetworkConditions(0, 0, Duration.ofSeconds(1), Duration.ZERO, 0, Duration.ZERO));

        servers.awaitVoters(ids(1, 3));

        assertThat(asking).containsExactly(S1, S2, S3);
        assertThat(candidates).containsExactly(S1);
    }

    /** The greetings have shown all founders. Then one falls silent before it has voted. */
    @Test
    void aMajorityOfVotesFoundsNoCluster() {
        NumberedServers servers = NumberedServers.checked(1, 3).start(ids(1, 3), 3, false);
        List<NodeId> candidates = new ArrayList<>();
        servers.cluster()
                .onEach(PreVote.Request.class, request -> candidates.add(request.from()))
                .until(() -> !candidates.isEmpty(), "an election begins")
                .crash(candidates.get(0).equals(S3) ? S2 : S3);

        servers.expectEmptyLogs(List.of(S1, candidates.get(0)));
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "3, 5", "3, 7"})
    void newServersWithALargerCountWaitForTheOldOnesAndThenJoin(int before, int after) {
        NumberedServers servers = NumberedServers.checked(1, after).start(ids(1, before), before, false);
        servers.awaitVoters(ids(1, before)).cluster().submit("a");

        servers.split(ids(1, before));
        servers.start(ids(before + 1, after), after, true).expectEmptyLogs(ids(before + 1, after));
        servers.cluster().heal();
        servers.expectEmptyLogs(ids(before + 1, after));

        servers.start(ids(1, before), after, true).awaitVoters(ids(1, after));
        servers.cluster().settle().expect(NumberedServers.id(after)).committed("a");
    }

    /** S1 has voted, but neither the log nor the news of a commit has reached it. */
    @Test
    void aSmallerCountFoundsNoSecondCluster() {
        NumberedServers servers = NumberedServers.checked(1, 3).start(ids(1, 3), 3, false);
        servers.cluster().elect(S3).partition(S1).submit("a").reachesOnly(S2);

        servers.start(ids(1, 1), 1, false).expectEmptyLogs(ids(1, 1));

        servers.cluster().heal().settle().expect(S1).committed("a");
    }

    @Test
    void foundersWithDifferentCountsWaitUntilTheyAgree() {
        NumberedServers servers = NumberedServers.checked(1, 5);
        servers.start(ids(1, 2), 3, false).start(ids(3, 5), 5, false).expectEmptyLogs(ids(1, 5));

        servers.start(ids(1, 2), 5, false).awaitVoters(ids(1, 5));
    }

    @Test
    void aFounderMayLoseItsFolderWhileTheOthersWait() {
        NumberedServers servers = NumberedServers.unchecked(3).start(ids(1, 2), 3, false);
        servers.expectEmptyLogs(ids(1, 2));
        servers.empty(ids(2, 2));

        servers.start(ids(3, 3), 3, false).awaitVoters(ids(1, 3));
    }

    @Test
    void aFounderWithAnEmptyFolderHasNoVoteUntilAnOperatorReplacesIt() {
        NumberedServers servers = founded(3, true);
        Cluster cluster = servers.cluster().submit("a").settle();
        servers.empty(ids(3, 3));
        servers.expectEmptyLogs(ids(3, 3));

        cluster.crash(S1).runFor(A_WHILE);
        assertThat(cluster.roleOf(S2)).isNotEqualTo("Leader");
        cluster.restart(S1).awaitLeader();

        cluster.runFor(A_WHILE).members().change(Members.renewing("S3"));
        cluster.settle().crash(S1).awaitLeader();
        cluster.expect(S3).committed("a");
    }

    @Test
    void aMajorityOfFoundersWithEmptyFoldersFoundsNoCluster() {
        NumberedServers servers = founded(3, true);
        servers.split(ids(1, 2));
        servers.empty(ids(1, 2));
        servers.expectEmptyLogs(ids(1, 2));

        servers.cluster().heal();
        servers.expectEmptyLogs(ids(1, 2));
    }

    @Test
    void foundersThatAllHaveEmptyFoldersFoundNoClusterWhileTheyHearALaterMember() {
        NumberedServers servers = NumberedServers.unchecked(4).start(ids(1, 4), 3, true);
        servers.awaitVoters(ids(1, 4)).cluster().crash(S1, S2, S3).runFor(A_WHILE);

        servers.empty(ids(1, 3));
        servers.expectEmptyLogs(ids(1, 3));
    }

    @Test
    void thePermissionOfTheNewServerItselfCountsForNothing() {
        NumberedServers servers = founded(4, false).start(ids(4, 4), 3, true);

        servers.expectEmptyLogs(ids(4, 4));
        assertThat(servers.inspect(S1).configuration().isMember(S4)).isFalse();
    }

    @Test
    void aServerAtAnotherAddressIsNotAdded() {
        Discovery elsewhere = new Discovery(new AddressPattern("pekko://sim@S{n}.other:7000/user/raft"), 1, 3, true);
        NumberedServers servers = founded(4, true).start(ids(4, 4), elsewhere);

        servers.expectEmptyLogs(ids(4, 4));
    }

    @Test
    void aNewServerFindsALeaderThatIsNoFounder() {
        NumberedServers servers = founded(5, true).start(ids(5, 5), 3, true);
        Cluster cluster = servers.awaitVoters(List.of(S1, S2, S3, S5)).cluster();
        cluster.runFor(A_WHILE).members().transfer(S5);
        cluster.until(() -> cluster.roleOf(S5).equals("Leader"), "S5 leads");

        servers.start(ids(4, 4), 3, true).awaitVoters(ids(1, 5));
        assertThat(cluster.leader()).isEqualTo(S5);
    }

    @Test
    void aLearnerStillAsksAfterARestart() {
        NumberedServers servers = founded(4, true).start(ids(4, 4), 3, true);
        Cluster cluster = servers.cluster();
        cluster.until(() -> cluster.lastIndex(S4) > 0, "S4 has entries");
        cluster.partition(S4).runFor(A_WHILE).crash(S4).heal();
        assertThat(servers.inspect(S1).configuration().isLearner(S4)).isTrue();

        cluster.restart(S4);
        servers.awaitVoters(ids(1, 4));
    }

    @Test
    void whatAnOperatorHasChangedStaysSo() {
        NumberedServers servers = founded(5, true).start(ids(4, 5), 3, true);
        Cluster cluster = servers.awaitVoters(ids(1, 5)).cluster().runFor(A_WHILE);

        cluster.members().change(Members.demoting("S4")).change(Members.removing("S5"));
        servers.start(ids(4, 5), 3, true);
        cluster.runFor(A_WHILE);

        assertThat(servers.inspect(S1).configuration().voters()).containsExactly(S1, S2, S3);
        assertThat(servers.inspect(S1).configuration().members()).containsOnlyKeys(ids(1, 4));
    }

    @Test
    void noMemberLeavesBecauseItIsSilentOrTheCountIsSmaller() {
        NumberedServers servers = NumberedServers.checked(1, 5).start(ids(1, 5), 5, true);
        Cluster cluster = servers.awaitVoters(ids(1, 5)).cluster().crash(S5);

        servers.start(ids(1, 4), 3, true);
        cluster.crash(S1).runFor(Duration.ofSeconds(30)).awaitLeader();

        assertThat(servers.inspect(S2).configuration().voters()).containsExactlyElementsOf(ids(1, 5));
    }

    @Test
    void aClusterOfPeersGoesOnWithDiscovery() {
        NumberedServers servers = NumberedServers.unchecked(3);
        servers.cluster().boot();
        servers.awaitVoters(ids(1, 3)).start(ids(1, 3), 3, true).awaitVoters(ids(1, 3));

        assertThat(servers.inspect(S1).configuration().storageIds()).isEmpty();
    }

    /** S3 and S4 meet with empty logs and different counts. The log that S3 then gets does not have S4. */
    @Test
    void aServerThatOnceHadAnotherCountMayJoin() {
        NumberedServers servers = founded(5, false);
        Cluster cluster = servers.cluster().settle();
        servers.start(ids(3, 3), 4, true).empty(ids(3, 3));
        servers.start(ids(4, 4), 5, true).expectEmptyLogs(ids(3, 4));

        cluster.members().change(Members.renewing("S3"));
        cluster.runFor(A_WHILE).members().transfer(S3);

        servers.awaitVoters(ids(1, 4));
        assertThat(cluster.leader()).isEqualTo(S3);
    }

    /** The command line then prints no configuration file for a replaced folder. */
    @Test
    void theAnswerToAChangeSaysThatTheLeaderUsesDiscovery() {
        Cluster cluster = founded(3, true).cluster().settle();

        long request = cluster.members().ask(Members.promoting("S3"));

        assertThat(cluster.members().await(request).discovery()).contains(true);
    }

    /** S1 to S3 have founded a cluster. */
    private static NumberedServers founded(int all, boolean allowJoin) {
        return NumberedServers.checked(1, all).start(ids(1, 3), 3, allowJoin).awaitVoters(ids(1, 3));
    }
}
