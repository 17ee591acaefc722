package io.balsa.bench;

import io.balsa.cli.bench.LatencyRecorder;
import io.balsa.cli.bench.LoadResult;
import io.balsa.cli.local.LocalFailure;
import io.balsa.coordination.SharedMap;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Writes one key again and again. An operation lasts from the write until the last watcher has its value. */
@Command(
        name = "watch",
        mixinStandardHelpOptions = true,
        description = "Writes a key that many clients watch, and waits until all have the value.")
final class Watches extends CoordinationLoads {
    private static final String NAME = "bench";

    @Option(names = "--clients", paramLabel = "C", description = "Watchers, with a connection each; default: 1000.")
    private int count = 1000;

    @Option(names = "--size", paramLabel = "B", description = "Bytes of the value; default: 256.")
    private int size = 256;

    private final AtomicInteger missing = new AtomicInteger();
    private volatile CompletableFuture<Void> seenByAll = new CompletableFuture<>();
    private SharedMap writer;

    @Override
    void prepare(Clients clients, CsvRow csvRow) {
        requirePositive(count, "--clients");
        requirePositive(size, "--size");
        writer = clients.open(0).map(NAME);
        ProgressDisplay.phase("%d watchers connect", count);
        for (int i = 0; i < count; i++) {
            clients.open(i).map(NAME).watch(NAME, change -> onChange());
        }
        csvRow.put("k", 1).put("size", size).put("clients", count);
    }

    private void onChange() {
        if (missing.decrementAndGet() == 0) {
            seenByAll.complete(null);
        }
    }

    @Override
    LoadResult run(Duration duration) throws LocalFailure {
        LatencyRecorder latencyRecorder = new LatencyRecorder();
        String value = "x".repeat(size);
        long began = System.nanoTime();
        for (long sent = began; sent - began < duration.toNanos(); sent = System.nanoTime()) {
            seenByAll = new CompletableFuture<>();
            missing.set(count);
            writer.put(NAME, value);
            if (!Waits.uninterruptibly(seenByAll, LIMIT)) {
                throw new LocalFailure(missing + " watchers have not learnt of a write in a minute");
            }
            latencyRecorder.done(System.nanoTime() - sent);
        }
        return latencyRecorder.after(System.nanoTime() - began);
    }
}
