package io.balsa.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.Shell;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The log of the command line, as {@code conf/logback-client.xml} configures it. */
final class ClientLogIT {
    private static final Path SHIPPED = Path.of("conf", "logback-client.xml").toAbsolutePath();

    /** Logs a warning, and then an error. */
    public static final class Program {
        private Program() {}

        public static void main(String... args) {
            LoggerFactory.getLogger("some").warn("a warning");
            LoggerFactory.getLogger("some").error("error {}", 1, new IllegalStateException("its cause"));
        }
    }

    @Test
    void onlyErrorsAreLoggedAndNeverAmongTheAnswers() throws Exception {
        List<String> options = List.of("-Dlogback.configurationFile=" + SHIPPED);
        Shell.Result result =
                Shell.run(JavaPrograms.command(Program.class, options).toArray(String[]::new));

        assertThat(result.text()).isEmpty();
        assertThat(result.err()).contains("ERROR some: error 1", "its cause").doesNotContain("a warning", "SLF4J");
    }
}
