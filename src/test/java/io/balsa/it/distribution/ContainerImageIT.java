package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Carries out {@code conf/deploy/Dockerfile} in a folder that stands for the root of the container, because the machine
 * that runs the tests may have no container runtime.
 */
final class ContainerImageIT {
    /** The folder that the build is given: the unpacked distribution. */
    private static final Path CONTEXT = Shell.HOME;

    @TempDir
    private Path root;

    private final int port = Ports.free();
    private final int http = Ports.free();
    private Process node;

    @AfterEach
    void kill() {
        if (node != null) {
            node.destroyForcibly();
            Waiting.awaitEnd(List.of(node));
        }
    }

    @Test
    void theImageRunsAHealthyNodeThatStopsInOrder() throws Exception {
        for (String files : instructions("COPY")) {
            String[] words = files.split(" ", -1);
            if (words[0].equals("--from=libraries")) {
                runFirstStage();
                copy(inRoot(words[1]), words[2]);
            } else {
                copy(CONTEXT.resolve(words[0]), words[1]);
            }
        }
        assertThat(nativeLibraries(root.resolve("opt/balsa/lib"))).hasSize(1);
        Path conf = root.resolve("opt/balsa/conf/deploy/container.conf");
        Files.writeString(conf, Files.readString(conf).replace("7051", Integer.toString(port)));
        String healthCheck = instructions("HEALTHCHECK").get(0).replaceFirst(".*CMD ", "");
        String[] check = command(healthCheck.replace("8051", Integer.toString(http)));

        assertThat(Shell.run(check).code()).as("before the start").isEqualTo(1);
        start();
        Waiting.await("the node is up", () -> {
            assertThat(node.isAlive()).as(output()).isTrue();
            return output().contains(" is up: ");
        });
        Waiting.await("a healthy node", () -> Shell.run(check).code() == 0);
        assertThat(root.resolve("data/node-1/main/identity.json")).exists();

        node.destroy(); // SIGTERM, as a runtime sends it to the process that it has started
        assertThat(node.waitFor(10, TimeUnit.SECONDS)).as("before it is killed").isTrue();
        assertThat(node.exitValue()).isZero();
    }

    @Test
    void theSlimArchiveLacksOnlyTheRarePlatforms() throws Exception {
        String slim = CONTEXT + "-slim.tar.gz";
        assertThat(Shell.run("tar", "-xzf", slim, "-C", root.toString()).code()).isZero();

        assertThat(nativeLibraries(root.resolve(CONTEXT.getFileName() + "/lib")))
                .hasSize(6)
                .contains("librocksdbjni-linux64.so", "librocksdbjni-linux-aarch64.so");
        assertThat(contents(slim)).containsExactlyInAnyOrderElementsOf(contents(CONTEXT + ".tar.gz"));
        assertThat(Files.size(Path.of(slim))).isLessThan(Files.size(Path.of(CONTEXT + ".tar.gz")) - 55_000_000);
    }

    /** Returns the mode and the name of each file. */
    private static List<String> contents(String archive) throws Exception {
        return Shell.run("tar", "-tvzf", archive)
                .text()
                .lines()
                .map(line -> line.replaceFirst(" .* ", " "))
                .toList();
    }

    private static List<String> nativeLibraries(Path lib) throws IOException {
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, "rocksdbjni-*.jar");
                ZipFile jar = new ZipFile(jars.iterator().next().toFile())) {
            return jar.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.startsWith("librocksdbjni"))
                    .toList();
        }
    }

    private void runFirstStage() throws Exception {
        String command = instructions("RUN").get(0).replace("/libraries/", inRoot("/libraries") + "/");
        Shell.Result ran = Shell.run("sh", "-c", command);
        assertThat(ran.code()).as(ran.err()).isZero();
    }

    private void copy(Path source, String to) throws Exception {
        Path target = Files.createDirectories(inRoot(to));
        String content = Files.isDirectory(source) ? source + "/." : source.toString();
        Shell.Result copied = Shell.run("cp", "-r", content, target.toString());
        assertThat(copied.code()).as(copied.err()).isZero();
    }

    private void start() throws IOException {
        List<String> line = new ArrayList<>();
        line.addAll(List.of(command(instructions("ENTRYPOINT").get(0))));
        line.add("deploy/container.conf");
        ProcessBuilder builder = Shell.builder(line.toArray(String[]::new))
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(root.resolve("output").toFile());
        for (String variable : instructions("ENV")) {
            String[] parts = variable.split("=", 2);
            builder.environment().put(parts[0], inRoot(parts[1]).toString());
        }
        builder.environment().put("RAFT_STORE_KEY_VALUES", "disk"); // loads the one native library
        builder.environment().put("RAFT_HTTP_PORT", Integer.toString(http));
        builder.environment().put("JAVA_OPTS", NodeProcesses.JAVA_OPTS);
        node = builder.start();
    }

    /** Returns the arguments of all instructions with this name, each as one line. */
    private static List<String> instructions(String name) throws IOException {
        String recipe = Files.readString(CONTEXT.resolve("conf/deploy/Dockerfile"));
        List<String> found = recipe.replaceAll("\\\\\n\\s*", "")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> line.substring(name.length()).strip())
                .toList();
        assertThat(found).as(name).isNotEmpty();
        return found;
    }

    /** Parses a command in exec form, a JSON array. Only this form starts the program without a shell around it. */
    private String[] command(String json) {
        return ConfigFactory.parseString("words = " + json).getStringList("words").stream()
                .map(word -> word.startsWith("/") ? inRoot(word).toString() : word)
                .toArray(String[]::new);
    }

    private Path inRoot(String path) {
        return root.resolve(path.substring(1));
    }

    private String output() throws IOException {
        return Files.readString(root.resolve("output"));
    }
}
