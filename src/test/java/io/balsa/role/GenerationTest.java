package io.balsa.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Subscription.Deliver;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;

/** The first leader of a restored log begins a generation. */
final class GenerationTest {
    private static final long NOW = ServerHarness.WALL_MILLIS;

    @Test
    void theLeaderChoosesItInItsFirstEntry() {
        Decisions old = new Decisions(5000, 7, true, List.of(3L)).playing("bank", 2);

        List<LogEntry> log = logOfLeaderAfter(old);

        assertThat(log).hasSize(3);
        assertThat(((Payload.Reconfigure) log.get(1).payload()).configuration().decisions())
                .isEqualTo(new Decisions(5000, NOW * 1000, false, List.of(3L)).playing("bank", 2));
    }

    @Test
    void aLaterLeaderKeepsIt() {
        assertThat(logOfLeaderAfter(Decisions.NONE.inGeneration(7))).hasSize(2);
    }

    /** A subscriber that was told the generation before would take the next one for a gap. */
    @Test
    void aServerTakesSubscribersOnlyWhenItHasAppliedTheGenerationOfItsLog() {
        try (ServerHarness server = new ServerHarness(3)) {
            TestProbe<ClientReply> client = server.kit().createTestProbe();
            TestProbe<Deliver> subscriber = server.kit().createTestProbe();
            ClientRequest subscribe = new ClientRequest.Subscribe(
                    new Target("test", "main"), 1, new Client(client.ref(), client.ref()), 1, subscriber.ref());

            append(server, 1, Decisions.NONE.afterRestore(), 0);
            server.tell(subscribe);
            assertThat(client.expectMessageClass(ClientReply.Rejected.class).reason())
                    .isEqualTo(ClientReply.Reason.BUSY);
            append(server, 2, Decisions.NONE.inGeneration(7), 0);
            server.tell(subscribe);
            assertThat(client.expectMessageClass(ClientReply.Rejected.class).reason())
                    .isEqualTo(ClientReply.Reason.BUSY);

            append(server, 3, Decisions.NONE.inGeneration(7), 2);
            server.tell(subscribe);
            assertThat(subscriber.receiveMessage().generation()).contains(7L);
        }
    }

    private static void append(ServerHarness server, long index, Decisions decisions, long commitIndex) {
        Map<NodeId, String> members = new TreeMap<>();
        server.status().peers().forEach(peer -> members.put(NodeId.of(peer.node()), peer.address()));
        Configuration next =
                Configuration.of(members).atFormatLevel(FormatLevel.NEWEST).with(decisions);
        Entries entry = Entries.of(new LogEntry(new EntryId(index, 1), 0, new Payload.Reconfigure(next)));
        EntryId previous = index == 1 ? EntryId.NONE : new EntryId(index - 1, 1);
        server.tell(new AppendEntries.Request(
                ServerHarness.voiceOf(ServerHarness.N2),
                1,
                previous,
                entry.toByteArray(),
                commitIndex,
                0,
                Optional.empty()));
        server.awaitDurable();
        server.awaitApplied(commitIndex);
    }

    private static List<LogEntry> logOfLeaderAfter(Decisions decisions) {
        try (ServerHarness server = new ServerHarness(3)) {
            append(server, 1, decisions, 0);
            server.lead();
            server.awaitDurable();
            TestProbe<AdminReply> operator = server.kit().createTestProbe();
            server.tell(new AdminRequest.GetLog(new Target("test", "main"), 1, operator.getRef(), 1, 10));
            return operator.expectMessageClass(AdminReply.LogPage.class)
                    .entries()
                    .toList();
        }
    }
}
