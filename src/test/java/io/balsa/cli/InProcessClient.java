package io.balsa.cli;

import io.balsa.cli.cluster.RemoteCluster;
import io.balsa.it.fixture.Timeouts;
import io.balsa.show.Output;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Runs command lines of {@code bin/client.sh} in this process, over the network as usual, without starting a JVM. */
public final class InProcessClient {
    private InProcessClient() {}

    /** The exit code and the output of a line. */
    public record Ended(int code, byte[] out, String err) {}

    /** Runs one line. It knows nothing but the folder with {@code bin} and {@code conf}. */
    public static Ended run(Path home, String... line) {
        return run(home, Map.of(), new ByteArrayOutputStream(), line);
    }

    /** Does the same with variables, and with an output that another thread can read meanwhile. */
    public static Ended run(Path home, Map<String, String> variables, ByteArrayOutputStream out, String... line) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = runInto(out, err, home, variables, line);
        return new Ended(code, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
    }

    /** Runs one line with these outputs, and returns its exit code. */
    public static int runInto(
            OutputStream out, OutputStream err, Path home, Map<String, String> variables, String... line) {
        Map<String, String> environment = new HashMap<>(Timeouts.variables());
        environment.putAll(variables);
        TerminalContext terminalContext = new TerminalContext(
                new Output(out, new PrintStream(err, true, StandardCharsets.UTF_8), Output.Target.FILE),
                Optional.of(new ByteArrayInputStream(new byte[0])),
                false,
                environment,
                Optional.of(home),
                RemoteCluster::new);
        try (ClientMain client = ClientMain.of(terminalContext)) {
            return Verbs.execute(client, line);
        }
    }
}
