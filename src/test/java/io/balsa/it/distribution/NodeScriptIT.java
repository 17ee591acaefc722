package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.launcher.FailingNode;
import io.balsa.model.NodeId;
import io.balsa.storage.FileDisk;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code bin/node.sh} as a process: the folders that it can be called from, how it ends, and its exit codes. */
final class NodeScriptIT {
    private static final Path SCRIPT =
            Path.of(System.getProperty("balsa.distribution"), "bin", "node.sh").toAbsolutePath();

    /** Options for a fast start, in tests that do not depend on the usual ones. */
    private static final Map<String, String> QUICKLY = Map.of("JAVA_OPTS", NodeProcesses.JAVA_OPTS);

    /** The archive of the distribution, unpacked once. Tests take copies of it. */
    @TempDir
    static Path unpacked;

    @TempDir
    Path folder;

    private final List<Process> started = new ArrayList<>();

    @BeforeAll
    static void unpack() throws Exception {
        Shell.Result tar = Shell.run("tar", "-xzf", Shell.HOME + ".tar.gz", "-C", unpacked.toString());
        assertThat(tar.code()).as(tar.err()).isZero();
    }

    @AfterEach
    void killAll() {
        started.forEach(Process::destroyForcibly);
    }

    @Test
    void worksThroughASymlinkFromAnyFolder() throws Exception {
        Path link = Files.createSymbolicLink(folder.resolve("link"), SCRIPT);
        Path second = Files.createSymbolicLink(folder.resolve("a link to a link"), Path.of(link.toString()));

        assertThat(exitOf(start("check", second.toString(), "node-1.conf", "--check")))
                .isZero();
        assertThat(said("check")).contains("node-1 of demo/main: ok");
    }

    @Test
    void theArchiveWorksThroughSymlinksFromAnotherFolderAndSigtermStopsItsNodeInOrder() throws Exception {
        Path bin = install(Files.createDirectory(folder.resolve("a folder for programs")))
                .resolve("bin");
        Path node = Files.createSymbolicLink(folder.resolve("a node"), bin.resolve("node.sh"));
        Path client = Files.createSymbolicLink(folder.resolve("a client"), bin.resolve("client.sh"));
        int port = Ports.free();
        Process process = startNode("unpacked", node, port);

        Shell.Result put = Shell.run(client.toString(), "--endpoints", "127.0.0.1:" + port, "put", "k", "v");
        assertThat(put.code()).as(put.err()).isZero();
        process.destroy();
        assertThat(process.waitFor(10, TimeUnit.SECONDS))
                .as("stopped within 10 s")
                .isTrue();
        assertThat(process.exitValue()).isZero();
        assertThat(said("unpacked").lines()).as("a line when it is up").anyMatch(line -> line.contains("n is up: "));
        assertThat(folder.resolve("data/n/main/identity.json")).exists();
    }

    /**
     * {@code bin/cds.sh} has created the archives for the distribution under test. In a path with spaces Java stores
     * less.
     */
    @Test
    void archivesOfClassesAreUsedOnlyWithTheirOwnJars() throws Exception {
        assumeThat(Shell.HOME.toString()).doesNotContain(" ");
        Path loaded = folder.resolve("loaded");
        Shell.Result here = Shell.run(
                Map.of("JAVA_OPTS", "-Xlog:class+load:file=" + loaded),
                Shell.HOME.resolve("bin/client.sh").toString(),
                "--help");
        assertThat(here.code()).as(here.err()).isZero();
        assertThat(loaded).content().containsPattern("io\\.balsa\\.cli\\.ClientMain source: shared objects file");

        Path home = install(Files.createDirectory(folder.resolve("elsewhere")));
        assertThat(Shell.run("sh", "-c", "cp -r " + Shell.HOME + "/lib/cds-* " + home + "/lib")
                        .code())
                .isZero();
        Shell.Result elsewhere = Shell.run(home.resolve("bin/client.sh").toString(), "--help");
        assertThat(elsewhere.code()).isZero();
        assertThat(elsewhere.text()).isEqualTo(here.text());
        assertThat(elsewhere.err()).isEmpty();
    }

