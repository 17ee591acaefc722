package io.balsa.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.FormatLevel;
import io.balsa.released.Levels;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Snapshots of the key-value machine: the same state has the same bytes, damage is refused, and commands are applied
 * while one is written.
 */
final class KvSnapshotTest {
    private static final long SESSION = 7;

    private final KeyValueMachine machine = atNewestLevel();

    /** Snapshots are read for years, by other versions, and replicas are compared by their bytes. */
    @Test
    void theBytesOfEachVersionStayTheSame() throws Exception {
        KeyValueMachine older = new KeyValueMachine();
        older.formatLevel(Levels.SECOND, 0);
        put(older, "k", "v");
        byte[] first = HexFormat.of().parseHex("624b560100000001000000016b0000000176000000002b8a6050");
        assertThat(snapshot(older)).isEqualTo(first);
        assertThat(snapshot(restored(first))).isNotEqualTo(first);
        assertThat(restored(first).size()).isEqualTo(1);

        machine.apply(new Origin(8, 1_000_000, 0), new KvCommand.PutExpiring(bytes("b"), 60, bytes("2")).encode());
        machine.apply(new Origin(9, 1_000_000, SESSION), new KvCommand.PutExpiring(bytes("a"), 0, bytes("1")).encode());
        machine.apply(new Origin(10, 1_000_000, 0), new KvCommand.Delete(bytes("missing")).encode());
        byte[] second = HexFormat.of()
                .parseHex("624b5602000000020000000161000000013100000001620000000132"
                        + "000000000000000900000002000000016200000000000f427c0000000000000000"
                        + "00000001617fffffffffffffff0000000000000007000000002d5cba09");
        assertThat(snapshot(machine)).isEqualTo(second);
        assertThat(snapshot(restored(second))).isEqualTo(second);
    }

    @Test
    void aRestoredMachineIsTheSame() throws Exception {
        fill(machine, new Random(1), 500);
        KeyValueMachine restored = restored(snapshot(machine));
        assertThat(restored.size()).isEqualTo(machine.size());
        assertThat(restored.stateHash()).isEqualTo(machine.stateHash());
        assertThat(snapshot(restored)).isEqualTo(snapshot(machine));
    }

    @Test
    void anEmptyMachineIsRestoredEmpty() throws Exception {
        KeyValueMachine full = atNewestLevel();
        fill(full, new Random(1), 10);
        full.restore(new ByteArrayInputStream(snapshot(machine)));
        assertThat(full.size()).isZero();
    }

    @Test
    void theSameStateGivesTheSameBytesWhateverWayItCameAbout() throws Exception {
        KeyValueMachine other = atNewestLevel();
        for (int i = 0; i < 100; i++) {
            put(machine, "k" + i, "v" + i);
            put(other, "k" + (99 - i), "old");
            put(other, "gone" + i, "x");
        }
        for (int i = 0; i < 100; i++) {
            put(other, "k" + i, "v" + i);
            other.apply(1, new KvCommand.Delete(bytes("gone" + i)).encode());
        }
        assertThat(snapshot(other)).isEqualTo(snapshot(machine));
        assertThat(other.stateHash()).isEqualTo(machine.stateHash());
    }

    @Test
    void whatIsFrozenStaysWhileCommandsGoOn() throws Exception {
        Random random = new Random(3);
        fill(machine, random, 300);
        byte[] before = snapshot(machine);
        Consumer<OutputStream> first = machine.freeze();
        fill(machine, random, 300);
        byte[] between = snapshot(machine);
        Consumer<OutputStream> second = machine.freeze();
        fill(machine, random, 300);

        assertThat(written(second)).isEqualTo(between);
        assertThat(written(first)).isEqualTo(before);
        assertThat(snapshot(machine)).isNotEqualTo(between);
    }

    @Test
    void aFrozenStateIsWrittenByAnotherThread() throws Exception {
        fill(machine, new Random(4), 2000);
        byte[] before = snapshot(machine);
        Consumer<OutputStream> frozen = machine.freeze();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Thread writer = new Thread(() -> frozen.accept(out));
        writer.start();
        fill(machine, new Random(5), 20_000);
        writer.join();
        assertThat(out.toByteArray()).isEqualTo(before);
    }

    @Test
    void everyFlippedByteIsNoticedAndTheOldStateRemains() throws Exception {
        fill(machine, new Random(6), 20);
        byte[] good = snapshot(machine);
        long before = machine.stateHash();
        for (int at = 0; at < good.length; at++) {
            byte[] bad = good.clone();
            bad[at] ^= 0x40;
            assertThatIOException().as("byte %s", at).isThrownBy(() -> restoreAnew(bad));
        }
        assertThat(machine.stateHash()).isEqualTo(before);
    }

    @Test
    void everyCutIsNoticed() throws Exception {
        fill(machine, new Random(7), 20);
        byte[] good = snapshot(machine);
        for (int length = 0; length < good.length; length++) {
            byte[] cut = Arrays.copyOf(good, length);
            assertThatIOException().as("length %s", length).isThrownBy(() -> restoreAnew(cut));
        }
    }

    @Test
    void notAByteIsReadBehindTheSnapshot() throws Exception {
        fill(machine, new Random(8), 20);
        byte[] good = snapshot(machine);
        ByteArrayInputStream in = new ByteArrayInputStream(Arrays.copyOf(good, good.length + 5));
        machine.restore(in);
        assertThat(in.available()).isEqualTo(5);
    }

    @Test
    void aFullDiskIsReportedToTheWriterOfAFrozenState() {
        put(machine, "k", "v");
        OutputStream full = new OutputStream() {
            @Override
            public void write(int octet) throws IOException {
                throw new IOException("no space left");
            }
        };
        assertThatThrownBy(() -> machine.freeze().accept(full)).isInstanceOf(UncheckedIOException.class);
    }

    private static KeyValueMachine atNewestLevel() {
        KeyValueMachine machine = new KeyValueMachine();
        machine.formatLevel(FormatLevel.NEWEST, 0);
        return machine;
    }

    private void restoreAnew(byte[] bytes) throws IOException {
        machine.restore(new ByteArrayInputStream(bytes));
    }

    private static void fill(KeyValueMachine machine, Random random, int commands) {
        for (int i = 0; i < commands; i++) {
            String key = "k" + random.nextInt(200);
            if (random.nextInt(3) == 0) {
                machine.apply(i, new KvCommand.Delete(bytes(key)).encode());
            } else if (random.nextInt(3) == 0) {
                byte[] command = new KvCommand.PutExpiring(bytes(key), random.nextInt(3), bytes("x")).encode();
                machine.apply(new Origin(i, i, SESSION), command);
            } else {
                put(machine, key, "v" + random.nextInt());
            }
        }
    }

    private static void put(KeyValueMachine machine, String key, String value) {
        machine.apply(1, new KvCommand.Put(bytes(key), bytes(value)).encode());
    }

    private static KeyValueMachine restored(byte[] snapshot) throws IOException {
        KeyValueMachine restored = atNewestLevel();
        restored.restore(new ByteArrayInputStream(snapshot));
        return restored;
    }

    private static byte[] snapshot(KeyValueMachine machine) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.snapshot(out);
        return out.toByteArray();
    }

    private static byte[] written(Consumer<OutputStream> writer) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        writer.accept(out);
        return out.toByteArray();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
