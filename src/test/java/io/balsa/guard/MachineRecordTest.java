package io.balsa.guard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.example.Bank;
import io.balsa.example.BankV2;
import io.balsa.example.Counter;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.machine.version.RecordedSchemas;
import io.balsa.model.Decisions;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.MachineAddress;
import io.balsa.model.Payload;
import io.balsa.role.Environment;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guard of a program's state machines, at the place that every real node passes. */
final class MachineRecordTest {
    private static final byte[] COUNT = "count".getBytes(UTF_8);
    private static final byte[] PUT = new KvCommand.Put(COUNT, COUNT).encode();

    private Settings node;

    interface Stateless extends StateMachine {
        @Override
        default byte[] apply(long index, byte[] command) {
            return command;
        }

        @Override
        default byte[] query(byte[] query) {
            return query;
        }

        @Override
        default void snapshot(OutputStream out) {}

        @Override
        default void restore(InputStream in) {}
    }

    @BeforeEach
    void configure(@TempDir Path folder) {
        node = NodeConfig.of(ConfigFactory.parseMap(Map.of(
                        "raft.cluster-id", "c",
                        "raft.node-id", "n",
                        "raft.peers.n", "127.0.0.1:7051",
                        "raft.data-dir", folder.toString())))
                .settings();
    }

    @Test
    void aMissingStateMachineIsRefusedUntilItsLineIsDeleted() throws IOException {
        run(withJobs(new Counter()));

        assertRefused(new Counter(), "has run the machine jobs", "NamedMachines", "delete its line");
        assertRefused(withJobs(new KeyValueMachine()), "now starts the key-value store");

        Files.writeString(file(ReplicaFiles.MACHINES), "(main) " + Counter.class.getName());
        run(new Counter());
    }

    @Test
    void theKeyValueStoreIsNotReplacedEvenBeforeItsFirstCommand() throws IOException {
        run(new KeyValueMachine());

        assertRefused(new Counter(), "has run the key-value store");
    }

    @Test
    void theMachinesOfCoordinationAreNotDropped() throws IOException {
        run(new Counter());

        assertThatThrownBy(() -> Environment.production(node, new Counter()))
                .hasMessageContainingAll("balsa.keys", "CoordinationMachines.beside");
    }

    @Test
    void aProgramMayRenameOrProxyItsClassButNotSwapTwo() throws IOException {
        Counter counter = new Counter();
        run(withJobs(counter), COUNT);

        assertRefused(NamedMachines.of(new CountingMachine()).with("jobs", counter), "as its main machine");
        run(withJobs(new CountingMachine()));
        run(withJobs(proxy(StateMachine.class)));
    }

    @Test
    void anonymousClassesAndProxiesMayGetEachOthersNumbers() throws IOException {
        StateMachine anonymous = new Stateless() {};
        StateMachine proxy = proxy(StateMachine.class);
        run(NamedMachines.of(anonymous).with("jobs", new Stateless() {}), COUNT);

        run(NamedMachines.of(proxy).with("jobs", anonymous));
        run(NamedMachines.of(proxy(Stateless.class)).with("jobs", proxy));
    }

