package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applications in Scala 3, with the libraries that the POM of {@code balsa-pekko_3} or {@code balsa-persistence_3}
 * gives them. Skipped until {@code src/test/pekko-versions/fetch.sh} has run; with {@code
 * -Dbalsa.pekko-versions=required} it fails instead.
 */
@Tag("platform")
final class Scala3IT {
    private static final Path COMPILER = Path.of("target/pekko-versions/scalac").toAbsolutePath();
    private static final Path MODULE = Path.of("target/pekko_3").toAbsolutePath();
    private static final Path PROGRAMS = Path.of("src/test/release").toAbsolutePath();
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    @TempDir
    private Path folder;

    @BeforeEach
    void findTheLibraries() {
        if (!System.getProperty("balsa.pekko-versions", "").equals("required")) {
            assumeThat(COMPILER).isDirectory();
            assumeThat(MODULE.resolve("classpath")).exists();
        }
    }

    private static String librariesOf(Path module) throws IOException {
        String libraries =
                module.resolve("classes") + File.pathSeparator + Files.readString(module.resolve("classpath"));
        assertThat(libraries).contains("pekko-remote_3").doesNotContain("_2.13");
        return libraries;
    }

    /** Returns the class path of the compiled program. */
    private String compile(String program, Path module) throws Exception {
        String libraries = librariesOf(module);
        String out = folder.toString();
        String source = PROGRAMS.resolve(program).toString();
        Shell.Result compiled =
                java(COMPILER + "/*", "dotty.tools.dotc.Main", "-classpath", libraries, "-d", out, source);
        assertThat(compiled.code()).as(compiled.err()).isZero();
        return out + File.pathSeparator + libraries;
    }

    @Test
    void aProgramUsesTheExtensionALockAndTheLease() throws Exception {
        Shell.Result ran = java(
                compile("scala3/Shop.scala", MODULE),
                "-Dconfig.file=" + PROGRAMS.resolve("node.conf"),
                "-Dport=" + Ports.free(),
                "-Draft.data-dir=" + folder.resolve("data"),
                "shop");

        assertThat(ran.text())
                .as(ran.err())
                .contains("locked with fence", "ann has the lease: true", "bob has the lease: false");
        assertThat(ran.code()).as(ran.err()).isZero();
    }

    @Test
    void aProgramPersistsAnEventAndQueriesIt() throws Exception {
        Shell.Result ran = java(
                compile("scala3-persistence/Visits.scala", MODULE.resolveSibling("persistence_3")),
                "-Draft.data-dir=" + folder.resolve("data"),
                "visits");

        assertThat(ran.text()).as(ran.err()).contains("visit 1 by ann");
        assertThat(ran.code()).as(ran.err()).isZero();
    }

    /** The core and the test kit are compiled with Pekko for Scala 2.13, and a program runs only a part of them. */
    @Test
    void theCoreAndTheTestKitLink() throws IOException {
        Path testKit = Path.of("target/testkit/classes");
        JavaClasses balsa = new ClassFileImporter().importPaths(Path.of("target/core/classes"), testKit);
        List<URL> urls = new ArrayList<>(List.of(testKit.toUri().toURL()));
        for (String library : librariesOf(MODULE).split(File.pathSeparator, -1)) {
            urls.add(Path.of(library).toUri().toURL());
        }

        try (URLClassLoader scala3 =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            PekkoLinks links = new PekkoLinks(balsa, scala3);
            assertThat(links.uses()).hasSizeGreaterThan(500);
            assertThat(links.missing()).as("members that Scala 3 lacks").isEmpty();
            assertThat(links.unimplemented()).as("abstract in Scala 3").isEmpty();
        }
    }

    private static Shell.Result java(String classPath, String... words) throws Exception {
        Stream<String> start = Stream.of(JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath);
        return Shell.run(Stream.concat(start, Stream.of(words)).toArray(String[]::new));
    }
}
