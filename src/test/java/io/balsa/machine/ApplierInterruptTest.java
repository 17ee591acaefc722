package io.balsa.machine;

import static io.balsa.machine.ApplierHarness.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.sim.SimEngine;
import io.balsa.storage.FileDisk;
import io.balsa.storage.ReplicaFiles;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command that leaves its thread interrupted. On a real disk, that closes the next file that the thread uses. */
final class ApplierInterruptTest {
    private DiskApplier server;

    @BeforeEach
    void start(@TempDir Path folder) {
        server = new DiskApplier(new FileDisk(folder), new SimEngine.Provider(), new DiskApplier.Names("test", "main"));
        server.start(new ScriptedDiskMachine(), false);
    }

    @AfterEach
    void close() {
        server.close();
    }

    /** Without the mark, every start would end at the command, and no operator could have it skipped. */
    @Test
    void aCommandThatFailsAfterAnInterruptIsMarked() {
        server.send(List.of(command("interrupt fail")));

        server.awaitEnd();

        assertThat(new ReplicaFiles(server.disk).poisonIndex()).isEqualTo(1);
    }

    /** Replicas apply the same entries in different batches. */
    @Test
    void theNextCommandOfTheBatchIsNotInterrupted() {
        assertThat(server.submit(List.of(command("interrupt only"), command("interrupted now"))))
                .containsExactly("DONE ok", "DONE false");
    }
}
