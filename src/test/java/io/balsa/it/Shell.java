package io.balsa.it;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs programs of the distribution as a shell does, and waits for them. */
final class Shell {
    /** The folder with bin, conf and lib. */
    static final Path HOME = Path.of(System.getProperty("balsa.distribution"));

    private Shell() {}

    /** The exit code and the output of a program. */
    record Result(int code, byte[] out, String err, long millis) {
        String text() {
            return new String(out, StandardCharsets.UTF_8);
        }
    }

    /**
     * Returns the variable that gives a {@code node} or a {@code client} the archive of {@code bin/cds.sh}, if there is
     * one. The scripts do not find it by themselves when their {@code lib} is a link to that of {@link #HOME}.
     */
    static Map<String, String> archiveOf(String program) throws IOException {
        try (Stream<Path> files = Files.walk(HOME.resolve("lib"), 2)) {
            return files.filter(file -> file.endsWith(program + ".jsa"))
                    .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                    .map(file -> Map.of("BALSA_ARCHIVE", file.toString()))
                    .orElse(Map.of());
        }
    }

    static Result run(String... line) throws IOException, InterruptedException {
        return run(Map.of(), line);
    }

    /** Runs a program to its end. Kills a program that does not end, and fails. */
    static Result run(Map<String, String> environment, String... line) throws IOException, InterruptedException {
        Path out = Files.createTempFile("balsa-it", ".out");
        Path err = Files.createTempFile("balsa-it", ".err");
        long begin = System.nanoTime();
        Process process = builder(environment, line)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            if (!process.waitFor(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError(List.of(line) + " has not ended: " + Files.readString(err));
            }
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
            return new Result(process.exitValue(), Files.readAllBytes(out), Files.readString(err), millis);
        } finally {
            process.destroyForcibly();
            Files.delete(out);
            Files.delete(err);
        }
    }

    /** Runs a program that does not end by itself, and returns its first line of output. */
    static String firstLine(String... line) throws Exception {
        Process process = builder(Map.of(), line)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            return CompletableFuture.supplyAsync(() -> out.lines().findFirst().orElseThrow())
                    .get(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            process.destroyForcibly();
        }
    }

    static ProcessBuilder builder(Map<String, String> environment, String... line) {
        ProcessBuilder builder = builder(line);
        builder.environment().putAll(environment);
        return builder;
    }

    /** Prepares a program without standard input and without the settings of the user who runs the tests. */
    static ProcessBuilder builder(String... line) {
        ProcessBuilder builder = new ProcessBuilder(line)
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("RAFT_"));
        builder.environment().remove("JAVA_OPTS");
        builder.environment().put("RAFT_CLIENT_TIMEOUT", Waiting.OF_VERBS);
        return builder;
    }
}
