package io.balsa.cli;

import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.cluster.ClusterAddresses;
import io.balsa.cli.cluster.RemoteCluster;
import io.balsa.show.Output;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The standard streams, environment and installation of the process that runs a verb.
 *
 * @param output where verbs print
 * @param input standard input, for values; empty when it is a terminal
 * @param terminal whether both standard input and output are a terminal
 * @param environment the environment variables; {@code RAFT_ENDPOINTS} may name the nodes to ask
 * @param home the folder that holds {@code bin} and {@code conf}
 * @param opener connects to a cluster
 */
record TerminalContext(
        Output output,
        Optional<InputStream> input,
        boolean terminal,
        Map<String, String> environment,
        Optional<Path> home,
        Opener opener) {

    /** Connects to a cluster. Tests replace it. */
    interface Opener {
        Cluster open(ClusterAddresses clusterAddresses);
    }

    /** Returns the context of this process, as {@code bin/client.sh} started it. */
    static TerminalContext ofProcess() {
        boolean console = WindowsConsole.isAttached();
        boolean stdinIsTerminal = console || Boolean.getBoolean("balsa.stdin.terminal");
        boolean stdoutIsTerminal = console || Boolean.getBoolean("balsa.stdout.terminal");
        boolean stdoutIsPipe = Boolean.getBoolean("balsa.stdout.pipe");
        Output output = new Output(
                new FileOutputStream(FileDescriptor.out),
                new PrintStream(System.err, true, StandardCharsets.UTF_8),
                stdoutIsTerminal ? Output.Target.TERMINAL : stdoutIsPipe ? Output.Target.PIPE : Output.Target.FILE);
        return new TerminalContext(
                output,
                stdinIsTerminal ? Optional.empty() : Optional.of(System.in),
                stdinIsTerminal && stdoutIsTerminal,
                System.getenv(),
                Optional.ofNullable(System.getProperty("balsa.home")).map(Path::of),
                RemoteCluster::new);
    }

    /** Returns the context for a verb that is typed at a prompt, which reads standard input itself. */
    TerminalContext withoutInput() {
        return new TerminalContext(output, Optional.empty(), false, environment, home, opener);
    }
}
