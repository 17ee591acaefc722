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
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Carries out {@code conf/deploy/Dockerfile} in a folder that stands for the root of the container, because the machine
 * that runs the tests may have no container runtime.
 */
@Tag("slow-4")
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
    void theImageRunsAHealthyProtectedNodeThatStopsInOrder() throws Exception {
        build();
        assertThat(nativeLibraries(root.resolve("opt/balsa/lib"))).hasSize(1);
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
        connectAsPrinted();

        node.destroy(); // SIGTERM, as a runtime sends it to the process that it has started
        assertThat(node.waitFor(10, TimeUnit.SECONDS)).as("before it is killed").isTrue();
        assertThat(node.exitValue()).isZero();
    }

    /** Runs the commands that the container has printed, in the folder to which they copy its credentials. */
    private void connectAsPrinted() throws Exception {
        String printed = output().replace("\\\n", "").replace(":8051", ":" + http);
        String curl = printed.replaceFirst("(?s).*\n  (curl [^\n]*).*", "$1") + " -s --noproxy '*' -w %{http_code}";

        assertThat(printed).doesNotContain(credential("secret"), credential("app.token"));
        assertThat(inData(printed.replaceFirst("(?s).*docker exec CONTAINER ([^\n]*).*", "$1")))
                .contains("quorum ok");
        assertThat(inData(printed.replaceFirst("(?s).*\n  (bin/client[^\n]*).*", "../opt/balsa/$1")))
                .contains("quorum ok");
        assertThat(inData(curl + " -X PUT -d hello")).endsWith("201");
        assertThat(inData(curl.replace("Authorization", "Other"))).endsWith("401");
    }

    @Test
    void containersThatStartTogetherCreateOneSecretAndKeepIt() throws Exception {
        Files.createDirectories(root.resolve("data"));
        Files.createDirectories(root.resolve("opt/balsa"));
        Files.createSymbolicLink(root.resolve("opt/balsa/bin"), CONTEXT.resolve("bin"));
        copyConfiguration();
        String start = String.join(" ", command(instructions("ENTRYPOINT").get(0)))
                + " deploy/replicas.conf --version >/dev/null && cat credentials/* | cksum";

        List<String> seen = inData("for node in 1 2 3; do (%s) & done; wait; %s".formatted(start, start))
                .lines()
                .toList();

        assertThat(seen).hasSize(4).containsOnly(seen.get(0));
        assertThat(Files.getPosixFilePermissions(inRoot("/data/credentials/secret")))
                .containsOnly(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
    }

    @Test
    void aNodeOfComposeRefusesToCreateASecretThatTheOthersCannotSee() throws Exception {
        Path credentials = Files.createDirectories(inRoot("/data/credentials"));
        copyConfiguration();

        Shell.Result ran =
                Shell.run("sh", inRoot("/opt/balsa/conf/deploy/entrypoint.sh").toString(), "deploy/compose.conf");

        assertThat(ran.code()).isEqualTo(6);
        assertThat(ran.err()).contains("add \"credentials:" + credentials + "\"");
        assertThat(credentials).isEmptyDirectory();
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

    private void build() throws Exception {
        for (String files : instructions("COPY")) {
            String[] words = files.split(" ", -1);
            if (words[0].equals("--from=libraries")) {
                runFirstStage();
                copy(inRoot(words[1]), words[2]);
            } else if (words[0].equals("conf")) {
                copyConfiguration();
            } else {
                copy(CONTEXT.resolve(words[0]), words[1]);
            }
        }
    }

    /** The copy has a free port, and paths below the root. */
    private void copyConfiguration() throws Exception {
        copy(CONTEXT.resolve("conf"), "/opt/balsa/conf");
        for (String name : List.of("container.conf", "entrypoint.sh")) {
            Path file = inRoot("/opt/balsa/conf/deploy/" + name);
            String text = Files.readString(file).replace("7051", Integer.toString(port));
            Files.writeString(file, text.replaceAll("(?<=[=\"])/(data|opt)/", root + "$0"));
        }
    }

    private String credential(String name) throws IOException {
        return Files.readString(inRoot("/data/credentials/" + name)).strip();
    }

    private String inData(String script) throws Exception {
        Shell.Result ran = Shell.run(
                "sh", "-c", "cd \"$0\" || exit; " + script, inRoot("/data").toString());
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.text();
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
