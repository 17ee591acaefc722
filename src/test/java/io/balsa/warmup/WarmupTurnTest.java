package io.balsa.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.protocol.reply.AdminReply;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order in which the servers a to e warm up. All but c are voters. */
final class WarmupTurnTest {
    @ParameterizedTest
    @CsvSource({"a,b,0", "a,d,2", "a,e,4", "b,d,0", "d,e,0", "d,a,2", "d,b,4", "e,a,0", "d,c,6"})
    void followersTakeTurnsFromTheFirstCandidateOn(String leader, String node, long seconds) {
        assertThat(WarmupTurn.waitOf(status(leader, node), 0)).hasSeconds(seconds);
    }

    @ParameterizedTest
    @CsvSource({"b,10,0", "b,11,30", "d,11,60"})
    void underLoadEvenTheFirstCandidateWaits(String node, long committed, long seconds) {
        assertThat(WarmupTurn.waitOf(status("a", node), committed)).hasSeconds(seconds);
    }

    private static AdminReply.Status status(String leader, String node) {
        EntryId last = new EntryId(1, 1);
        List<AdminReply.Peer> peers = Stream.of("a", "b", "c", "d", "e")
                .map(name -> new AdminReply.Peer(name, "", !name.equals("c"), false, 0, 0, 0, 0, "connected"))
                .toList();
        return new AdminReply.Status(
                1,
                "test",
                "main",
                node,
                "Follower",
                1,
                Optional.empty(),
                Optional.of(leader),
                true,
                last,
                last,
                1,
                1,
                1,
                0,
                "",
                peers,
                Optional.empty(),
                Optional.empty());
    }
}
