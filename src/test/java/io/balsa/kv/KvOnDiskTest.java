package io.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.machine.SessionMachine;
import io.balsa.machine.Stored;
import io.balsa.machine.apply.DiskApplier;
import io.balsa.model.DiskQuota;
import io.balsa.model.FormatLevel;
import io.balsa.model.Payload;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.store.Pairs;
import io.balsa.store.StoreRig;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Three replicas get the same entries: one on the heap, one on disk, and one that keeps moving between both. */
final class KvOnDiskTest {
    private final Random random = new Random(1);
    private final RandomCommands commands = new RandomCommands(random);
    private final Replica heap = new Replica(false);
    private final Replica disk = new Replica(true);
    private final Replica moving = new Replica(true);
    private final List<Replica> all = List.of(heap, disk, moving);
    private final long[] sessions = new long[RandomCommands.SESSIONS + 1];
    private final long[] sequences = new long[RandomCommands.SESSIONS + 1];
    private int formatLevel;

    private final class Replica {
        private final DiskApplier server = DiskApplier.on(new SimDisk());
        private KeyValueMachine machine;
        private boolean onDisk;

        Replica(boolean onDisk) {
            start(onDisk);
        }

        void start(boolean nowOnDisk) {
            onDisk = nowOnDisk;
            machine = new KeyValueMachine();
            server.start(machine, onDisk);
        }

        /** The hash of the content has the index of the last change, which older snapshots lack. */
        private long hash() throws IOException {
            return formatLevel < Levels.THIRD
                    ? machine.stateHash()
                    : machine.contentHash().compute(OutputStream.nullOutputStream());
        }

        List<Object> state() {
            return List.of(
                    server.inspect(this::hash),
                    server.inspect(() -> List.of(machine.storedBytes(), machine.usedBytes(), machine.nextExpiry())),
                    server.inspect(() -> Set.copyOf(machine.holders())),
                    server.usage(),
                    ByteBuffer.wrap(
                            server.query(KvQuery.Scan.of(new byte[] {'a'}).encode())),
                    ByteBuffer.wrap(server.query(new KvQuery.ScanWithExpiry(KvQuery.Scan.of(new byte[0]), 1).encode())),
                    ByteBuffer.wrap(server.query(new KvQuery.Get(new byte[] {'b', '1'}).encode())));
        }
    }

    @AfterEach
    void close() {
        all.forEach(replica -> replica.server.close());
    }

    @Test
    void noClientAndNoComparisonSeesADifferenceAtAnyLevel() throws IOException {
        for (int level = FormatLevel.FIRST; level <= FormatLevel.NEWEST; level++) {
            configure(level, DiskQuota.NONE);
            for (int round = 0; round < 2; round++) {
                moveAndInstall();
            }
        }
        assertThat(heap.machine.size()).isPositive();
    }

    @Test
    void theQuotaOnDiskRefusesTheSameCommandsOnTheHeap() throws IOException {
        configure(Levels.FOURTH, new DiskQuota(200, true));
        moveAndInstall();
        moveAndInstall();
        List<Payload> puts = IntStream.range(0, 8)
                .<Payload>mapToObj(i -> new Payload.Command(
                        0, 0, 0, MachineOnRig.put("new" + i, "v").encode()))
                .toList();

        List<String> replies = heap.server.submit(puts);

        assertThat(disk.server.submit(puts)).isEqualTo(replies);
        assertThat(disk.server.query(new KvQuery.Get(MachineOnRig.bytes("new7")).encode()))
                .isEqualTo(new KeyValueMachine().query(new KvQuery.Get(new byte[1]).encode()));
    }

    /** Moves by a restart, and then installs a snapshot of each form. */
    private void moveAndInstall() throws IOException {
        applySome(all);
        assertThat(moving.server.snapshot().files().isEmpty()).isEqualTo(!moving.onDisk || formatLevel < Levels.FOURTH);
        moving.start(!moving.onDisk);
        for (Replica leader : List.of(heap, disk)) {
            applySome(all);
            applySome(List.of(heap, disk));
            leader.server.snapshot();
            moving.server.install(leader.server);
            assertThat(moving.state()).isEqualTo(heap.state());
        }
    }

    private void configure(int level, DiskQuota quota) {
        formatLevel = level;
        all.forEach(replica -> replica.server.configure(level, quota));
    }

