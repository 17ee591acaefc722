package io.balsa.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.BankV2;
import io.balsa.model.Decisions;
import io.balsa.protocol.reply.Digests;
import io.balsa.sim.SimDisk;
import io.balsa.storage.ReplicaFiles;
import org.junit.jupiter.api.Test;

final class PlayedShapesTest {
    private final ReplicaFiles files = new ReplicaFiles(new SimDisk());

    /** A version that was deployed and never played may still change. */
    @Test
    void aVersionIsRememberedOnceItIsPlayed() {
        PlayedShapes shapes = new PlayedShapes(new BankV2(), files);

        shapes.save(Decisions.NONE);
        assertThat(files.shapes())
                .containsExactly(
                        "(main) 1 Balance{account String} answered by Long",
                        "(main) 1 Transfer{amount long, from String, to String} answered by Boolean",
                        "(main) 1 the state Accounts{balances Map<String, Long>}",
                        "=(main) 1 Accounts{\"balances\" Map<String, Long>}",
                        "=(main) 1 Balance{\"account\" String}",
                        "=(main) 1 Transfer{\"amount\" long, \"from\" String, \"to\" String}");

        new PlayedShapes(new BankV2(), files).save(Decisions.NONE.playing(Digests.MAIN, 2));
        assertThat(files.shapes()).hasSize(15).contains("(main) 2 Freeze{account String} answered by Void");
    }
}
