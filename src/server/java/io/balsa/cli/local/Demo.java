package io.balsa.cli.local;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.kv.KvCommand;
import io.balsa.model.Entries;
import io.balsa.show.ClusterView;
import io.balsa.threads.LogQueue;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The program behind {@code bin/demo.sh}. Starts a cluster, commits, kills the leader, commits again, restarts the
 * killed node, and shows that all logs agree; prints one line per step. The script that calls it cleans up: the process
 * ids are in {@code FOLDER/*.pid}.
 */
@Command(
        name = "demo.sh",
        description = "Starts a cluster, kills its leader, and shows that nothing is lost.",
        mixinStandardHelpOptions = true,
        usageHelpAutoWidth = true)
@InternalApi
public final class Demo implements Callable<Integer> {
    private static final int FAILED = 1;

    /**
     * Flags for the nodes. Several nodes start on few cores and run for seconds, which is too short for the C2 compiler
     * to pay.
     */
    private static final String JAVA_OPTS = "-XX:TieredStopAtLevel=1";

    @Option(names = "--keep", description = "Leaves the cluster running and shows how to use and stop it.")
    private boolean keep;

    @Option(names = "--nodes", paramLabel = "N", description = "The number of nodes, at least 3; default: 3.")
    private int count = 3;

    @Option(names = "--folder", required = true, hidden = true)
    private Path folder;

    @Option(names = "--home", required = true, hidden = true)
    private Path home;

    private final PrintStream out = System.out;
    private final Instant began = ProcessHandle.current().info().startInstant().orElseGet(Instant::now);

    public static void main(String... args) {
        // Before any other thread logs: otherwise slf4j holds its lines back and prints a warning on standard error.
        LoggerFactory.getILoggerFactory();
        int code = new CommandLine(new Demo()).execute(args);
        LogQueue.shared().flush();
        Runtime.getRuntime().halt(code);
    }

    @Override
    public Integer call() throws IOException {
        if (count < 3 || count > 9) {
            System.err.println("error: --nodes " + count + " cannot lose its leader, or is too many for one host");
            System.err.println("hint: demo.sh --nodes 5");
            return CommandLine.ExitCode.USAGE;
        }
        step(count + " nodes start, as " + count + " processes in " + folder);
        NodeCommandLine nodeCommand = NodeCommandLine.script(home, JAVA_OPTS);
        try (LocalCluster cluster = LocalCluster.start(nodeCommand, folder, count, List.of())) {
            return runSteps(cluster);
        }
    }

    private int runSteps(LocalCluster cluster) throws IOException {
        try {
            ClusterView before = cluster.awaitLeader(0);
            NodeProcess killed = cluster.node(before.leader().orElseThrow());
            step(killed.id() + " leads in term " + before.term());
            put(cluster, "hello");
            killed.kill();
            step(killed.id() + ", the leader, is killed (kill -9)");
            ClusterView after = cluster.awaitLeader(before.term());
            step(after.leader().orElseThrow() + " leads in term " + after.term());
            Applied last = put(cluster, "hello again");
            killed.start();
            step(killed.id() + " starts again");
            requireEqualLogs(cluster, last.index());
            out.println("PASS");
            printNextSteps();
            return CommandLine.ExitCode.OK;
        } catch (LocalFailure failed) {
            report(cluster, failed);
            return FAILED;
        }
    }

    private Applied put(LocalCluster cluster, String value) throws LocalFailure {
        byte[] key = "greeting".getBytes(StandardCharsets.UTF_8);
        Applied applied = cluster.submit(new KvCommand.Put(key, value.getBytes(StandardCharsets.UTF_8)).encode());
        step("put greeting \"" + value + "\": committed as entry " + applied.index());
        return applied;
    }

    private void requireEqualLogs(LocalCluster cluster, long last) throws LocalFailure {
        cluster.awaitApplied(last);
        byte[] expected = null;
        for (NodeProcess node : cluster.nodes()) {
            Entries log = cluster.log(node, last);
            expected = expected == null ? log.toByteArray() : expected;
            if (!Arrays.equals(expected, log.toByteArray())) {
                throw new LocalFailure(node.id() + " has a different log: " + log.toList());
            }
        }
        String names = cluster.nodes().stream().map(NodeProcess::id).collect(Collectors.joining(", "));
        step(names + " hold the same " + last + " entries, and have applied them");
    }

    private void printNextSteps() {
        if (keep) {
            out.println("The cluster keeps running. Use it:");
            out.println(
                    "  " + home.resolve("bin/client.sh") + " --config " + folder.resolve("cluster.conf") + " status");
            out.println("Stop it:");
            out.println("  kill $(cat " + folder + "/*.pid) && rm -r " + folder);
        }
    }

    private void report(LocalCluster cluster, LocalFailure failed) throws IOException {
        step("FAIL: " + failed.getMessage());
        for (NodeProcess node : cluster.nodes()) {
            System.err.println(node.id() + (node.isAlive() ? " runs; its last lines:" : " has ended; its last lines:"));
            node.lastLines(15).forEach(line -> System.err.println("  " + line));
        }
    }

    private void step(String text) {
        double seconds = Duration.between(began, Instant.now()).toMillis() / 1000.0;
        out.printf(Locale.ROOT, "%6.1f s  %s%n", seconds, text);
        out.flush();
    }
}
