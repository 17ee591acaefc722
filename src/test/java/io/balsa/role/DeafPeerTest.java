package io.balsa.role;

import static io.balsa.role.ServerHarness.LONGEST_TIMEOUT;
import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.N4;
import static io.balsa.role.ServerHarness.addressInSettings;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.DiskQuota;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest.ChangeMembers;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Members;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.Digests;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The voter n3 sends, but does not hear. */
final class DeafPeerTest {
    private static final Hello.Formats NEWEST = new Hello.Formats(FormatLevel.NEWEST, FormatLevel.NEWEST);

    private final ServerHarness server =
            ServerHarness.with(Map.of(ServerHarness.KEY_VALUES, "on", "raft.verify.interval", "0"));
    private final TestProbe<AdminReply> operator = server.kit().createTestProbe();
    private long requests;

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void aFollowerShowsIt() {
        server.deafen(N3);

        assertThat(states()).containsExactly("self", "connected", "deaf");
    }

    /** A server that has just started answers sooner than its greetings show that it hears. */
    @Test
    void aLeaderShowsItUnlessItAnswers() {
        server.lead();
        server.deafen(N3);
        beat(LONGEST_TIMEOUT + 100, N2, N3);
        assertThat(states()).containsExactly("self", "replicating", "replicating");

        beat(LONGEST_TIMEOUT + 200, N2);
        assertThat(states()).containsExactly("self", "replicating", "deaf");
    }

    @Test
    void aPromotionDoesNotWaitForItsDigests() {
        leadWithLearner();
        server.deafen(N3);
        ask(Members.promoting("n4"));
        beat(500, N2, N4);
        server.awaitStatus("no digests", now -> digestsOf(now).index() > 0);

        Digests own = digestsOf(server.status());
        announce(N4, own);
        announce(
                N2,
                new Digests(own.index(), List.of(new Digests.Part(Digests.MAIN, -1, true)), Optional.of(List.of())));
        beat(300, N2, N4);

        assertThat(operator.expectMessageClass(MembersChanged.class).toString())
                .contains("no majority of the voters has one state");
    }

    private void leadWithLearner() {
        for (NodeId peer : List.of(N2, N3)) {
            server.announceFormats(peer, NEWEST);
            announce(peer, Digests.NONE);
        }
        server.lead();
        beat(500, N2);
        ask(Members.adding(Map.of("n4", addressInSettings(N4))));
        beat(100, N2);
        assertThat(operator.expectMessageClass(MembersChanged.class).refusal()).isEmpty();
        server.announceFormats(N4, NEWEST);
        announce(N4, Digests.NONE);
        beat(100, N2, N4);
    }

    private static Digests digestsOf(AdminReply.Status status) {
        return status.replica().orElseThrow().digests();
    }

    private void announce(NodeId peer, Digests digests) {
        server.announceReplica(
                peer,
                new Hello.Replica(
                        0,
                        digests,
                        false,
                        0,
                        0,
                        -1,
                        List.of(),
                        List.of(),
                        DiskQuota.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
    }

    private void ask(Members change) {
        server.tell(new ChangeMembers(new Target("test", "main"), ++requests, operator.ref(), change));
    }

    /** Lets time pass, while these followers acknowledge the whole log. */
    private void beat(int millis, NodeId... followers) {
        for (int passed = 0; passed < millis; passed += 100) {
            server.pass(100);
            server.awaitDurable();
            EntryId last = server.status().last();
            for (NodeId follower : followers) {
                server.tell(new AppendEntries.Response(
                        voiceOf(follower), last.term(), Long.MAX_VALUE, true, last, last.index(), EntryId.NONE));
            }
            server.awaitApplied(last.index());
        }
    }

    private List<String> states() {
        return server.status().peers().stream().map(Peer::state).toList();
    }
}
