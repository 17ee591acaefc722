package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.cli.ClientProcess.Result;
import io.balsa.config.NodeConfig;
import io.balsa.protocol.reply.AdminReply.MembersChanged.Refusal;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberVerbsTest {
    private static final String REF = "pekko://raft@127.0.0.1:7054/user/raft";

    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess clientProcess = new ClientProcess(cluster);

    @Test
    void anAddedMemberGetsACompleteConfigurationFile() {
        Result result = clientProcess.run("-o", "text", "member", "add", "n4", REF);

        assertThat(result.code()).isZero();
        assertThat(cluster.changes())
                .hasSize(1)
                .first()
                .asString()
                .startsWith("a1 ")
                .contains("add={n4=" + REF);
        String usable = result.text()
                .replace("\"a1\"", "\"" + REF.replace("7054", "7051") + "\"")
                .replace("\"a2\"", "\"" + REF.replace("7054", "7052") + "\"");
        NodeConfig config = NodeConfig.of(ConfigFactory.parseString(usable));
        assertThat(config.settings().membership().join()).isTrue();
        assertThat(config.settings().nodeId().name()).isEqualTo("n4");
        assertThat(config.settings().address()).isEqualTo(REF);
        assertThat(config.settings().clusterId()).isEqualTo("demo");
        assertThat(config.settings().first().members()).isEmpty();
    }

    @Test
    void theClusterGetsTheFullFormOfAnAddress() {
        clientProcess.run("member", "add", "n4", "127.0.0.1:7054");
        clientProcess.run("member", "replace", "n2", "n4", "127.0.0.1:7054");

        assertThat(cluster.changes()).hasSize(2).allMatch(change -> change.contains("add={n4=" + REF));
    }

    @Test
    void anInvalidAddressIsAUsageError() {
        assertThat(clientProcess.run("member", "add", "n4", "somewhere").code()).isEqualTo(2);
        assertThat(clientProcess.run("member", "add", "n4", "127.0.0.1").err())
                .contains("HOST:PORT or pekko://SYSTEM@HOST:PORT/user/raft");
        assertThat(clientProcess
                        .run("member", "add", "n4", "pekko://raft@0.0.0.0:1/user/raft")
                        .err())
                .contains("no host that peers can dial");
        assertThat(clientProcess.run("member", "replace", "n2", "n4").err())
                .startsWith("error: the address of n4 is missing\nhint: client.sh member replace n2 n4 HOST:PORT");
        assertThat(cluster.changes()).isEmpty();
    }

    @Test
    void aLeaderThatWaitsForANewVoterIsNotReportedAsDown() {
        cluster.delayChanges();

        Result result = clientProcess.run("member", "promote", "n4");

        assertThat(result.code()).isEqualTo(4);
        assertThat(result.err())
                .startsWith("error: the leader has not confirmed the change in time")
                .contains("\nhint: start n4 ", "--timeout 60s");
        assertThat(clientProcess.run("member", "remove", "n2").err())
                .contains("\nhint: client.sh member list shows whether it was");
    }

    @Test
    void aCommittedChangeIsNotReportedAsNotDone() {
        cluster.endAfterChange();

        Result result = clientProcess.run("member", "remove", "n2");

        assertThat(result.code()).isEqualTo(4);
        assertThat(result.err()).startsWith("error: the change is committed, but no member answers any more\n");
    }

    @Test
    void severalMembersArePromotedDemotedAndRemovedAtOnce() {
        clientProcess.run("member", "promote", "n1", "n2");
        clientProcess.run("member", "demote", "n2");
        clientProcess.run("member", "remove", "n2", "--force-without-quorum");
        assertThat(cluster.changes().get(0)).contains("promote=[n1, n2]", "withoutQuorum=false");
        assertThat(cluster.changes().get(1)).contains("demote=[n2]");
        assertThat(cluster.changes().get(2)).contains("remove=[n2]", "withoutQuorum=true");
    }

    @Test
    void aVoterIsReplacedByAVoterOrByItselfWithAnotherFolder() {
        assertThat(clientProcess.run("member", "replace", "n2", "n4", REF).code())
                .isZero();
        assertThat(cluster.changes().get(0)).contains("add={n4=" + REF, "promote=[n4]", "remove=[n2]");
        assertThat(clientProcess.run("member", "replace", "n2").text()).contains("join = on", "node-id = \"n2\"");
        assertThat(cluster.changes().get(1)).contains("renew=[n2]");
        assertThat(clientProcess.run("member", "replace", "n9").code()).isEqualTo(2);
    }

    @Test
    void theLeaderKeepsItsVoteBecauseOnlyItsShardsCanHaveLostTheirFolders() {
        assertThat(clientProcess.run("member", "replace", "n1").code()).isZero();

        assertThat(cluster.changes()).singleElement().asString().contains("renew=[]");
    }

    @Test
    void withDiscoveryOnlyScriptsGetAFileForAReplacedFolder() {
        cluster.discovery = Optional.of(true);

        assertThat(clientProcess.run("member", "replace", "n2").text())
                .isEqualTo("n2 votes with its new data folder\n");
        assertThat(clientProcess.run("-o", "text", "member", "replace", "n2").text())
                .contains("join = on", "node-id = \"n2\"");
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_LEADER, 4",
        "NOT_READY, 3",
        "UNDER_WAY, 3",
        "NO_ROOM, 3",
        "NOT_A_MEMBER, 4",
        "TAKEN, 7",
        "SENSELESS, 7",
        "NO_QUORUM, 7",
        "NOT_CAUGHT_UP, 7",
        "LEADERSHIP_LOST, 4"
    })
    void aRefusalHasAReasonAndAHint(Refusal refusal, int code) {
        cluster.refuseChanges(refusal);

        Result result = clientProcess.run("--timeout=100ms", "member", "remove", "n2");

        assertThat(result.code()).isEqualTo(code);
        assertThat(result.err()).matches("error: [^\n]+\nhint: [^\n]+\n");
    }

    @Test
    void aRefusalNamesTheNodesThatAreNoMembers() {
        cluster.refuseChanges(Refusal.NOT_A_MEMBER);

        assertThat(clientProcess.run("member", "promote", "n9").err())
                .startsWith("error: n9 is not a member\nhint: client.sh member list");
        assertThat(clientProcess.run("member", "remove", "n2", "n8", "n9").err())
                .startsWith("error: n8 and n9 are not members\n");
    }

    @Test
    void theLastVotersCannotBeRemovedAndAreNamed() {
        cluster.refuseChanges(Refusal.SENSELESS);

        assertThat(clientProcess.run("member", "remove", "n1", "n2").err())
                .startsWith("error: without n1 and n2 no member would have a vote")
                .contains("hint: leave one of them out, or give another member a vote first: client.sh member promote");
    }

    @Test
    void theListShowsWhichMembersVote() {
        assertThat(clientProcess.run("-o", "json", "member", "list").text()).contains("\"role\":\"voter\"");
    }
}
