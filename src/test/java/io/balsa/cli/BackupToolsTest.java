package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.History;
import io.balsa.model.Lineage;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.storage.FileDisk;
import io.balsa.storage.HardState;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verbs that save and restore backups, and {@code recover}. */
final class BackupToolsTest {
    private static final NodeId NODE = NodeId.of("n1");
    private static final Map<NodeId, String> MEMBERS = Map.of(NODE, "a1", NodeId.of("n2"), "a2");
    private static final StorageOptions OPTIONS =
            new StorageOptions("demo", "main", NODE, true, 1 << 16, 0, () -> 0x4711);

    private final ClientProcess clientProcess = new ClientProcess(new InMemoryCluster());

    @TempDir
    private Path top;

    private String data;
    private String file;

    @BeforeEach
    void write() throws IOException {
        data = top.resolve("data").toString();
        file = top.resolve("n1.backup").toString();
        try (Storage storage = Storage.open(new FileDisk(top.resolve("data/n1/main")), OPTIONS)) {
            storage.hardStateStore()
                    .save(new HardState(3, Optional.of(NODE), new TreeMap<>(Map.of(NodeId.of("n2"), 7L))));
            Payload[] payloads = {new Payload.NoOp(), new Payload.Reconfigure(Configuration.of(MEMBERS))};
            for (int i = 0; i < payloads.length; i++) {
                LogEntry entry = new LogEntry(new EntryId(i + 1, 2), i, payloads[i]);
                storage.log().append(storage.log().epoch(), List.of(Entries.of(entry)));
                storage.log().sync();
            }
        }
    }

    @Test
    void aStoppedNodeIsSavedOnlyWithConsentToItsDeletedData() {
        Result refused = clientProcess.run("backup", "save", file, "--data", data);

        assertThat(refused.code()).isEqualTo(7);
        assertThat(refused.err()).contains("start the node", "--with-deleted-data");
        assertThat(Path.of(file)).doesNotExist();
    }

    @Test
    void saveAndInspectShowTheContentsOfABackup() {
        Result saved = clientProcess.run("backup", "save", "--with-deleted-data", file, "--data", data);

        assertThat(saved.code()).as(saved.err()).isZero();
        assertThat(saved.text()).contains("n1 of cluster demo", "2 entries, the last (2@2)", "{n1=a1, n2=a2}");
        assertThat(clientProcess.run("backup", "inspect", file).text()).isEqualTo(saved.text());
        assertThat(clientProcess.run("-o", "json", "backup", "inspect", file).text())
                .contains("\"cluster\":\"demo\",\"group\":\"main\",\"node\":\"n1\",\"term\":3,"
                        + "\"snapshotIndex\":0,\"entries\":2,"
                        + "\"lastIndex\":2,\"lastTerm\":2,\"members\":{\"n1\":\"a1\",\"n2\":\"a2\"}}");
    }

    @ParameterizedTest
    @CsvSource({
        "7, 2, 7, 2, 0, continues [main]",
        "7, 2, 7, 3, 0, continues [main]",
        "0, 2, 0, 3, 0, continues [main]",
        "7, 2, 8, 3, 1, has another history",
        "0, 2, 8, 3, 1, in only one",
        "7, 3, 7, 2, 1, has gone back"
    })
    void aBackupReplacesOnlyOneThatItContinues(long oldId, int oldEnd, long newId, int newEnd, int code, String text)
            throws IOException {
        String older = backupOf("older", oldId, oldEnd);
        String newer = backupOf("newer", newId, newEnd);

        Result result = clientProcess.run("backup", "compare", older, newer);

        assertThat(result.code()).as(result.err()).isEqualTo(code);
        assertThat(result.text() + result.err()).contains(text);
    }

    @Test
    void aDamagedBackupReplacesNone() throws IOException {
        String damaged =
                Files.writeString(top.resolve("damaged"), "other bytes").toString();

        Result result = clientProcess.run("backup", "compare", backupOf("older", 7, 2), damaged);

        assertThat(result.code()).isEqualTo(1);
        assertThat(result.err()).contains("cannot be restored", "the group main is missing");
    }

    private String backupOf(String name, long history, int entries) throws IOException {
        try (Storage storage = Storage.open(new FileDisk(top.resolve(name + "/n1/main")), OPTIONS)) {
            storage.historyStore()
                    .save(
                            history == 0
                                    ? History.NONE
                                    : History.founded(history).asSettled(),
                            Lineage.NONE,
                            Lineage.NONE);
            storage.hardStateStore().save(new HardState(1, Optional.empty(), new TreeMap<>()));
            for (int index = 1; index <= entries; index++) {
                LogEntry entry = new LogEntry(new EntryId(index, 1), 0, new Payload.NoOp());
                storage.log().append(storage.log().epoch(), List.of(Entries.of(entry)));
            }
            storage.log().sync();
        }
        String backup = top.resolve(name + ".backup").toString();
        Result saved = clientProcess.run(
                "backup",
                "save",
                "--with-deleted-data",
                backup,
                "--data",
                top.resolve(name).toString());
        assertThat(saved.code()).as(saved.err()).isZero();
        return backup;
    }

