package io.balsa.it.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.Consistency;
import io.balsa.cli.InProcessClient;
import io.balsa.client.Connection;
import io.balsa.client.Verification;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Timing;
import io.balsa.it.fixture.Waiting;
import io.balsa.protocol.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with its store on disk is saved under load, and restored as another cluster. */
@Timing
final class StoreBackupIT {
    /** So much that the leader takes further snapshots during the download. */
    private static final int BULK = 50;

    @TempDir
    private Path folder;

    @Test
    void theRestoredClusterHasExactlyTheWritesUpToTheEndOfTheBackup() throws Exception {
        String file = folder.resolve("live.backup").toString();
        try (DiskCluster old = new DiskCluster(folder)) {
            old.startInJvm();
            old.addBulk(BULK);
            long acknowledged = old.load().newestIndex();
            Shell.Result saved = old.nodes().verb("-o", "json", "backup", "save", file);
            assertThat(saved.code()).as(saved.err()).isZero();
            long last = lastIndexIn(saved.text());
            assertThat(last).isGreaterThanOrEqualTo(acknowledged);
            old.awaitWrites();
            old.load().stop();
            old.inJvm().stopAll();

            try (NodeProcesses nodes = restore(file);
                    NodesInTestJvm restored = new NodesInTestJvm(nodes);
                    Connection client = Connection.open(
                            nodes.ids().stream().map(nodes::address).toList(),
                            new Target("second", "main"),
                            Timeouts.client())) {
                restored.startAll();
                Waiting.served(() -> new KeyValueClient(client).startGet("after", Consistency.LINEARIZABLE));
                old.load().requireStateAt(last, client);
                requireWorking(client, nodes.ids());
            }
        }
    }

    private static long lastIndexIn(String json) {
        return ConfigFactory.parseString(json).getLong("lastIndex");
    }

    private NodeProcesses restore(String file) throws Exception {
        Path second = Files.createDirectory(folder.resolve("second"));
        NodeProcesses nodes = new NodeProcesses(second, DiskCluster.SETTINGS, "cluster-id = second");
        String peers =
                nodes.ids().stream().map(id -> id + "=" + nodes.endpoint(id)).collect(Collectors.joining(","));
        for (String id : nodes.ids()) {
            String data = second.resolve("data").toString();
            InProcessClient.Ended restored = InProcessClient.run(
                    Shell.HOME,
                    "backup",
                    "restore",
                    file,
                    "--data=" + data,
                    "--node=" + id,
                    "--new-cluster-id=second",
                    "--peers=" + peers);
            assertThat(restored.code()).as(restored.err()).isZero();
            assertThat(new StoreFolder(nodes.data(id)).pool()).isNotEmpty();
        }
        return nodes;
    }

    private static void requireWorking(Connection client, List<String> ids) throws Exception {
        assertThat(CheckedLoad.scan(client, "bulk/", Consistency.LINEARIZABLE))
                .hasSize(BULK)
                .allSatisfy((key, value) -> assertThat(value.array()).isEqualTo(Slot.value(key, 1, value.limit())));
        new KeyValueClient(client).put("after", "the restore");
        Verification compared = Waiting.join(client.admin().verify(Waiting.LIMIT));
        assertThat(compared.isSound()).as("%s", compared).isTrue();
        assertThat(compared.digests()).containsOnlyKeys(ids);
    }
}
