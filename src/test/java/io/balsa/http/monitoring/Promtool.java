package io.balsa.http.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs the tool of Prometheus. Without it a test is skipped, or fails with {@code -Dbalsa.promtool=required}. */
final class Promtool {
    private static final int TIMEOUT_SECONDS = 300;

    private Promtool() {}

    static void run(Path folder, String what, String kind, String file) throws IOException, InterruptedException {
        Path said = folder.resolve("said");
        Process process = start(new ProcessBuilder("promtool", what, kind, file)
                .redirectErrorStream(true)
                .redirectOutput(said.toFile()));
        try {
            assertThat(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue())
                    .as(Files.readString(said, StandardCharsets.UTF_8))
                    .isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    private static Process start(ProcessBuilder builder) throws IOException {
        try {
            return builder.start();
        } catch (IOException missing) {
            if (System.getProperty("balsa.promtool", "").equals("required")) {
                throw missing;
            }
            return abort("skipped, there is no promtool: " + missing.getMessage());
        }
    }
}
