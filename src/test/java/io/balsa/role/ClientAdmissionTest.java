package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.append;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.model.EntryId;
import io.balsa.model.History;
import io.balsa.model.HistoryTag;
import io.balsa.model.HistoryTag.Claim;
import io.balsa.model.Lineage;
import io.balsa.model.Lineage.Term;
import io.balsa.model.Sender;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The clients inside other nodes ask a server whose log has the terms 1, 1, 3, 3. Two entries are committed. */
final class ClientAdmissionTest {
    private static final History OURS = History.founded(5).asSettled();
    private static final Lineage LINEAGE = new Lineage(List.of(new Term(1, 1, 11), new Term(3, 3, 33)));
    private static final Sender PEER = voiceOf(N2).with(new HistoryTag(1, Optional.of(new Claim(OURS, LINEAGE, 2))));

    @AutoClose
    private final ServerHarness server = new ServerHarness(3, N2, N3);

    @BeforeEach
    void follow() {
        byte[] block = append(N2, 3, EntryId.NONE, 1, 1, 3, 3).block();
        server.tell(new AppendEntries.Request(PEER, 3, EntryId.NONE, block, 2, 1, Optional.empty()));
        server.awaitApplied(2);
    }

    @Test
    void aNodeOfThisHistoryIsServedWhetherItIsBehindOrAhead() {
        for (Target target : List.of(at(OURS, 1, 1, 11), at(OURS, 2, 1, 11), at(OURS, 9, 3, 33))) {
            assertThat(status(target)).isInstanceOf(AdminReply.Status.class);
            assertThat(read(target)).isInstanceOf(ClientReply.Queried.class);
        }
    }

    @Test
    void aNodeWithAnotherIdIsRefused() {
        expectForeign(at(History.founded(7).asSettled(), 2, 1, 11));
    }

    @Test
    void aNodeThatKnowsAnotherLeaderOfATermIsRefused() {
        expectForeign(at(OURS, 4, 3, 34));
    }

    @Test
    void aNodeThatHasCommittedAnEntryWhichThisLogLacksIsRefused() {
        expectForeign(at(OURS, 3, 1, 11));
    }

    @Test
    void aFollowerThatHasNotReachedTheTermOfTheNodeTellsOnlyItsStatus() {
        Target later = at(OURS, 9, 7, 77);

        assertThat(status(later)).isInstanceOf(AdminReply.Status.class);
        assertThat(((ClientReply.Rejected) read(later)).reason()).isEqualTo(Reason.NOT_LEADER);
    }

    @Test
    void aLeaderThatHasNotReachedTheTermOfTheNodeIsRefused() {
        server.bringTo(PreCandidate.NAME);
        server.tell(new PreVote.Response(PEER, 4, true));
        server.tell(new RequestVote.Response(PEER, 4, true));
        assertThat(server.role()).isEqualTo(Leader.NAME);

        expectForeign(at(OURS, 9, 7, 77));
    }

    @Test
    void theServerShowsItsOwnClientsWhatItHasCommittedAlsoAfterARestart() {
        server.pass(600);
        server.status();
        assertThat(server.view().target()).isEqualTo(at(OURS, 2, 1, 11));

        server.awaitDurable();
        server.restart();

        assertThat(server.view().target()).isEqualTo(at(OURS, 2, 1, 11));
    }

    private void expectForeign(Target target) {
        assertThat(status(target)).isInstanceOf(AdminReply.Foreign.class);
        assertThat(((ClientReply.Rejected) read(target)).reason()).isEqualTo(Reason.FOREIGN);
    }

    /** The target of a client whose node knows this entry as committed. */
    private static Target at(History history, long index, long term, long nonce) {
        Lineage newest = new Lineage(List.of(new Term(term, index, nonce)));
        return new Target("test", "main", Optional.of(new Claim(history, newest, index)));
    }

    private AdminReply status(Target target) {
        TestProbe<AdminReply> operator = server.kit().createTestProbe();
        server.tell(new AdminRequest.GetStatus(target, 1, operator.getRef()));
        return operator.receiveMessage();
    }

    private ClientReply read(Target target) {
        TestProbe<ClientReply> client = server.kit().createTestProbe();
        server.tell(PlainRequests.query(
                target,
                1,
                new Client(client.getRef(), client.getRef()),
                Consistency.STALE,
                ClientRequest.Query.ANY_AGE,
                new byte[][] {{1}}));
        return client.receiveMessage();
    }
}
