package io.balsa.bench;

import io.balsa.cli.local.LocalFailure;
import io.balsa.cli.local.NodeCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
        NodeCommand command = NodeCommand.script(Path.of(System.getProperty("bench.home")), "-Xmx" + heap);
        List<FilledCluster> clusters = new ArrayList<>();
        for (String state : states) {
            ProgressDisplay.phase("filling %s", state);
            clusters.add(FilledCluster.of(command, Path.of(System.getProperty("bench.folder")), state, size));
        }
        measure(clusters);
        return 0;
    }

    /** The first turn of writes lets the JVMs compile their code, and is not reported. */
    void measure(List<FilledCluster> clusters) throws IOException, LocalFailure {
        for (FilledCluster cluster : clusters) {
            ProgressDisplay.phase("warming up %s", cluster);
            cluster.write(FilledCluster.Keys.GROWING, writes, inFlight);
        }
        inTurns(clusters, cluster -> cluster.write(FilledCluster.Keys.GROWING, writes, inFlight));
        inTurns(clusters, cluster -> cluster.write(FilledCluster.Keys.RANDOM, writes, inFlight));
        inTurns(clusters, FilledCluster::restartFollower);
    }

    private void inTurns(List<FilledCluster> clusters, Turn turn) throws IOException, LocalFailure {
        for (int round = 1; round <= turns; round++) {
            for (FilledCluster cluster : clusters) {
                ProgressDisplay.phase("measuring %s, turn %d of %d", cluster, round, turns);
                CsvRow row = turn.measure(cluster);
                ProgressDisplay.end();
                row.write(Optional.ofNullable(csv));
            }
        }
    }
}
