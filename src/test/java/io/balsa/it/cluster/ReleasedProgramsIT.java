package io.balsa.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.typesafe.config.ConfigFactory;
import io.balsa.cli.InProcessClient;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timeouts;
import io.balsa.released.Release;
import io.balsa.released.StoredProgram;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A program finds all that it has stored with a release, in its folders and in a backup by that release. All nodes are
 * upgraded while they are stopped. The programs are compiled here, so a change of the API fails this test until they
 * are ported. Outgoing connections can take the ports in the data, so the nodes move to reserved ones.
 */
final class ReleasedProgramsIT {
    /** Each program is compiled once, into a folder with the name of its sources. */
    @TempDir
    private static Path compiled;

    private final ClassLoader testClasses = Thread.currentThread().getContextClassLoader();
    private final Map<String, String> peers = new TreeMap<>();

    @TempDir
    private Path folder;

    @AutoClose
    private URLClassLoader programClasses;

    @AfterEach
    void restoreClassLoader() {
        Thread.currentThread().setContextClassLoader(testClasses);
    }

    @ParameterizedTest
    @CsvSource({
        "2c3d26f, shop, shop, Shop",
        "819ab8e, shop, shop, Shop",
        "762e56b, auction, first-auction, auction.Released",
        "14a5ccd, auction, auction, auction.Released",
        "d7d296a, auction, auction, auction.Released",
        "d7d296a, carts, carts, Carts",
        "97b81d1, auction, auction, auction.Released",
        "97b81d1, carts, carts, CartsWithView"
    })
    void itsFoldersOpenWhole(String commit, String data, String sources, String main) throws Exception {
        Release.of(commit).unpack(data + ".zip", folder);
        try (StoredProgram program = load(sources, main)) {
            start(program, folder.resolve(data), Map.of());

            assertThatNoException().isThrownBy(program::check);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "819ab8e, shop, shop, Shop",
        "762e56b, auction, first-auction, auction.Released",
        "14a5ccd, auction, auction, auction.Released",
        "d7d296a, auction, auction, auction.Released",
        "97b81d1, auction, auction, auction.Released",
        "97b81d1, carts, carts, CartsWithView"
    })
    void itsBackupIsRestored(String commit, String backup, String sources, String main) throws Exception {
        Release.of(commit).unpack("backups.zip", folder);
        try (StoredProgram program = load(sources, main)) {
            program.nodes().forEach(id -> restore(folder.resolve(backup), id));
            start(program, folder.resolve("restored"), Map.of("raft.cluster-id", "restored"));

            assertThatNoException().isThrownBy(program::checkRestored);
        }
    }

    private void restore(Path backup, String id) {
        InProcessClient.Ended ended = InProcessClient.run(
                Shell.HOME,
                "backup",
                "restore",
                backup.toString(),
                "--data=" + folder.resolve("restored"),
                "--node=" + id,
                "--new-cluster-id=restored",
                peers.entrySet().stream().map(Object::toString).collect(Collectors.joining(",", "--peers=", "")));
        assertThat(ended.code()).as(ended.err()).isZero();
    }

    private static void compile(String sources, Path classes) throws IOException {
        List<String> words = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/programs", sources))) {
            files.forEach(file -> words.add(file.toString()));
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int code = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, words.toArray(String[]::new));
        assertThat(code).as("%s", errors.toString(UTF_8)).isZero();
    }

    private StoredProgram load(String sources, String main) throws IOException, ReflectiveOperationException {
        Path classes = compiled.resolve(sources);
        if (!Files.exists(classes.resolve(main.replace('.', '/') + ".class"))) {
            compile(sources, classes);
        }
        programClasses = new URLClassLoader(new URL[] {classes.toUri().toURL()}, testClasses);
        Thread.currentThread().setContextClassLoader(programClasses);
        StoredProgram program = programClasses
                .loadClass(main)
                .asSubclass(StoredProgram.class)
                .getConstructor()
                .newInstance();
        program.nodes().forEach(id -> peers.put(id, "127.0.0.1:" + Ports.free()));
        return program;
    }

    private void start(StoredProgram program, Path data, Map<String, Object> more) {
        for (String id : program.nodes()) {
            Map<String, Object> place = new HashMap<>(more);
            place.putAll(Timeouts.elections());
            place.put("raft.heartbeat-interval", "500 ms"); // up to 39 replicas share this JVM
            place.put("raft.node-id", id);
            place.put("raft.data-dir", data.toString());
            place.put("raft.peers", peers);
            place.put("raft.http.port", Ports.free());
            program.start(data, id, ConfigFactory.parseMap(place));
        }
    }
}