    /** Without this check, a backup that root writes would replace the device itself. */
    @Test
    void whatIsNeitherFileNorPipeIsNeitherReplacedNorRead() throws IOException {
        Path socket = top.resolve("socket");
        try (ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.bind(UnixDomainSocketAddress.of(socket));
        }

        Result saved = clientProcess.run("backup", "save", "--with-deleted-data", socket.toString(), "--data", data);

        assertThat(saved.code()).isEqualTo(2);
        assertThat(saved.err()).contains(socket + " is a folder or a device", "name a file");
        assertThat(Files.readAttributes(socket, BasicFileAttributes.class).isOther())
                .isTrue();
        assertThat(clientProcess.run("backup", "inspect", socket.toString()).code())
                .isEqualTo(2);
    }

    @Test
    void aBackupThatIsReadOnlyIsRead() throws IOException {
        clientProcess.run("backup", "save", "--with-deleted-data", file, "--data", data);
        Files.setPosixFilePermissions(Path.of(file), PosixFilePermissions.fromString("r--------"));

        assertThat(clientProcess.run("backup", "inspect", file).code()).isZero();
        assertThat(restore("new", "data-2").code()).isZero();
    }

    @Test
    void aLinkIsKeptAndItsTargetIsReplaced() throws IOException {
        Path older = Files.writeString(top.resolve("older.backup"), "older");
        Path link = Files.createSymbolicLink(top.resolve("latest"), older.getFileName());

        assertThat(clientProcess
                        .run("backup", "save", "--with-deleted-data", link.toString(), "--data", data)
                        .code())
                .isZero();

        assertThat(link).isSymbolicLink();
        assertThat(clientProcess.run("backup", "inspect", older.toString()).code())
                .isZero();
        Files.delete(older);
        Result astray = clientProcess.run("backup", "save", "--with-deleted-data", link.toString(), "--data", data);
        assertThat(astray.code()).isEqualTo(2);
        assertThat(astray.err()).contains("leads to nothing");
    }