    private static StateMachine proxy(Class<? extends StateMachine> type) {
        Counter counter = new Counter();
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.invoke(counter, arguments)));
    }

    @Test
    void aTypedStateMachineGetsItsNextVersionButNoByteLevelOne() throws IOException {
        run(new Bank());

        assertRefused(new Counter(), "has run " + Bank.class.getName());
        run(new BankV2());
    }

    @Test
    void theCommandsOfAByteLevelStateMachineGoToNoTypedOne() throws IOException {
        append("main", COUNT);
        assertRefused(new Bank(), "has run a state machine of your own");

        run(new Counter());
        assertRefused(new Bank(), "has run " + Counter.class.getName());
    }

    @Test
    void aFolderWithoutARecordIsJudgedByItsLog() throws IOException {
        append("main", COUNT, COUNT, PUT, MachineAddress.renewal(), MachineAddress.put("jobs", COUNT));

        assertRefused(withJobs(new KeyValueMachine()), "has run a state machine of your own");
        assertRefused(new Counter(), "has data for the machine jobs");
        run(withJobs(new Counter()));
    }

    @Test
    void aMisspeltNameAndAnInvalidCommandDoNotLockTheKeyValueStoreOut() throws IOException {
        append("main", PUT, PUT, COUNT, MachineAddress.put("jbos", COUNT));
        assertRefused(new Bank(), "has run the key-value store");
        assertRefused(new KeyValueMachine(), "jbos", "create the empty file " + file(ReplicaFiles.OTHER_MACHINES));

        Files.createFile(file(ReplicaFiles.OTHER_MACHINES));

        run(new KeyValueMachine(), MachineAddress.put("other", COUNT));
        run(new KeyValueMachine());
    }

    @Test
    void aByteLevelProgramMayHaveCommandsThatTheKeyValueStoreCouldRead() throws IOException {
        append("main", new byte[] {1, 2, 7}, new byte[] {1, 5, 7}, PUT);

        run(new Counter());

        assertRefused(new KeyValueMachine(), "has run " + Counter.class.getName());
    }

    @Test
    void aDamagedFolderIsJudgedAfterItsRepair() throws IOException {
        append("main", COUNT);
        Path aside = Files.move(file("ballot"), node.dataDir().resolveSibling("ballot"));
        start(new KeyValueMachine()).observer().recovered(null);

        Files.move(aside, file("ballot"));

        assertRefused(new KeyValueMachine(), "has run a state machine of your own");
    }

    /** Release 1.3 refuses a line for a state machine that its settings cannot name. */
    @Test
    void aShardGuardsItsNamedStateMachinesOutsideTheFileOfOlderReleases() throws IOException {
        GroupFolder shard = GroupFolder.of(node, "s-0");
        new MachineRecord(shard, CoordinationMachines.beside(withJobs(new Counter())), Optional.empty()).save();
        append("s-0", COUNT);

        assertThat(shard.path().resolve(ReplicaFiles.MACHINES)).hasContent("(main) " + Counter.class.getName());
        assertThatThrownBy(() -> new MachineRecord(shard, CoordinationMachines.beside(new Counter()), Optional.empty())
                        .require(Optional.of(false)))
                .hasMessageContaining("has run the machine jobs");
    }

    private static StateMachine withJobs(StateMachine main) {
        return NamedMachines.of(main).with("jobs", new CountingMachine());
    }

    private void assertRefused(StateMachine machine, String... reasons) {
        assertThatThrownBy(() -> start(machine))
                .isInstanceOf(FolderRefusedException.class)
                .hasMessageContainingAll(reasons);
    }

    private Environment start(StateMachine machine) {
        return Environment.production(node, CoordinationMachines.beside(machine));
    }

    /** Leaves in the folder what a node leaves that has got these commands. */
    private void run(StateMachine machine, byte[]... commands) throws IOException {
        Environment environment = start(machine);
        append("main", commands);
        environment.observer().recovered(null);
        new RecordedSchemas(machine, new ReplicaFiles(new FileDisk(node.dataDir()))).save(Decisions.NONE);
    }

    private void append(String group, byte[]... commands) throws IOException {
        try (Storage storage = Storage.open(
                new FileDisk(GroupFolder.of(node, group).path()),
                new StorageOptions("c", group, node.nodeId(), false, 1 << 16, 0, () -> 1))) {
            for (byte[] command : commands) {
                EntryId next = new EntryId(storage.log().last().index() + 1, 1);
                LogEntry entry = new LogEntry(next, 0, new Payload.Command(0, 0, 0, command));
                storage.log().append(storage.log().epoch(), List.of(Entries.of(entry)));
                storage.log().sync();
            }
        }
    }

    private Path file(String name) {
        return node.dataDir().resolve(name).toAbsolutePath();
    }
}
