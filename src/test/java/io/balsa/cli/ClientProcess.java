package io.balsa.cli;

import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.cluster.ClusterAddresses;
import io.balsa.show.Output;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Runs verbs as from a shell, each with its own context as in a process of its own, and returns what the shell would
 * get.
 */
final class ClientProcess {
    private final Cluster cluster;
    private byte[] input = {};
    private Optional<Output.Target> unwritable = Optional.empty();
    private boolean terminal;
    private Map<String, String> environment = Map.of("RAFT_ENDPOINTS", "127.0.0.1:7051");
    private ClusterAddresses clusterAddresses;

    ClientProcess(Cluster cluster) {
        this.cluster = cluster;
    }

    /** The exit code and the output of a process. */
    record Result(int code, byte[] out, String err) {
        String text() {
            return new String(out, StandardCharsets.UTF_8);
        }
    }

    /** Sets standard input for the next runs. */
    ClientProcess with(String lines) {
        return with(lines.getBytes(StandardCharsets.UTF_8));
    }

    /** Sets standard input for the next runs. */
    ClientProcess with(byte... bytes) {
        this.input = bytes.clone();
        return this;
    }

    /** Sets the environment variables for the next runs. */
    ClientProcess in(Map<String, String> variables) {
        this.environment = variables;
        return this;
    }

    /** Closes the reader of standard output, as {@code | head -n 1} does. */
    ClientProcess withoutReader() {
        this.unwritable = Optional.of(Output.Target.PIPE);
        return this;
    }

    /** Makes standard output a file on a full disk. */
    ClientProcess onAFullDisk() {
        this.unwritable = Optional.of(Output.Target.FILE);
        return this;
    }

    /** Makes standard input and output a terminal. */
    ClientProcess atATerminal() {
        this.terminal = true;
        return this;
    }

    Result run(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Output output = new Output(
                unwritable.isPresent() ? new Unwritable() : out,
                new PrintStream(err, true, StandardCharsets.UTF_8),
                unwritable.orElse(terminal ? Output.Target.TERMINAL : Output.Target.FILE));
        ClientMain client = ClientMain.of(new TerminalContext(
                output,
                terminal ? Optional.empty() : Optional.of(new ByteArrayInputStream(input)),
                terminal,
                environment,
                Optional.empty(),
                this::open));
        int code = Verbs.execute(client, arguments);
        client.close();
        return new Result(code, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
    }

    /** Returns the addresses that the last run was given. */
    ClusterAddresses clusterAddresses() {
        return clusterAddresses;
    }

    Duration timeout() {
        return clusterAddresses.config().settings().timeout();
    }

    private static final class Unwritable extends OutputStream {
        @Override
        public void write(int octet) throws IOException {
            throw new IOException("in the language of the machine");
        }
    }

    private Cluster open(ClusterAddresses given) {
        this.clusterAddresses = given;
        if (cluster instanceof InMemoryCluster inMemory) {
            inMemory.useTimeout(timeout());
        }
        return cluster;
    }
}
