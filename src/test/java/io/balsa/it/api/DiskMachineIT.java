package io.balsa.it.api;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.client.RefusedException;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.example.Bank;
import io.balsa.example.Bank.Balance;
import io.balsa.example.Bank.Transfer;
import io.balsa.example.EventLog;
import io.balsa.example.EventLog.Append;
import io.balsa.example.EventLog.Event;
import io.balsa.example.EventLog.Read;
import io.balsa.example.EventLogV2;
import io.balsa.example.EventLogV2.GetHead;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.BalsaSetup;
import io.balsa.protocol.reply.MachineVersion;
import io.balsa.store.StoreView;
import io.balsa.typed.Command;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.Query;
import io.balsa.typed.Table;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedDiskMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Typed machines on RocksDB, in nodes in the JVM of the test. */
final class DiskMachineIT {
    private final int port = Ports.free();

    @TempDir
    private Path folder;

    @Test
    void aMachineOutlivesRestartsAndAnUpgradeBesideABankAndALock() throws Exception {
        served(Raft.start(config(), new EventLog())).close(); // so that the page does not meet a cold JVM
        runThePage(config());
        try (Raft raft = start(new EventLog())) {
            useAllMachines(raft, 2);
            join(raft.admin().snapshot("node-1"));
            useAllMachines(raft, 3);
            assertThatThrownBy(() -> join(TypedClient.of(raft).read(new GetHead("cart-7"))))
                    .hasRootCauseInstanceOf(RefusedException.class);
        }
        try (Stream<Path> files = Files.walk(folder)) {
            assertThat(files).anyMatch(file -> file.toString().endsWith(".sst"));
        }
        try (Raft raft = start(new EventLogV2())) {
            Waiting.await("version 2 is played", () -> playedVersion(raft) == 2);
            useAllMachines(raft, 4);
        }
        assertThatThrownBy(() -> start(new EventLog()).close()).hasMessageContaining("only up to version 1");
        try (Raft raft = start(new EventLogV2())) { // restores version 1, and migrates again
            useAllMachines(raft, 5);
            assertThat(join(TypedClient.of(raft).read(new GetHead("cart-7"))).length())
                    .isEqualTo(5);
        }
    }

    private static void runThePage(Config config) {
        try (Raft raft = Raft.start(config, new EventLog())) {
            TypedClient log = TypedClient.of(raft);
            CompletionStage<List<Event>> read = log.submit(new Append("cart-7", "opened"))
                    .thenCompose(number -> log.read(new Read("cart-7", number)));
            assertThat(read.toCompletableFuture().join().get(0).text()).isEqualTo("opened");
        }
    }

    private static int playedVersion(Raft raft) {
        return join(raft.admin().status()).members().get(0).versions().stream()
                .mapToInt(MachineVersion::played)
                .max()
                .orElse(0);
    }

    /** The event of this round is the next in its stream, and the bank has begun one round later. */
    private static void useAllMachines(Raft raft, int round) {
        TypedClient log = TypedClient.of(raft);
        TypedClient bank = TypedClient.of(raft.machine("bank"));
        try (Coordination shared = Coordination.of(raft);
                Held held = shared.lock("cart-7").acquire(Waiting.LIMIT)) {
            assertThat(join(log.submit(new Append("cart-7", "fence " + held.fence()))))
                    .isEqualTo(round);
            assertThat(join(bank.submit(new Transfer("ann", "bob", 1)))).isTrue();
        }
        assertThat(join(log.read(new Read("cart-7", 1)))).hasSize(round).doesNotHaveDuplicates();
        assertThat(join(bank.read(new Balance("bob")))).isEqualTo(400 + round - 1);
    }

    record Put(long key) implements Command<Boolean> {}

    record SlowCount() implements Query<Long> {}

    /** Its query waits for the test before it reads. */
    private static final class Slow extends TypedDiskMachine {
        private final Table<Long, Boolean> keys = table("keys", Long.class, Boolean.class);
        private final CompletableFuture<String> reader = new CompletableFuture<>();
        private final CompletableFuture<Boolean> mayRead = new CompletableFuture<>();

        @Override
        protected DiskHandlers handlers() {
            return newHandlers().onQuery(SlowCount.class, this::count).onCommand(Put.class, (store, put) -> {
                keys.put(store, put.key(), true);
                return true;
            });
        }

        private long count(StoreView view, SlowCount query) {
            reader.complete(Thread.currentThread().getName());
            join(mayRead);
            return keys.scan(view).keys().count();
        }
    }

    @Test
    void inThePekkoExtensionASlowQueryKeepsItsViewAndDelaysNoCommand() {
        Slow slow = new Slow();
        try (PekkoApplications applications = new PekkoApplications(folder, 1, "")) {
            BalsaSetup setup =
                    BalsaSetup.create(() -> NamedMachines.of(new Bank()).with("slow", slow));
            Balsa balsa = Balsa.get(applications.create(applications.setup(0).withSetup(setup)));
            TypedClient client = TypedClient.of(balsa.connection().machine("slow"));
            Waiting.served(() -> client.submit(new Put(1)));

            CompletionStage<Long> count = client.read(new SlowCount());
            assertThat(join(slow.reader)).contains("raft.store-dispatcher");
            join(client.submit(new Put(2)));
            slow.mayRead.complete(true);

            assertThat(join(count)).isEqualTo(1);
            assertThat(join(client.read(new SlowCount()))).isEqualTo(2);
            assertThatIllegalStateException()
                    .isThrownBy(() -> slow.applyInTest(new Put(3)))
                    .withMessageContaining("send the command with a TypedClient");
        }
    }

    private Raft start(StateMachine log) {
        return served(Raft.start(config(), NamedMachines.of(log).with("bank", new Bank())));
    }

    private static Raft served(Raft raft) {
        Waiting.served(() -> TypedClient.of(raft).read(new Read("cart-7", 1)));
        return raft;
    }

    private Config config() {
        return Timeouts.with(ConfigFactory.parseMap(Map.of(
                        "cluster-id",
                        "shop",
                        "node-id",
                        "node-1",
                        "peers.node-1",
                        "127.0.0.1:" + port,
                        "data-dir",
                        folder.toString(),
                        "warmup",
                        "off"))
                .atKey("raft"));
    }
}
