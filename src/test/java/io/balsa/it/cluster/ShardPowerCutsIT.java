package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.LoopDisk;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes with 48 busy shards lose power at the same moment, on a real file system. {@code
 * -Dbalsa.power-cuts=N} cuts it N times.
 */
@Tag("soak")
@Timeout(value = 2, unit = TimeUnit.HOURS)
final class ShardPowerCutsIT {
    private static final int SHARDS = 48;
    private static final int WRITERS = 2 * SHARDS;
    private static final int VALUE_BYTES = 2000;

    /** The redo log has this size too, so it turns over several times between two cuts. */
    private static final String SEGMENTS = "storage.segment-size = 1 MiB";

    /** Each writer counts in its own key. This is the highest number that was acknowledged to it. */
    private final AtomicLongArray acknowledged = new AtomicLongArray(WRITERS);

    private final AtomicLong writes = new AtomicLong();
    private final SplittableRandom random = new SplittableRandom(1);

    @TempDir
    private Path folder;

    @Test
    void noAcknowledgedWriteIsLost() throws Exception {
        int cuts = Integer.getInteger("balsa.power-cuts", 5);

        assertThat(writersWithLosses(cuts, Map.of())).isEmpty();

        System.out.println(cuts + " power cuts, " + writes + " acknowledged writes");
    }

    @Test
    void writesAreLostWhenTheSyncsOfTheRedoLogLie() throws Exception {
        Path library = folder.resolve("lying-sync.so");
        String source = Path.of(getClass().getResource("/lying-sync.c").toURI()).toString();
        Shell.Result built = Shell.run("cc", "-O2", "-Wall", "-shared", "-fPIC", "-o", library.toString(), source);
        assertThat(built.code()).as(built.err()).isZero();

        // Either a client misses its write, or the nodes notice the loss first and refuse to start.
        assertThatThrownBy(() -> assertThat(writersWithLosses(3, Map.of("LD_PRELOAD", library.toString())))
                        .as("writers with losses")
                        .isEmpty())
                .hasMessageFindingMatch("writers with losses|records as synced and committed");
    }

    private List<Integer> writersWithLosses(int cuts, Map<String, String> environment) throws Exception {
        try (LoopDisk disk = LoopDisk.mount(folder.resolve("data"), "4G");
                NodeProcesses nodes = new NodeProcesses(folder, "shards.s.count = " + SHARDS, SEGMENTS)) {
            nodes.runFrom(Shell.HOME, environment);
            List<Integer> losers = List.of();
            for (int cut = 0; cut <= cuts && losers.isEmpty(); cut++) {
                nodes.forgetSaid();
                nodes.startAll();
                losers = checkAndWrite(nodes, disk);
            }
            return losers;
        }
    }

    private List<Integer> checkAndWrite(NodeProcesses nodes, LoopDisk disk) throws Exception {
        try (Connection client = nodes.connect()) {
            List<BalsaClient> shards = Waiting.served(() -> client.shards("s")).all();
            List<Integer> losers = IntStream.range(0, WRITERS)
                    .filter(writer -> stored(shards.get(writer % SHARDS), writer) < acknowledged.get(writer))
                    .boxed()
                    .toList();
            if (losers.isEmpty()) {
                writeUntilTheCut(shards, nodes, disk);
            }
            return losers;
        } catch (CompletionException unanswered) {
            throw new AssertionError(unanswered.getMessage() + nodes.output(), unanswered);
        }
    }

    private void writeUntilTheCut(List<BalsaClient> shards, NodeProcesses nodes, LoopDisk disk) throws Exception {
        long enough = writes.get() + random.nextInt(500, 1500);
        IntStream.range(0, WRITERS).forEach(writer -> write(shards.get(writer % SHARDS), writer));
        nodes.await("the shards use the redo log", () -> writes.get() > enough && marks() == 3 * SHARDS);
        disk.cutPower();
        nodes.killAll();
        disk.restorePower();
    }

    private long marks() {
        return Stream.of("node-1", "node-2", "node-3")
                .flatMap(node -> IntStream.range(0, SHARDS).mapToObj(shard -> "data/" + node + "/s-" + shard + "/redo"))
                .filter(mark -> Files.exists(folder.resolve(mark)))
                .count();
    }

    private static long stored(BalsaClient shard, int writer) {
        byte[] query = new KvQuery.Get(KeyValueClient.bytes("w" + writer)).encode();
        try {
            KvReply reply =
                    KvReply.decode(Waiting.served(() -> shard.read(query)).reply());
            return reply.isOk() ? ByteBuffer.wrap(reply.value()).getLong() : 0;
        } catch (MalformedException foreign) {
            throw new AssertionError(foreign);
        }
    }

    /** Goes on until a write fails. */
    private void write(BalsaClient shard, int writer) {
        long number = acknowledged.get(writer) + 1;
        byte[] value = ByteBuffer.allocate(VALUE_BYTES).putLong(number).array();
        CompletionStage<?> _ = shard.submit(new KvCommand.Put(KeyValueClient.bytes("w" + writer), value).encode())
                .thenRun(() -> {
                    acknowledged.set(writer, number);
                    writes.incrementAndGet();
                    write(shard, writer);
                });
    }
}
