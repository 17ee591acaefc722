package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Connection;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timing;
import io.balsa.it.fixture.Waiting;
import io.balsa.it.manual.ExampleFolder;
import io.balsa.it.manual.PageCommands;
import io.balsa.it.manual.Reports;
import io.balsa.site.SitePages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands in README and quickstart work as they are printed, except for the ports, in a folder as users have it.
 */
@Timing
@Tag("slow-4")
final class PrintedCommandsIT {
    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

    /** {@link DevelopmentNodeIT} runs this command. */
    private static final String ELSEWHERE = "bin/node.sh --dev\n";

    private static final Pattern ORDER = Pattern.compile("index \\d+, term (\\d+): Put\\[key=order-(\\d+), value=tea]");

    private static final String DIAGNOSE = "bin/client.sh diagnose";
    private static final String STATUS = "bin/client.sh status";

    @TempDir
    private Path folder;

    private final List<Process> nodes = new ArrayList<>();
    private ExampleFolder example;

    @AfterEach
    void kill() {
        nodes.forEach(Process::destroyForcibly);
        Waiting.awaitEnd(nodes);
    }

    @Test
    void runAsTheyArePrinted() throws Exception {
        example = new ExampleFolder(folder);
        List<String> blocks = BLOCK.matcher(SitePages.read("quickstart.md"))
                .results()
                .map((MatchResult found) -> found.group(1))
                .filter(block -> !block.equals(ELSEWHERE))
                .distinct()
                .toList();

        assertThat(blocks).hasSizeGreaterThan(5);
        // The three nodes also serve the commands that the page prints for a single one.
        Map<Boolean, List<String>> byStart =
                blocks.stream().collect(Collectors.partitioningBy(block -> block.startsWith("bin/node.sh")));
        for (String block : byStart.get(true)) {
            start(block.lines().toList());
        }
        follow(example.page("quickstart.md"), byStart.get(false));
    }

    /** The README of the archive has the same command without {@code target}; its first block is the demo. */
    @Test
    void theProgramOfTheReadmeGoesOnThroughTheLossOfTheLeader() throws Exception {
        example = new ExampleFolder(folder);
        Files.createSymbolicLink(folder.resolve("examples"), Shell.HOME.resolve("examples"));
        String command = SitePages.block(Shell.HOME.resolve("README.md").toString(), "sh", 2);
        assertThat(SitePages.block("README.md", "sh", 2).replace("target/" + Shell.HOME.getFileName() + "/", ""))
                .isEqualTo(command);
        start(SitePages.block("README.md", "sh", 1).lines().toList());
        Path screen = folder.resolve("screen");
        nodes.add(Shell.builder(
                        Map.of("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -Draft.client.timeout=60s"),
                        "sh",
                        "-c",
                        "exec " + command)
                .directory(folder.toFile())
                .redirectOutput(screen.toFile())
                .redirectError(folder.resolve("errors").toFile())
                .start());
        Waiting.await("the first order", () -> !orders(screen).isEmpty());
        assertThat(Files.readAllLines(folder.resolve("errors"))).allMatch(line -> line.startsWith("Picked up"));

        Waiting.awaitEnd(List.of(nodes.get(leader()).destroyForcibly()));
        int before = orders(screen).size();
        Waiting.await("three more orders", () -> orders(screen).size() >= before + 3);
        checkOrders(orders(screen));
    }

    private static void checkOrders(List<MatchResult> orders) throws IOException {
        assertThat(orders.stream().map(order -> Integer.parseInt(order.group(2))))
                .containsExactlyElementsOf(
                        IntStream.rangeClosed(1, orders.size()).boxed().toList());
        assertThat(orders.getLast().group(1))
                .as("the term")
                .isNotEqualTo(orders.getFirst().group(1));
        assertThat(SitePages.block("README.md", "text", 1).lines()).allMatch(ORDER.asMatchPredicate());
    }

    private static List<MatchResult> orders(Path screen) throws IOException {
        return ORDER.matcher(Files.readString(screen)).results().toList();
    }

    /** Returns the place of the leader among the processes. */
    private int leader() {
        try (Connection cluster =
                Connection.open("http://127.0.0.1:" + example.httpPorts().get(0))) {
            String name = Waiting.served(cluster.admin()::status).leader().orElseThrow();
            return Integer.parseInt(name.substring("node-".length())) - 1;
        }
    }

    private void follow(PageCommands quickstart, List<String> blocks) throws Exception {
        assertThat(blocks).last().asString().startsWith(DIAGNOSE);
        for (String block : blocks.subList(0, blocks.size() - 1)) {
            if (block.startsWith(STATUS)) {
                quickstart.showWhen(STATUS, Reports::isCalm);
            } else {
                quickstart.showAsTyped(block);
            }
        }
        assertThat(nodes).hasSize(3).allMatch(Process::isAlive);

        Waiting.awaitEnd(List.of(nodes.get(2).destroyForcibly())); // as the page says before its last command
        String report = quickstart.showWhen(DIAGNOSE, Reports.finds("node-down"));
        assertThat(report).containsPattern("node-down +node-3");
        example.page("monitoring.md").check("node-3 is down", report);
    }

    private void start(List<String> lines) throws Exception {
        for (String line : lines) {
            ProcessBuilder builder = Shell.builder(Shell.archiveOf("node"), "sh", "-c", "exec " + line)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(
                            folder.resolve("node-" + nodes.size() + ".log").toFile());
            builder.environment()
                    .put("JAVA_OPTS", NodeProcesses.JAVA_OPTS + " -Draft.warmup=off -Draft.client.timeout=60s");
            nodes.add(builder.start());
        }
        awaitQuorum();
    }

    private void awaitQuorum() throws Exception {
        try {
            for (int port : example.httpPorts()) {
                Waiting.await("the node at " + port + " is ready", () -> isReady(port));
            }
        } catch (AssertionError none) {
            StringBuilder said = new StringBuilder();
            for (int node = 0; node < nodes.size(); node++) {
                said.append(Files.readString(folder.resolve("node-" + node + ".log")));
            }
            throw new AssertionError("no quorum at the ports " + example.httpPorts() + ": " + said, none);
        }
    }

    private static boolean isReady(int port) {
        try {
            return RawHttp.exchange(port, "GET /ready HTTP/1.0", "", "").startsWith("HTTP/1.1 200 ");
        } catch (IOException notListening) {
            return false;
        }
    }
}
