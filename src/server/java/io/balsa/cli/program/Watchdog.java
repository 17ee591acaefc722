package io.balsa.cli.program;

import io.balsa.InternalApi;
import io.balsa.model.OperatingSystem;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A process that ends a program when this client is killed or crashes. It is a shell that reads from a pipe, which the
 * system closes when the client ends. Only then does it start a JVM, for {@link ProgramProcesses#main}.
 */
@InternalApi
public final class Watchdog implements AutoCloseable {
    private static final String SCRIPT =
            "set +e; trap '' HUP INT QUIT TERM USR1 USR2; read -r first; read -r nothing; exec \"$@\" $first";

    private final Process shell;

    /** Does the work of the shell on Windows, where the JVM therefore runs from the beginning. */
    static final class WithoutShell {
        private WithoutShell() {}

        public static void main(String... args) throws IOException {
            String first = new String(System.in.readAllBytes(), StandardCharsets.US_ASCII);
            ProgramProcesses.main(Stream.concat(Stream.of(args), first.lines()).toArray(String[]::new));
        }
    }

    /** Starts the shell; in a session of its own if it can, so that it survives a SIGKILL for the client's group. */
    public Watchdog(String mark, Duration grace) throws IOException {
        List<String> line = new ArrayList<>();
        if (!OperatingSystem.isWindows()) {
            CallerContext.tool("setsid").ifPresent(line::add);
            line.addAll(List.of("/bin/sh", "-c", SCRIPT, "balsa-watchdog"));
        }
        Class<?> main = OperatingSystem.isWindows() ? WithoutShell.class : ProgramProcesses.class;
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        line.addAll(List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", ownJar()));
        line.addAll(List.of(main.getName(), mark, Long.toString(grace.toMillis())));
        ProcessBuilder builder = new ProcessBuilder(line);
        // The user's flags, such as a larger heap or an agent, could keep this JVM from starting.
        List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS").forEach(builder.environment()::remove);
        shell = builder.redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.INHERIT)
                .start();
    }

    private static String ownJar() {
        String url = Watchdog.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString();
        return Path.of(URI.create(url)).toString();
    }

    /** Names the first process of the program, which may drop the mark from its environment. */
    public void watch(Process program) throws IOException {
        shell.getOutputStream().write((program.pid() + "\n").getBytes(StandardCharsets.US_ASCII));
        shell.getOutputStream().flush();
    }

    @Override
    public void close() {
        shell.destroyForcibly();
    }
}
