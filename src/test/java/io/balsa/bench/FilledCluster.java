package io.balsa.bench;

import io.balsa.cli.bench.ClosedLoop;
import io.balsa.cli.bench.LoadResult;
import io.balsa.cli.local.LocalCluster;
import io.balsa.cli.local.LocalFailure;
import io.balsa.cli.local.NodeCommandLine;
import io.balsa.cli.local.NodeProcess;
import io.balsa.kv.KvCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Three nodes whose key-value store has a given size. Its values are random, so they cannot be compressed. */
final class FilledCluster {
    private static final int FILL_BYTES_PER_COMMAND = 100_000;

    /** The log after the snapshot at a restart: half of what makes the next snapshot due. */
    private static final int TAIL_BYTES = 16 << 20;

    private static final Duration SETTLING_LIMIT = Duration.ofMinutes(5);

    private final String name;
    private final Path folder;
    private final LocalCluster cluster;
    private final ClientSource source;
    private final int valueBytes;
    private final AtomicLong keys = new AtomicLong();

    /** Which keys a load writes. */
    enum Keys {
        /** New ones, each above all others. */
        GROWING,
        /** Existing ones. */
        RANDOM
    }

    private FilledCluster(String name, Path folder, LocalCluster cluster, int valueBytes) {
        this.name = name;
        this.folder = folder;
        this.cluster = cluster;
        this.source = new ClientSource(cluster, 1);
        this.valueBytes = valueBytes;
    }

    /** @param state heap or disk, a colon, and the size in MiB */
    static FilledCluster of(NodeCommandLine command, Path parent, String state, int valueBytes)
            throws IOException, LocalFailure {
        if (!state.matches("(heap|disk):[0-9]{1,7}")) {
            throw new LocalFailure(state + " is no state: write heap or disk and the size in MiB, as in disk:1024");
        }
        Path folder = Files.createTempDirectory(parent, "state");
        List<String> settings = List.of("raft.store.key-values = " + state.substring(0, 4), "raft.store.quota = off");
        LocalCluster cluster = LocalCluster.start(command, folder, 3, settings);
        cluster.awaitLeader(0);
        FilledCluster filled = new FilledCluster(state, folder, cluster, valueBytes);
        filled.fill(Long.parseLong(state.substring(5)) << 20);
        return filled;
    }

    LocalCluster cluster() {
        return cluster;
    }

    private void fill(long bytes) throws LocalFailure {
        int each = Math.max(1, Math.min(KvCommand.Transaction.MAX_PARTS, FILL_BYTES_PER_COMMAND / valueBytes));
        ClosedLoop loops = ClosedLoop.of(1 + bytes / valueBytes / each);
        for (int loop = 0; loop < 16; loop++) {
            loops.start(() -> {
                List<KvCommand> puts =
                        Stream.generate(() -> put(Keys.GROWING)).limit(each).toList();
                return source.send(0, new KvCommand.Transaction(List.of(), puts).encode());
            });
        }
        loops.finish();
        settle();
    }

    private KvCommand put(Keys kind) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        long number = kind == Keys.GROWING ? keys.getAndIncrement() : random.nextLong(keys.get());
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        return new KvCommand.Put(("key-" + (100_000_000_000L + number)).getBytes(StandardCharsets.UTF_8), value);
    }

    /** Measures a number of puts. The note has what the snapshots have added, and the latencies during them. */
    CsvRow write(Keys kind, int count, int inFlight) throws IOException, LocalFailure {
        ProcessUsage before = ProcessUsage.ofAll(cluster);
        try (SnapshotWatch snapshots = new SnapshotWatch(dataFolders())) {
            ClosedLoop loops = ClosedLoop.of(count);
            for (int loop = 0; loop < inFlight; loop++) {
                loops.start(() -> snapshots.time(() -> source.send(0, put(kind).encode())));
            }
            LoadResult result = loops.finish();
            settle();
            CsvRow row = row("state-" + kind.name().toLowerCase(Locale.ROOT)).put("k", inFlight);
            Loads.fill(
                    row,
                    new LoadSource.Outcome(result, OptionalLong.empty()),
                    ProcessUsage.ofAll(cluster).since(before));
            return row.put("note", name + "; " + snapshots.report() + "; " + residentMemory());
        }
    }

    /** Measures from the start after {@code kill -9} until the follower has applied everything. */
    CsvRow restartFollower() throws IOException, LocalFailure {
        String leader = cluster.awaitLeader(0).leader().orElseThrow();
        NodeProcess follower = cluster.nodes().stream()
                .filter(node -> !node.id().equals(leader))
                .findFirst()
                .orElseThrow();
        cluster.connection()
                .admin()
                .nodes()
                .snapshot(follower.address())
                .toCompletableFuture()
                .join();
        write(Keys.GROWING, TAIL_BYTES / valueBytes, 64);
        follower.kill();
        long last = cluster.submit(put(Keys.GROWING).encode()).index();
        long began = System.nanoTime();
        follower.start();
        Recovery.awaitApplied(cluster, follower, last);
        return row("state-restart")
                .put("seconds", (System.nanoTime() - began) / 1e9, 2)
                .put("note", name);
    }

    /** Waits until all is applied and the nodes are nearly idle, so that no compaction runs in another's turn. */
    void settle() throws LocalFailure {
        cluster.awaitApplied(cluster.submit(put(Keys.GROWING).encode()).index());
        long end = System.nanoTime() + SETTLING_LIMIT.toNanos();
        Duration used = SETTLING_LIMIT;
        while (used.toMillis() > 400 && System.nanoTime() < end) {
            ProcessUsage before = ProcessUsage.ofAll(cluster);
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            used = ProcessUsage.ofAll(cluster).since(before).cpu();
        }
    }

    /** Returns the most memory that a node has had since its start, as Linux reports it. */
    String residentMemory() throws IOException {
        long kib = 0;
        for (NodeProcess node : cluster.nodes()) {
            Path status = Path.of("/proc", Long.toString(node.process().pid()), "status");
            for (String line : Files.exists(status) ? Files.readAllLines(status) : List.<String>of()) {
                kib = Math.max(kib, line.startsWith("VmHWM") ? Long.parseLong(line.replaceAll("\\D", "")) : 0);
            }
        }
        return "most resident MiB " + kib / 1024;
    }

    private List<Path> dataFolders() {
        return cluster.nodes().stream()
                .map(node -> folder.resolve("data").resolve(node.id()).resolve(LocalCluster.TARGET.group()))
                .toList();
    }

    private CsvRow row(String test) {
        return new CsvRow(test).put("nodes", 3).put("size", valueBytes);
    }

    @Override
    public String toString() {
        return name;
    }
}
