package io.balsa.show;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.ShardSet;
import io.balsa.protocol.reply.AdminReply.ShardList;
import io.balsa.protocol.reply.ShardStatus;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ShardTableTest {
    private final ShardList outage = new ShardList(
            1,
            new ShardSet("lots", 48, 3)
                    .groups().stream().map(ShardTableTest::leaderless).toList(),
            List.of(),
            false);

    private static ShardStatus leaderless(String group) {
        return new ShardStatus(
                group,
                List.of("n1", "n2", "n3"),
                List.of("n1", "n2", "n4"),
                ShardStatus.MOVING,
                Optional.empty(),
                List.of("n2", "n3"),
                0,
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void anOutageIsToldInOneShortLine() {
        assertThat(new String(ShardTable.of(outage).in(Answer.Format.TABLE), UTF_8))
                .startsWith("48 shards, 48 to move, 48 without a leader\n");
        assertThat(ShardTable.progress(outage))
                .isEqualTo("48 to move; lots-0 has no leader (this applies to 48 shards of lots)");
    }

    @Test
    void theSettingOfARemovedSetStaysWhileANodeIsDown() {
        assertThat(ShardTable.afterRemoval("lots", List.of("n3"))).contains("Keep its setting for now, and start n3.");
        assertThat(ShardTable.afterRemoval("lots", List.of()))
                .startsWith("lots is removed. When all nodes have deleted its folders, delete raft.shards.lots");
    }
}
