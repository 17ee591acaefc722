package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Shell.Result;
import io.balsa.model.NodeId;
import io.balsa.site.ShownOutput;
import io.balsa.storage.FileDisk;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DemoIT {
    @TempDir
    private Path temporary;

    @Test
    void everyStepHoldsAndNothingIsLeft() throws Exception {
        Result demo = demo();

        assertThat(demo.code()).as(demo.text() + demo.err()).isZero();
        assertThat(demo.text()).contains(" leads in term ", " is killed ", " starts again", "PASS");
        ShownOutput.check(
                "../../../README.md",
                "bin/demo.sh",
                demo.text().replace(temporary.toString(), "/tmp"),
                text -> text.replaceAll("balsa-demo\\S+", "balsa-demo"));
        assertThat(nodesOfThisTest()).isEmpty();
        assertThat(temporary).isEmptyDirectory();
    }

    /** The Java of this test only starts a process in the place of a node. */
    @Test
    void keepLeavesTheProcessesAndTheirFolder(@TempDir Path jdk) throws Exception {
        Path java = Files.writeString(Files.createDirectory(jdk.resolve("bin")).resolve("java"), """
                #!/bin/sh
                [ "$1" != -fullversion ] || exec echo 'openjdk full version "25.0.1"'
                while [ "$1" != --folder ]; do shift; done
                sleep 600 &
                echo $! | tee "$2/node-1.pid"
                """);
        assertThat(java.toFile().setExecutable(true)).isTrue();

        Result demo = Shell.run(
                Map.of("TMPDIR", temporary.toString(), "JAVA_HOME", jdk.toString(), "BALSA_ARCHIVE", ""),
                Shell.HOME.resolve("bin/demo.sh").toString(),
                "--keep");

        ProcessHandle node =
                ProcessHandle.of(Long.parseLong(demo.text().strip())).orElseThrow();
        try {
            assertThat(demo.code()).as(demo.err()).isZero();
            assertThat(node.info().command()).as("it runs").isPresent();
            assertThat(temporary).isDirectoryRecursivelyContaining("glob:**/node-1.pid");
        } finally {
            node.destroyForcibly();
        }
    }

    @Test
    @Tag("soak")
    void keepLeavesAClusterToTalkToAlsoBesideTheDataOfAnother() throws Exception {
        StorageOptions other = new StorageOptions("demo", "main", NodeId.of("node-1"), true, 1 << 16, 0, () -> 1);
        Storage.open(new FileDisk(temporary.resolve("data/node-1/main")), other).close();

        Result demo = demo("--keep");
        try {
            assertThat(demo.code()).as(demo.text() + demo.err()).isZero();
            String status = demo.text()
                    .lines()
                    .filter(line -> line.endsWith(" status"))
                    .findFirst()
                    .orElseThrow();

            assertThat(Shell.run("sh", "-c", status).text())
                    .contains("quorum ok")
                    .doesNotContain("unreachable");
            assertThat(nodesOfThisTest()).hasSize(3);
        } finally {
            nodesOfThisTest().forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void tooFewNodesAreRefused() throws Exception {
        assertThat(demo("--nodes", "2").code()).isEqualTo(2);
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void nodesThatCannotStartAreReportedWithoutWaitingForALeader() throws Exception {
        Result demo = demoWith(" -Draft.heartbeat-interval=soon");

        assertThat(demo.code()).isEqualTo(1);
        assertThat(demo.text()).containsPattern("FAIL: no leader: only [01] of 3 nodes run");
        assertThat(demo.err()).contains(" has ended; its last lines:", "raft.heartbeat-interval");
        assertThat(temporary).isEmptyDirectory();
    }

    private Result demo(String... arguments) throws Exception {
        return demoWith("", arguments);
    }

    private Result demoWith(String options, String... arguments) throws Exception {
        String[] line = Stream.concat(
                        Stream.of(Shell.HOME.resolve("bin/demo.sh").toString()), Stream.of(arguments))
                .toArray(String[]::new);
        return Shell.run(Map.of("TMPDIR", temporary.toString(), "JAVA_OPTS", NodeProcesses.JAVA_OPTS + options), line);
    }

    /** The nodes' configuration is in the folder that this test passed. */
    private List<ProcessHandle> nodesOfThisTest() {
        return ProcessHandle.allProcesses()
                .filter(process -> commandLine(process).contains(temporary.toString() + "/balsa-demo"))
                .toList();
    }

    /** Java's own method returns only the first 4 KiB, and a node names all its jars before its configuration. */
    private static String commandLine(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"), StandardCharsets.ISO_8859_1);
        } catch (IOException endedOrNotLinux) {
            return process.info().commandLine().orElse("");
        }
    }
}
