package io.balsa.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.BadConfigException;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.example.Bank;
import io.balsa.example.BankV2;
import io.balsa.example.Counter;
import io.balsa.example.WorkQueue;
import io.balsa.guard.MachineRecord;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.version.RecordedSchemas;
import io.balsa.model.Decisions;
import io.balsa.node.ConfiguredMachines;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplayFiles;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.TypedMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The state machines that the settings of {@code bin/node.sh} name, and what a data folder allows. */
final class NodeMachinesTest {
    private static final String HERE = "io.balsa.launcher.NodeMachinesTest$";
    private static final String QUEUE = "machines.queue = " + WorkQueue.class.getName();
    private static final String BANK = "state-machine = " + Bank.class.getName();
    private static final String COUNTER = "state-machine = " + Counter.class.getName();

    private final StringWriter output = new StringWriter();

    @TempDir
    private Path folder;

    record Nothing() {}

    abstract static class Empty extends TypedMachine<Nothing> {
        @Override
        protected Nothing emptyState() {
            return new Nothing();
        }

        @Override
        protected Handlers<Nothing> handlers() {
            return newHandlers();
        }
    }

    static final class WithParameter extends Empty {
        WithParameter(int unused) {}
    }

    static final class Throwing extends Empty {
        Throwing() {
            throw new IllegalStateException("no licence");
        }
    }

    static final class BadVersion extends Empty {
        @Override
        protected Handlers<Nothing> handlers() {
            return newHandlers().version(0);
        }
    }

    record Due(java.sql.Date day) implements Command<Void> {}

    static final class Lossy extends Empty {
        @Override
        protected Handlers<Nothing> handlers() {
            return newHandlers().onCommand(Due.class, (state, due) -> Effect.none());
        }
    }

    @Test
    void checkNamesTheMachinesAndCreatesNoFolder() throws IOException {
        assertThat(check(BANK, QUEUE, "machines.a.b = " + Counter.class.getName()))
                .isZero();

        assertThat(output.toString().lines())
                .containsExactly(
                        "machine (main): io.balsa.example.Bank",
                        "machine a.b: io.balsa.example.Counter",
                        "machine queue: io.balsa.example.WorkQueue",
                        "n of c/main: ok");
        assertThat(folder.resolve("data")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "state-machine = com.shop.Stock | put its jar into lib",
                "state-machine = java.lang.String | is no state machine",
                "state-machine = \"~Empty\" | is not abstract",
                "state-machine = null | must be the name of a class",
                "machines.a = \"~WithParameter\" | has no constructor without parameters",
                "machines.a = \"~Throwing\" | no licence at ~Throwing.<init>",
                "machines.a = \"~BadVersion\" | has failed in its definition",
                "machines.a = \"~Lossy\" | would lose data",
                "machines.a = [b] | must be the name of a class",
                "machines.Queue = a.B | lower case letters",
                "machines.main = a.B | raft.state-machine names the main machine",
                "machines.balsa.keys = a.B | are for Balsa's own machines",
                "machines = a.B | must be a section"
            })
    void aMistakeIsNamedWithItsLineAndTheNextStep(String setting, String advice) throws IOException {
        assertThat(check(setting.replace("~", HERE))).isEqualTo(6);

        assertThat(output.toString())
                .contains("n.conf:2", advice.replace("~", HERE))
                .hasLineCount(1);
    }

    @Test
    void aClassForANewerJavaAndAMissingLibraryAreNamed() throws IOException {
        ConfiguredMachines machines = new ConfiguredMachines(config(QUEUE).actorSystemConfig());

        assertThatThrownBy(() -> machines.create(Optional.empty(), new WithoutPCollections(200), "into lib"))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContaining("compile it with --release");
        assertThatThrownBy(() -> machines.create(Optional.empty(), new WithoutPCollections(61), "into lib"))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContainingAll("pcollections", "put the jar of that library into lib");
    }

    /** Defines the class of the work queue with a version of the class format, and hides its library. */
    private static final class WithoutPCollections extends ClassLoader {
        private final int version;

