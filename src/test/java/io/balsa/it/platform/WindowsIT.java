package io.balsa.it.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The library, the test kit, the node and the client run on a JDK for Windows, under {@link Wine}. */
@Tag("platform")
final class WindowsIT {
    private static final String HOME = "Program Files (x86)";
    private static final String CLIENT = "\"" + HOME + "\\bin\\client.cmd\" ";

    @TempDir
    private static Path folder;

    private static Wine wine;

    @BeforeAll
    static void start() throws Exception {
        wine = new Wine(folder);
        wine.boot();
        Path home = Files.createDirectory(folder.resolve(HOME));
        Shell.run("cp", "-r", Shell.HOME + "/bin", Shell.HOME + "/conf", home.toString());
    }

    @AfterAll
    static void stop() throws Exception {
        wine.stop();
    }

    @Test
    void theLibraryAndATestClusterWork() throws Exception {
        runProgram("library", "own-system", "cluster");
    }

    @Test
    @Tag("soak")
    void stateOnDiskAndASimulationWork() throws Exception {
        wine.installCppRuntime();
        runProgram("disk", "simulation");
    }

    @Test
    void theNodeAndTheClientWorkInAFolderWithBlanks() throws Exception {
        assertThat(cmd(CLIENT + "status").err()).contains("this clone is not built", "hint: ");
        Path lib = folder.resolve(HOME).resolve("lib");
        Path built = Files.createDirectories(lib.resolveSibling("target/balsa-1"));
        Files.createSymbolicLink(built.resolve("lib"), Shell.HOME.resolve("lib").toAbsolutePath());
        int port = Stream.generate(Ports::free)
                .filter(free -> Ports.reserve(free + 1000))
                .findFirst()
                .orElseThrow();
        assertThat(startNode(port)).contains("\\bin\\client.cmd\" --endpoints 127.0.0.1:" + port + " put greeting");

        Files.createSymbolicLink(lib, Shell.HOME.resolve("lib").toAbsolutePath());
        String client = CLIENT + "--endpoints http://127.0.0.1:" + (port + 1000) + " ";
        succeed(CLIENT + "--endpoints 127.0.0.1:" + port + " put \"a key\" \"b & c!\"");
        assertThat(succeed(client + "get \"a key\"")).isEqualTo("b & c!\n");
        Shell.Result japanese = wine.run("cmd", "/c", script(client + "%*"), "put", "k", "日本");
        assertThat(japanese.err()).contains("characters that Java cannot receive");
        assertThat(cmd(client + "lock --ttl 2m job -- cmd /c exit 42").code()).isEqualTo(42);
        succeed(client + "backup save \"my backup\"");
        succeed(CLIENT + "backup restore \"my backup\" --data restored --node n --peers n=127.0.0.1:1"
                + " --new-cluster-id c");
    }

    /** Each entry of a class path costs much time under Wine, so this one has only what the program needs. */
    private static void runProgram(String... parts) throws Exception {
        Stream<Path> ofTests = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> entry.matches(".*/(test-classes|testkit/.*|(asm|assertj-core)-[\\d.]+\\.jar)"))
                .map(Path::of);
        String classPath = Stream.concat(Stream.of(Shell.HOME.resolve("lib/*")), ofTests)
                .map(Wine::path)
                .collect(Collectors.joining(";"));
        List<String> line = new ArrayList<>(List.of(Wine.java(), "-XX:TieredStopAtLevel=1", "-Xmx512m", "-cp"));
        String log = "-Dlogback.configurationFile=" + Wine.path(Shell.HOME.resolve("conf/logback.xml"));
        line.addAll(List.of(classPath, log, WindowsProgram.class.getName()));
        line.addAll(List.of(parts));
        Path output = folder.resolve("program.out");

        wine.start(output, line.toArray(String[]::new)).waitFor(10, TimeUnit.MINUTES);

        assertThat(read(output)).contains("all has passed on Windows");
    }

    /** Returns what the node prints until it is ready. It runs until Wine stops. */
    private static String startNode(int port) throws Exception {
        Path output = folder.resolve("node.out");
        Process node = wine.start(output, "cmd", "/c", script("\"" + HOME + "\\bin\\node.cmd\" --dev --port " + port));
        Waiting.await("the node is ready", () -> !node.isAlive() || read(output).contains("Ctrl-C stops"));
        return read(output);
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    private static String succeed(String line) throws Exception {
        Shell.Result result = cmd(line);
        assertThat(result.code()).as("%s: %s", line, result.err()).isZero();
        return result.text();
    }

    private static Shell.Result cmd(String line) throws Exception {
        return wine.run("cmd", "/c", script(line));
    }

    /** Wine would change the quotes of a line that is an argument. */
    private static String script(String line) throws IOException {
        Path file = Files.createTempFile(folder, "line", ".cmd");
        return Files.writeString(file, "@" + line + "\r\n").getFileName().toString();
    }
}
