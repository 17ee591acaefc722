package io.balsa.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The exit code and message of a script when standard output cannot be written. */
final class OutputIT {
    private static final String HELP = Shell.HOME.resolve("bin/client.sh") + " --help";

    static boolean hasAFullDevice() {
        return Files.exists(Path.of("/dev/full"));
    }

    @Test
    @EnabledIf("hasAFullDevice")
    void aFullDiskIsAFailure() throws Exception {
        Shell.Result cut = Shell.run("sh", "-c", HELP + " > /dev/full");

        assertThat(cut.code()).isEqualTo(8);
        assertThat(cut.err()).startsWith("error: standard output cannot be written");
    }

    @Test
    void aReaderThatLeavesIsNoFailure(@TempDir Path folder) throws Exception {
        Path left = folder.resolve("left");
        String client = "{ until [ -e " + left + " ]; do sleep 0.1; done; " + HELP + "; echo code $? >&2; }";

        Shell.Result result = Shell.run("sh", "-c", client + " | { exec 0<&-; : > " + left + "; }");

        assertThat(result.err()).isEqualTo("code 0\n");
    }
}
