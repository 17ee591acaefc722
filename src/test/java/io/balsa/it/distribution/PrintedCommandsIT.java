package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands in README and quickstart work as they are printed, except for the ports, in a folder as users have it.
 */
@Tag("long")
final class PrintedCommandsIT {
    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

    /**
     * Commands that this test skips: {@link DemoIT}, {@link DevelopmentNodeIT} and {@link ReadmeIT} run them.
     */
    private static final Set<String> ELSEWHERE = Set.of("bin/demo.sh\n", "bin/node.sh --dev\n");

    private static final String DIAGNOSE = "bin/client.sh diagnose\n";

    private static final List<String> PRINTED_PORTS = List.of("7051", "7052", "7053", "8051", "8052", "8053");

    @TempDir
    private Path folder;

    private final List<Process> nodes = new ArrayList<>();
    private final List<Integer> ports = Ports.free(6);

    @AfterEach
    void kill() {
        nodes.forEach(Process::destroyForcibly);
        Waiting.awaitEnd(nodes);
    }

    @Test
    void runAsTheyArePrinted() throws Exception {
        unpack();
        StringBuilder pages = new StringBuilder();
        for (String page : List.of("README.md", "src/site/markdown/quickstart.md")) {
            pages.append(Files.readString(Path.of(page)));
        }
        List<String> blocks = BLOCK.matcher(pages)
                .results()
                .map((MatchResult found) -> found.group(1))
                .filter(block -> !ELSEWHERE.contains(block) && !block.endsWith("Hello.java\n"))
                .distinct()
                .toList();

        assertThat(blocks).hasSizeGreaterThan(5);
        // The three nodes also serve the commands that the pages print for a single one.
        Map<Boolean, List<String>> byStart =
                blocks.stream().collect(Collectors.partitioningBy(block -> block.startsWith("bin/node.sh")));
        for (String block : byStart.get(true)) {
            start(block.lines().toList());
        }
        assertThat(byStart.get(false)).endsWith(DIAGNOSE);
        for (String block : byStart.get(false).subList(0, byStart.get(false).size() - 1)) {
            run(block, 0);
        }
        assertThat(nodes).hasSize(3).allMatch(Process::isAlive);

        Waiting.awaitEnd(List.of(nodes.get(2).destroyForcibly())); // as the page says before its last command
        assertThat(run(DIAGNOSE, 9)).containsPattern("node-down +node-3");
    }

    private void unpack() throws IOException {
        Files.createSymbolicLink(folder.resolve("lib"), Shell.HOME.resolve("lib"));
        for (String part : List.of("bin", "conf")) {
            Files.createDirectory(folder.resolve(part));
            for (Path file : files(Shell.HOME.resolve(part))) {
                Files.copy(file, folder.resolve(part).resolve(file.getFileName().toString()));
            }
        }
        Path cluster = folder.resolve("conf/cluster.conf");
        Files.writeString(cluster, elsewhere(Files.readString(cluster)));
        for (int number = 1; number <= 3; number++) {
            Path own = folder.resolve("conf/node-" + number + ".conf");
            Files.writeString(own, Files.readString(own) + "\nraft.http.port = " + ports.get(2 + number) + "\n");
        }
    }

    private static List<Path> files(Path of) throws IOException {
        try (Stream<Path> files = Files.list(of)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    /** Replaces the ports with free ones. It needs one pass, because a free port such as 17052 contains another one. */
    private String elsewhere(String text) {
        return Pattern.compile(String.join("|", PRINTED_PORTS)).matcher(text).replaceAll(found -> ports.get(
                        PRINTED_PORTS.indexOf(found.group()))
                .toString());
    }

    private void start(List<String> lines) throws Exception {
        for (String line : lines) {
            ProcessBuilder builder = Shell.builder(Shell.archiveOf("node"), "sh", "-c", "exec " + line)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(
                            folder.resolve("node-" + nodes.size() + ".log").toFile());
            builder.environment().put("JAVA_OPTS", NodeProcesses.JAVA_OPTS + " -Draft.warmup=off");
            nodes.add(builder.start());
        }
        awaitQuorum();
    }

    private void awaitQuorum() throws Exception {
        try {
            for (int port : ports.subList(3, 6)) {
                Waiting.await("the node at " + port + " is ready", () -> isReady(port));
            }
        } catch (AssertionError none) {
            StringBuilder said = new StringBuilder();
            for (int node = 0; node < nodes.size(); node++) {
                said.append(Files.readString(folder.resolve("node-" + node + ".log")));
            }
            throw new AssertionError("no quorum at the ports " + ports + ": " + said, none);
        }
    }

    private static boolean isReady(int port) {
        try {
            return RawHttp.exchange(port, "GET /ready HTTP/1.0", "", "").startsWith("HTTP/1.1 200 ");
        } catch (IOException notListening) {
            return false;
        }
    }

    /** Runs a block that must end with this code, and returns its output. */
    private String run(String block, int code) throws Exception {
        Path output = folder.resolve("output");
        Process shell = Shell.builder(Shell.archiveOf("client"), "bash", "-e", "-c", elsewhere(block))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        long limit = Waiting.LIMIT.toSeconds() * block.lines().count();
        boolean ended = shell.waitFor(limit, TimeUnit.SECONDS);
        shell.destroyForcibly();
        assertThat(ended).as("has ended: " + block + Files.readString(output)).isTrue();
        assertThat(shell.exitValue()).as(block + Files.readString(output)).isEqualTo(code);
        return Files.readString(output);
    }
}
