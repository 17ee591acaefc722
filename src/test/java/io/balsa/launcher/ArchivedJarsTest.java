package io.balsa.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node saves no archive that could have other classes than the jars by which it is named. */
@DisabledOnOs(OS.WINDOWS)
final class ArchivedJarsTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "other.jar missing.jar, true",
        "other.jar ../outside.jar, false",
        "../my%20classes/, false",
        "file:FOLDER/outside.jar, false"
    })
    void aManifestMustNotAddCodeFromElsewhere(String classPath, boolean isFit) throws IOException {
        jar("outside.jar", "");
        Files.createDirectory(folder.resolve("my classes"));
        Path shop =
                jar("lib/shop.jar", classPath.replace("FOLDER/", folder.toUri().getRawPath()));

        ArchivedJars jars = new ArchivedJars(List.of(shop, jar("lib/other.jar", "")));

        assertThat(jars.holdAllCode(Instant.MAX, List.of())).isEqualTo(isFit);
    }

    @ParameterizedTest
    @CsvSource({"-Xmx1g, true", "-Xbootclasspath/a:more.jar, false", "--module-path=more, false"})
    void anOptionMustNotAddCodeFromElsewhere(String option, boolean isFit) throws IOException {
        ArchivedJars jars = new ArchivedJars(List.of(jar("shop.jar", "")));

        assertThat(jars.holdAllCode(Instant.MAX, List.of(option))).isEqualTo(isFit);
    }

    @Test
    void aJarMustNotBeReplacedWhileTheNodeRunsWhateverItsDate() throws IOException {
        Instant start = Instant.now().minusSeconds(60);

        Path shop = Files.setLastModifiedTime(jar("shop.jar", ""), FileTime.fromMillis(0));

        assertThat(new ArchivedJars(List.of(shop)).holdAllCode(start, List.of()))
                .isFalse();
    }

    private Path jar(String name, String classPath) throws IOException {
        Path jar = folder.resolve(name);
        Files.createDirectories(jar.getParent());
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }
}
