package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Admin;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Orders;
import io.balsa.it.fixture.Waiting;
import io.balsa.typed.TypedClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader that still replays its log does not take the main group for empty. */
@Tag("light")
final class SetAboveQuotaIT {
    private final CompletableFuture<Long> replay = new CompletableFuture<>();

    @Test
    void aSetThatWouldPutMainAboveItsQuotaIsNotPlacedAfterARestart(@TempDir Path folder) throws Exception {
        try (Nodes nodes =
                Nodes.started(folder, 3, Map.of("raft.quota", "1 MiB", "raft.state-machine", Orders.class.getName()))) {
            nodes.awaitNewestFormats();
            Waiting.join(TypedClient.of(nodes.raft(1)).submit(new Orders.Order(512_000)));
            List.of(1, 2, 3).forEach(nodes::crash);

            nodes.set("raft.shards.accounts.count", 1);
            nodes.set("raft.shards.accounts.state-machine", Orders.class.getName());
            List.of(1, 2, 3).forEach(node -> nodes.start(node, Map.of(), new Orders(() -> Waiting.join(replay))));
            awaitAlarm(nodes, "accounts are not placed: the leader has not applied its log yet");
            replay.complete(1L);

            awaitAlarm(nodes, "Raise raft.quota there");
            assertThat(Waiting.join(TypedClient.of(nodes.raft(1)).submit(new Orders.Order(1))))
                    .isEqualTo(2);
        }
    }

    private static void awaitAlarm(Nodes nodes, String problem) throws Exception {
        Waiting.await(problem, () -> {
            Admin admin = nodes.raft(1).admin();
            assertThat(Waiting.join(admin.nodes().status(nodes.address(1))).shards())
                    .isEmpty();
            return Waiting.join(admin.status()).toString().contains(problem);
        });
    }
}
