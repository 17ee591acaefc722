package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.kv.KvCommand;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.storage.FileDisk;
import io.balsa.storage.HardState;
import io.balsa.storage.RedoLog;
import io.balsa.storage.RedoMark;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verbs for the data folder of a stopped node. */
@Tag("long")
final class LogToolsTest {
    private static final NodeId NODE = NodeId.of("n1");
    private static final StorageOptions OPTIONS =
            new StorageOptions("demo", "main", NODE, true, 1 << 16, 0, () -> 0x4711);

    private final ClientProcess clientProcess = new ClientProcess(new InMemoryCluster());

    @TempDir
    private Path top;

    private Path folder;
    private Path segment;

    /** Writes a folder as {@code kill -9} would leave it: an orderly end would record that all entries are synced. */
    @BeforeEach
    void write() throws IOException {
        byte[] killed;
        folder = top.resolve("n1/main");
        segment = folder.resolve("log/00000000000000000001.log");
        try (Storage storage = Storage.open(new FileDisk(folder), OPTIONS)) {
            storage.hardStateStore().save(new HardState(2, Optional.of(NODE), new TreeMap<>()));
            append(storage, 1, new Payload.NoOp());
            append(storage, 2, new Payload.Reconfigure(Configuration.of(Map.of(NODE, "a1"))));
            append(storage, 3, new Payload.Command(0, 0, 0, new KvCommand.Append(text("words")).encode()));
            killed = Files.readAllBytes(segment);
        }
        Files.write(segment, killed);
    }

    @Test
    void dumpPrintsTheEntriesOnDisk() throws IOException {
        Map<Path, byte[]> before = contents();

        assertThat(run("log", "dump").text()).isEqualTo("""
                     INDEX    TERM          TIME  KIND           COMMAND
                         1       2            10  no-op
                         2       2            20  configuration  voters [n1]
                         3       2            30  command        words
                """);
        assertThat(run("-o", "text", "log", "dump", "--from", "2", "--to", "2").text())
                .isEqualTo("2\t2\t20\tconfiguration\tvoters [n1]\n");
        assertThat(run("-o", "json", "log", "dump", "--from", "3").text())
                .isEqualTo("{\"index\":3,\"term\":2,\"kind\":\"command\",\"command\":\"words\","
                        + "\"operation\":\"append\",\"time\":30}\n");
        assertThat(run("log", "dump", "--from", "0").code()).isEqualTo(2);
        assertThat(contents()).usingRecursiveComparison().isEqualTo(before);
    }

    /** Operators move a folder to a larger disk and leave a link to it. */
    @Test
    void aFolderIsFoundBehindLinks() throws IOException {
        Path all = Files.createSymbolicLink(top.resolve("all"), folder.getParent());
        Path data = Files.createDirectories(top.resolve("data"));
        Files.createSymbolicLink(data.resolve("n1"), folder.getParent());
        Files.createSymbolicLink(data.resolve("the same"), folder.getParent());
        Files.createSymbolicLink(data.resolve("circle"), data);

        assertThat(clientProcess.run("log", "verify", "--data", all.toString()).code())
                .isZero();
        Result verified = clientProcess.run("log", "verify", "--data", data.toString());
        assertThat(verified.code()).as(verified.err()).isZero();
    }

