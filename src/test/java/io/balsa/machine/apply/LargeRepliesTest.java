package io.balsa.machine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.HostedMachine;
import io.balsa.machine.StateMachine;
import io.balsa.machine.query.AnswersInFlight;
import io.balsa.machine.session.CommandResult;
import io.balsa.machine.session.Sessions;
import io.balsa.model.EntryId;
import io.balsa.model.Payload;
import io.balsa.protocol.Client;
import io.balsa.protocol.FrameLimit;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.protocol.reply.WithheldReply;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The limits for replies that are gathered, and for answers that are on their way. */
final class LargeRepliesTest {
    private static final ActorTestKit KIT = ApplierHarness.kit();
    private static final int MIB = 1 << 20;
    private static final byte[] LARGE = new byte[MIB];

    private final AtomicLong clock = new AtomicLong();
    private final List<Long> receipts = new ArrayList<>();
    private final AnswersInFlight inFlight = new AnswersInFlight(
            new FrameLimit(4L * MIB), 8L * MIB, clock::get, any -> true, (client, number) -> receipts.add(number));
    private final PendingReplies replies = new PendingReplies(inFlight);
    private final TestProbe<ClientReply> probe = KIT.createTestProbe();
    private final Client client = new Client(probe.ref(), probe.ref());
    private long index = 100;

    private static final class Echo implements StateMachine {
        @Override
        public byte[] apply(long index, byte[] command) {
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void repliesThatNoSessionKeepsAreSentAsFarAsTheyFit() {
        apply(client, 1000, LARGE, false, false);
        replies.send();

        ClientReply.Submitted answer = probe.expectMessageClass(ClientReply.Submitted.class);
        assertThat(answer.statuses()).startsWith(Status.DONE, Status.DONE, Status.DONE, Status.SETTLED);
        assertThat(answer.indexes()[999]).isEqualTo(index);
        assertThat(WithheldReply.in(answer, 999).orElseThrow().toString()).contains("no room", MIB + " bytes");
    }

    /** A client that took its first attempt for not applied would repeat it in another session. */
    @Test
    void keptRepliesThatDoNotFitTogetherAreAskedForAgainAndThenOneByOne() {
        apply(client, 5, LARGE, true, false);
        apply(client, 5, LARGE, true, true);
        replies.send();

        expectRejection(Reason.LEADERSHIP_LOST);
        expectRejection(Reason.TOO_LARGE);
    }

    /** The client cannot tell this from a first attempt that has failed, so its outcome is unknown. */
    @Test
    void keptRepliesAreLostWhenLaterOnesCloseTheSessionBeforeTheRepetition() {
        Sessions sessions = new Sessions(HostedMachine.of(new Echo()));
        sessions.open(1, new Payload.OpenSession(0, 8, 100, Payload.OpenSession.UNLIMITED, 8L * MIB));

        submit(sessions, 1, 5);
        expectRejection(Reason.LEADERSHIP_LOST);
        submit(sessions, 6, 4);
        assertThat(probe.expectMessageClass(ClientReply.Submitted.class).statuses())
                .containsExactly(Status.DONE, Status.DONE, Status.DONE, Status.SESSION_EXPIRED);
        submit(sessions, 1, 5);

        assertThat(probe.expectMessageClass(ClientReply.Submitted.class).statuses())
                .containsOnly(Status.SESSION_EXPIRED);
    }

    @Test
    void theRepliesOfManyClientsAreLimitedTogetherAndATinyOneStillPasses() {
        IntStream.range(0, 100).forEach(i -> apply(anotherClient(), 1, LARGE, false, false));
        apply(client, 1, new byte[1000], false, false);
        apply(client, 1, new byte[100], false, false);
        replies.send();

        assertThat(receipts).hasSize(8);
        assertThat(probe.expectMessageClass(ClientReply.Submitted.class).statuses())
                .containsExactly(Status.SETTLED);
        assertThat(probe.expectMessageClass(ClientReply.Submitted.class).statuses())
                .containsExactly(Status.DONE);
    }

    @Test
    void aClientWithUnconfirmedAnswersMustAskAgainAndOthersNeedNot() {
        sendLarge(2);
        apply(client, 1, LARGE, true, true);
        replies.send();

        expectRejection(Reason.BUSY);
        assertThat(inFlight.hasRoom(client, Client.SMALL)).isTrue();
        assertThat(inFlight.hasRoom(anotherClient(), MIB)).isTrue();
    }

    @Test
    void aReceiptConfirmsOnlyWhatWasSentBeforeItsRequest() {
        sendLarge(3);

        inFlight.confirm(receipts.get(0));
        assertThat(inFlight.hasRoom(client)).isFalse();

        inFlight.confirm(receipts.get(1));
        assertThat(inFlight.hasRoom(client)).isTrue();
        assertThat(receipts).hasSize(2);
    }

    @Test
    void answersToAClientThatHasDiedExpire() {
        sendLarge(8);
        clock.set(AnswersInFlight.EXPIRY.minus(Duration.ofMillis(1)).toNanos());
        assertThat(inFlight.hasRoom(anotherClient())).isFalse();

        clock.set(AnswersInFlight.EXPIRY.toNanos());

        assertThat(inFlight.hasRoom(anotherClient())).isTrue();
    }

    private void sendLarge(int count) {
        for (int i = 0; i < count; i++) {
            inFlight.send(client, new ClientReply.SessionClosed(i), MIB);
            probe.receiveMessage();
        }
    }

    private void apply(Client sender, int count, byte[] reply, boolean kept, boolean repeated) {
        EntryId last = new EntryId(index + count, 1);
        replies.expect(new Applier.Waiting(new EntryId(index + 1, 1), last, sender, 1, 0), last.index());
        while (index < last.index()) {
            index++;
            replies.command(new EntryId(index, 1), CommandResult.done(repeated ? 1 : index, reply), kept);
        }
    }

    /** Applies commands of session 1, each with a large reply, and answers them. */
    private void submit(Sessions sessions, long firstSequence, int count) {
        EntryId last = new EntryId(index + count, 1);
        replies.expect(new Applier.Waiting(new EntryId(index + 1, 1), last, client, 1, 0), last.index());
        for (int i = 0; i < count; i++) {
            Payload.Command command = new Payload.Command(1, firstSequence + i, 1, LARGE);
            sessions.begin(++index, 0);
            replies.command(new EntryId(index, 1), sessions.apply(command), sessions.keepsReplyTo(command));
        }
        replies.send();
    }

    private static Client anotherClient() {
        TestProbe<ClientReply> other = KIT.createTestProbe();
        return new Client(other.ref(), other.ref());
    }

    private void expectRejection(Reason reason) {
        assertThat(probe.expectMessageClass(ClientReply.Rejected.class).reason())
                .isEqualTo(reason);
    }
}
