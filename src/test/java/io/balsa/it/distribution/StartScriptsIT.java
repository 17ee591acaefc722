package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.balsa.it.fixture.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The options that {@code node.sh} and {@code client.sh} give to Java. Most tests use a copy of the scripts, and a
 * shim in the place of Java that prints its arguments.
 */
final class StartScriptsIT {
    private static final String SHIM = """
            #!/bin/sh
            case $* in
                -fullversion) echo "openjdk full version \\"${RELEASE:-25.0.1+1}\\"" >&2 ;;
                *-XshowSettings:system*) printf '    CPU Period: 100000us\\n    CPU Quota: %s\\n' "${QUOTA:--1}" >&2 ;;
                *-XX:+RecordDynamicDumpInfo?-version) [ -z "${NO_SHARING:-}" ] ;;
                *) printf '%s\\n' "$@" "LC_ALL=${LC_ALL:-}" ;;
            esac
            """;

    private Path home;

    @BeforeEach
    void install(@TempDir Path folder) throws Exception {
        home = Files.createDirectories(folder.resolve("a home/lib")).getParent().toRealPath();
        Shell.run("cp", "-Rp", Shell.HOME.resolve("bin").toString(), home.toString());
        assertThat(Files.writeString(home.resolve("bin/java"), SHIM).toFile().setExecutable(true))
                .isTrue();
        writeJar("old");
    }

    @Test
    void eachProgramGetsItsOwnOptionsAfterTheSharedOnes() throws Exception {
        String[] variables = {"JAVA_OPTS=-Xmx1g -Da=b", "NODE_JAVA_OPTS=-Xmx2g", "CLIENT_JAVA_OPTS=-Xmx3g /*"};

        assertThat(arguments("node.sh", variables))
                .containsSequence("-Xmx1g", "-Da=b", "-Xmx2g")
                .doesNotContain("-Xmx3g");
        assertThat(arguments("client.sh", variables))
                .containsSequence("-Xmx1g", "-Da=b", "-Xmx3g", "/*")
                .doesNotContain("-Xmx2g");
    }

    @Test
    void theClientLeavesMemoryPortsAndFilesToTheNode() throws Exception {
        List<String> ofANode = List.of(
                "-Xms1g",
                "-XX:InitialRAMPercentage=50",
                "-XX:+AlwaysPreTouch",
                "-Xlog:gc*:file=gc",
                "-Xlog:gc*:/var/log/gc.txt",
                "-Xlog:safepoint:file=pauses",
                "-Xlog:gc:gclog",
                "-XX:MinHeapSize=4g",
                "-agentpath:/opt/profiler.so=port=10001",
                "-Xloggc:/var/log/gc.log",
                "-Dcom.sun.management.jmxremote.port=9010",
                "-agentlib:jdwp=transport=dt_socket,server=y,address=5005",
                "-javaagent:exporter.jar=9404:rules.yml");
        String shared = "JAVA_OPTS=-javaagent:tracer.jar " + String.join(" ", ofANode);

        assertThat(arguments("client.sh", shared))
                .contains("-javaagent:tracer.jar")
                .doesNotContainAnyElementsOf(ofANode);
        assertThat(arguments("client.sh", "CLIENT_" + shared)).containsAll(ofANode);
        assertThat(arguments("node.sh", shared)).containsAll(ofANode);
    }

    @ParameterizedTest
    @CsvSource({"50000us,true", "100000us,false", "-1,false"})
    void aNodeWithLessThanACoreUsesOnlyTheQuickCompiler(String quota, boolean isQuick) throws Exception {
        assertThat(arguments("node.sh", "QUOTA=" + quota).contains("-XX:TieredStopAtLevel=1"))
                .isEqualTo(isQuick);
    }

