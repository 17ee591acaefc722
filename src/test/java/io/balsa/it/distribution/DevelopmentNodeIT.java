package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.InProcessClient;
import io.balsa.config.HttpSettings;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.site.ShownOutput;
import io.balsa.site.SitePages;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/node.sh --dev}: one command starts a node, which says how to use it. */
final class DevelopmentNodeIT {
    private static final String LAST_LINE = "Ctrl-C stops the node.";

    @TempDir
    private Path folder;

    private final List<Integer> ports =
            Stream.generate(Ports::freeWithHttp).limit(3).toList();
    private final int http = HttpSettings.beside(ports.get(0));
    private final List<Process> started = new ArrayList<>();
    private final Map<String, String> variables = new HashMap<>();
    private Path home;
    private Path temporary;

    /** An installation whose example cluster has ports that no other test uses. */
    @BeforeEach
    void install() throws Exception {
        temporary = Files.createDirectory(folder.resolve("tmp"));
        home = Files.createDirectory(folder.resolve("balsa"));
        Files.createSymbolicLink(home.resolve("lib"), Shell.HOME.resolve("lib"));
        for (String part : List.of("bin", "conf")) {
            Shell.run("cp", "-r", Shell.HOME.resolve(part).toString(), home.toString());
        }
        Path cluster = home.resolve("conf/cluster.conf");
        String text = Files.readString(cluster);
        for (int number = 0; number < 3; number++) {
            text = text.replace(
                    Integer.toString(7051 + number), ports.get(number).toString());
        }
        Files.writeString(cluster, text);
    }

    @AfterEach
    void kill() {
        started.forEach(Process::destroyForcibly);
        Waiting.awaitEnd(started);
    }

    /** The smoke test of {@code mvn verify}: it follows the manual with the built distribution. */
    @Test
    void aProgramAndThePrintedCommandsWorkAndTheDataIsKept() throws Exception {
        Process node = start("first");
        List<String> commands = awaitCommands("first", node);

        assertThat(commands).hasSize(3);
        compareWithQuickstart(said("first"));
        assertThat(commands.get(0)).isEqualTo(home + "/bin/client.sh put greeting hello");
        for (String command : commands) {
            Shell.Result result = Shell.run(Shell.archiveOf("client"), "sh", "-c", command);
            assertThat(result.code()).as(command + result.err()).isZero();
        }
        runProgramOfManual();
        assertThat(stop(node)).isZero();
        assertThat(said("first")).containsOnlyOnce(LAST_LINE);

        awaitCommands("second", start("second"));
        assertThat(InProcessClient.run(home, "get", "greeting").out())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("hello\n");
    }

    @Test
    @Tag("slow-1")
    void onlyAClientThatNamesNoClusterSavesTheActorSystem() throws Exception {
        awaitCommands("node", start("node"));
        Waiting.await("a warm node", () -> !usesActors("put", "greeting", "hello"));

        assertThat(usesActors("--endpoints", "127.0.0.1:" + ports.get(0), "get", "greeting"))
                .isTrue();
        assertThat(usesActors("bench", "--seconds", "1", "--clients", "1")).isTrue();
        var diagnosis = InProcessClient.run(home, "diagnose");
        assertThat(diagnosis.code())
                .as(new String(diagnosis.out(), StandardCharsets.UTF_8))
                .isZero();
        // The client waits for the two other nodes of the example until its time is up.
        assertThat(InProcessClient.run(home, "--cluster", "shop", "--timeout", "15s", "get", "greeting")
                        .code())
                .isEqualTo(7);
    }

    @Test
    @Tag("slow-1")
    void theExampleClusterIsReachedOverHttpWithAnyMajority() throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (String id : List.of("node-1", "node-2", "node-3")) {
            nodes.add(launch(id, List.of(id + ".conf")));
        }
        Waiting.await("a leader", () -> InProcessClient.run(home, "diagnose").code() == 0);
        Waiting.await("a warm node", () -> !usesActors("put", "greeting", "hello"));
        assertThat(usesActors("--config", "cluster.conf", "get", "greeting")).isTrue();

        assertThat(stop(nodes.get(0))).isZero();

