package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts with a Java that only prints its arguments. */
final class NativeAccessIT {
    @ParameterizedTest
    @CsvSource({"node.sh,17,false", "node.sh,24,true", "client.sh,25,true"})
    void aJavaThatWarnsOfNativeCodeIsToldToAllowIt(String script, int version, boolean told, @TempDir Path jdk)
            throws Exception {
        Path java = Files.createDirectory(jdk.resolve("bin")).resolve("java");
        assertThat(Files.writeString(java, "#!/bin/sh\necho \"$@\"\n").toFile().setExecutable(true))
                .isTrue();
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + version + ".0.1\"\n");

        Shell.Result result = Shell.run(
                Map.of("JAVA_HOME", jdk.toString(), "BALSA_ARCHIVE", ""),
                Shell.HOME.resolve("bin").resolve(script).toString(),
                "--help");

        assertThat(result.text()).contains("io.balsa.");
        assertThat(result.text().contains("--enable-native-access=ALL-UNNAMED")).isEqualTo(told);
    }
}
