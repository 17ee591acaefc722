package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.storage.FileDisk;
import io.balsa.storage.HardState;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code recover} with the folder of a node that has shards. */
final class RecoverNodeTest {
    private static final NodeId NODE = NodeId.of("n1");
    private static final String SHARDS = "raft.shards.a.count = 2";
    private static final String ACCEPT = "--i-accept-data-loss";
    private static final List<String> GROUPS = List.of("a-0", "a-1", "main");

    private final ClientProcess client = new ClientProcess(new InMemoryCluster());

    @TempDir
    private Path top;

    private Path node;

    @BeforeEach
    void writeFolders() throws IOException {
        node = top.resolve("data/n1");
        for (String group : GROUPS) {
            write(group, group);
        }
    }

    @Test
    void allGroupsAreRecoveredOnlyWithConsent() throws IOException {
        assertThat(recover(node, SHARDS).code()).isEqualTo(7);
        assertThat(recover(node, SHARDS, ACCEPT, "--dry-run").text()).containsPattern("a-1 +\\(1@2\\) +0 +n1 +no\n");
        assertThat(recovered()).isEmpty();

        Result done = recover(node, SHARDS, ACCEPT);

        assertThat(done.code()).as(done.err()).isZero();
        assertThat(done.err()).isEmpty();
        assertThat(done.text()).containsPattern("main .* yes\n");
        assertThat(recovered()).isEqualTo(GROUPS);
    }

    @Test
    void aFolderThatWasSetAsideStaysAsItIs() throws IOException {
        write("a-0.kept-1", "a-0");

        assertThat(recover(node, SHARDS, ACCEPT).code()).isZero();

        assertThat(isRecovered("a-0.kept-1")).isFalse();
    }

    @Test
    void aLinkToAFolderCountsAndOneThatLeadsNowhereStopsIt() throws IOException {
        Path link = Files.createSymbolicLink(top.resolve("link"), node.resolve("a-0.moved"));
        Files.move(node.resolve("a-0"), top.resolve("unmounted"));
        Files.move(link, node.resolve("a-0"));
        assertThat(recover(node, SHARDS, ACCEPT).err()).contains("nothing was changed", "[a-0]", "mounts");
        Files.move(top.resolve("unmounted"), node.resolve("a-0.moved"));
        assertThat(recovered()).isEmpty();

        assertThat(recover(node, SHARDS, ACCEPT).code()).isZero();

        assertThat(recovered()).isEqualTo(GROUPS);
    }

    @Test
    void theLastFolderIsCheckedBeforeTheFirstIsChanged() throws IOException {
        try (Storage running = open("main", "main")) {
            assertThat(running.log().last().index()).isOne();
            assertThat(recover(node, SHARDS, ACCEPT).code()).isEqualTo(7);
        }
        assertThat(recovered()).isEmpty();
    }

    @Test
    void theConfigurationMustDeclareTheShardsAndNoOtherNode() throws IOException {
        assertThat(recover(node, "", ACCEPT).err()).contains("has the group a-0", "keep raft.shards");
        assertThat(recover(node, SHARDS + "\nraft.peers.n2 = \"127.0.0.1:2\"", ACCEPT)
                        .err())
                .contains("raft.peers has other nodes");
        assertThat(recovered()).isEmpty();
    }

    @Test
    void itNamesTheShardsThatItLeavesOut() throws IOException {
        assertThat(recover(node.resolve("main"), SHARDS, ACCEPT).err()).contains("use --data " + node + " to recover");
        assertThat(recovered()).containsExactly("main");

        assertThat(recover(node, "raft.shards.a.count = 4", ACCEPT).err()).contains("has no replica of a-2, a-3;");
    }

    private Result recover(Path data, String settings, String... flags) throws IOException {
        Path conf = Files.writeString(
                top.resolve("survivor.conf"),
                "raft { cluster-id = demo, node-id = n1, peers.n1 = \"127.0.0.1:1\" }\n" + settings);
        Stream<String> line = Stream.of("--config", conf.toString(), "recover", "--data", data.toString());
        return client.run(Stream.concat(line, Stream.of(flags)).toArray(String[]::new));
    }

    private List<String> recovered() {
        return GROUPS.stream().filter(this::isRecovered).toList();
    }

    private boolean isRecovered(String folder) {
        Result verified =
                client.run("log", "verify", "--data", node.resolve(folder).toString());
        assertThat(verified.code()).as(verified.err()).isZero();
        return verified.text().contains("voters [n1] ");
    }

    private void write(String folder, String group) throws IOException {
        Payload members = new Payload.Reconfigure(Configuration.of(Map.of(NODE, "a1", NodeId.of("n2"), "a2")));
        try (Storage storage = open(folder, group)) {
            storage.hardStateStore().save(new HardState(2, Optional.of(NODE), new TreeMap<>()));
            storage.log()
                    .append(storage.log().epoch(), List.of(Entries.of(new LogEntry(new EntryId(1, 2), 0, members))));
            storage.log().sync();
        }
    }

    private Storage open(String folder, String group) {
        return Storage.open(
                new FileDisk(node.resolve(folder)), new StorageOptions("demo", group, NODE, true, 1 << 16, 0, () -> 1));
    }
}
