package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockFormatException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.Arrays;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that snapshots have the whole state and nothing else, and that damaged ones are refused. */
@Tag("long")
final class LockSnapshotTest {
    private final LockHarness locks = new LockHarness();

    @Test
    void aMillionNamesThatAreFreeAgainTakeNoSpace() throws Exception {
        int size = locks.snapshot().length;
        long heap = liveBytes();
        for (int i = 0; i < 1_000_000; i++) {
            locks.lock(1 + i % 3, "invoice-" + i);
            locks.release(1 + i % 3, "invoice-" + i);
        }
        long growth = liveBytes() - heap;
        System.out.println("after a million names the heap has grown by " + growth + " bytes");

        assertThat(locks.snapshot()).hasSize(size);
        assertThat(growth).as("less than the smallest object for each name").isLessThan(16_000_000);
    }

    private static long liveBytes() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }

    /** A server that was restarted applies the rest of the log like the others. */
    @Test
    void aRestoredMachineContinuesLikeTheOthers() throws Exception {
        LockHarness restarted = new LockHarness();
        Random random = new Random(2);
        for (int i = 0; i < 30_000; i++) {
            long session = 1L + random.nextInt(5);
            if (random.nextInt(50) == 0) {
                locks.endSession(session);
                restarted.endSession(session);
            }
            LockCommand command = LockHarness.randomCommand(session, random);
            assertThat(restarted.apply(session, command)).isEqualTo(locks.apply(session, command));
            if (i % 500 == 0) {
                restarted.restart();
            }
        }
        assertThat(restarted.snapshot()).isEqualTo(locks.snapshot());
        assertThat(locks.snapshot()).hasSizeGreaterThan(200);
    }

    @Test
    void aFrozenStateStaysTheSameWhileCommandsAreApplied() throws Exception {
        fill(300);
        byte[] before = locks.snapshot();
        Consumer<OutputStream> frozen = locks.machine().freeze();
        fill(300);
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        frozen.accept(written);
        assertThat(written.toByteArray()).isEqualTo(before);
        assertThat(locks.snapshot()).isNotEqualTo(before);
    }

    @Test
    void everyChangedByteIsNoticedAndTheOldStateRemains() throws Exception {
        fill(100);
        byte[] good = locks.snapshot();
        for (int at = 0; at < good.length; at++) {
            byte[] bad = good.clone();
            bad[at] ^= 0x40;
            assertThatIOException().as("byte %s", at).isThrownBy(() -> restore(bad));
        }
        assertThat(locks.snapshot()).isEqualTo(good);
    }

    @Test
    void everyMissingByteIsNoticed() throws Exception {
        fill(100);
        byte[] good = locks.snapshot();
        for (int length = 0; length < good.length; length++) {
            byte[] cut = Arrays.copyOf(good, length);
            assertThatIOException().as("length %s", length).isThrownBy(() -> restore(cut));
        }
    }

    @Test
    void noByteAfterTheSnapshotIsRead() throws Exception {
        fill(100);
        byte[] good = locks.snapshot();
        ByteArrayInputStream in = new ByteArrayInputStream(Arrays.copyOf(good, good.length + 5));
        locks.machine().restore(in);
        assertThat(in.available()).isEqualTo(5);
    }

    @Test
    void aFullDiskIsReportedToTheWriterOfAFrozenState() {
        OutputStream full = new OutputStream() {
            @Override
            public void write(int octet) throws IOException {
                throw new IOException("no space left");
            }
        };
        assertThatThrownBy(() -> locks.machine().freeze().accept(full)).isInstanceOf(UncheckedIOException.class);
    }

    private void restore(byte[] snapshot) throws IOException {
        locks.machine().restore(new ByteArrayInputStream(snapshot));
    }

    private void fill(int commands) throws LockFormatException {
        Random random = new Random(commands + locks.index());
        for (int i = 0; i < commands; i++) {
            long session = 1L + random.nextInt(5);
            locks.apply(session, LockHarness.randomCommand(session, random));
        }
    }
}
