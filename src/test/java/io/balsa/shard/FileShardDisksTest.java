package io.balsa.shard;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileShardDisksTest {
    @TempDir
    private Path data;

    @Test
    void foldersThatWereSetAsideOutliveTheLaterOnesOfTheirShard() throws IOException {
        Settings node = NodeConfig.of(ConfigFactory.parseMap(Map.of(
                        "raft.cluster-id",
                        "test",
                        "raft.node-id",
                        "n1",
                        "raft.peers.n1",
                        "127.0.0.1:7051",
                        "raft.data-dir",
                        data.toString())))
                .settings();
        ShardDisks disks = new FileShardDisks(node);
        Path folder = data.resolve("n1/accounts-1");
        assertThat(disks.kept("accounts-1")).isEmpty();

        for (String content : List.of("first", "second")) {
            Files.writeString(Files.createDirectories(folder).resolve("file"), content);
            disks.setAside("accounts-1");
        }
        Files.createDirectory(folder);
        disks.delete("accounts-1");

        assertThat(folder).doesNotExist();
        assertThat(data.resolve("n1/accounts-1.kept-1/file")).hasContent("first");
        assertThat(data.resolve("n1/accounts-1.kept-2/file")).hasContent("second");
        assertThat(disks.kept("accounts-1")).hasSize(2);
        assertThat(disks.kept("accounts-0")).isEmpty();
    }
}
