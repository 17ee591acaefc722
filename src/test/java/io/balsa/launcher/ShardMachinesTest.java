package io.balsa.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.NodeConfig;
import io.balsa.example.Bank;
import io.balsa.example.BankV2;
import io.balsa.example.Counter;
import io.balsa.example.WorkQueue;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.Orders;
import io.balsa.machine.version.RecordedSchemas;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.OwnKeys;
import io.balsa.model.Payload;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.reply.Digests;
import io.balsa.released.Levels;
import io.balsa.shard.ShardMachine;
import io.balsa.shard.StoredShards;
import io.balsa.storage.AppliedFile;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import io.balsa.typed.Lots;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shard's state machine has the guards of the main one, at a start and in {@code --check}. */
final class ShardMachinesTest {
    private static final ShardSet SET = new ShardSet("s", 1, 3);
    private static final String KEY_VALUES = "shards.s.count = 1";
    private static final NodeId NODE = NodeId.of("n");
    private static final Configuration MEMBERS = Configuration.of(Map.of(NODE, "pekko://raft@127.0.0.1:7051/user/raft"))
            .atFormatLevel(Levels.FIFTH);

    @TempDir
    private Path folder;

    private static String running(Class<?> machine) {
        return "shards.s { count = 1, state-machine = \"" + machine.getName() + "\" }";
    }

    @Test
    void aRestoredFolderRefusesTheKeyValueStoreAndAnyOtherClass() throws IOException {
        run(running(Counter.class), new Payload.NoOp());

        assertRefused(
                KEY_VALUES,
                "raft.shards.s.state-machine now names the key-value store. Set it to \"" + Counter.class.getName());
        assertRefused(running(CountingMachine.class), "has run " + Counter.class.getName());
        assertThat(check(0, running(Counter.class))).contains("machine of the shards s: " + Counter.class.getName());
    }

    @Test
    void aFolderFromABackupOfVersion11IsJudgedByItsCommands() throws IOException {
        append("s-0", new Payload.Command(0, 0, 0, "add 5".getBytes(UTF_8)));

        assertRefused(KEY_VALUES, "has run a state machine of your own");
        check(0, running(Counter.class));
    }

    @Test
    void aFolderWithoutEntriesMayStillGetTheRightMachine() throws IOException {
        run(KEY_VALUES);
        check(0, running(Counter.class));

        append("s-0", new Payload.NoOp());
        assertRefused(running(Counter.class), "has run the key-value store");
    }

    @Test
    void changedRecordsAreRefused() throws IOException {
        run(running(Bank.class), new Payload.NoOp());

        assertRefused(running(WorkQueue.class), "the records of version 1");
        check(0, running(BankV2.class));
    }

    @Test
    void theCheckRefusesCodeThatIsOlderThanTheLogEvenWhileTheNodeRuns() throws IOException {
        run(running(BankV2.class), new Payload.Reconfigure(MEMBERS.with(Decisions.NONE.playing(Digests.MAIN, 2))));

        try (Storage locked = open("s-0")) {
            assertThat(check(7, running(Bank.class)))
                    .contains(locked.identity().group() + ": ", "supports only up to version 1");
            check(0, running(BankV2.class));
        }
    }

    @Test
    void theAdviceForAMissingSetIsAWholeSetting() throws IOException {
        run(running(Counter.class), new Payload.NoOp());
        Sharding placed = Sharding.NONE.placing(ShardLayout.founding(SET, List.of(List.of(NODE)), new TreeMap<>()));
        append("main", new Payload.Reconfigure(MEMBERS.with(Decisions.NONE.with(placed))));

        String advised = check(7, "").replaceFirst("(?s).*Set raft\\.(.*); nothing is lost.*", "$1");

        assertThat(check(0, advised)).contains(Counter.class.getName());
    }

    @Test
    void theCheckRefusesAForeignOrDamagedFolder() throws IOException {
        append("s-0", new Payload.NoOp());
        assertThat(check(7, KEY_VALUES + ", cluster-id = other")).contains("s-0: the data folder belongs to");

        Files.delete(folder.resolve("n/s-0/ballot"));
        assertThat(check(5, KEY_VALUES)).contains("s-0", "a vote may be lost");
    }

