package io.balsa.bench;

import io.balsa.cli.bench.ClosedLoop;
import io.balsa.cli.bench.LoadResult;
import io.balsa.cli.local.LocalCluster;
import io.balsa.cli.local.LocalFailure;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Sends commands for some time and measures them. The same load runs before that without being measured, until the JVM
 * has compiled the code.
 */
abstract class Loads extends Measurement {

    @Option(names = "--size", paramLabel = "B", description = "Bytes of each command; default: 256.")
    private int size = 256;

    @Option(names = "--clients", paramLabel = "C", description = "Clients with a session of their own; default: 1.")
    private int clients = 1;

    @Option(names = "--seconds", paramLabel = "S", description = "How long to measure; default: 15.")
    private int seconds = 15;

    @Option(names = "--warmup", paramLabel = "S", description = "How long to run before that; default: 10.")
    private int warmup = 10;

    @Option(
            names = "--parts",
            paramLabel = "N",
            description = "How many times to measure, with a line for each, to see changes; default: 1.")
    private int parts = 1;

    @Option(names = "--syncs", description = "Counts syncs too; the nodes record each, which costs a little.")
    private boolean syncs;

    /** The load for this number of clients. */
    abstract LoadSpec loadSpec(int size, int clients, Duration duration);

    @Command(
            name = "closed",
            mixinStandardHelpOptions = true,
            description = "Keeps a fixed number of commands in flight.")
    static final class Closed extends Loads {
        @Option(names = "--in-flight", paramLabel = "K", description = "Of all clients together; default: 64.")
        private int inFlight = 64;

        @Override
        LoadSpec loadSpec(int size, int clients, Duration duration) {
            require(inFlight >= clients && inFlight <= ClosedLoop.MAX_LOOPS, "--in-flight", "one for each client");
            return new LoadSpec(inFlight, 0, size, clients, duration);
        }
    }

    @Command(
            name = "open",
            mixinStandardHelpOptions = true,
            description = "Sends at a fixed rate; counts from when a command was due.")
    static final class Open extends Loads {
        @Option(names = "--rate", paramLabel = "R", description = "Commands per second; default: 1000.")
        private int rate = 1000;

        @Option(
                names = "--from",
                description = "Where the commands come from: ${COMPLETION-CANDIDATES}; default: client.")
        private From from = From.CLIENT;

        @Override
        From from() {
            return from;
        }

        @Override
        LoadSpec loadSpec(int size, int clients, Duration duration) {
            require(rate > 0, "--rate", "1 or more");
            return new LoadSpec(0, rate, size, clients, duration);
        }
    }

    @Override
    final boolean recordsSyncs() {
        return syncs;
    }

    @Override
    final void measure(LocalCluster cluster, CsvRow csvRow) throws IOException, LocalFailure {
        require(clients > 0 && (clients == 1 || from() == From.CLIENT), "--clients", "1, or more from clients");
        require(parts > 0 && (parts == 1 || !syncs), "--parts", "1 or more, and 1 with --syncs, which ends the nodes");
        LoadSpec loadSpec = loadSpec(size, clients, Duration.ofSeconds(seconds));
        try (LoadSource loadSource = open(cluster)) {
            ProgressDisplay.phase("warming up, " + warmup + " s");
            loadSource.run(loadSpec(size, clients, Duration.ofSeconds(warmup)));
            for (int part = 1; part < parts; part++) {
                ProgressDisplay.phase("measuring, " + seconds + " s, " + part + " of " + parts);
                CsvRow earlier = row(spec().name());
                measure(cluster, loadSource, loadSpec, earlier);
                write(earlier);
            }
            ProgressDisplay.phase("measuring, " + seconds + " s");
            measure(cluster, loadSource, loadSpec, csvRow);
        }
    }

    private void measure(LocalCluster cluster, LoadSource loadSource, LoadSpec loadSpec, CsvRow csvRow)
            throws IOException, LocalFailure {
        Instant began = Instant.now();
        ProcessUsage before = ProcessUsage.ofAll(cluster);
        LoadSource.Outcome outcome = loadSource.run(loadSpec);
        fill(csvRow, outcome, ProcessUsage.ofAll(cluster).since(before));
        loadSpec.describe(csvRow);
        count(cluster, csvRow, outcome.loadResult(), began);
    }

    final void require(boolean valid, String option, String what) {
        if (!valid) {
            throw new ParameterException(spec().commandLine(), option + " must be " + what);
        }
    }

    private LoadSource open(LocalCluster cluster) throws LocalFailure {
        return from() == From.INSIDE ? new InsideSource(cluster, folder()) : new ClientSource(cluster, clients);
    }

    static void fill(CsvRow csvRow, LoadSource.Outcome outcome, ProcessUsage used) {
        LoadResult loadResult = outcome.loadResult();
        double ops = Math.max(1, loadResult.times().getTotalCount());
        csvRow.put(loadResult)
                .put("ops_per_s", loadResult.opsPerSecond(), 0)
                .put("cpu_us_per_op", used.cpuMicros() / ops, 2);
        outcome.allocated().ifPresent(bytes -> csvRow.put("alloc_bytes_per_op", bytes / ops, 0));
        used.written().ifPresent(bytes -> csvRow.put("written_bytes_per_op", bytes / ops, 0));
    }

    /** Counts syncs per node, because each node syncs every command for itself. */
    private void count(LocalCluster cluster, CsvRow csvRow, LoadResult loadResult, Instant began) throws IOException {
        if (syncs) {
            double perNode = SyncCounter.stopAndCount(cluster, folder(), began, began.plusNanos(loadResult.nanos()))
                    / (double) cluster.nodes().size();
            csvRow.put("syncs_per_s", perNode * 1e9 / loadResult.nanos(), 0)
                    .put("ops_per_sync", loadResult.times().getTotalCount() / Math.max(1, perNode), 2);
        }
    }
}
