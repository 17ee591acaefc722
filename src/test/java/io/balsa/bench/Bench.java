package io.balsa.bench;

import io.balsa.cli.local.LocalFailure;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Runs the measurements of {@code bin/bench.sh}. The script ends the nodes afterwards: their process ids are in
 * {@code FOLDER/*.pid}.
 */
@Command(
        name = "bench.sh",
        description = "Measures a cluster of processes on this machine. One line of CSV for each run.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "TEST",
        subcommands = {
            Loads.Closed.class,
            Loads.Open.class,
            Overload.class,
            Handover.class,
            Banks.class,
            WorkQueues.class,
            Recovery.class,
            Starts.class,
            LargeStates.class,
            ShardGrowth.class,
            BusyShards.class,
            ShardFaults.class,
            IdleShards.class
        },
        footer = {
            "",
            "bench.sh micro [OPTIONS] [PATTERN] runs the micro-benchmarks, by JMH; -h lists its options.",
            "The nodes write below TMPDIR, on the disk that is measured. NODE_JAVA_OPTS has options for their JVMs.",
        })
final class Bench {
    private static final int FAILED = 1;

    private Bench() {}

    public static void main(String... args) {
        // Start logging before any thread logs. Otherwise lines are held back, with a warning on standard error.
        LoggerFactory.getILoggerFactory();
        CommandLine line = new CommandLine(new Bench()).setCaseInsensitiveEnumValuesAllowed(true);
        line.setExecutionExceptionHandler((failure, where, parsed) -> {
            if (!(failure instanceof LocalFailure)) {
                throw failure;
            }
            System.err.println("error: " + failure.getMessage());
            return FAILED;
        });
        // Do not wait for the threads of clients. The calling script ends the nodes.
        Runtime.getRuntime().halt(line.execute(args));
    }
}
