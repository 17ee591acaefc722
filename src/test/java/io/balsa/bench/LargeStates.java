package io.balsa.bench;

import io.balsa.cli.local.LocalFailure;
import io.balsa.cli.local.NodeCommandLine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares key-value stores of several sizes and places. Each has a cluster of its own, and they take turns, so that
 * their ratios mean something on a noisy machine.
 */
@Command(
        name = "state",
        mixinStandardHelpOptions = true,
        description = "Fills clusters, then measures writes, snapshots and restarts of each in turns.")
class LargeStates implements Callable<Integer> {
    @Option(
            names = "--states",
            paramLabel = "PLACE:MIB",
            split = ",",
            description = "Where the store is, and its size; default: disk:1024,disk:10240.")
    private List<String> states = List.of("disk:1024", "disk:10240");

    @Option(names = "--size", paramLabel = "B", description = "Bytes of each random value; default: 1000.")
    private int size = 1000;

    @Option(names = "--writes", paramLabel = "N", description = "Puts in each turn; default: 150000.")
    private int writes = 150_000;

    @Option(names = "--in-flight", paramLabel = "K", description = "Puts in flight; default: 64.")
    private int inFlight = 64;

    @Option(names = "--turns", paramLabel = "T", description = "Turns of each measurement; default: 3.")
    private int turns = 3;

    @Option(names = "--warmup-turns", paramLabel = "T", description = "Turns that are not reported; default: 2.")
    private int warmupTurns = 2;

    @Option(
            names = "--keys",
            paramLabel = "KIND",
            split = ",",
            description = "Which keys the puts have; default: growing,random.")
    private List<FilledCluster.Keys> keys = List.of(FilledCluster.Keys.values());

    @Option(names = "--restarts", paramLabel = "T", description = "Turns of restarts; default: as --turns.")
    private int restarts = -1;

    @Option(names = "--heap", paramLabel = "SIZE", description = "The heap of each node; default: 256m.")
    private String heap = "256m";

    @Option(names = "--csv", paramLabel = "FILE", description = "Adds the lines to a file; default: standard output.")
    private Path csv;

    /** One measurement of one cluster. */
    private interface Turn {
        CsvRow measure(FilledCluster cluster) throws IOException, LocalFailure;
    }

    @Override
    public Integer call() throws IOException, LocalFailure {
        NodeCommandLine command = NodeCommandLine.script(Path.of(System.getProperty("bench.home")), "-Xmx" + heap);
        List<FilledCluster> clusters = new ArrayList<>();
        for (String state : states) {
            ProgressDisplay.phase("filling " + state);
            clusters.add(FilledCluster.of(command, Path.of(System.getProperty("bench.folder")), state, size));
        }
        measure(clusters);
        return 0;
    }

    private void measure(List<FilledCluster> clusters) throws IOException, LocalFailure {
        for (int round = 0; round < warmupTurns; round++) {
            for (FilledCluster cluster : clusters) {
                ProgressDisplay.phase("warming up " + cluster);
                cluster.write(keys.get(round % keys.size()), writes, inFlight);
            }
        }
        for (FilledCluster.Keys kind : keys) {
            compare(kind, clusters, inTurns(clusters, turns, cluster -> cluster.write(kind, writes, inFlight)));
        }
        inTurns(clusters, restarts < 0 ? turns : restarts, FilledCluster::restartFollower);
    }

    /** Returns the rows of each round. Every other round goes backwards, so that a drift favours no cluster. */
    private List<Map<FilledCluster, CsvRow>> inTurns(List<FilledCluster> clusters, int count, Turn turn)
            throws IOException, LocalFailure {
        List<Map<FilledCluster, CsvRow>> rounds = new ArrayList<>();
        List<FilledCluster> order = new ArrayList<>(clusters);
        for (int round = 1; round <= count; round++) {
            Map<FilledCluster, CsvRow> rows = new HashMap<>();
            for (FilledCluster cluster : order) {
                ProgressDisplay.phase("measuring " + cluster + ", turn " + round + " of " + count);
                rows.put(cluster, turn.measure(cluster));
                write(rows.get(cluster));
            }
            rounds.add(rows);
            Collections.reverse(order);
        }
        return rounds;
    }

    /** Compares each cluster with the first. */
    private void compare(FilledCluster.Keys kind, List<FilledCluster> clusters, List<Map<FilledCluster, CsvRow>> rounds)
            throws IOException {
        FilledCluster base = clusters.get(0);
        for (FilledCluster cluster : clusters.subList(1, rounds.isEmpty() ? 1 : clusters.size())) {
            Comparison comparison = new Comparison();
            rounds.forEach(rows -> comparison.add(rows.get(cluster), rows.get(base)));
            write(new CsvRow("state-" + kind.name().toLowerCase(Locale.ROOT) + "-ratio")
                    .put("k", inFlight)
                    .put("size", size)
                    .put("note", comparison.describe(cluster.toString(), base.toString())));
        }
    }

    private void write(CsvRow row) throws IOException {
        ProgressDisplay.end();
        row.write(Optional.ofNullable(csv));
    }
}
