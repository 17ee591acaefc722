package io.balsa.machine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.ScriptedDiskMachine;
import io.balsa.model.DiskQuota;
import io.balsa.protocol.Local;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.disk.SimEngine;
import io.balsa.storage.Disk;
import io.balsa.storage.StorageFullException;
import io.balsa.store.Engine;
import io.balsa.store.Engine.Progress;
import io.balsa.store.StoreView.Entry;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limit on each wait in the compaction of a purge. The test decides when and how each attempt ends. */
@Timeout(60)
final class StalledCompactionTest {
    /** Ten minutes, and the longest query of this applier. */
    private static final Duration LIMIT = Duration.ofMinutes(70);

    private final BlockingQueue<CompletableFuture<Progress>> attempts = new LinkedBlockingQueue<>();
    private final DiskApplier server = new DiskApplier(
                    new SimDisk(), new SteeredEngines(), new DiskApplier.Names("test", "main"))
            .start(new ScriptedDiskMachine(), false);
    private CompletableFuture<Progress> running;

    @BeforeEach
    void begin() throws InterruptedException {
        server.configure(Levels.FOURTH, DiskQuota.NONE);
        server.submit(List.of(ApplierHarness.command("put a 1")));
        server.applier.tell(new Applier.CompactState(1));
        awaitAttempt();
    }

    @AfterEach
    void close() {
        running.complete(Progress.DONE);
        server.close();
    }

    private void awaitAttempt() throws InterruptedException {
        do {
            server.runTimers(Duration.ofMillis(50));
            running = attempts.poll(10, TimeUnit.MILLISECONDS);
        } while (running == null);
    }

    @ParameterizedTest
    @CsvSource({
        "ADVANCED, its disk is too slow or hangs",
        "AWAITS_READER, a query still reads the old state",
        "AWAITS_TURN, another shard",
        "AWAITS_DELETION, the engine keeps its old files"
    })
    void aWaitEndsWithItsCauseAndTheWayOut(Progress last, String cause) throws InterruptedException {
        running.complete(last);
        awaitAttempt();

        server.runTimers(LIMIT);

        assertThat(server.await(Local.PurgeStep.class).obstacle().orElseThrow())
                .contains("70 minutes", cause, "restart the node");
    }

    @Test
    void aCompactionThatAdvancesHasNoLimit() throws InterruptedException {
        for (int step = 0; step < 3; step++) {
            server.runTimers(LIMIT.minusMinutes(10));
            running.complete(Progress.ADVANCED);
            awaitAttempt();
        }
        running.complete(Progress.DONE);

        assertThat(server.await(Local.PurgeStep.class).obstacle()).isEmpty();
    }

    @Test
    void anAttemptThatOnlyWaitsGainsNoTime() throws InterruptedException {
        server.runTimers(LIMIT.minusMinutes(10));
        running.complete(Progress.AWAITS_DELETION);
        awaitAttempt();

        server.runTimers(Duration.ofMinutes(10));

        assertThat(server.await(Local.PurgeStep.class).obstacle()).isPresent();
    }

    private final class SteeredEngines implements Engine.Provider {
        private final Engine.Provider simulated = new SimEngine.Provider();

        @Override
        public void prepare(Disk disk) {}

        @Override
        public boolean isTable(String name) {
            return simulated.isTable(name);
        }

        @Override
        public Engine open(Disk disk, String folder, long memoryBytes) throws StorageFullException {
            return new SteeredEngine(simulated.open(disk, folder, memoryBytes), attempts);
        }
    }

    private record SteeredEngine(Engine engine, BlockingQueue<CompletableFuture<Progress>> attempts) implements Engine {
        @Override
        public Compaction compaction() {
            return () -> {
                CompletableFuture<Progress> result = new CompletableFuture<>();
                attempts.add(result);
                return result.orTimeout(1, TimeUnit.MINUTES).join();
            };
        }

        @Override
        public View view() {
            return engine.view();
        }

        @Override
        public void write(Iterator<Entry> entries) throws StorageFullException {
            engine.write(entries);
        }

        @Override
        public void checkpoint(String folder) throws StorageFullException {
            engine.checkpoint(folder);
        }

        @Override
        public void verify(String folder, List<String> names) {
            engine.verify(folder, names);
        }

        @Override
        public Stats stats() {
            return engine.stats();
        }

        @Override
        public void close() {
            engine.close();
        }
    }
}
