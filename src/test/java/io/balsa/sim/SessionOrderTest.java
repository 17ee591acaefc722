package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.FormatLevel;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.server.Tuning;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The cluster applies the commands of a session in the order of their sequences, however they arrive. */
final class SessionOrderTest {
    private Cluster cluster;
    private long session;

    @BeforeEach
    void openSession() {
        ClusterEnvironment environment = ClusterEnvironment.of(1, Tuning.ORDINARY);
        cluster = Cluster.in(environment, List.of(S1, S2, S3), List.of()).boot();
        cluster.elect(S1).settle();
        cluster.until(() -> cluster.members().newest().formatLevel() == FormatLevel.NEWEST, "the newest formats");
        cluster.settle();
        session = cluster.openSession();
    }

    @Test
    void aCommandThatOvertakesAnotherIsSentBack() {
        assertBusy(submit(2, 1, "second"));
        assertStatus(submit(1, 1, "first"), Status.DONE);
        assertStatus(submit(2, 1, "second"), Status.DONE);

        assertThat(cluster.server(S1).machine().words()).containsExactly("first", "second");
    }

    @Test
    void aCommandThatWasGivenUpIsNotAppliedBehindALaterOne() {
        assertStatus(submit(2, 2, "second"), Status.DONE);
        assertStatus(submit(1, 1, "first"), Status.SETTLED);

        assertThat(cluster.server(S1).machine().words()).containsExactly("second");
    }

    @Test
    void aRenewalOvertakesButLetsNoOtherCommandFollow() {
        assertStatus(cluster.submitAs(session, 3, 2, MachineAddress.renewal(), Optional.of(true)), Status.DONE);

        assertStatus(submit(1, 1, "given up"), Status.SETTLED);
        assertBusy(submit(4, 2, "fourth"));
        assertStatus(submit(2, 2, "second"), Status.DONE);
        assertStatus(submit(4, 2, "fourth"), Status.DONE);
    }

    @Test
    void callersThatAcknowledgeNothingChooseTheirOwnOrder() {
        assertStatus(submit(5, 0, "fifth"), Status.DONE);
        assertStatus(submit(2, 0, "second"), Status.DONE);
    }

    /** A client of 1.3.0 repeats commands in any order, so it might never send the one that the others wait for. */
    @Test
    void aClientThatDoesNotAskForOrderIsNotSentBack() {
        assertStatus(cluster.submitAs(session, 2, 1, "second".getBytes(UTF_8), Optional.empty()), Status.DONE);
        assertStatus(cluster.submitAs(session, 1, 1, "first".getBytes(UTF_8), Optional.empty()), Status.DONE);
    }

    private ClientReply submit(long sequence, long firstUnacknowledged, String word) {
        return cluster.submitAs(session, sequence, firstUnacknowledged, word.getBytes(UTF_8), Optional.of(true));
    }

    private static void assertStatus(ClientReply reply, Status status) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        ClientReply.Submitted.class,
                        answer -> assertThat(answer.statuses()).containsExactly(status));
    }

    private static void assertBusy(ClientReply reply) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        ClientReply.Rejected.class,
                        answer -> assertThat(answer.reason()).isEqualTo(Reason.BUSY));
    }
}
