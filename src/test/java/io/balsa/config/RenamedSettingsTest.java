package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A configuration with the old name of a setting still has the same meaning. */
final class RenamedSettingsTest {
    private final List<String> log = new ArrayList<>();
    private final RenamedSettings names = new RenamedSettings(Map.of("raft.rank", "raft.priority"), log::add);

    @TempDir
    private Path folder;

    @Test
    void theOldNameSetsTheNewOneAndIsSaidOnce() throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), "raft {\n  rank = 7\n}\n");

        Config replaced = names.replace(written(file));
        names.replace(written(file));

        assertThat(replaced.getInt("raft.priority")).isEqualTo(7);
        assertThat(replaced.hasPath("raft.rank")).isFalse();
        assertThat(log).containsExactly(file + ":2: raft.rank still works; its new name is raft.priority");
    }

    @Test
    void ofBothTheNewOneCounts() throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), "raft { priority = 3, rank = 7 }");

        assertThat(names.replace(written(file)).getInt("raft.priority")).isEqualTo(3);
        assertThat(log).hasSize(1);
    }

    @Test
    void theWarmupIsTurnedOffByEitherNameInAFileOrTheEnvironment() throws IOException {
        assertThat(warmup("", Map.of())).isTrue();
        assertThat(warmup("raft.warmup = off", Map.of())).isFalse();
        assertThat(warmup("raft.rehearsal = off", Map.of())).isFalse();
        assertThat(warmup("raft.warmup = on", Map.of("RAFT_REHEARSAL", "off"))).isFalse();
        assertThat(warmup("raft.rehearsal = on", Map.of("RAFT_WARMUP", "off"))).isFalse();
    }

    private boolean warmup(String line, Map<String, String> environment) throws IOException {
        String node = "raft { cluster-id = c, node-id = n, peers.n = \"127.0.0.1:7051\" }\n";
        return NodeConfig.load(Files.writeString(folder.resolve("node.conf"), node + line), environment)
                .warmup();
    }

    /** An old name must not be a current setting, because it would never be read. The new name must be one. */
    @Test
    void whatIsReplacedIsNoSettingAndWhatTakesItsPlaceIsOne() {
        Config defaults = ClassPath.defaults();

        assertThat(RenamedSettings.KNOWN.successors()).allSatisfy((old, successor) -> {
            assertThat(defaults.hasPathOrNull(old)).as(old).isFalse();
            assertThat(defaults.hasPathOrNull(successor)).as(successor).isTrue();
        });
    }

    private static Config written(Path file) {
        return ConfigFactory.parseFile(file.toFile()).withFallback(ClassPath.defaults());
    }
}
