package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.protocol.reply.AdminReply.Transferred.Refusal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TransferVerbsTest {
    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess clientProcess = new ClientProcess(cluster);

    @Test
    void theNamedMemberBecomesLeader() {
        Result result = clientProcess.run("-o", "json", "leader", "transfer", "n2");

        assertThat(result.code()).isZero();
        assertThat(result.text()).contains("\"leader\"", "\"n2\"", "\"term\"", "2");
        assertThat(cluster.transferRequests()).containsExactly("a1 → n2");
    }

    @Test
    void withoutANameAnyMemberMayLead() {
        assertThat(clientProcess.run("leader", "transfer").code()).isZero();
        assertThat(cluster.transferRequests()).containsExactly("a1 → any");
    }

    @Test
    void goLeaderTakesTheFirstMemberThatIsNamed() {
        assertThat(clientProcess.run("--endpoints", "a:1,b:2", "goLeader").err())
                .contains("no member has the address", "a:1");
        assertThat(cluster.transferRequests()).isEmpty();

        assertThat(clientProcess.run("goLeader", "n2").code()).isZero();
        assertThat(cluster.transferRequests()).containsExactly("a1 → n2");
    }

    @Test
    void anUnknownMemberIsAUsageError() {
        Result result = clientProcess.run("leader", "transfer", "n9");

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err())
                .isEqualTo("error: n9 is not a member\nhint: client.sh member list shows the members\n");
        assertThat(cluster.transferRequests()).isEmpty();
    }

    @Test
    void withoutALeaderNoTransferIsRequested() {
        cluster.loseLeader();

        assertThat(clientProcess.run("leader", "transfer").code()).isEqualTo(3);
        assertThat(cluster.transferRequests()).isEmpty();
    }

    /** The answer was lost, the client repeated the request, and the leader had stepped down in between. */
    @Test
    void aRepeatedTransferThatComesTooLateShowsTheNewLeader() {
        cluster.stepDownWithoutAnswer();

        Result result = clientProcess.run("-o", "text", "leader", "transfer", "n2");

        assertThat(result.err()).isEmpty();
        assertThat(result.text().strip()).isEqualTo("n2");
    }

    @Test
    void aTransferWithoutANewLeaderFails() {
        cluster.refuseTransfers(Refusal.NOT_LEADER);

        Result result = clientProcess.run("--timeout", "200ms", "leader", "transfer", "n2");

        assertThat(result.code()).isEqualTo(4);
        assertThat(result.err()).startsWith("error: no member has taken over from n1 in time; one may still do so\n");
    }

    @Test
    void aTransferWithoutAnAnswerHasAnUnknownOutcome() {
        cluster.delayChanges();

        assertThat(clientProcess.run("leader", "transfer", "n2").code()).isEqualTo(4);
    }

    @Test
    void anAcceptedTransferIsNotReportedAsNotDone() {
        cluster.endAfterChange();

        assertThat(clientProcess.run("leader", "transfer", "n2").code()).isEqualTo(4);
    }

    @Test
    void theLeadersOwnReasonIsShown() {
        cluster.refuseTransfers(Refusal.IN_VAIN, "n2 is suspended");

        Result result = clientProcess.run("leader", "transfer", "n2");

        assertThat(result.code()).isEqualTo(7);
        assertThat(result.err()).startsWith("error: n2 is suspended\n");
    }

    @ParameterizedTest
    @CsvSource({"NOT_A_VOTER, 7", "NOBODY_ELSE, 7", "IN_VAIN, 4", "UNDER_WAY, 3"})
    void aRefusalHasAReasonAndAHint(Refusal refusal, int code) {
        cluster.refuseTransfers(refusal);

        Result result = clientProcess.run("leader", "transfer", "n2");

        assertThat(result.code()).isEqualTo(code);
        assertThat(result.err()).matches("error: [^\n]+\nhint: [^\n]+\n");
    }
}