    @Test
    void onlyItsOwnerCanReadABackup() throws IOException {
        Files.writeString(Path.of(file), "an older one, for everybody to read");

        clientProcess.run("backup", "save", "--with-deleted-data", file, "--data", data);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(file))))
                .isEqualTo("rw-------");
    }

    @Test
    void restoreFollowsALinkToTheFolder() throws IOException {
        clientProcess.run("backup", "save", "--with-deleted-data", file, "--data", data);
        Path large = Files.createDirectories(top.resolve("large disk/main"));
        Path link = Files.createSymbolicLink(
                Files.createDirectories(top.resolve("data-2/n1")).resolve("main"), large);

        Result restored = restore("new", "data-2");

        assertThat(restored.code()).as(restored.err()).isZero();
        assertThat(link).isSymbolicLink();
        assertThat(large.resolve("identity.json")).exists();
    }

    @Test
    void aDamagedBackupIsCodeFiveAndAMissingOneCodeTwo() throws IOException {
        clientProcess.run("backup", "save", "--with-deleted-data", file, "--data", data);
        byte[] bytes = Files.readAllBytes(Path.of(file));
        bytes[bytes.length / 2] ^= 1;
        Files.write(Path.of(file), bytes);

        assertThat(clientProcess.run("backup", "inspect", file).code()).isEqualTo(5);
        assertThat(restore("new", "data-2").code()).isEqualTo(5);
        assertThat(top.resolve("data-2")).doesNotExist();
        assertThat(clientProcess.run("backup", "inspect", file + "x").code()).isEqualTo(2);
        assertThat(Path.of(file + "x")).doesNotExist();
    }

    @Test
    void restoreMakesTheFolderOfANodeOfANewCluster() {
        clientProcess.run("backup", "save", "--with-deleted-data", file, "--data", data);

        Result restored = restore("new", "data-2", "--peers", "n1=10.0.0.1:7051");

        assertThat(restored.code()).as(restored.err()).isZero();
        assertThat(restored.text()).contains("restored 2 entries into " + top.resolve("data-2/n1/main"), "voters [n1]");
        Result verified = clientProcess.run(
                "-o", "json", "log", "verify", "--data", top.resolve("data-2").toString());
        assertThat(verified.text())
                .contains("\"cluster\":\"new\"", "\"votedFor\":\"n1\"", "\"entries\":3")
                .contains("\"members\":{\"n1\":\"pekko://raft@10.0.0.1:7051/user/raft\"}")
                .doesNotContain("\"storageId\":\"0000000000004711\"");
        assertThat(restore("new", "data-2").code()).as("not empty any more").isEqualTo(7);
    }

    @Test
    void restoreKeepsTheMembersOfTheBackupUnlessOthersAreNamed() {
        clientProcess.run("backup", "save", "--with-deleted-data", file, "--data", data);

        assertThat(restore("new", "data-2/n1/main").text()).contains("voters [n1, n2]");
        assertThat(restore("demo", "data-3").code()).as("the same cluster").isEqualTo(7);
        assertThat(restore("new", "data-4", "--peers", "n7=10.0.0.1:7051").code())
                .isEqualTo(2);
        assertThat(restore("new", "data-5", "--peers", "n1").code()).isEqualTo(2);
        assertThat(top.resolve("data-4")).doesNotExist();
    }

    @Test
    void recoverChangesTheLogOnlyWhenDataLossIsAccepted() throws IOException {
        String conf = conf("demo", "n1");

        Result refused = clientProcess.run("--config", conf, "recover", "--data", data);
        assertThat(refused.code()).isEqualTo(7);
        assertThat(refused.text())
                .contains("every entry of this disk, in log and snapshot, up to (2@2)")
                .containsPattern("members before +n1, n2\n")
                .containsPattern("members after +n1\n")
                .contains("the disks of [n2]");
        assertThat(refused.err()).contains("nothing was changed", "--i-accept-data-loss");
        assertThat(clientProcess
                        .run("--config", conf, "recover", "--data", data, "--dry-run")
                        .code())
                .isZero();
        assertThat(clientProcess.run("log", "verify", "--data", data).text()).contains("2 entries");

        Result done =
                clientProcess.run("-o", "json", "--config", conf, "recover", "--data", data, "--i-accept-data-loss");
        assertThat(done.code()).as(done.err()).isZero();
        assertThat(done.text()).contains("\"changed\":true,\"entry\":3,");
        assertThat(clientProcess.run("log", "verify", "--data", data).text())
                .contains("3 entries", "voters [n1] since index 3");
    }

    @Test
    void recoverRefusesTheFolderOfAnotherNodeOrOneInUse() throws IOException {
        assertThat(clientProcess
                        .run("--config", conf("other", "n1"), "recover", "--data", data, "--i-accept-data-loss")
                        .code())
                .isEqualTo(7);
        assertThat(clientProcess
                        .run("--config", conf("demo", "n3"), "recover", "--data", data, "--i-accept-data-loss")
                        .code())
                .isEqualTo(7);
        assertThat(clientProcess.run("recover", "--data", data).code()).isEqualTo(2);
        try (Storage running = Storage.open(new FileDisk(top.resolve("data/n1/main")), OPTIONS)) {
            assertThat(running.log().last().index()).isEqualTo(2);
            assertThat(clientProcess
                            .run("--config", conf("demo", "n1"), "recover", "--data", data, "--i-accept-data-loss")
                            .code())
                    .isEqualTo(7);
        }
    }

    @Test
    void recoverRefusesAnEmptyFolderThatHasHeardOfItsCluster() throws IOException {
        Path empty = top.resolve("unmounted/n1/main");
        try (Storage storage = Storage.open(new FileDisk(empty), OPTIONS)) {
            storage.historyStore().save(History.founded(5).asSettled(), Lineage.NONE, Lineage.NONE);
        }

        Result refused = clientProcess.run(
                "--config", conf("demo", "n1"), "recover", "--data", empty.toString(), "--i-accept-data-loss");

        assertThat(refused.code()).isEqualTo(7);
        assertThat(refused.err()).contains("has no log", "check that its volume is mounted");
    }

    private String conf(String cluster, String node) throws IOException {
        String text = "raft { cluster-id = " + cluster + ", node-id = " + node + ", peers." + node
                + " = \"pekko://raft@10.0.0.1:7051/user/raft\" }\n";
        return Files.writeString(top.resolve(cluster + node + ".conf"), text).toString();
    }

    private Result restore(String cluster, String folder, String... more) {
        List<String> line = new ArrayList<>(List.of("backup", "restore", file, "--node", "n1"));
        line.addAll(List.of(
                "--new-cluster-id", cluster, "--data", top.resolve(folder).toString()));
        line.addAll(List.of(more));
        return clientProcess.run(line.toArray(String[]::new));
    }
}
