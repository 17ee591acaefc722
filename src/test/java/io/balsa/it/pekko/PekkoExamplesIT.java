package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The examples of balsa-pekko, as processes. */
@Tag("slow-4")
final class PekkoExamplesIT {
    @ParameterizedTest
    @CsvSource({
        "Singleton, report with fence \\d+",
        "Sharding, bob: deposit 20 with fence \\d+",
        "Projection, order \\d: rice"
    })
    void runsAndEndsOnSigterm(String example, String output, @TempDir Path folder) throws Exception {
        List<String> settings = List.of(
                "-Draft.peers.example=pekko://raft@127.0.0.1:" + Ports.free() + "/user/raft",
                // An example sends its only commands while its node is still cold.
                "-Draft.client.timeout=1m",
                "-Draft.warmup=off",
                "-Dpekko.remote.artery.bind.bind-timeout=1m",
                "-Dpekko.logger-startup-timeout=1m",
                "-Dpekko.remote.artery.canonical.port=" + Ports.free());
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            programs.start(example, JavaPrograms.command(Class.forName("io.balsa.pekko.example." + example), settings));
            programs.await(example, output);
            programs.stop(example);
        }
        assertThat(Files.readAllLines(Path.of("src/test/java/io/balsa/pekko/example", example + ".java")))
                .hasSizeLessThan(60);
    }
}
