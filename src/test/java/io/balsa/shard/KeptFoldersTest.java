package io.balsa.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeptFoldersTest {
    @Test
    void theAlarmLastsUntilTheFolderIsDeleted(@TempDir Path node) throws IOException {
        KeptFolders kept = new KeptFolders();
        Path folder = Files.createDirectory(node.resolve("accounts-1.kept-1"));

        kept.add(folder);
        assertThat(kept.alarm().orElseThrow().problem()).startsWith(folder.toString());

        Files.delete(folder);
        assertThat(kept.alarm()).isEmpty();
    }
}
