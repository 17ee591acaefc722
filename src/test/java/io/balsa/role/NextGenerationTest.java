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
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;

/** The first leader of a restored log begins a generation. */
final class NextGenerationTest {
    private static final long NOW = ServerHarness.WALL_MILLIS;

    @Test
    void aGenerationIsTheClockInMicroseconds() {
        assertThat(NextGeneration.after(0, NOW)).isEqualTo(NOW * 1000);
        assertThat(NextGeneration.after(NOW * 1000, NOW + 1)).isEqualTo(NOW * 1000 + 1000);
    }

    @Test
    void aWrongClockStillGivesALargerGenerationThatIsExactInJson() {
        for (long millis : new long[] {Long.MIN_VALUE, 0, 1000, NOW - 1, NOW, 9_000_000_000_000L, Long.MAX_VALUE}) {
            assertThat(NextGeneration.after(NOW * 1000, millis))
                    .isEqualTo(NOW * 1000 + NextGeneration.STEP_WITHOUT_CLOCK);
        }
        assertThat(NextGeneration.after(0, Instant.parse("2220-01-01T00:00:00Z").toEpochMilli()))
                .isLessThan((1L << 53) - 1_000_000_000_000_000L);
    }

    @Test
    void theLeaderChoosesItRightAfterItsNoOp() {
        Decisions old = new Decisions(5000, 7, true, List.of(3L)).playing("bank", 2);

        List<LogEntry> log = logOfLeaderAfter(old);

        assertThat(log).hasSize(3);
        assertThat(((Payload.Reconfigure) log.get(2).payload()).configuration().decisions())
                .isEqualTo(new Decisions(5000, NOW * 1000, false, List.of(3L)).playing("bank", 2));
    }

    @Test
    void aLaterLeaderKeepsIt() {
        assertThat(logOfLeaderAfter(Decisions.NONE.inGeneration(7))).hasSize(2);
    }

    private static List<LogEntry> logOfLeaderAfter(Decisions decisions) {
        try (ServerHarness server = new ServerHarness(3)) {
            Map<NodeId, String> members = new TreeMap<>();
            server.status().peers().forEach(peer -> members.put(NodeId.of(peer.node()), peer.address()));
            Configuration forced =
                    Configuration.of(members).atFormatLevel(FormatLevel.FOURTH).with(decisions);
            Entries entry = Entries.of(new LogEntry(new EntryId(1, 1), 0, new Payload.Reconfigure(forced)));
            server.tell(new AppendEntries.Request(
                    ServerHarness.voiceOf(ServerHarness.N2), 1, EntryId.NONE, entry.toByteArray(), 0, 0));
            server.awaitDurable();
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