    @Test
    void aNodeUsesItsArchiveAndSaysInOneLineIfItCannot() throws Exception {
        assumeThat(Shell.HOME.toString()).doesNotContain(" ");
        Path loaded = folder.resolve("loaded");
        Shell.Result used =
                Shell.run(Map.of("JAVA_OPTS", "-Xlog:class+load:file=" + loaded), SCRIPT.toString(), "--version");
        assertThat(used.err()).isEmpty();
        assertThat(loaded).content().containsPattern("io\\.balsa\\.launcher\\.Main source: shared objects file");

        Shell.Result wrong = Shell.run(SCRIPT.toString(), "node-1.conf", "--chek");
        assertThat(wrong.code()).as(wrong.text()).isEqualTo(2);

        Shell.Result refused = Shell.run(Map.of("NODE_JAVA_OPTS", "-XX:+UseZGC"), SCRIPT.toString(), "--version");
        assertThat(refused.text()).isEqualTo(used.text());
        boolean hasCache = Files.exists(
                Path.of(Shell.archiveOf("node").get("BALSA_ARCHIVE")).resolveSibling("node.aot"));
        assertThat(refused.err().lines())
                .singleElement()
                .asString()
                .contains("cannot use", hasCache ? "node.aot" : "node.jsa");

        Path home = install(Files.createDirectory(folder.resolve("updated")));
        Files.createFile(Files.createDirectory(home.resolve("lib/cds-1-2")).resolve("node.jsa"));
        Shell.Result stale = Shell.run(home.resolve("bin/node.sh").toString(), "--version");
        assertThat(stale.text()).isEqualTo(used.text());
        assertThat(stale.err().lines()).singleElement().asString().contains("no class archive", "run bin/cds.sh");
    }

    /** {@code StartScriptsIT} has the cases in which a node saves none. */
    @Test
    @Tag("slow-1")
    void aNodeWithoutAnArchiveSavesOneWhenItStops() throws Exception {
        Path home = install(Files.createDirectory(folder.resolve("fresh")));
        Process node = start("first", home.resolve("bin/node.sh").toString(), conf(Ports.free()));
        Waiting.await("the node is up", () -> said("first").contains(" is up: "));
        assertThat(node.waitFor(10, TimeUnit.SECONDS))
                .as("the shortest run that counts")
                .isFalse();

        node.destroy();

        assertThat(exitOf(node)).isZero();
        assertThat(said("first").lines()).last().asString().contains("saving the class archive");
        Path loaded = folder.resolve("loaded");
        Shell.run(Map.of("JAVA_OPTS", "-Xlog:class+load:file=" + loaded), home + "/bin/node.sh", "--version");
        assertThat(loaded).content().contains("io.balsa.launcher.Main source: shared objects file (top)");
    }

    /** Like a quota, the limit on the size of files fails a write although the disk has room. */
    @Test
    void aNodeThatCannotWriteItsArchiveStopsInOrderAndLeavesNothing() throws Exception {
        assumeThat(Shell.run("sh", "-c", "command -v prlimit").code()).isZero();
        Path home = install(Files.createDirectory(folder.resolve("full")));
        Process node = start("full.log", home.resolve("bin/node.sh").toString(), conf(Ports.free()));
        Waiting.await("the node is up", () -> said("full.log").contains(" is up: "));
        assertThat(node.waitFor(10, TimeUnit.SECONDS))
                .as("the shortest run that counts")
                .isFalse();
        assertThat(Shell.run("prlimit", "--fsize=5000000", "--pid=" + node.pid())
                        .code())
                .isZero();

        node.destroy();

        assertThat(exitOf(node)).as(said("full.log")).isZero();
        assertThat(said("full.log")).contains("saving the class archive");
        assertThat(home.resolve("lib").toFile().listFiles(File::isDirectory))
                .singleElement(InstanceOfAssertFactories.FILE)
                .isEmptyDirectory();
    }

    /** A service asks for the archives at each start, and its environment may name the data of a real node. */
    @Test
    void onlyMissingArchivesAreMadeAndWithoutTheSettingsOfANode() throws Exception {
        Shell.Result present = Shell.run(Shell.HOME.resolve("bin/cds.sh").toString(), "--if-missing");
        assertThat(present.code()).as(present.err()).isZero();
        assertThat(present.text()).as("the list of new files").isEmpty();

        Path home = install(Files.createDirectory(folder.resolve("new")));
        Files.writeString(home.resolve("bin/node.sh"), "#!/bin/sh\necho \"started with [$RAFT_DATA_DIR]\"\nexit 1\n");
        Shell.Result missing = Shell.run(
                Map.of("RAFT_DATA_DIR", "real", "XDG_CACHE_HOME", folder.toString()),
                home.resolve("bin/cds.sh").toString(),
                "--if-missing");
        assertThat(missing.err()).contains("started with []");
    }

    @Test
    void aVersionThatIsUnpackedOverAnotherIsRefused() throws Exception {
        Path home = install(Files.createDirectory(folder.resolve("mixed")));
        Files.createFile(home.resolve("lib/balsa-core-0.2.0-SNAPSHOT.jar"));

        Shell.Result refused = Shell.run(home.resolve("bin/node.sh").toString(), "--version");

        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("two versions of Balsa", "into an empty folder");
    }

    @Test
    void aMisspeltSystemPropertyGetsAWarning() throws Exception {
        String properties =
                "-Draft.datadir=x -Draft.server.of.others=1 -Draft.warmup=off" + " -Draft.peers.n=127.0.0.1:1";

        Shell.Result checked = Shell.run(Map.of("JAVA_OPTS", properties), SCRIPT.toString(), "node-1.conf", "--check");

        assertThat(checked.code()).as(checked.err()).isZero();
        assertThat(checked.err().lines().filter(line -> line.contains("system property")))
                .singleElement()
                .asString()
                .endsWith("raft.datadir is not read. Did you mean raft.data-dir?");
    }

