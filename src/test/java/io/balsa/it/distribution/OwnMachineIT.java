package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.datatype.pcollections.PCollectionsModule;
import io.balsa.example.WorkQueue;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.PMap;

/** {@code bin/node.sh} runs a machine from a jar in {@code lib/}. The client has the distribution without it. */
@Tag("slow-4")
final class OwnMachineIT {
    private static final String NODE = "node-1";

    @TempDir
    private Path folder;

    @Test
    void aJobOutlivesAKillAndAForgottenSetting() throws Exception {
        Path home = distribution();
        try (NodeProcesses nodes = new NodeProcesses(folder, 1)) {
            nodes.runFrom(home, Map.of("BALSA_ARCHIVE", ""));
            nodes.set(NODE, "raft.state-machine = " + WorkQueue.class.getName());
            nodes.start(NODE);
            nodes.awaitLeader();
            Shell.Result added = nodes.client("send", "Add", "{\"task\":\"a\",\"timeout\":\"PT1H\"}");
            assertThat(added.code()).as(added.err()).isZero();
            nodes.kill(NODE);

            nodes.set(NODE, "raft.state-machine = io.balsa.kv.KeyValueMachine");
            nodes.start(NODE);
            assertThat(nodes.awaitEnd(NODE)).as(nodes.output()).isEqualTo(7);

            nodes.set(NODE, "raft.state-machine = " + WorkQueue.class.getName());
            nodes.start(NODE);
            nodes.awaitLeader();
            assertThat(nodes.verb("query", "Backlog").text()).isEqualTo("1\n");
        }
    }

    private Path distribution() throws IOException, URISyntaxException {
        Path home = folder.resolve("balsa");
        for (String part : List.of("bin", "conf", "lib")) {
            copyFiles(Shell.HOME.resolve(part), Files.createDirectories(home.resolve(part)));
        }
        for (Class<?> library : List.of(PMap.class, PCollectionsModule.class)) {
            Path jar = Path.of(
                    library.getProtectionDomain().getCodeSource().getLocation().toURI());
            Files.copy(jar, home.resolve("lib").resolve(jar.getFileName()));
        }
        pack(home.resolve("lib/queue.jar"));
        return home;
    }

    private static void copyFiles(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static byte[] resource(String name) throws IOException {
        try (InputStream in = WorkQueue.class.getResourceAsStream("/" + name)) {
            return in.readAllBytes();
        }
    }

    private static void pack(Path jar) throws IOException {
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            for (Class<?> type : WorkQueue.class.getNestMembers()) {
                String name = type.getName().replace('.', '/') + ".class";
                out.putNextEntry(new JarEntry(name));
                out.write(resource(name));
            }
        }
    }
}
