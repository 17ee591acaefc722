package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.model.NodeId;
import io.balsa.storage.FileDisk;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A tool that root runs leaves the data folder usable for its owner. */
@Tag("long")
final class ToolsOfRootTest {
    private static final Map<String, Object> SERVICE = Map.of("uid", 4711, "gid", 815);

    private final ClientProcess client = new ClientProcess(new InMemoryCluster());

    @TempDir
    private Path top;

    private Path data;
    private Path folder;

    @BeforeEach
    void writeFolder() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        data = top.resolve("data");
        folder = data.resolve("n1/main");
        StorageOptions options = new StorageOptions("demo", "main", NodeId.of("n1"), true, 1 << 16, 0, () -> 1);
        Storage.open(new FileDisk(folder), options).close();
        Files.delete(folder.resolve("lock"));
        giveToService(data);
    }

    @Test
    void aToolThatOnlyReadsCreatesTheLockForTheOwner() throws IOException {
        run("log", "verify", "--data", data.toString());

        assertThat(folder.resolve("lock")).exists();
        assertOwnedByService(data);
    }

    @Test
    void recoverReplacesFilesForTheOwner() throws IOException {
        Path conf = Files.writeString(
                top.resolve("n1.conf"), "raft { cluster-id = demo, node-id = n1, peers.n1 = \"127.0.0.1:1\" }");

        run("--config", conf.toString(), "recover", "--data", data.toString(), "--i-accept-data-loss");

        assertOwnedByService(data);
    }

    @Test
    void restoreCreatesFoldersForTheOwnerOfTheirPlace() throws IOException {
        Path backup = data.resolve("backup");
        run("backup", "save", "--with-deleted-data", backup.toString(), "--data", data.toString());
        assertThat(Files.getAttribute(backup, "unix:uid")).as("the backup").isEqualTo(0);
        Path parent = giveToService(Files.createDirectory(top.resolve("parent")));
        Path empty = giveToService(Files.createDirectories(top.resolve("of-root/n1/main")));

        for (Path place : List.of(parent, empty)) {
            run(Stream.concat(
                            Stream.of("backup", "restore", backup.toString(), "--data", place.toString()),
                            Stream.of("--node", "n1", "--new-cluster-id", "new", "--peers", "n1=127.0.0.1:1"))
                    .toArray(String[]::new));
            assertOwnedByService(place);
        }
    }

    private void run(String... words) {
        Result result = client.run(words);
        assertThat(result.code()).as(result.err()).isZero();
    }

    private static Path giveToService(Path tree) throws IOException {
        for (Path file : filesIn(tree)) {
            Files.setAttribute(file, "unix:uid", SERVICE.get("uid"));
            Files.setAttribute(file, "unix:gid", SERVICE.get("gid"));
        }
        return tree;
    }

    private static void assertOwnedByService(Path tree) throws IOException {
        assertThat(filesIn(tree))
                .hasSizeGreaterThan(5)
                .allSatisfy(file ->
                        assertThat(Files.readAttributes(file, "unix:uid,gid")).isEqualTo(SERVICE));
    }

    private static List<Path> filesIn(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            return files.toList();
        }
    }
}