        Waiting.await("the others serve", () -> !usesActors("get", "greeting"));
        assertThat(InProcessClient.run(home, "diagnose").out())
                .asString(StandardCharsets.UTF_8)
                .containsPattern("node-down +node-1 ");
    }

    /** The node would refuse the write in a tunnel, which the user has not asked for. */
    @Test
    @Tag("long")
    void aNodeWithTokensIsAskedByTheActorClient() throws Exception {
        Path tokens = Files.writeString(folder.resolve("tokens"), "admin alice admin-token-0123456789\n");
        variables.put("RAFT_HTTP_TOKEN_FILE", tokens.toString());
        awaitCommands("node", start("node"));

        assertThat(usesActors("put", "greeting", "hello")).isTrue();
    }

    /** Runs a verb, which must succeed, and returns whether the client has loaded Pekko's remoting. */
    private boolean usesActors(String... arguments) throws Exception {
        Path loaded = folder.resolve("classes");
        Map<String, String> environment = new HashMap<>(Shell.archiveOf("client"));
        environment.put("CLIENT_JAVA_OPTS", "-Xlog:class+load:file=" + loaded + "::filecount=0");
        String[] line = Stream.concat(Stream.of(home + "/bin/client.sh"), Stream.of(arguments))
                .toArray(String[]::new);
        Shell.Result result = Shell.run(environment, line);
        assertThat(result.code()).as(result.err()).isZero();
        assertThat(result.err()).doesNotContain("SLF4J");
        return Files.readString(loaded).contains("org.apache.pekko.remote.");
    }

    private void runProgramOfManual() throws Exception {
        String page = "src/site/markdown/client.md";
        String program = SitePages.block(page, "java", 0);
        Files.writeString(home.resolve("Invoice.java"), program.replace("8051", Integer.toString(http)));
        Files.createSymbolicLink(
                Files.createDirectory(home.resolve("target")).resolve(Shell.HOME.getFileName()), Shell.HOME);
        String timeout = "-Draft.client.timeout=" + Timeouts.client().getString("raft.client.timeout");
        Shell.Result result = Shell.run(
                Map.of("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 " + timeout),
                "sh",
                "-c",
                "cd \"$0\" && " + SitePages.block(page, "sh", 0),
                home.toString());
        assertThat(result.text()).as(result.err()).startsWith("locked with fence ");
    }

    @Test
    @Tag("slow-1")
    void temporaryDataIsDeletedWhenTheNodeStops() throws Exception {
        Process node = start("node", "--temporary");
        awaitCommands("node", node);
        assertThat(said("node")).contains("Data: " + temporary + "/balsa-dev-");
        assertThat(temporary).isNotEmptyDirectory();

        assertThat(stop(node)).isZero();

        assertThat(temporary).isEmptyDirectory();
        assertThat(folder.resolve("data")).doesNotExist();
    }

    @Test
    @Tag("slow-1")
    void aSetIsUsableWhenTheNodeIsReadyAndAWrongClassBindsNoFolder() throws Exception {
        Process wrong = start("wrong", "--shards", "accounts=3:no.Such");
        assertThat(wrong.waitFor(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(wrong.exitValue()).isEqualTo(6);
        assertThat(folder.resolve("data")).doesNotExist();

        for (String name : List.of("first", "second")) {
            Process node = start(name, "--shards", "accounts=3");
            String put = awaitCommands(name, node).get(0);

            assertThat(put).endsWith(" --set accounts put greeting hello");
            assertThat(Shell.run(Shell.archiveOf("client"), "sh", "-c", put).code())
                    .isZero();
            assertThat(said(name).substring(0, said(name).indexOf(" is ready")))
                    .contains("accounts-0: ", "accounts-1: ", "accounts-2: ")
                    .doesNotContain("shard-placement", "does not place");
            assertThat(said(name).substring(said(name).indexOf(" is ready"))).doesNotContain("accounts-");
            assertThat(stop(node)).isZero();
        }

        assertThat(start("without").waitFor(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(said("without")).contains("declares no such set", "With --dev, --shards SET=COUNT[:CLASS]");
    }

    @Test
    @Tag("long")
    void aPortInUseEndsWith6() throws Exception {
        try (ServerSocket other = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress())) {
            Process node = start("node");

            assertThat(node.waitFor(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(node.exitValue()).isEqualTo(6);
            assertThat(said("node"))
                    .startsWith("127.0.0.1:" + other.getLocalPort() + " is in use")
                    .contains("node.sh --dev --port 7");
        }
        assertThat(folder.resolve("data")).doesNotExist();
    }

    private void compareWithQuickstart(String said) throws IOException {
        int first = said.lastIndexOf('\n', said.indexOf(" is ready. Use it")) + 1;
        String shown = said.substring(first, said.indexOf(LAST_LINE) + LAST_LINE.length())
                .replace(home + "/", "")
                .replace("dev-" + ports.get(0), "dev")
                .replace(folder.toString(), "/home/you/balsa")
                .replace(":" + http, ":8051");
        ShownOutput.check("quickstart.md", "bin/node.sh --dev", shown);
    }

    private Process start(String name, String... options) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("--dev", "--port", ports.get(0).toString()));
        Collections.addAll(arguments, options);
        return launch(name, arguments);
    }

    private Process launch(String name, List<String> arguments) throws IOException {
        List<String> line = new ArrayList<>(List.of(home + "/bin/node.sh"));
        line.addAll(arguments);
        ProcessBuilder builder = Shell.builder(Shell.archiveOf("node"), line.toArray(String[]::new))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(name).toFile());
        builder.environment().putAll(variables);
        builder.environment().put("JAVA_OPTS", NodeProcesses.JAVA_OPTS + " -Djava.io.tmpdir=" + temporary);
        Process process = builder.start();
        started.add(process);
        return process;
    }

    /** Waits until the node can be used, and returns the commands that it prints. */
    private List<String> awaitCommands(String name, Process node) throws Exception {
        Waiting.await("the first steps", () -> {
            assertThat(node.isAlive()).as(said(name)).isTrue();
            return said(name).contains(LAST_LINE);
        });
        try (Stream<String> lines = said(name).lines()) {
            return lines.filter(line -> line.startsWith("  "))
                    .map(String::strip)
                    .toList();
        }
    }

    private static int stop(Process node) throws InterruptedException {
        node.destroy();
        assertThat(node.waitFor(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return node.exitValue();
    }

    private String said(String name) throws IOException {
        return Files.readString(folder.resolve(name));
    }
}
