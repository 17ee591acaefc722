package io.balsa.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.storage.StorageFullException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EngineWriterTest {
    /** A server ends when its engine is stuck for long although the disk reports room. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriterKnowsWhetherItWaitsForAQuota(boolean ofQuota) throws IOException {
        StoreRig rig = new StoreRig();
        EngineWriter writer = new EngineWriter(
                new StoreParts(rig.disk, rig.snapshots.pool(), rig.engines, 1 << 20, 1, Runnable::run, () -> {}));

        writer.add(engine -> {
            throw new StorageFullException("no room", ofQuota);
        });

        assertThat(writer.isFull()).isTrue();
        assertThat(writer.isOverQuota()).isEqualTo(ofQuota);
    }

    /** A write that ran twice would report two views, and the applier would drop a tree that the engine lacks. */
    @Test
    void anErrorEndsTheEngineAndItsTaskIsNotRepeated() throws IOException {
        StoreRig rig = new StoreRig();
        AtomicInteger signals = new AtomicInteger();
        AtomicInteger runs = new AtomicInteger();
        EngineWriter writer = new EngineWriter(new StoreParts(
                rig.disk,
                rig.snapshots.pool(),
                rig.engines,
                1 << 20,
                1,
                rig.background::add,
                signals::incrementAndGet));
        Error error = new Error("of the engine");
        writer.add(engine -> {
            runs.incrementAndGet();
            throw error;
        });

        assertThatThrownBy(rig::runBackground).isSameAs(error);

        assertThat(signals).hasPositiveValue();
        assertThatThrownBy(writer.failure()::rethrow).hasCause(error);
        assertThatThrownBy(() -> writer.runWhile(() -> true)).hasCause(error);
        assertThat(runs).hasValue(1);
    }
}