    @Test
    void verifyReportsWhatItCheckedAndChangesNothing() throws IOException {
        Map<Path, byte[]> before = contents();

        Result table = run("log", "verify");
        Result json = run("-o", "json", "log", "verify");

        assertThat(table.code()).isZero();
        assertThat(table.text())
                .contains("n1 of cluster demo, group main, storage id 0000000000004711")
                .contains("term 2, voted for n1")
                .contains("3 entries, ")
                .contains("the last (3@2)")
                .contains("up to index 2")
                .containsPattern("history +without an id")
                .containsPattern("known committed +up to index 0")
                .contains("voters [n1] since index 2")
                .containsPattern("torn tail +none\nverdict +intact\n");
        assertThat(json.text())
                .startsWith("{\"folder\":\"" + folder + "\",\"intact\":true,\"cluster\":\"demo\",\"group\":\"main\","
                        + "\"node\":\"n1\",\"storageId\":\"0000000000004711\",\"term\":2,\"votedFor\":\"n1\","
                        + "\"firstIndex\":1,\"lastIndex\":3,\"lastTerm\":2,\"entries\":3,")
                .endsWith("\"syncedThrough\":2,\"snapshotIndex\":null,"
                        + "\"configuration\":{\"index\":2,\"members\":{\"n1\":\"a1\"},"
                        + "\"voters\":[\"n1\"],\"outgoing\":[]},\"truncation\":false,\"tornTail\":null}\n");
        assertThat(contents()).usingRecursiveComparison().isEqualTo(before);
    }

    @Test
    void damageToSyncedBytesIsCodeFiveWithPlaceAndReason() throws IOException {
        flip(120);
        Map<Path, byte[]> before = contents();

        for (String verb : List.of("dump", "verify", "repair")) {
            Result result = run("log", verb);
            assertThat(result.code()).as(verb).isEqualTo(5);
            assertThat(result.err())
                    .matches("error: corruption in log/0{19}1\\.log at byte \\d+: .+\\Rhint: .*backup\\.md.*\\R");
        }
        assertThat(run("-o", "json", "log", "verify").text())
                .startsWith("{\"folder\":\"" + folder + "\",\"intact\":false,\"file\":\"log/00000000000000000001.log\","
                        + "\"offset\":");
        assertThat(contents()).usingRecursiveComparison().isEqualTo(before);
    }

    @Test
    void repairCutsATornTailUnlessItIsADryRun() throws IOException {
        flip(indexOf("words"));
        Map<Path, byte[]> before = contents();

        assertThat(run("log", "verify").text()).contains("the next start would have cut a torn tail off log/0");
        assertThat(run("log", "dump").err()).startsWith("a start would have cut a torn tail off");
        Result dry = run("log", "repair", "--dry-run");
        assertThat(dry.code()).isZero();
        assertThat(dry.text())
                .startsWith("would have cut a torn tail off log/0")
                .endsWith("the log ends at index 2\n");
        assertThat(contents()).usingRecursiveComparison().isEqualTo(before);

        assertThat(run("-o", "json", "log", "repair").text())
                .startsWith("{\"folder\":\"" + folder + "\",\"changed\":true,\"lastIndex\":2,\"truncation\":false,"
                        + "\"redoLog\":false,\"tornTail\":{\"file\":\"log/00000000000000000001.log\",\"offset\":")
                .endsWith(",\"firstLost\":3}}\n");
        assertThat(run("log", "repair").text()).isEqualTo("nothing to repair; the log ends at index 2\n");
        assertThat(run("log", "verify").text())
                .contains("2 entries", "up to index 2")
                .containsPattern("torn tail +none");
    }

    @Test
    void aTailBelowTheCommittedEntryIsCodeFiveUntilRecoverAcceptsItsLoss() throws IOException {
        Path killed = Files.copy(segment, top.resolve("killed"));
        try (Storage storage = Storage.open(new FileDisk(folder), OPTIONS)) {
            storage.historyStore().saveCommitted(new EntryId(3, 2));
        }
        Files.write(segment, Files.readAllBytes(killed));
        Files.delete(folder.resolve("log-end"));
        flip(indexOf("words"));
        Path conf = Files.writeString(
                top.resolve("n1.conf"), "raft { cluster-id = demo, node-id = n1, peers.n1 = \"127.0.0.1:1\" }");
        Map<Path, byte[]> before = contents();

        for (String verb : List.of("verify", "repair")) {
            Result result = run("log", verb);
            assertThat(result.code()).as(verb).isEqualTo(5);
            assertThat(result.err()).contains("the log ends at (2@2) and lacks entry (3@2)", "run recover");
        }
        assertThat(contents()).usingRecursiveComparison().isEqualTo(before);

        assertThat(run("--config", conf.toString(), "recover", "--dry-run").text())
                .containsPattern("lost +the log ends at \\(2@2\\) and lacks entry \\(3@2\\)");
        assertThat(run("--config", conf.toString(), "recover", "--i-accept-data-loss")
                        .err())
                .contains("warning: the disk has lost committed entries of main: the log ends at (2@2)");
        assertThat(run("log", "verify").code()).isZero();
    }

