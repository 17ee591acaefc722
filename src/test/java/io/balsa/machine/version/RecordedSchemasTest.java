package io.balsa.machine.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.example.BankV2;
import io.balsa.example.BankV2.Freeze;
import io.balsa.model.Decisions;
import io.balsa.protocol.reply.Digests;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.ReplicaFiles;
import io.balsa.typed.Effect;
import io.balsa.typed.effect.Scripted.OnHeap;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class RecordedSchemasTest {
    private final ReplicaFiles files = new ReplicaFiles(new SimDisk());

    @Test
    void aDifferenceNamesOnlyWhatHasChangedAndThatOnce() {
        String order = "Order{customer String, lines Map<String, Line{count int}>, status Status(NEW, PAID)}";
        Set<String> before = Set.of("Place{order " + order + "} answered by Void", "Find{} answered by " + order);

        assertThat(RecordedSchemas.difference(before, replaced(before, "customer", "buyer")))
                .isEqualTo("Order: had `customer String`, has `buyer String`");
        assertThat(RecordedSchemas.difference(before, replaced(before, "Map<String", "Map<Long")))
                .isEqualTo("Order: had `lines Map<String, Line>`, has `lines Map<Long, Line>`");
        assertThat(RecordedSchemas.difference(before, replaced(before, "NEW", "LOST, NEW")))
                .isEqualTo("Status: has `LOST` too");
        assertThat(RecordedSchemas.difference(before, replaced(before, "Void", "Long")))
                .isEqualTo("the machine: had `Place answered by Void`, has `Place answered by Long`");
    }

    @Test
    void classesOfOneNameThatSwapPlacesAreSpeltOut() {
        assertThat(RecordedSchemas.difference(
                        Set.of("Pair{a Id{x int}, b Id{y int}}"), Set.of("Pair{a Id{y int}, b Id{x int}}")))
                .contains("had `Pair{a Id{x int}, b Id{y int}}`");
    }

    private static Set<String> replaced(Set<String> lines, String old, String next) {
        return lines.stream().map(line -> line.replace(old, next)).collect(Collectors.toSet());
    }

    /** A handler has started a timer that has no handler, and the node has failed at that entry. */
    @Test
    void aFolderThatWaitsAtAnEntryTakesTheDeclarationThatWasForgotten() {
        new RecordedSchemas(new OnHeap(handlers -> handlers), files).save(Decisions.NONE);
        OnHeap fixed = new OnHeap(handlers -> handlers.onTimer(Forgotten.class, (state, timer) -> Effect.none()));
        OnHeap other = new OnHeap(handlers -> handlers.onCommand(Freeze.class, (state, any) -> Effect.none()));
        assertThatThrownBy(() -> new RecordedSchemas(fixed, files)).hasMessageContaining("the timer Forgotten");

        files.savePoisonIndex(7);
        assertThatThrownBy(() -> new RecordedSchemas(other, files)).hasMessageContaining("Freeze");
        new RecordedSchemas(fixed, files).save(Decisions.NONE);
        files.deletePoisonIndex();

        new RecordedSchemas(fixed, files).save(Decisions.NONE);
        assertThat(files.schemas()).contains("(main) 1 the timer Forgotten{id long}");
    }

    record Forgotten(long id) {}

    /** A version that was deployed and never ran may still change. */
    @Test
    void aVersionIsRememberedOnceItRuns() {
        RecordedSchemas schemas = new RecordedSchemas(new BankV2(), files);

        schemas.save(Decisions.NONE);
        assertThat(files.schemas())
                .containsExactly(
                        "(main) 1 Balance{account String} answered by Long",
                        "(main) 1 Transfer{amount long, from String, to String} answered by Boolean",
                        "(main) 1 the state Accounts{balances Map<String, Long>}",
                        "=(main) 1 Accounts{\"balances\" Map<String, Long>}",
                        "=(main) 1 Balance{\"account\" String}",
                        "=(main) 1 Transfer{\"amount\" long, \"from\" String, \"to\" String}");

        new RecordedSchemas(new BankV2(), files).save(Decisions.NONE.playing(Digests.MAIN, 2));
        assertThat(files.schemas()).hasSize(15).contains("(main) 2 Freeze{account String} answered by Void");
    }
}
