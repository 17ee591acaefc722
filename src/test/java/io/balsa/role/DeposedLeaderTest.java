package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Members;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.WaitingListReply;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that does not lead may get no more entries, so no query waits there for a change. */
final class DeposedLeaderTest {
    private static final Target TARGET = new Target("test", "main");
    private static final long WAITING = 8;

    private final ServerHarness server = new ServerHarness(3);
    private final TestProbe<ClientReply> client = server.kit().createTestProbe();
    private long term;

    @BeforeEach
    void aQueryWaitsAtTheLeader() {
        server.lead();
        term = server.term();
        follow(2);
        ask(WAITING, 60_000, new byte[1][1]);
        follow(2);
        ask(9, 0, new byte[0][]);
        follow(2);
        assertThat(WaitingListReply.in(client.receiveMessage())).contains(Set.of(WAITING));
    }

    @AfterEach
    void close() {
        server.close();
    }

    /** Every hand-over ends in this way, also that for a full disk. */
    @Test
    void aNewerTermEndsTheWait() {
        server.tell(new RequestVote.Response(voiceOf(N2), term + 1, false));

        assertSentAway(WAITING);
    }

    @Test
    void theLossOfTheMajorityEndsTheWait() {
        server.silence(N2);
        server.silence(N3);
        for (int i = 0; i < 3 * ServerHarness.LONGEST_TIMEOUT / 100; i++) {
            server.pass(100);
        }

        assertSentAway(WAITING);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLeadersOwnRemovalOrDemotionEndsTheWait(boolean removal) {
        TestProbe<AdminReply> operator = server.kit().createTestProbe();
        Members change = removal ? Members.removing("n1") : Members.demoting("n1");
        server.tell(new AdminRequest.ChangeMembers(TARGET, 1, operator.ref(), change));
        follow(3);
        follow(4);

        assertSentAway(WAITING);
    }

    /** A follower may be removed, be cut off, or have a full disk, while the query waits. */
    @Test
    void aFollowerNamesTheLeaderInsteadOfLettingAQueryWait() {
        server.tell(ServerHarness.heartbeat(N2, term + 1, EntryId.NONE));
        assertSentAway(WAITING);

        ask(10, 60_000, new byte[1][1]);

        assertThat(assertSentAway(10).leader()).isPresent();
    }

    private ClientReply.Rejected assertSentAway(long request) {
        ClientReply.Rejected rejected = client.expectMessageClass(ClientReply.Rejected.class);
        assertThat(rejected.request()).isEqualTo(request);
        assertThat(rejected.reason()).isEqualTo(Reason.NOT_LEADER);
        return rejected;
    }

    private void ask(long request, long waitMillis, byte[][] queries) {
        server.tell(new ClientRequest.Query(
                TARGET,
                request,
                new Client(client.getRef(), client.getRef()),
                Consistency.LINEARIZABLE,
                ClientRequest.Query.ANY_AGE,
                queries,
                Optional.of(waitMillis),
                Optional.empty(),
                Optional.of(true)));
    }

    /** Both followers acknowledge the log up to an index, and the last round that they were sent. */
    private void follow(long match) {
        server.awaitDurable();
        for (NodeId follower : List.of(N2, N3)) {
            long round = server.received(follower).stream()
                    .mapToLong(sent -> sent instanceof AppendEntries.Request append ? append.round() : 0)
                    .max()
                    .orElse(0);
            EntryId last = new EntryId(match, term);
            server.tell(new AppendEntries.Response(voiceOf(follower), term, round, true, last, match, EntryId.NONE));
        }
        server.status();
    }
}
