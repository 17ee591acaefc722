package io.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Watchers of a machine whose log was restored at index 1. */
final class KvGenerationTest {
    private static final long GENERATION = 1_800_000_000_000_000L;

    private final MachineOnRig host = new MachineOnRig();

    @BeforeEach
    void theNewLogGrows() throws MalformedException {
        host.apply(MachineOnRig.put("k", "saved"));
        host.append(0);
        host.machine().generation(GENERATION, host.index());
        host.apply(MachineOnRig.put("k", "three"));
        host.apply(MachineOnRig.put("k", "four"));
    }

    @Test
    void anIndexOfAnotherGenerationIsAGapAlthoughTheLogHasPassedIt() throws MalformedException {
        KvQuery query = new KvQuery.ChangesInGeneration(after(4), 0);

        assertThat(host.machine().readyFor(query.encode()).getAsBoolean()).isTrue();
        assertThat(host.query(query).changes().gap()).isTrue();
        assertThat(host.query(query).changes().generation()).isEqualTo(GENERATION);
    }

    @Test
    void anIndexOfThisGenerationGetsItsChanges() throws MalformedException {
        for (long generation : new long[] {GENERATION, KvQuery.ChangesInGeneration.ANY}) {
            KvReply.Changes page = host.query(new KvQuery.ChangesInGeneration(after(3), generation))
                    .changes();

            assertThat(page.gap()).isFalse();
            assertThat(page.changes()).extracting(KvReply.Change::index).containsExactly(4L);
            byte[] idle = new KvQuery.ChangesInGeneration(after(4), generation).encode();
            assertThat(host.machine().readyFor(idle).getAsBoolean()).isFalse();
        }
    }

    @Test
    void anOlderClientGetsAGapBeforeTheGenerationInTheFormatThatItKnows() throws MalformedException {
        KvReply.Changes page = host.query(after(1)).changes();

        assertThat(page.gap()).isTrue();
        assertThat(page.generation()).isZero();
    }

    private static KvQuery.Changes after(long index) {
        return new KvQuery.Changes(MachineOnRig.bytes("k"), false, index, 10);
    }
}