    private void applySome(List<Replica> replicas) {
        replaceSession(1 + random.nextInt(RandomCommands.SESSIONS), replicas);
        List<Payload> batch = Stream.generate(this::command).limit(10).toList();
        List<String> replies = heap.server.submit(batch);
        List<Object> state = heap.state();
        for (Replica replica : replicas.subList(1, replicas.size())) {
            assertThat(replica.server.submit(batch)).isEqualTo(replies);
            assertThat(replica.state()).isEqualTo(state);
        }
    }

    private void replaceSession(int slot, List<Replica> replicas) {
        Payload close = new Payload.CloseSession(sessions[slot]);
        sessions[slot] = heap.server.index() + 2;
        sequences[slot] = 0;
        for (Replica replica : replicas) {
            replica.server.apply(close);
            replica.server.apply(new Payload.OpenSession(sessions[slot], 100, 1000, 1 << 30, 64 << 20));
        }
    }

    private Payload command() {
        int slot = (int) commands.session();
        long sequence = sessions[slot] == 0 ? 0 : ++sequences[slot];
        return new Payload.Command(
                sessions[slot], sequence, sequence, commands.next().encode());
    }

    /** The machine has only the earliest few hundred on the heap. */
    @Test
    void manyValuesExpireAtTheirTimes() throws IOException {
        KeyValueMachine machine = new KeyValueMachine();
        machine.attach(new StoreRig().host("", true));
        machine.formatLevel(Levels.FOURTH, 0);
        Map<String, Long> ends = new HashMap<>();
        for (long now = 1; now < 1500; now++) {
            SessionMachine.Origin origin = new SessionMachine.Origin(now, now, 0);
            machine.expire(origin);
            ends.values().removeIf(end -> end <= origin.time());
            if (now < 700) {
                String key = "k" + random.nextInt(1000);
                ends.put(key, now + 1 + random.nextInt(1100));
                machine.apply(
                        origin,
                        MachineOnRig.putExpiring(key, ends.get(key) - now, "").encode());
            }
            assertThat(machine.size()).isEqualTo(ends.size());
            assertThat(machine.nextExpiry())
                    .isEqualTo(ends.values().stream().min(Long::compare).orElse(SessionMachine.NEVER));
        }
    }

    @Test
    void aStoreMovesOnlyToAHeapThatHasRoomForIt() throws IOException {
        StoreRig rig = new StoreRig();
        KeyValueMachine onDisk = new KeyValueMachine();
        onDisk.attach(rig.host("", true));
        onDisk.formatLevel(Levels.FOURTH, 0);
        onDisk.apply(
                new SessionMachine.Origin(7, 0, 0),
                MachineOnRig.put("a", "v".repeat(1000)).encode());
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        onDisk.snapshot(snapshot);

        assertThatThrownBy(() -> restore(rig.hostOnHeap("", 1000), snapshot))
                .isInstanceOf(FolderRefusedException.class)
                .hasMessageContainingAll("set raft.store.key-values = disk", "nothing is lost");
        assertThat(restore(rig.hostOnHeap("", 2000), snapshot).size()).isOne();
    }

    private static KeyValueMachine restore(Stored.Host host, ByteArrayOutputStream snapshot) throws IOException {
        KeyValueMachine machine = new KeyValueMachine();
        machine.attach(host);
        machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));
        return machine;
    }

    @Test
    void theSnapshotBesideFilesHasAFixedFormat() throws IOException {
        KeyValueMachine machine = new KeyValueMachine();
        machine.attach(new StoreRig().host("", true));
        machine.formatLevel(Levels.FOURTH, 0);
        machine.apply(
                new SessionMachine.Origin(7, 0, 5),
                MachineOnRig.putExpiring("a", 0, "1").encode());
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        machine.snapshot(out);

        assertThat(Pairs.hex(out.toByteArray()))
                .isEqualTo("624b5603"
                        + "0000000000000001" + "0000000000000070" + "0000000000000022" // the pairs
                        + "0000000000000001" + "0000000000000120" + "0000000000000062" // the expiries
                        + "00000001" + "0000000000000005" + "0000000000000001" // their sessions
                        + "0000000000000007" // the last change
                        + "0000000000000087" + "cebba8ead53a7e1b" // the space
                        + "00000000a71f51fb");
    }
}