        WithoutPCollections(int version) {
            super(WorkQueue.class.getClassLoader());
            this.version = version;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.contains("pcollections")) {
                throw new ClassNotFoundException(name);
            } else if (!name.equals(WorkQueue.class.getName())) {
                return super.loadClass(name, resolve);
            }
            try (InputStream file = WorkQueue.class.getResourceAsStream("WorkQueue.class")) {
                byte[] bytes = file.readAllBytes();
                bytes[7] = (byte) version;
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void aProgramIsToldWhichSettingsItsMachinesIgnore() throws IOException {
        ConfiguredMachines machines = new ConfiguredMachines(config(BANK, QUEUE).actorSystemConfig());

        assertThat(machines.keysIgnoredBy(new Counter(), KeyValueMachine.class.getName()))
                .containsExactly("raft.state-machine", "raft.machines.queue");
        assertThat(machines.keysIgnoredBy(machines(BANK, QUEUE).main().all(), KeyValueMachine.class.getName()))
                .isEmpty();
    }

    @Test
    void theLogOfTheKeyValueStoreGoesToNoOtherMachine() throws IOException {
        run();
        assertThat(record()).doesNotExist();

        assertRefused("has run the key-value store as its main machine", BANK);
        assertRefused("Remove that setting", COUNTER);
        run(QUEUE);
    }

    @Test
    void aMachineIsNotRemovedOrRenamedOrGivenBackToTheStore() throws IOException {
        run(BANK, QUEUE);

        assertRefused("Put raft.machines.queue = \"io.balsa.example.WorkQueue\" back", BANK);
        assertRefused("has run the machine queue", BANK, QUEUE.replace(".queue", ".jobs"));
        assertRefused("now names the key-value store", QUEUE);
        assertRefused("now names io.balsa.example.Counter", COUNTER, QUEUE);
        run(BANK, QUEUE);
    }

    @Test
    void aTypedMachineMayGetItsNextVersionButNoOtherRecords() throws IOException {
        run(BANK);

        assertRefused("the records of version 1", "state-machine = " + WorkQueue.class.getName());
        assertThat(record()).hasContent("(main) " + Bank.class.getName());
        run("state-machine = " + BankV2.class.getName());
    }

    @Test
    void aFolderOfAProgramKnowsItsTypedMachineByTheSchemas() throws IOException {
        run(BANK);
        Files.delete(record());

        assertRefused("has run a typed machine");
        run(BANK);
    }

    @Test
    void anotherClassOnBytesNeedsTheWordOfTheOperator() throws IOException {
        String other = CountingMachine.class.getName();
        run(COUNTER);

        assertRefused("have the line \"(main) " + other + "\"", "state-machine = " + other);
        Files.writeString(record(), other);
        assertRefused("write the name of a machine and its class", "state-machine = " + other);
        Files.writeString(record(), "(main) " + other);
        run("state-machine = " + other);
    }

    @Test
    void aBackupCarriesTheRecord() throws IOException {
        run(COUNTER);
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        try (Storage storage = open(config().settings())) {
            storage.replayFiles().encode(new DataOutputStream(head));
        }
        Path restored = Files.createDirectory(folder.resolve("restored"));

        ReplayFiles.decode(new DataInputStream(new ByteArrayInputStream(head.toByteArray())))
                .restore(new FileDisk(restored), 0);

        assertThat(restored.resolve(ReplicaFiles.MACHINES)).hasContent("(main) io.balsa.example.Counter");
    }

    private void assertRefused(String reason, String... settings) throws IOException {
        assertThatThrownBy(machines(settings)::requireFolder)
                .isInstanceOf(FolderRefusedException.class)
                .hasMessageContaining(reason);
        assertThat(check(settings)).isEqualTo(7);
    }

    /** Leaves in the folder what a start with these settings leaves. */
    private void run(String... settings) throws IOException {
        NodeMachines machines = machines(settings);
        machines.requireFolder();
        Settings node = config().settings();
        Runnable recordMachines = MachineRecord.claim(
                node, new FileDisk(node.dataDir()), machines.main().all());
        open(node).close();
        recordMachines.run();
        new RecordedSchemas(machines.main().all(), new ReplicaFiles(new FileDisk(node.dataDir()))).save(Decisions.NONE);
    }

    private static Storage open(Settings node) {
        return Storage.open(
                new FileDisk(node.dataDir()),
                new StorageOptions("c", "main", node.nodeId(), false, 1 << 16, 0, () -> 1));
    }

    private Path record() {
        return folder.resolve("data/n/main").resolve(ReplicaFiles.MACHINES);
    }

    private NodeMachines machines(String... settings) throws IOException {
        return NodeStarter.machines(config(settings));
    }

    private NodeConfig config(String... settings) throws IOException {
        return NodeConfig.load(conf(settings));
    }

    private Path conf(String... settings) throws IOException {
        return Files.write(
                folder.resolve("n.conf"),
                List.of(
                        "raft { cluster-id = c, node-id = n, peers.n = \"127.0.0.1:7051\", data-dir = \"%s\""
                                .formatted(folder.resolve("data")),
                        String.join("\n", settings),
                        "}"));
    }

    private int check(String... settings) throws IOException {
        PrintWriter out = new PrintWriter(output, true);
        return NodeCommand.commandLine()
                .setOut(out)
                .setErr(out)
                .execute(conf(settings).toString(), "--check");
    }
}