    @ParameterizedTest
    @CsvSource({"NODE_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
    void aCompilerThatTheOperatorHasChosenStays(String variable) throws Exception {
        assertThat(arguments("node.sh", "QUOTA=50000us", variable + "=-XX:TieredStopAtLevel=4"))
                .doesNotContain("-XX:TieredStopAtLevel=1");
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_OPTS=-Xmx1g,-XX:AOTCache=.*/node.aot",
        "JAVA_OPTS=-Xshare:auto,-XX:SharedArchiveFile=.*/node.jsa",
        "NODE_JAVA_OPTS=-javaagent:tracer.jar,-XX:SharedArchiveFile=.*/node.jsa",
        "JDK_JAVA_OPTIONS=--add-modules=java.sql,-XX:SharedArchiveFile=.*/node.jsa",
        "BALSA_ARCHIVE=own.jsa,-XX:SharedArchiveFile=own.jsa"
    })
    void aNodePrefersTheAheadOfTimeCacheUnlessAnOptionRulesItOut(String variable, String expected) throws Exception {
        createInArchiveFolder("node.jsa node.aot");

        assertThat(arguments("node.sh", variable))
                .filteredOn(word -> word.matches("-XX:(AOT|Shared).*"))
                .singleElement()
                .asString()
                .matches(expected);
    }

    @Test
    void aNodeWithoutAnArchiveSavesOneForLaterNodesAndClients() throws Exception {
        String option = "-Dbalsa.first-archive=";
        for (String variable : List.of("BALSA_ARCHIVE=", "QUOTA=50000us", "JAVA_OPTS=-Xshare:off", "NO_SHARING=1")) {
            assertThat(arguments("node.sh", variable)).as(variable).noneMatch(word -> word.startsWith(option));
        }
        List<String> first = arguments("node.sh");
        Path archive = Path.of(
                first.get(first.indexOf("-XX:+RecordDynamicDumpInfo") + 1).substring(option.length()));
        assertThat(archive.getParent().getParent()).isEqualTo(home.resolve("lib"));

        Files.createDirectory(archive.getParent());
        Files.createFile(archive);

        assertThat(arguments("node.sh"))
                .contains("-XX:SharedArchiveFile=" + archive)
                .doesNotContain("-XX:+RecordDynamicDumpInfo");
        assertThat(arguments("client.sh")).contains("-XX:SharedArchiveFile=" + archive);
    }

    @Test
    void anArchiveIsOnlyForItsJavaAndTheBytesOfItsJars() throws Exception {
        createInArchiveFolder("node.jsa");

        assertThat(arguments("node.sh")).anyMatch(word -> word.endsWith("node.jsa"));
        assertThat(arguments("node.sh", "RELEASE=25.0.1+2"))
                .noneMatch(word -> word.startsWith("-XX:SharedArchiveFile"));
        assertThat(arguments("node.sh", "BALSA_ARCHIVE=")).noneMatch(word -> word.startsWith("-XX:SharedArchiveFile"));
        writeJar("new");
        assertThat(arguments("node.sh")).noneMatch(word -> word.startsWith("-XX:SharedArchiveFile"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop.jar", "my shop.JAR", "rocksdbjni-1.jar"})
    void noCacheOutlivesAJarThatIsReplacedByOneOfTheSameSizeAndDate(String jar) throws Exception {
        writeJar(jar, "old");
        createInArchiveFolder("first.jsa node.jsa client.jsa node.aot");
        assertThat(arguments("node.sh")).anyMatch(word -> word.startsWith("-XX:AOTCache"));

        writeJar(jar, "new");

        for (String script : List.of("node.sh", "client.sh")) {
            assertThat(arguments(script)).noneMatch(word -> word.matches("-XX:(AOT|Shared).*"));
        }
    }

    /** No process has an id above 2^22. */
    @Test
    void aNodeRemovesTheDraftsOfKilledProcessesEvenForOtherJars() throws Exception {
        String growing = "node.aot." + ProcessHandle.current().pid();
        Path folder = createInArchiveFolder("node.jsa first.jsa.9999999.temp node.aot.9999999 " + growing);
        writeJar("new");

        arguments("node.sh");

        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("node.jsa", growing);
    }

    private Path createInArchiveFolder(String files) throws Exception {
        String script = "home=$0; . \"$home/bin/java.sh\"; archive_folders; mkdir \"$beside\" && cd \"$beside\""
                + " && touch $1 && printf %s \"$beside\"";
        return Path.of(Shell.run(Map.of("JAVA_HOME", home.toString()), "sh", "-c", script, home.toString(), files)
                .text());
    }

    /** BusyBox has no program {@code locale}, and its {@code ls} prints dates in the time zone of the caller. */
    @ParameterizedTest
    @ValueSource(strings = {"node", "client"})
    void aSmallImageKeepsItsLocaleAndFindsItsArchive(String program) throws Exception {
        assumeThat(Shell.run("sh", "-c", "command -v busybox").code()).isZero();
        String script = """
                home=$0 && mkdir "$home/path" && "$(command -v busybox)" --install -s "$home/path" && PATH=$home/path
                . "$home/bin/java.sh" && archive_folders && mkdir "$beside" && touch "$beside/$1.jsa"
                export LANG=C.UTF-8 TZ=EAST-9
                exec sh "$home/bin/$1.sh"
                """;

        Shell.Result result =
                Shell.run(Map.of("JAVA_HOME", home.toString()), "sh", "-c", script, home.toString(), program);

        assertThat(result.err()).isEmpty();
        assertThat(result.text().lines()).contains("LC_ALL=C.UTF-8").anyMatch(word -> word.endsWith(program + ".jsa"));
    }

    @Test
    void withoutTheProgramLocaleJavaGetsTheLocaleThatSmallImagesHave() throws Exception {
        String script = "mkdir \"$0/path\" && ln -s /usr/bin/* \"$0/path\" && ln -sf /bin/* \"$0/path\""
                + " && rm -f \"$0/path/locale\"";
        assertThat(Shell.run("sh", "-c", script, home.toString()).err()).isEmpty();

        assertThat(arguments("client.sh", "PATH=" + home + "/path", "LANG=C.UTF-8", "LC_ALL="))
                .contains("LC_ALL=C.UTF-8");
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_OPTS=-XX:+UseMaximumCompactionOnSystemGC,true",
        "JAVA_OPTS=-XX:+UseZGC -Xmx1g,false",
        "JDK_JAVA_OPTIONS=-XX:+UseShenandoahGC,false"
    })
    void aNodeUsesG1UnlessAnotherCollectorIsNamed(String variable, boolean usesG1) throws Exception {
        assertThat(arguments("node.sh", variable).contains("-XX:+UseG1GC")).isEqualTo(usesG1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"node.sh", "client.sh"})
    void anOldJavaIsRefused(String script) throws Exception {
        Shell.Result result = run(script, "RELEASE=1.8.0_402");

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).contains("is not Java 25 or newer", "1.8.0_402");
    }

    @ParameterizedTest
    @CsvSource({
        "node.sh,NODE_JAVA_OPTS,-XX:ActiveProcessorCount=1 -XX:MaxRAM=256m,Using G1",
        "node.sh,JAVA_TOOL_OPTIONS,-XX:+UseSerialGC,Using Serial",
        "client.sh,JDK_JAVA_OPTIONS,-XX:+UseParallelGC,Using Parallel",
        "node.sh,NODE_JAVA_OPTS,-XX:MaxRamPercentage=75,Unrecognized VM option",
        "client.sh,CLIENT_JAVA_OPTS,-XX:MaxRamPercentage=75,Unrecognized VM option"
    })
    void theRealJavaTakesAnyCollectorAndNoMistypedOption(String script, String variable, String options, String said)
            throws Exception {
        Shell.Result result = Shell.run(
                Map.of(variable, options, "JAVA_OPTS", "-Xlog:gc:stderr"),
                Shell.HOME.resolve("bin").resolve(script).toString(),
                "--version");

        assertThat(result.err()).contains(said);
    }

    /** The Maven of this test counts its runs, and moves the jars to where a build leaves them. */
    @Test
    void aSourceTreeIsBuiltOnceAndThenRunsFromItsDistribution() throws Exception {
        String prepare = """
                mkdir -p "$0/src" && cp pom.xml "$0" && cp -Rp src/build src/bom "$0/src" && cd "$0"
                mkdir src/client src/core src/rocksdb src/server && mv lib jars
                cat >bin/mvn <<'END' && chmod +x bin/mvn
                #!/bin/sh
                cd "$JAVA_HOME" && echo run >>runs && built=target/balsa-$(src/build/version.sh)
                mkdir -p "$built" && cp -R jars "$built/lib" && touch "$built.tar.gz"
                END
                """;
        assertThat(Shell.run("sh", "-c", prepare, home.toString()).err()).isEmpty();
        String path = "PATH=" + home.resolve("bin") + ":" + System.getenv("PATH");

        for (String script : List.of("client.sh", "node.sh")) {
            assertThat(arguments(script, path))
                    .anyMatch(word -> word.matches(".*/target/balsa-[^/]+/lib/balsa-core-1\\.jar"));
        }
        assertThat(home.resolve("runs")).hasContent("run");
    }

    private void writeJar(String bytes) throws Exception {
        writeJar("balsa-core-1.jar", bytes);
    }

    /** All reproducible builds of a jar have the same date. */
    private void writeJar(String name, String bytes) throws Exception {
        Path jar = Files.writeString(home.resolve("lib").resolve(name), bytes);
        Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
    }

    private List<String> arguments(String script, String... variables) throws Exception {
        Shell.Result result = run(script, variables);
        assertThat(result.code()).as(result.err()).isZero();
        return result.text().lines().toList();
    }

    private Shell.Result run(String script, String... variables) throws Exception {
        List<String> line = new ArrayList<>(List.of("env", "JAVA_HOME=" + home));
        line.addAll(List.of(variables));
        line.add(home.resolve("bin").resolve(script).toString());
        return Shell.run(line.toArray(String[]::new));
    }
}
