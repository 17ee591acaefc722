package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Raft;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real sockets. The election timeout is so long that only a closed connection can explain a quick election. */
final class ClosedConnectionIT {

    @TempDir
    private Path folder;

    @Test
    void theEndOfTheLeadersProcessStartsTheElection() throws Exception {
        try (Nodes nodes = Nodes.started(
                folder, 3, Map.of("raft.election-timeout.min", "5s", "raft.election-timeout.max", "6s"))) {
            int leader = nodes.awaitLeader();
            Raft survivor = nodes.raft(leader % 3 + 1);
            byte[] put = new KvCommand.Put(new byte[] {'k'}, new byte[] {'v'}).encode();
            Waiting.served(() -> survivor.submit(put));

            nodes.crash(leader);

            assertThat(survivor.submit(put)).succeedsWithin(Duration.ofSeconds(3));
        }
    }
}