    @Test
    void verifySaysThatAFolderDependsOnTheRedoLog() throws IOException {
        RedoLog.create(new FileDisk(folder.resolveSibling("main.redo")), 7, 4096)
                .close();
        try (Storage storage = Storage.open(new FileDisk(folder), OPTIONS)) {
            storage.mark(new RedoMark("main.redo", 7, 1));
        }

        assertThat(run("log", "verify").text()).containsPattern("redo log +has the newest entries");
        assertThat(run("-o", "json", "log", "verify").text()).contains("\"redoLog\":true");
    }

    @Test
    void aFolderInUseIsCodeSeven() {
        try (Storage running = Storage.open(new FileDisk(folder), OPTIONS)) {
            for (String verb : List.of("dump", "verify", "repair")) {
                Result result = run("log", verb);
                assertThat(result.code()).as(verb).isEqualTo(7);
                assertThat(result.err()).contains("is in use by another process\nhint: stop the node");
            }
            assertThat(running.log().last().index()).isEqualTo(3);
        }
    }

    @Test
    void findsTheOnlyFolderBelowTheOneThatIsNamed() throws IOException {
        assertThat(clientProcess.run("log", "verify", "--data", top.toString()).text())
                .contains(folder.toString());

        Path other = top.resolve("n2/main");
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                Files.createDirectories(other.resolve(folder.relativize(file)).getParent());
                Files.copy(file, other.resolve(folder.relativize(file)));
            }
        }
        Result two = clientProcess.run("log", "verify", "--data", top.toString());
        assertThat(two.code()).isEqualTo(2);
        assertThat(two.err()).contains("there are 2 data folders in " + top).contains(folder + ", " + other);
    }

    @Test
    void aFolderWithoutDataIsRefused() {
        assertThat(clientProcess
                        .run("log", "verify", "--data", top.resolve("none").toString())
                        .code())
                .isEqualTo(2);
        assertThat(top.resolve("none")).doesNotExist();
        Result empty =
                clientProcess.run("log", "verify", "--data", segment.getParent().toString());
        assertThat(empty.code()).isEqualTo(7);
        assertThat(empty.err()).contains("is no data folder");
        assertThat(clientProcess.run("log", "verify").code()).isEqualTo(2);
    }

    private Result run(String... line) {
        String[] all = Stream.concat(Stream.of(line), Stream.of("--data", folder.toString()))
                .toArray(String[]::new);
        return clientProcess.run(all);
    }

    private static void append(Storage storage, long index, Payload payload) throws IOException {
        LogEntry entry = new LogEntry(new EntryId(index, 2), 10 * index, payload);
        storage.log().append(storage.log().epoch(), List.of(Entries.of(entry)));
        storage.log().sync();
    }

    private static byte[] text(String words) {
        return words.getBytes(StandardCharsets.UTF_8);
    }

    private int indexOf(String words) throws IOException {
        return new String(Files.readAllBytes(segment), StandardCharsets.ISO_8859_1).indexOf(words);
    }

    private void flip(int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        bytes[offset] ^= 1;
        Files.write(segment, bytes);
    }

    private Map<Path, byte[]> contents() throws IOException {
        Map<Path, byte[]> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readAllBytes(file));
            }
        }
        return contents;
    }
}
