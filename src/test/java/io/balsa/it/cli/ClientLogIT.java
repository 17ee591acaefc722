package io.balsa.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.logging.DeferredLog;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The command line reads the configuration of its log only when it needs it, and loses no line by that. */
final class ClientLogIT {
    private static final Path SHIPPED = Path.of("conf", "logback-client.xml").toAbsolutePath();

    /** Logs a warning, and then an error. */
    public static final class Program {
        private Program() {}

        public static void main(String... args) {
            DeferredLog.start();
            LoggerFactory.getLogger("some").warn("a warning");
            System.out.println("before the error");
            LoggerFactory.getLogger("some").error("error {}", 1, new IllegalStateException("its cause"));
        }
    }

    @Test
    void theFirstErrorStartsTheLog() throws Exception {
        Shell.Result result = run(SHIPPED);

        assertThat(result.text().split("before the error", 2)[0]).doesNotContain("JoranConfigurator");
        assertThat(result.text()).contains("JoranConfigurator");
        assertThat(result.err()).contains("ERROR some: error 1", "its cause").doesNotContain("a warning", "SLF4J");
    }

    @Test
    void anEditedFileCounts(@TempDir Path folder) throws Exception {
        String shipped = Files.readString(SHIPPED);
        for (String edited : List.of(
                shipped.replace("\"ERROR\"", "\"WARN\""),
                shipped.replace("<root", "<logger name=\"some\" level=\"WARN\"/><root"))) {
            assertThat(run(Files.writeString(folder.resolve("log.xml"), edited)).err())
                    .contains("a warning", "error 1");
        }
    }

    private static Shell.Result run(Path file) throws IOException, InterruptedException {
        List<String> options = List.of("-verbose:class", "-Dlogback.configurationFile=" + file);
        return Shell.run(JavaPrograms.command(Program.class, options).toArray(String[]::new));
    }
}
