package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The default deadline never overrides a retention that the user has raised. */
final class PurgeSettingsTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {"", "snapshot.retain-size = 1 MiB", "snapshot { retain-size = 64 MiB, retain-entries = 1 }"})
    void theDefaultIsADay(String settings) {
        assertThat(read(settings)).isEqualTo(new Settings.Purging(Duration.ofDays(1), false, false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot.retain-size = 65 MiB", "snapshot.retain-entries = 2"})
    void aRaisedRetentionIsRefusedForANewFolderAndKeptForAnExistingOne(String raised) throws IOException {
        assertThatThrownBy(() -> read(raised))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContainingAll("raft.snapshot.retain-", "set raft.purge-within = 0 to keep the log");

        Files.createDirectories(folder.resolve("a/main"));

        assertThat(read(raised)).isEqualTo(new Settings.Purging(Duration.ZERO, true, false));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 24})
    void aDeadlineThatIsSetDecides(int hours) {
        assertThat(read("snapshot.retain-size = 10 GiB, purge-within = " + hours + " h"))
                .isEqualTo(new Settings.Purging(Duration.ofHours(hours), false, false));
    }

    @Test
    void aWrongValueNamesBothForms() {
        assertThatThrownBy(() -> read("purge-within = daily, snapshot.retain-size = large"))
                .hasMessageContainingAll("raft.purge-within = ", "must be auto, or ", "retain-size");
    }

    private Settings.Purging read(String settings) {
        String node = "raft { cluster-id = c, node-id = a, peers.a = \"127.0.0.1:7051\"\n" + settings + " }";
        NodeConfig config = NodeConfig.of(ConfigFactory.parseString(node)
                .withValue("raft.data-dir", ConfigValueFactory.fromAnyRef(folder.toString())));
        config.requireKeys();
        return config.settings().replica().purging();
    }
}
