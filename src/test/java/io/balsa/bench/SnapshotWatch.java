package io.balsa.bench;

import io.balsa.cli.bench.LatencyRecorder;
import java.io.File;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Watches data folders during a load: whether any node is writing a snapshot, and which files the snapshots of the
 * first node add. It sorts the latencies of commands by whether they have met a snapshot.
 */
final class SnapshotWatch implements AutoCloseable {
    private final List<Path> folders;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Set<String> files = new HashSet<>();
    private final Set<String> snapshots = new HashSet<>();
    private final LatencyRecorder during = new LatencyRecorder();
    private final LatencyRecorder usual = new LatencyRecorder();
    private final int snapshotsBefore;
    private long addedBytes;

    /** The last moment at which a node was seen writing a snapshot. */
    private volatile long seenAt = System.nanoTime();

    SnapshotWatch(List<Path> folders) {
        this.folders = folders;
        countFiles();
        this.snapshotsBefore = snapshots.size();
        this.addedBytes = 0;
        Future<?> unused = timer.scheduleWithFixedDelay(this::look, 0, 2, TimeUnit.MILLISECONDS);
        unused = timer.scheduleWithFixedDelay(this::countFiles, 0, 100, TimeUnit.MILLISECONDS);
    }

    private void look() {
        if (folders.stream()
                .anyMatch(
                        folder -> folder.resolve("snapshot/own.draft").toFile().exists())) {
            seenAt = System.nanoTime();
        }
    }

    private synchronized void countFiles() {
        list("snapshot")
                .map(File::getName)
                .filter(name -> name.endsWith(".snapshot"))
                .forEach(snapshots::add);
        addedBytes += list("store/files")
                .filter(file -> !file.getName().contains(".") && files.add(file.getName()))
                .mapToLong(File::length)
                .sum();
    }

    private Stream<File> list(String dir) {
        return Stream.ofNullable(folders.get(0).resolve(dir).toFile().listFiles())
                .flatMap(Stream::of);
    }

    CompletionStage<?> time(Supplier<CompletionStage<?>> command) {
        long sent = System.nanoTime();
        return command.get().thenRun(() -> (seenAt - sent > 0 ? during : usual).done(System.nanoTime() - sent));
    }

    synchronized String report() {
        countFiles();
        int count = snapshots.size() - snapshotsBefore;
        return String.format(
                Locale.ROOT,
                "snapshots %d; MiB added by each %.1f; p99 us during them %d and else %d",
                count,
                addedBytes / 1048576.0 / Math.max(1, count),
                during.after(1).percentile(99) / 1000,
                usual.after(1).percentile(99) / 1000);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
