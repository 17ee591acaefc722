package io.balsa.bench;

import io.balsa.cli.local.LocalCluster;
import io.balsa.cli.local.LocalFailure;
import io.balsa.cli.local.NodeCommandLine;
import io.balsa.cli.local.NodeProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** One kind of measurement of {@code bench.sh}, on a cluster of its own. */
abstract class Measurement implements Callable<Integer> {
    private static final int HTTP_PORT_OFFSET = 1000;

    /** Where the commands come from. */
    enum From {
        /** A client in a process of its own, over Artery; the nodes are those of {@code node.sh}. */
        CLIENT,
        /** The leader's own process, through {@code io.balsa.Raft}, for a machine without state. */
        INSIDE
    }

    @Spec
    private CommandSpec spec;

    @Option(names = "--nodes", paramLabel = "N", description = "How many nodes; default: 3.")
    private int nodes = 3;

    @Option(
            names = "--timing",
            paramLabel = "HEARTBEAT,MIN,MAX",
            split = ",",
            description = "The heartbeat and the election timeout in ms; default: those of a node.")
    private int[] timing = {};

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting of all nodes, such as raft.storage.sync=off; may be given many times.")
    private List<String> settings = List.of();

    @Option(names = "--csv", paramLabel = "FILE", description = "Adds the line to a file; default: standard output.")
    private Path csv;

    private final Path folder = Path.of(System.getProperty("bench.folder"));
    private final Path home = Path.of(System.getProperty("bench.home"));

    /** Measures and fills the row. May write other rows before. */
    abstract void measure(LocalCluster cluster, CsvRow csvRow) throws IOException, LocalFailure;

    /** Where the commands come from. This also decides which program the nodes run. */
    From from() {
        return From.CLIENT;
    }

    /** Whether the nodes are to record their syncs, for {@link SyncCounter}. */
    boolean recordsSyncs() {
        return false;
    }

    /** Lines of HOCON that this measurement needs in all nodes. */
    List<String> ownSettings() {
        return List.of();
    }

    /** More flags for the JVMs of the nodes. */
    String flags() throws IOException {
        return recordsSyncs() ? SyncCounter.recording(folder) : "";
    }

    @Override
    public final Integer call() throws IOException, LocalFailure {
        ProgressDisplay.phase(nodes + " nodes start");
        NodeCommandLine nodeCommand =
                from() == From.INSIDE ? InsideNode.launch(home, flags()) : NodeCommandLine.script(home, flags());
        try (LocalCluster cluster = LocalCluster.start(nodeCommand, folder, nodes, settings())) {
            measureOn(cluster);
        }
        ProgressDisplay.end();
        return 0;
    }

    final CommandSpec spec() {
        return spec;
    }

    final Path folder() {
        return folder;
    }

    /** The addresses at which the nodes serve HTTP, if {@link #ownSettings} turns that on. */
    static List<String> httpUrls(LocalCluster cluster) {
        return cluster.addresses().values().stream()
                .map(address -> "http://127.0.0.1:" + (URI.create(address).getPort() + HTTP_PORT_OFFSET))
                .toList();
    }

    /** A row with everything that is known before the measurement. */
    final CsvRow row(String test) {
        return new CsvRow(test)
                .put("from", from().name().toLowerCase(Locale.ROOT))
                .put("nodes", nodes);
    }

    final void write(CsvRow csvRow) throws IOException {
        ProgressDisplay.end();
        csvRow.write(Optional.ofNullable(csv));
    }

    private void measureOn(LocalCluster cluster) throws IOException, LocalFailure {
        try {
            cluster.awaitLeader(0);
            CsvRow csvRow = row(spec.name());
            measure(cluster, csvRow);
            write(csvRow);
        } catch (LocalFailure failed) {
            ProgressDisplay.end();
            for (NodeProcess node : cluster.nodes()) {
                System.err.println(node.id() + (node.isAlive() ? " runs" : " has ended") + "; its last lines:");
                node.lastLines(15).forEach(line -> System.err.println("  " + line));
            }
            throw failed;
        }
    }

    private List<String> settings() {
        List<String> all = new ArrayList<>(ownSettings());
        if (timing.length == 3) {
            all.add("raft.heartbeat-interval = " + timing[0] + " ms");
            all.add("raft.election-timeout { min = " + timing[1] + " ms, max = " + timing[2] + " ms }");
        }
        all.addAll(settings);
        return all;
    }
}
