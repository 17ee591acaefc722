package io.balsa.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.ProcessLocale;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.SmallDisk;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes on machines with other languages, in a path with spaces and a letter that is not ASCII. */
@Tag("slow-3")
final class LanguagesIT {
    /** The letter in octal digits, because the JVM of the tests may know nothing but ASCII itself. */
    private static final String PLACE = """
            cd "$1" && place=$(printf 'B\\303\\274ro im Hof') && mkdir "$place" "$place/balsa" &&
            cp -r "$2/bin" "$2/conf" "$2/lib" "$place/balsa" && ln -s "$place" place
            """;

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** For all tests, because each locale takes seconds to make. */
    @TempDir
    static Path languages;

    @TempDir
    Path folder;

    /**
     * Other digits and separators, other capitals, and no language at all. In CI, the linter refuses code that uses the
     * default locale, and {@code LocaleTest} writes a data folder in other languages.
     */
    @Test
    @Tag("soak")
    void aClusterStartsElectsCommitsAndComesBack() throws Exception {
        List<ProcessLocale> processLocales =
                Stream.of("fa_IR", "tr_TR", "NONE").map(ProcessLocale::of).toList();
        Path place = place();
        try (NodeProcesses nodes = new NodeProcesses(place)) {
            nodes.serveHttp();
            Map<String, Integer> http = new HashMap<>();
            for (String id : nodes.ids()) {
                http.put(id, Ports.free());
                nodes.set(id, "raft.http.port = " + http.get(id));
            }
            start(nodes, processLocales, place.resolve("balsa"));
            assertThat(nodes.verb("put", "k", "v").code()).as(nodes.output()).isZero();
            for (int port : http.values()) {
                Waiting.await("HTTP at " + port, () -> isOpen(port));
                speaksToMachines(port);
            }
            speaksToMachines(client(place, processLocales.get(0), nodes.conf()));

            for (String id : nodes.ids()) {
                assertThat(nodes.stop(id)).isZero();
            }
            start(nodes, processLocales, Shell.HOME);
            assertThat(nodes.verb("get", "k").text()).isEqualToIgnoringNewLines("v");
            nodes.awaitEqualLogs();
            assertThat(nodes.output()).satisfies(LanguagesIT::hasPlainDigits);
        }
    }

    /**
     * The data of all nodes is in the place. Only the node without a language runs from {@code homeOfLast}, because a
     * start without the archive of classes costs twice as much.
     */
    private void start(NodeProcesses nodes, List<ProcessLocale> processLocales, Path homeOfLast) throws Exception {
        for (int i = 0; i < processLocales.size(); i++) {
            Path home = i == processLocales.size() - 1 ? homeOfLast : Shell.HOME;
            Map<String, String> variables = new HashMap<>(processLocales.get(i).environment(languages));
            variables.putAll(home.equals(Shell.HOME) ? Shell.archiveOf("node") : Map.of("BALSA_ARCHIVE", ""));
            nodes.runFrom(home, variables);
            nodes.jvm(processLocales.get(i).jvm());
            nodes.start(nodes.ids().get(i));
        }
        nodes.awaitLeader();
        nodes.awaitEqualLogs();
    }

    /** As under cron and in containers. Java by itself would then find only files whose names are ASCII. */
    @Test
    void aNodeWithoutALocaleFindsItsFiles() throws Exception {
        Path home = place().resolve("balsa");

        Shell.Result checked = Shell.run(
                ProcessLocale.of("NONE").environment(languages),
                home.resolve("bin/node.sh").toString(),
                "node-1.conf",
                "--print-config");

        assertThat(checked.code()).as(checked.err()).isZero();
        assertThat(checked.text()).contains("node-1");
    }

    /** Without inodes no file can be created, however much space is free. The system reports it in its own language. */
    @Test
    void aDiskWithoutInodesIsFullInGermanToo() throws Exception {
        ProcessLocale german = ProcessLocale.of("de_DE");
        SmallDisk disk = SmallDisk.mount(folder.resolve("small"), "16m,nr_inodes=40");
        try (disk;
                NodeProcesses nodes = new NodeProcesses(
                        folder, 1, "storage { segment-size = 64 KiB, full-retry-interval = 200 ms }")) {
            nodes.set("node-1", "raft.data-dir = \"" + disk.folder() + "\"");
            Map<String, String> variables = new HashMap<>(german.environment(languages));
            variables.putAll(Shell.archiveOf("node"));
            nodes.runFrom(Shell.HOME, variables);
            nodes.startAll();
            nodes.awaitLeader();
            // The first commit saves the history, and a node that cannot do that ends.
            assertThat(nodes.verb("put", "k", "first").code())
                    .as(nodes.output())
                    .isZero();
            List<Path> files = takeInodes(disk.folder());

            String value = "v".repeat(8000);
            nodes.await("a full disk", () -> {
                nodes.verb("--timeout", "1s", "put", "k", value);
                return said(nodes, "the disk is full");
            });
            for (Path file : files) {
                Files.delete(file);
            }
            nodes.await("room", () -> said(nodes, "the disk has room again"));
            assertThat(nodes.verb("put", "k", "v").code()).as(nodes.output()).isZero();
        }
    }

    private static boolean said(NodeProcesses nodes, String words) throws IOException {
        return nodes.said("node-1").stream().anyMatch(line -> line.contains(words));
    }

    private static List<Path> takeInodes(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                files.add(Files.createFile(folder.resolve("file-" + i)));
            }
        } catch (IOException none) {
            return files;
        }
        throw new AssertionError("there are more inodes than were asked for");
    }

    /** Returns a link with an ASCII name to the folder. The scripts and Java find the real folder. */
    private Path place() throws Exception {
        Shell.Result made = Shell.run(
                "sh",
                "-c",
                PLACE,
                "sh",
                folder.toString(),
                Shell.HOME.toAbsolutePath().toString());
        assertThat(made.code()).as(made.err()).isZero();
        return folder.resolve("place");
    }

    private String client(Path place, ProcessLocale processLocale, Path conf) throws Exception {
        Map<String, String> variables = new HashMap<>(processLocale.environment(languages));
        variables.put("JAVA_OPTS", processLocale.jvm());
        String script = place.resolve("balsa/bin/client.sh").toString();
        Shell.Result status = Shell.run(variables, script, "--config", conf.toString(), "-o", "json", "status");
        assertThat(status.code()).as(status.err()).isZero();
        return status.text();
    }

    /** Returns true if the node serves HTTP, which begins later than its part in the cluster. */
    private static boolean isOpen(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (ConnectException early) {
            return false;
        }
    }

    private static void speaksToMachines(int http) throws Exception {
        String metrics = get(http, "/metrics");
        assertThat(metrics).contains("# TYPE ").satisfies(LanguagesIT::hasPlainDigits);
        speaksToMachines(get(http, "/api/v1/status"));
    }

    private static void speaksToMachines(String json) throws IOException {
        assertThat(new ObjectMapper().readTree(json).isEmpty()).isFalse();
        assertThat(json).satisfies(LanguagesIT::hasPlainDigits);
    }

    private static String get(int port, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Waiting.LIMIT)
                .build();
        return HTTP.send(request, BodyHandlers.ofString()).body();
    }

    private static void hasPlainDigits(String text) {
        assertThat(text.codePoints().filter(Character::isDigit)).allMatch(digit -> digit >= '0' && digit <= '9');
    }
}
