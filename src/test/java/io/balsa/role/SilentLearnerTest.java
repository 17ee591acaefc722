package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N4;
import static io.balsa.role.ServerHarness.N5;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest.ChangeMembers;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest.Submit;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.Members;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.MembersChanged.Refusal;
import io.balsa.protocol.reply.ClientReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The promotion of a learner that has caught up and then falls silent. A node that has just started may pause while its
 * state is compared; here the change waits for a second learner instead.
 */
final class SilentLearnerTest {
    private static final String FOURTH = "pekko://raft@127.0.0.1:7004/user/raft";
    private static final String FIFTH = "pekko://raft@127.0.0.1:7005/user/raft";
    private static final Members BOTH =
            new Members(Map.of(), List.of("n4", "n5"), List.of(), List.of(), List.of(), false);

    /** The index of the entry that adds the learners. */
    private static final long ADDED = 3;

    private final ServerHarness server = new ServerHarness(3);
    private final TestProbe<AdminReply> operator = server.kit().createTestProbe();
    private long requests;

    @BeforeEach
    void addLearners() {
        server.lead();
        follow(N2, ADDED - 1);
        ask(Members.adding(Map.of("n4", FOURTH, "n5", FIFTH)));
        follow(N2, ADDED);
        assertThat(refusal()).isEmpty();
        server.tell(Hellos.from(voiceOf(N4), FOURTH));
        server.tell(Hellos.from(voiceOf(N5), FIFTH));
        server.announceReplica(N4, Hellos.REPLICA);
        server.announceReplica(N5, Hellos.REPLICA);
        follow(N4, ADDED);
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void thePromotionOutlastsAPause() {
        ask(BOTH);

        silenceFourth(800);
        catchFifthUp();
        assertThat(lastIndex()).as("a silent learner gets no vote").isEqualTo(ADDED);
        follow(N4, ADDED);

        operator.expectNoMessage();
        assertThat(lastIndex()).as("the joint configuration").isEqualTo(ADDED + 1);
    }

    @Test
    void theLearnerMustFetchWhatItHasMissedInThePause() {
        ask(BOTH);
        TestProbe<ClientReply> replies = server.kit().createTestProbe();
        Client client = new Client(replies.ref(), replies.ref());
        server.tell(new Submit(
                new Target("test", "main"),
                1,
                client,
                0,
                0,
                0,
                new byte[][] {{1}},
                Optional.empty(),
                Optional.empty()));
        silenceFourth(800);
        follow(N5, ADDED);
        follow(N5, ADDED + 1);

        follow(N4, ADDED);
        assertThat(lastIndex()).as("the command, which the learner lacks").isEqualTo(ADDED + 1);

        follow(N4, ADDED + 1);
        assertThat(lastIndex()).as("the joint configuration").isEqualTo(ADDED + 2);
    }

    @Test
    void aLongSilenceEndsItAtTheTimeout() {
        ask(BOTH);
        silenceFourth(800);
        catchFifthUp();

        silenceFourth(1500);

        assertThat(refusal()).contains(Refusal.NOT_CAUGHT_UP);
        assertThat(lastIndex()).isEqualTo(ADDED);
    }

    @Test
    void aLearnerThatIsAlreadySilentIsRefusedAtOnce() {
        silenceFourth(800);

        ask(Members.promoting("n4"));

        assertThat(refusal()).contains(Refusal.NOT_CAUGHT_UP);
    }

    /** The first round has taken too long, and the second does not. */
    private void catchFifthUp() {
        follow(N5, ADDED);
        follow(N5, ADDED);
    }

    private void silenceFourth(int millis) {
        server.silence(N4);
        for (int passed = 0; passed < millis; passed += 100) {
            server.pass(100);
            follow(N2, ADDED);
        }
    }

    private void ask(Members change) {
        server.tell(new ChangeMembers(new Target("test", "main"), ++requests, operator.ref(), change));
        server.status();
    }

    private Optional<Refusal> refusal() {
        return operator.expectMessageClass(MembersChanged.class).refusal();
    }

    private long lastIndex() {
        return server.status().last().index();
    }

    private void follow(NodeId follower, long match) {
        server.awaitDurable();
        long term = server.term();
        EntryId last = new EntryId(match, term);
        server.tell(new AppendEntries.Response(voiceOf(follower), term, 0, true, last, match, EntryId.NONE));
        server.status();
    }
}
