package io.balsa.bench;

import io.balsa.cli.local.LocalFailure;
import io.balsa.it.fixture.Ports;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One start of a new cluster with the default settings, and then of a client program for each way. */
final class ColdStart implements AutoCloseable {
    static final int NODES = 3;

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Path home;
    private final Path folder;
    private final boolean archives;
    private final List<Process> processes = new ArrayList<>();
    private final List<Integer> httpPorts =
            Stream.generate(Ports::free).limit(NODES).toList();
    private final String peers = IntStream.range(0, NODES)
            .mapToObj(n -> "peers.n" + n + " = \"pekko://raft@127.0.0.1:" + Ports.free() + "/user/raft\"")
            .collect(Collectors.joining(", "));

    /** Processor time, user and system. */
    record Millis(long nodes, long actorClient, long httpClient) {}

    /**
     * @param home a distribution, or a source tree that has built one
     */
    ColdStart(Path home, Path folder, boolean archives) throws IOException {
        this.home = Files.isDirectory(home.resolve("lib"))
                ? home
                : newest(home.resolve("target"), "node.sh").getParent().getParent();
        this.folder = folder;
        this.archives = archives;
    }

    Millis measure() throws IOException, InterruptedException, LocalFailure {
        for (int n = 0; n < NODES; n++) {
            startNode(n);
        }
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!commits()) {
            if (System.nanoTime() > end || !processes.stream().allMatch(Process::isAlive)) {
                throw new LocalFailure("no commit; a node says:\n" + Files.readString(folder.resolve("n0.log")));
            }
            Thread.sleep(PAUSE.toMillis());
        }
        long nodes = processes.stream().mapToLong(ColdStart::millis).sum();
        return new Millis(nodes, client("actor", peers), client("http", "client.endpoints = [\"" + http() + "\"]"));
    }

    private void startNode(int n) throws IOException {
        String name = "n" + n;
        Path conf = conf(name, peers + ", node-id = " + name + ", http.port = " + httpPorts.get(n));
        ProcessBuilder builder = new ProcessBuilder(home.resolve("bin/node.sh").toString(), conf.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(name + ".log").toFile());
        if (archives) {
            builder.environment().put("BALSA_ARCHIVE", archive("node"));
        }
        builder.environment().put("RAFT_DATA_DIR", folder.resolve("data").toString());
        start(name, builder);
    }

    private boolean commits() {
        try {
            HttpURLConnection put = (HttpURLConnection)
                    URI.create(http() + "/api/v1/kv/first").toURL().openConnection();
            put.setRequestMethod("PUT");
            put.setReadTimeout((int) LIMIT.toMillis());
            put.setDoOutput(true);
            put.getOutputStream().close();
            return put.getResponseCode() < HttpURLConnection.HTTP_MULT_CHOICE;
        } catch (IOException notYet) {
            return false;
        }
    }

    private long client(String name, String way) throws IOException, LocalFailure {
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dconfig.file=" + conf(name, way + ", client.timeout = " + LIMIT.toSeconds() + " s"),
                "-Dlogback.configurationFile=" + home.resolve("conf/logback-client.xml")));
        if (archives) {
            line.addAll(List.of("-Xshare:on", "-XX:SharedArchiveFile=" + archive("client")));
        }
        line.addAll(List.of("-cp", libraries() + File.pathSeparator + program(), FirstAnswer.class.getName()));
        Process client = start(name, new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT));
        if (!"answered".equals(client.inputReader().readLine())) {
            throw new LocalFailure("the " + name + " client got no answer");
        }
        long millis = millis(client);
        client.getOutputStream().close();
        return millis;
    }

    /** An archive fits only the order of the jars with which it was made. */
    private String libraries() throws IOException {
        return archives
                ? Files.readString(Path.of(archive("client")).resolveSibling("class-path"))
                        .strip()
                : home + "/lib/*";
    }

    /** Returns a folder with only the class of the program, so that the tests' resources do not change its start. */
    private Path program() throws IOException {
        String name = FirstAnswer.class.getName().replace('.', '/') + ".class";
        Path file = folder.resolve("program").resolve(name);
        Files.createDirectories(file.getParent());
        try (InputStream bytes = ClassLoader.getSystemResourceAsStream(name)) {
            Files.write(file, bytes.readAllBytes());
        }
        return folder.resolve("program");
    }

    private Process start(String name, ProcessBuilder builder) throws IOException {
        Process process = builder.start();
        processes.add(process);
        Files.writeString(folder.resolve(name + ".pid"), process.pid() + "\n");
        return process;
    }

    private Path conf(String name, String settings) throws IOException {
        return Files.writeString(folder.resolve(name + ".conf"), "raft { cluster-id = start, " + settings + " }");
    }

    private String http() {
        return "http://127.0.0.1:" + httpPorts.get(0);
    }

    private String archive(String program) throws IOException {
        return newest(home.resolve("lib"), program + ".jsa").toString();
    }

    private static Path newest(Path below, String name) throws IOException {
        try (Stream<Path> files = Files.walk(below, 3)) {
            return files.filter(file -> file.endsWith(name))
                    .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                    .orElseThrow(() -> new IOException("there is no " + name + " below " + below));
        }
    }

    private static long millis(Process process) {
        return process.info().totalCpuDuration().orElseThrow().toMillis();
    }

    @Override
    public void close() throws IOException {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        try (Stream<Path> files = Files.walk(folder)) {
            files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        }
    }
}
