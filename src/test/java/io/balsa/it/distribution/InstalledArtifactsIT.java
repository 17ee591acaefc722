package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Maven installs every module in the same way, so this test takes the one that compiles nothing. */
final class InstalledArtifactsIT {
    @Test
    void aFileThatIsRewrittenInTheCloneStaysAsItWasInstalled(@TempDir Path clone) throws Exception {
        assertThat(Shell.run("cp", "-R", ".mvn", "src/bom/pom.xml", clone.toString())
                        .err())
                .isEmpty();
        Path pom = clone.resolve("pom.xml");
        String original = Files.readString(pom);
        Shell.Result install = Shell.run(
                Map.of("MAVEN_OPTS", "-XX:TieredStopAtLevel=1"),
                "mvn",
                "-B",
                "--file=" + pom,
                "-Dmaven.repo.local=" + clone.resolve("m2"),
                "-Dmaven.repo.local.tail=" + localRepository(),
                "install");
        assertThat(install.code()).as(install.text()).isZero();

        Files.writeString(pom, "rewritten in place");

        String version = Shell.HOME.getFileName().toString().replace("balsa-", "");
        assertThat(clone.resolve("m2/io/balsa/balsa-bom/%1$s/balsa-bom-%1$s.pom".formatted(version)))
                .hasContent(original);
    }

    private static Path localRepository() throws Exception {
        Path jar = Path.of(Assertions.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return jar.resolve("../../../../..").normalize();
    }
}