    private static Path install(Path place) throws Exception {
        Path name = Shell.HOME.getFileName();
        Shell.Result copied = Shell.run("cp", "-Rp", unpacked.resolve(name).toString(), place.toString());
        assertThat(copied.code()).as(copied.err()).isZero();
        return place.resolve(name);
    }

    @Test
    void aBadConfigurationEndsWith6() throws Exception {
        Files.writeString(folder.resolve("cluster.conf"), "raft.peers.m = \"pekko://raft@h:1/user/raft\"");
        Files.writeString(folder.resolve("bad.conf"), "include \"cluster.conf\"\nraft.node-id = n\nraft.grup = g\n");

        assertThat(exitOf(start("bad", SCRIPT.toString(), "bad.conf"))).isEqualTo(6);
        assertThat(said("bad")).isEqualTo("""
                bad.conf   raft.cluster-id  is missing. Give the cluster a name, the same on all nodes
                bad.conf:2 raft.node-id = "n" is not among raft.peers (m)
                bad.conf:3 raft.grup  unknown key. Did you mean raft.group?
                """);
    }

    @Test
    void anAddressInUseEndsWith6() throws Exception {
        int taken = Ports.free();
        try (ServerSocket other = new ServerSocket(taken, 1, InetAddress.getLoopbackAddress())) {
            assertThat(exitOf(start("node", QUICKLY, SCRIPT.toString(), conf(other.getLocalPort()))))
                    .isEqualTo(6);
        }

        assertThat(said("node")).contains("127.0.0.1:" + taken).contains("Address already in use");
    }

    @Test
    void anHttpPortInUseEndsWith6() throws Exception {
        int taken = Ports.free();
        try (ServerSocket other = new ServerSocket(taken, 1, InetAddress.getLoopbackAddress())) {
            Map<String, String> http =
                    Map.of("RAFT_HTTP_ENABLED", "on", "RAFT_HTTP_PORT", Integer.toString(other.getLocalPort()));
            Map<String, String> environment = new HashMap<>(QUICKLY);
            environment.putAll(http);

            assertThat(exitOf(start("node", environment, SCRIPT.toString(), conf(Ports.free()))))
                    .isEqualTo(6);
        }
        assertThat(said("node"))
                .contains("cannot listen at raft.http.host and raft.http.port (127.0.0.1:" + taken + ")")
                .contains("Address already in use");
    }

    @Test
    void aDataFolderInUseEndsWith7() throws Exception {
        StorageOptions same = new StorageOptions("it", "main", NodeId.of("n"), true, 1 << 16, 0, () -> 1);
        Storage inUse = Storage.open(new FileDisk(folder.resolve("data/n/main")), same);
        try (inUse) {
            assertThat(exitOf(start("node", QUICKLY, SCRIPT.toString(), conf(Ports.free()))))
                    .isEqualTo(7);
        }

        assertThat(said("node")).contains("in use");
    }

    /**
     * The process ends even if an actor never stops. Then the actor system does not end, and only the launcher can end
     * the process.
     */
    @ParameterizedTest
    @EnumSource(FailingNode.Way.class)
    void aFailureEndsWith70(FailingNode.Way way) throws Exception {
        List<String> log = List.of("-Dlogback.configurationFile=" + Shell.HOME.resolve("conf/logback.xml"));
        String[] line = JavaPrograms.command(FailingNode.class, log, conf(Ports.free()), way.name())
                .toArray(String[]::new);

        assertThat(exitOf(start("failing", line))).isEqualTo(70);
        assertThat(said("failing"))
                .containsOnlyOnce("n has failed; this is a bug in Balsa or in the state machine")
                .containsAnyOf("a class that is missing", "two leaders");
    }

    /** Starts a cluster of one node, and waits until it is up. */
    private Process startNode(String name, Path script, int port) throws Exception {
        Process node = start(name, QUICKLY, script.toString(), conf(port));
        Waiting.await("the node is up", () -> {
            assertThat(node.isAlive()).as(said(name)).isTrue();
            return said(name).contains(" is up: ");
        });
        return node;
    }

    private String conf(int port) throws IOException {
        return Files.writeString(
                        folder.resolve(port + ".conf"),
                        ("raft { cluster-id = it, node-id = n, peers.n = \"pekko://raft@127.0.0.1:%s/user/raft\" }\n"
                                        + "raft { http.enabled = off, warmup = off }")
                                .formatted(port))
                .toString();
    }

    private Process start(String name, String... command) throws IOException {
        return start(name, Map.of(), command);
    }

    private Process start(String name, Map<String, String> environment, String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(name).toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        started.add(process);
        return process;
    }

    private int exitOf(Process process) throws InterruptedException {
        assertThat(process.waitFor(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    private String said(String name) throws IOException {
        return Files.readString(folder.resolve(name));
    }
}
