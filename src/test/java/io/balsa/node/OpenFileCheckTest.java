package io.balsa.node;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.BadConfigException;
import io.balsa.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node foresees how many files its groups keep open. */
final class OpenFileCheckTest {
    private static final int LIMIT = 1024;

    @TempDir
    private Path top;

    @Test
    void shardsThatAreStillToComeCount() {
        assertThatThrownBy(() -> check(3, "shards.s.count = 200"))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContainingAll("will need about 1864 open files", "only 1024", "ulimit -n", "to 4096");
    }

    @Test
    void theReplicasOfOtherNodesDoNot() {
        assertThatCode(() -> check(9, "shards.s.count = 200")).doesNotThrowAnyException();
    }

    @Test
    void aClusterThatHasGrownBeyondItsFirstMembersIsNotTakenForASmallOne() throws IOException {
        assertThatCode(() -> check(3, "shards.s.count = 200, join = on")).doesNotThrowAnyException();

        Files.createFile(Files.createDirectories(top.resolve("n1/s-1")).resolve("identity.json"));
        assertThatCode(() -> check(3, "shards.s.count = 200")).doesNotThrowAnyException();
    }

    @Test
    void eachSegmentCounts() throws IOException {
        check(3, "shards.s.count = 2");
        Path log = Files.createDirectories(top.resolve("n1/s-1/log"));
        Files.createFile(log.resolveSibling("identity.json"));
        for (int segment = 1; segment <= 800; segment++) {
            Files.createFile(log.resolve(String.format(Locale.ROOT, "%020d.log", segment)));
        }

        assertThatThrownBy(() -> check(3, "shards.s.count = 2")).hasMessageContaining("about 1070 open files");
    }

    private void check(int nodes, String settings) throws IOException {
        StringBuilder conf = new StringBuilder("raft { cluster-id = c, node-id = n1, " + settings + "\n");
        conf.append("data-dir = \"\"\"").append(top).append("\"\"\"\n");
        for (int node = 1; node <= nodes; node++) {
            conf.append("peers.n")
                    .append(node)
                    .append(" = \"127.0.0.1:705")
                    .append(node)
                    .append("\"\n");
        }
        NodeConfig config = NodeConfig.load(Files.writeString(top.resolve("n1.conf"), conf + "}"));
        new OpenFileCheck(config).require(() -> LIMIT);
    }
}
