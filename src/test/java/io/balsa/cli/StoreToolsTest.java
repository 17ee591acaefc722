package io.balsa.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Snapshot;
import io.balsa.released.Levels;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FilePool;
import io.balsa.storage.HardState;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.StoreFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The verbs for a stopped node with state on disk. Its files are random bytes, so no verb can need the engine. */
final class StoreToolsTest {
    private static final NodeId NODE = NodeId.of("n1");
    private static final StorageOptions OPTIONS = new StorageOptions("demo", "main", NODE, true, 4096, 0, () -> 7);
    private static final int ENTRIES = 30;

    /** More than a piece of a backup, nothing, and a few bytes. */
    private static final List<Integer> SIZES = List.of((1 << 20) + 1, 0, 99);

    private final ClientProcess client = new ClientProcess(new InMemoryCluster());
    private final List<StoreFile> files = new ArrayList<>();

    @TempDir
    private Path top;

    private Path folder;

    /** The snapshot covers several segments of the log, which a start leaves unread. */
    @BeforeEach
    void write() throws IOException {
        folder = top.resolve("n1/main");
        Configuration members = Configuration.of(Map.of(NODE, "a1")).atFormatLevel(Levels.FOURTH);
        LogEntry first = new LogEntry(new EntryId(1, 2), 0, new Payload.Reconfigure(members));
        try (Storage storage = Storage.open(new FileDisk(folder), OPTIONS)) {
            storage.hardStateStore().save(new HardState(2, Optional.of(NODE), new TreeMap<>()));
            for (int index = 1; index <= ENTRIES; index++) {
                Payload command = new Payload.Command(0, 0, 0, "x".repeat(1000).getBytes(UTF_8));
                LogEntry entry = index == 1 ? first : new LogEntry(new EntryId(index, 2), 0, command);
                storage.log().append(storage.log().epoch(), List.of(Entries.of(entry)));
                storage.log().sync();
            }
            publish(storage.snapshots(), new Snapshot(new EntryId(ENTRIES - 1, 2), 0, first));
        }
        Files.delete(segments().get(0));
    }

    private void publish(SnapshotStore snapshots, Snapshot snapshot) throws IOException {
        Path work = Files.createDirectories(folder.resolve("store/work"));
        for (int size : SIZES) {
            byte[] bytes = new byte[size];
            new Random(size).nextBytes(bytes);
            Files.write(work.resolve(size + ".sst"), bytes);
            StoreFile file = snapshots.pool().describe("store/work", size + ".sst");
            snapshots.pool().add("store/work", file, true);
            files.add(file);
        }
        snapshots.finish(snapshots.begin(snapshot, out -> out.write(1), out -> out.write(2), true), files);
        snapshots.publish(snapshot.last(), 1);
    }

    @Test
    void verifyCountsTheFiles() {
        assertThat(verify(folder).text()).contains("with 3 files of 1048676 bytes");
        assertThat(client.run("-o", "json", "log", "verify", "--data", folder.toString())
                        .text())
                .contains("\"intact\":true", "\"files\":3,\"fileBytes\":1048676");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void verifyFindsAFlippedBitInAnyFile(int number) throws IOException {
        String name = FilePool.nameOf(files.get(number));
        flip(folder.resolve(name), SIZES.get(number) - 1);

        Result result = verify(folder);

        assertThat(result.code()).isEqualTo(5);
        assertThat(result.err()).contains(name, "start the node: it refills itself from the leader");
    }

    @Test
    void verifyFindsAMissingFile() throws IOException {
        Files.delete(folder.resolve(FilePool.nameOf(files.get(1))));

        assertThat(verify(folder).err()).contains("0.sst is missing");
    }

    /** The offsets are in the header of a batch, and in an entry. */
    @ParameterizedTest
    @ValueSource(ints = {-60, 500})
    void verifyReadsTheSegmentsThatAStartSkips(int fromFirstCommand) throws IOException {
        Path covered = segments().get(2);
        flip(covered, new String(Files.readAllBytes(covered), ISO_8859_1).indexOf("xxxx") + fromFirstCommand);

        Result result = verify(folder);

        assertThat(result.code()).as(result.err()).isEqualTo(5);
        assertThat(result.err()).contains(covered.getFileName().toString(), "keep the folder");
    }

    @Test
    void aRestoredBackupHasEveryFile() {
        assertThat(save().text()).contains("with 3 files of state on disk");

        Path restored = top.resolve("new/n1/main");
        Result result = client.run(
                "backup",
                "restore",
                backup().toString(),
                "--data",
                restored.toString(),
                "--node",
                "n1",
                "--new-cluster-id",
                "b");

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(verify(restored).text()).contains("with 3 files of 1048676 bytes");
        assertThat(files)
                .extracting(FilePool::nameOf)
                .allSatisfy(name -> assertThat(restored.resolve(name)).hasSameBinaryContentAs(folder.resolve(name)));
    }

    @Test
    void aDamagedFileGetsIntoNoBackupAndNoRecovery() throws IOException {
        flip(folder.resolve(FilePool.nameOf(files.get(0))), 5);
        Path conf = Files.writeString(
                top.resolve("n1.conf"), "raft { cluster-id = demo, node-id = n1, peers.n1 = \"127.0.0.1:1\" }");

        assertThat(save().code()).isEqualTo(5);
        assertThat(backup()).doesNotExist();
        assertThat(client.run(
                                "--config",
                                conf.toString(),
                                "recover",
                                "--data",
                                folder.toString(),
                                "--i-accept-data-loss")
                        .code())
                .isEqualTo(5);
    }

    private Result verify(Path data) {
        return client.run("log", "verify", "--data", data.toString());
    }

    private Result save() {
        return client.run("backup", "save", "--with-deleted-data", backup().toString(), "--data", folder.toString());
    }

    private Path backup() {
        return top.resolve("saved");
    }

    private List<Path> segments() throws IOException {
        try (Stream<Path> all = Files.list(folder.resolve("log"))) {
            return all.filter(file -> file.toString().endsWith(".log")).sorted().toList();
        }
    }

    private static void flip(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }
}