    private void assertRefused(String settings, String reason) throws IOException {
        assertThatThrownBy(() -> StoredShards.of(machines(settings).shards()).check(SET, "s-0"))
                .isInstanceOf(FolderRefusedException.class)
                .hasMessageContaining(reason);
        assertThat(check(7, settings)).contains("s-0: ", reason);
    }

    /** Leaves what a restore leaves of a shard that has run with these settings. */
    private void run(String settings, Payload... log) throws IOException {
        ShardMachine machine = machines(settings).shards().declared().machines().get(SET);
        machine.recordIn("s-0");
        append("s-0", log);
        new RecordedSchemas(machine.create("s-0"), new ReplicaFiles(new FileDisk(folder.resolve("n/s-0"))))
                .save(Decisions.NONE);
    }

    private void append(String group, Payload... payloads) throws IOException {
        try (Storage storage = open(group)) {
            for (Payload payload : payloads) {
                EntryId next = new EntryId(storage.log().last().index() + 1, 1);
                storage.log().append(storage.log().epoch(), List.of(Entries.of(new LogEntry(next, 0, payload))));
                storage.log().sync();
            }
        }
    }

    private Storage open(String group) {
        return Storage.open(
                new FileDisk(folder.resolve("n").resolve(group)),
                new StorageOptions("c", group, NODE, false, 1 << 16, 0, () -> 1));
    }

    private NodeMachines machines(String settings) throws IOException {
        return NodeStarter.machines(NodeConfig.load(conf(settings)));
    }

    private Path conf(String settings) throws IOException {
        return Files.writeString(
                folder.resolve("n.conf"),
                "raft { cluster-id = c, node-id = n, peers.n = \"127.0.0.1:7051\", data-dir = \"%s\", %s }"
                        .formatted(folder, settings));
    }

    private String check(int exitCode, String settings) throws IOException {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        int code = NodeCommand.commandLine()
                .setOut(out)
                .setErr(out)
                .execute(conf(settings).toString(), "--check");
        assertThat(code).as(output.toString()).isEqualTo(exitCode);
        return output.toString();
    }

    @Test
    void theCheckRefusesCodeThatCannotReadAnAppliedCommand() throws IOException {
        byte[] command = "Order {\"size\":\"many\"}".getBytes(UTF_8);
        run(running(Orders.class), new Payload.Command(0, 0, 0, command));
        check(0, running(Orders.class));

        AppliedFile applied = new ReplicaFiles(new FileDisk(folder.resolve("n/s-0"))).openApplied(1);
        applied.appliedThrough(1);
        applied.close();

        assertThat(check(7, running(Orders.class))).contains("s-0: the command at index 1 was applied before");
    }

    @Test
    void theCheckAcceptsACommandThatWasRefusedForItsKeyButNoVersionThatMovesTheKey() throws IOException {
        Sharding owning = Sharding.NONE.owning(Optional.of(new OwnKeys(new ShardSet("s", 100, 3), 0)));
        run(
                running(Lots.class),
                new Payload.Reconfigure(MEMBERS.atFormatLevel(Levels.SEVENTH).with(Decisions.NONE.with(owning))),
                new Payload.Command(0, 0, 0, new Lots().encode(new Lots.Open("123456789", "ann"))));
        AppliedFile applied = new ReplicaFiles(new FileDisk(folder.resolve("n/s-0"))).openApplied(2);
        applied.refused(2);
        applied.appliedThrough(2);
        applied.close();

        check(0, running(Lots.class));
        assertThat(check(7, running(Lots.Moved.class))).contains("s-0: ", "moves the routing key of Open");
    }

    @Test
    void theCheckChangesNoFile() throws IOException {
        run(running(Orders.class), new Payload.Command(0, 0, 0, "Order {\"size\":1}".getBytes(UTF_8)));
        Files.delete(folder.resolve("n/s-0/lock"));
        Map<Path, Long> before = modificationTimes();

        check(0, running(Orders.class));

        assertThat(modificationTimes()).isEqualTo(before);
    }

    private Map<Path, Long> modificationTimes() throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("n"))) {
            return files.collect(
                    Collectors.toMap(file -> file, file -> file.toFile().lastModified()));
        }
    }
}
