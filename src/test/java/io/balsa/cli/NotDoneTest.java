package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome;
import io.balsa.protocol.reply.AdminReply.MembersChanged.Refusal;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An admin verb exits with a code for "not done" only if no part of its work was or will be done. */
final class NotDoneTest {
    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess client = new ClientProcess(cluster);

    @ParameterizedTest
    @CsvSource({
        "member replace n2 n4 127.0.0.1:7054, NOT_CAUGHT_UP, 4",
        "member replace n2 n4 127.0.0.1:7054, NO_QUORUM, 4",
        "member replace n2, NOT_CAUGHT_UP, 4",
        "member replace n2, NO_QUORUM, 4",
        "member replace n2, UNDER_WAY, 3",
        "member promote n2, NOT_CAUGHT_UP, 7",
        "member add n4 127.0.0.1:7054, TAKEN, 7"
    })
    void aChangeInSeveralStepsMayBeGivenUpAfterTheFirst(String verb, Refusal refusal, int code) {
        cluster.refuseChanges(refusal);

        assertThat(run(verb).code()).isEqualTo(code);
    }

    @ParameterizedTest
    @ValueSource(strings = {"member remove n2", "leader transfer n2"})
    void aRefusalOfTheQuestionForTheResultIsNoRefusalOfTheChange(String verb) {
        cluster.failAfterChange(new RefusedException(Outcome.Refusal.FOREIGN, "another cluster answers"));

        assertThat(run(verb).code()).isEqualTo(4);
    }

    @Test
    void aTransferThatAnotherMemberHasWonHasDeposedTheLeader() {
        cluster.winner = Optional.of("n1");

        Result result = run("leader transfer n2");

        assertThat(result.code()).isEqualTo(4);
        assertThat(result.err()).contains("n1 leads instead of n2");
    }

    @Test
    void aSnapshotWithoutAnAnswerMayStillBeTaken() {
        cluster.delayChanges();

        assertThat(run("snapshot trigger").code()).isEqualTo(4);
    }

    @Test
    void sessionsThatAreClosedInPartAreNamed() {
        cluster.unclosable = 7;

        Result result = run("session close 5 6 7");

        assertThat(result.code()).isEqualTo(4);
        assertThat(result.err()).startsWith("error: only the sessions [5, 6] are certainly closed: no leader");
        assertThat(run("session close 7 8").code()).isEqualTo(3);
    }

    /** The leader knows whether n7 was a member, and whether n2 has this address. */
    @Test
    void aReplacementThatWasMadeIsLeftToTheLeader() {
        assertThat(run("member replace n7 n2 127.0.0.1:7052").code()).isZero();
        assertThat(cluster.changes()).singleElement().asString().contains("promote=[]", "remove=[n7]");

        assertThat(run("member replace n7 n4 127.0.0.1:7054").err()).startsWith("error: n7 is not a member");
        assertThat(cluster.changes()).hasSize(1);
    }

    private Result run(String verb) {
        return client.run(verb.split(" "));
    }
}
