package io.balsa.bench;

import io.balsa.cli.bench.LatencyRecorder;
import io.balsa.cli.local.LocalCluster;
import io.balsa.cli.local.LocalFailure;
import io.balsa.cli.local.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Ends the leader again and again, and measures how long it takes until a command is carried out that was sent
 * afterwards.
 */
@Command(
        name = "handover",
        mixinStandardHelpOptions = true,
        description = "Stops the leader in order (SIGTERM), again and again.")
final class Handover extends Measurement {
    private static final int IN_FLIGHT = 16;

    @Option(
            names = "--from",
            description = "Who sends: ${COMPLETION-CANDIDATES}; inside: the other nodes; default: client.")
    private From from = From.CLIENT;

    @Option(names = "--tries", paramLabel = "T", description = "How often the leader is ended; default: 20.")
    private int tries = 20;

    /** Work lets the JVM compile the code: a node that has just started is slower. */
    @Option(
            names = "--use",
            paramLabel = "S",
            description = "Seconds of work for the cluster before each time; default: 10.")
    private int use = 10;

    @Override
    From from() {
        return from;
    }

    @Override
    void measure(LocalCluster cluster, CsvRow csvRow) throws IOException, LocalFailure {
        if (cluster.nodes().size() < 3) {
            throw new LocalFailure("with fewer than 3 nodes no other leader can be elected");
        }
        LatencyRecorder latencyRecorder = new LatencyRecorder();
        long began = System.nanoTime();
        for (int round = 1; round <= tries; round++) {
            ProgressDisplay.phase("round " + round + " of " + tries);
            keepBusy(cluster);
            cluster.awaitApplied(cluster.submit(command()).index());
            NodeProcess leader = cluster.node(cluster.awaitLeader(0).leader().orElseThrow());
            long endedAt = System.nanoTime();
            leader.terminate();
            awaitCommit(cluster, leader, "round-" + round);
            latencyRecorder.done(System.nanoTime() - endedAt);
            leader.awaitEnd();
            leader.start();
        }
        csvRow.put(latencyRecorder.after(System.nanoTime() - began)).put("note", tries + " tries");
    }

    private void keepBusy(LocalCluster cluster) throws LocalFailure {
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(use); System.nanoTime() < end; ) {
            try {
                CompletableFuture.allOf(
                                Stream.generate(() -> cluster.connection().submit(command()))
                                        .limit(IN_FLIGHT)
                                        .map(CompletionStage::toCompletableFuture)
                                        .toArray(CompletableFuture[]::new))
                        .join();
            } catch (CompletionException e) {
                throw new LocalFailure("a command failed: " + e.getCause().getMessage());
            }
        }
    }

    private void awaitCommit(LocalCluster cluster, NodeProcess gone, String name) throws IOException, LocalFailure {
        if (from == From.INSIDE) {
            List<NodeProcess> others =
                    cluster.nodes().stream().filter(node -> node != gone).toList();
            InsideSource.firstCommit(others, folder(), name);
        } else if (!Probe.firstCommit(() -> cluster.connection().submit(command()))) {
            throw new LocalFailure("nothing was committed in a minute");
        }
    }

    private static byte[] command() {
        return ClientSource.put(0, 1);
    }
}
