package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.StateMachine;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorInitializationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A folder that a backup has filled checks the code of a typed machine as the original folder does. */
@Tag("long")
final class RestoredMachineTest {
    /** Stands for the code of a constructor, which a release may change. */
    private static final AtomicLong LARGEST = new AtomicLong();

    private static final List<String> FILES = List.of("shapes-1", "applied-1");

    private final Backup backup = new Backup(new SimDisk(), "backup", "backup.tmp");
    private final TestCluster restored = TestCluster.of(Till::new)
            .nodes(1)
            .setting("raft.cluster-id", "restored")
            .allowFailures()
            .start();
    private final TestNode node = restored.nodes().get(0);

    record Pay(long cents) implements Command<Long> {
        Pay {
            if (cents > LARGEST.get()) {
                throw new IllegalArgumentException("too much");
            }
        }
    }

    private static final class Till extends TypedMachine<Long> {
        @Override
        protected Long emptyState() {
            return 0L;
        }

        @Override
        protected Handlers<Long> handlers() {
            return newHandlers()
                    .onCommand(
                            RestoredMachineTest.Pay.class,
                            (sum, pay) -> Effect.persist(sum + pay.cents()).thenReply(sum + pay.cents()));
        }
    }

    private static final class Renamed extends TypedMachine<Long> {
        record Pay(long amount) implements Command<Long> {}

        @Override
        protected Long emptyState() {
            return 0L;
        }

        @Override
        protected Handlers<Long> handlers() {
            return newHandlers().onCommand(Renamed.Pay.class, (sum, pay) -> Effect.reply(sum + pay.amount()));
        }
    }

    @BeforeEach
    void allowAHundred() {
        LARGEST.set(100);
    }

    @AfterEach
    void stop() {
        restored.close();
    }

    @Test
    void changedCodeIsStoppedAndTheRightCodeThenStarts() throws IOException {
        saveWithout(List.of());
        restore();

        assertThat(failureOf(Renamed::new)).hasMessageContainingAll("have changed", "cents", "amount");
        LARGEST.set(10);
        assertThat(failureOf(Till::new)).hasMessageContainingAll("was applied before", "too much");
        LARGEST.set(1000);
        assertThat(failureOf(Till::new)).hasMessageContaining("was refused before");

        LARGEST.set(100);
        node.restart(Till::new);
        assertThat(pay(restored, 0)).isEqualTo(42);
    }

    @Test
    void afterWrongCodeHasRunOnAnOldBackupTheErrorNamesAllFilesToDelete() throws IOException {
        saveWithout(FILES);
        restore();
        node.restart(Renamed::new);
        assertThat(TypedClient.of(restored.client())
                        .submit(new Renamed.Pay(0))
                        .toCompletableFuture()
                        .join())
                .isZero();

        assertThat(failureOf(Till::new)).hasMessageContaining("delete the files shapes-1 and applied-1");

        delete(restored, FILES);
        node.restart(Till::new);
        assertThat(pay(restored, 0)).isEqualTo(42);
    }

    private void saveWithout(List<String> files) throws IOException {
        try (TestCluster original = TestCluster.of(Till::new).nodes(1).start()) {
            pay(original, 42);
            original.client()
                    .submit("Pay {\"cents\":500}".getBytes(UTF_8))
                    .toCompletableFuture()
                    .join();
            original.leader().stop();
            delete(original, files);
            try (FolderCheck source = FolderCheck.of(new FileDisk(folder(original)))) {
                backup.save(source);
            }
        }
    }

    private void restore() throws IOException {
        node.stop();
        Path folder = folder(restored);
        Files.move(folder, folder.resolveSibling("unused"));
        Files.createDirectory(folder);
        NodeId id = NodeId.of(node.id());
        ForcedConfiguration.restore(
                backup,
                new FileDisk(folder),
                new StorageOptions("restored", "main", id, true, 1 << 20, 0, () -> 815),
                Configuration.of(Map.of(id, node.address())));
    }

    private static void delete(TestCluster cluster, List<String> files) throws IOException {
        for (String file : files) {
            Files.delete(folder(cluster).resolve(file));
        }
    }

    private static Path folder(TestCluster cluster) {
        return Path.of(cluster.config().getString("raft.data-dir"), "node-1", "main");
    }

    private Throwable failureOf(Supplier<? extends StateMachine> machines) {
        try {
            node.restart(machines);
        } catch (FolderRefusedException | ActorInitializationException beforeTheStartHasReturned) {
            return beforeTheStartHasReturned;
        }
        restored.await("the node has failed", () -> node.failure().isPresent());
        return node.failure().orElseThrow();
    }

    /** The client's timeout limits the wait. */
    private static long pay(TestCluster cluster, long cents) {
        return TypedClient.of(cluster.client())
                .submit(new RestoredMachineTest.Pay(cents))
                .toCompletableFuture()
                .join();
    }
}
