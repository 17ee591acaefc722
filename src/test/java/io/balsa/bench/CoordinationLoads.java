package io.balsa.bench;

import io.balsa.cli.bench.LoadResult;
import io.balsa.cli.local.LocalCluster;
import io.balsa.cli.local.LocalFailure;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** A load on locks or watches, from clients without Pekko. It first runs unmeasured, to warm the JVMs up. */
abstract class CoordinationLoads extends Measurement {
    /** How long one operation may take. */
    static final Duration LIMIT = Duration.ofMinutes(1);

    @Option(names = "--seconds", paramLabel = "S", description = "How long to measure; default: 15.")
    private int seconds = 15;

    @Option(names = "--warmup", paramLabel = "S", description = "How long to run before that; default: 30.")
    private int warmup = 30;

    /** Prepares the clients, and describes them in the row. */
    abstract void prepare(Clients clients, CsvRow csvRow);

    abstract LoadResult run(Duration duration) throws LocalFailure;

    /** Opens clients, each with a connection to one node. The nodes take turns, beginning with the leader. */
    record Clients(List<String> urls, int leader) {
        Coordination open(int number) {
            return Coordination.of(Connection.open(urls.get((leader + number) % urls.size())));
        }
    }

    @Override
    final List<String> ownSettings() {
        return List.of("raft.http.enabled = on");
    }

    @Override
    final void measure(LocalCluster cluster, CsvRow csvRow) throws IOException, LocalFailure {
        String leader = cluster.awaitLeader(0).leader().orElseThrow();
        prepare(
                new Clients(
                        httpUrls(cluster), cluster.addresses().headMap(leader).size()),
                csvRow);
        ProgressDisplay.phase("warming up, %d s", warmup);
        run(Duration.ofSeconds(warmup));
        ProgressDisplay.phase("measuring, %d s", seconds);
        ProcessUsage before = ProcessUsage.ofAll(cluster);
        LoadResult loadResult = run(Duration.ofSeconds(seconds));
        Loads.fill(
                csvRow,
                new LoadSource.Outcome(loadResult, OptionalLong.empty()),
                ProcessUsage.ofAll(cluster).since(before));
    }

    final void requirePositive(int value, String option) {
        if (value < 1) {
            throw new ParameterException(spec().commandLine(), option + " must be 1 or more");
        }
    }
}
