package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.cli.InProcessClient;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Version;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.FormatLevel;
import io.balsa.model.PeerAddress;
import io.balsa.released.Release;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The data of a released cluster is upgraded with a quota below its state, while clients of that release follow the
 * log. Only the release runs in processes. The data has the ports of the nodes, so the test is skipped when one is in
 * use.
 *
 * <p>In CI, {@code ReleasedDataTest} opens this data, {@code QuotaTest} keeps a state that is above its first quota,
 * and {@code VersionsIT} has released clients.
 */
@Tag("platform")
final class ReleasedClusterIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int EXIT_QUOTA = 11;
    private static final String FIRST = "node-1";

    /** Written in the release's format, because the data of the first release takes less than the smallest quota. */
    private static final String PADDING = "padding";

    private final SortedMap<String, Integer> httpPorts = new TreeMap<>();
    private final SortedMap<String, Raft> here = new TreeMap<>();

    @TempDir
    private Path folder;

    @AutoClose
    private JavaPrograms programs;

    @AutoClose
    private final LogLines log = new LogLines(Level.WARN);

    private Release release;

    @AfterEach
    void stop() {
        here.values().forEach(Raft::close);
    }

    static List<Release> releasesWithoutAQuota() {
        return Release.all().stream()
                .filter(one -> one.formatLevel() < FormatLevel.FOURTH)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("releasesWithoutAQuota")
    void aClusterAboveItsQuotaOpensAndIsTold(Release released) throws Exception {
        release = released;
        programs = new JavaPrograms(folder);
        Version old = Version.of(release, folder);
        startNodes(old);
        done("put", PADDING, "v".repeat(20_000));
        List<String> followers = startClients(old);

        programs.stop(FIRST);
        startFirstNode("65 KiB");
        assertTold();
        Map<String, String> pairs =
                pairs(JSON.readTree(release.file("scan.json").toFile()));
        pairs.put(PADDING, "v".repeat(20_000));
        assertThat(pairs(JSON.readTree(done("-o", "json", "scan")))).isEqualTo(pairs);
        done("verify");
        here.remove(FIRST).close();
        startFirstNode("64 KiB");
        deleteSome(pairs);
        done("put", "after-the-deletes", "v");

        for (String follower : followers) {
            programs.await(follower, ".*after-the-deletes.*");
        }
        assertThat(programs.said("subscribe")).anyMatch(line -> line.contains("refused-key"));
        if (followers.contains("watch")) {
            assertThat(programs.said("watch")).noneMatch(line -> line.contains("refused-key") || line.contains("gap"));
        }
    }

    /** The first node runs the release, so the cluster stays at its format level and has no quota. */
    private void startNodes(Version old) throws Exception {
        release.unpackInto(folder);
        for (String id : release.data().keySet()) {
            Config conf = ConfigFactory.parseFile(release.file(id + ".conf").toFile());
            int port = PeerAddress.parse(conf.getString("raft.peers." + id)).port();
            assumeTrue(Ports.reserve(port), "port " + port + " is in use");
            httpPorts.put(id, Ports.free());
            Files.writeString(
                    folder.resolve(id + ".conf"),
                    "include file(\"" + release.file(id + ".conf").toAbsolutePath() + "\")\n"
                            + "raft { rehearsal = off, http.port = " + httpPorts.get(id) + " }");
        }
        String script = old.home().resolve("bin/node.sh").toString();
        programs.start(FIRST, List.of("env", "JAVA_OPTS=" + NodeProcesses.JAVA_OPTS, script, FIRST + ".conf"));
        httpPorts.tailMap("node-2").keySet().forEach(id -> start(id, "65 KiB"));
        programs.await(FIRST, ".*(follows|→ Leader).*");
        for (int port : httpPorts.values()) {
            Waiting.await("the node is ready", () -> get(port, "/ready").startsWith("HTTP/1.1 200"));
        }
    }

    private void startFirstNode(String quota) throws Exception {
        start(FIRST, quota);
        for (int port : httpPorts.values()) {
            Waiting.await("/health names the quota", () -> get(port, "/health").contains("of its quota of " + quota));
        }
    }

    private void start(String id, String quota) {
        here.put(id, NodesInTestJvm.start(folder, id, "raft { http.embedded = on, quota = " + quota + " }"));
    }

    /**
     * Starts a subscriber, and a watcher if the release has one, and waits until they follow the log. On a fifth of a
     * core the client of the first release needs more than its default timeout for its own start.
     */
    private List<String> startClients(Version old) throws Exception {
        String script = old.home().resolve("bin/client.sh").toString();
        String from = release.expected().getString("entry.index");
        List<String> verbs =
                release.formatLevel() < FormatLevel.THIRD ? List.of("subscribe") : List.of("subscribe", "watch");
        for (String verb : verbs) {
            programs.start(verb, List.of(script, "--config", conf(), "--timeout", "60s", verb, "--from", from));
        }
        for (String verb : verbs) {
            programs.await(verb, ".*" + PADDING + ".*");
        }
        return verbs;
    }

    private static String get(int port, String path) {
        try {
            return RawHttp.exchange(
                    port, "GET " + path + " HTTP/1.1", "Host: 127.0.0.1:" + port, "Connection: close", "", "");
        } catch (IOException notListening) {
            return "";
        }
    }

    private void assertTold() throws Exception {
        String advice = "a larger raft.quota, which all its groups share";
        for (String id : httpPorts.keySet()) {
            String alarm = id + " raises the alarm quota-exceeded";
            log.await(alarm);
            assertThat(log.all())
                    .anySatisfy(line -> assertThat(line).contains(alarm).endsWith(advice));
        }
        assertThat(new String(verb("diagnose").out(), StandardCharsets.UTF_8)).contains("quota-exceeded");
        InProcessClient.Ended refused = verb("put", "refused-key", "v");
        assertThat(refused.code()).isEqualTo(EXIT_QUOTA);
        assertThat(refused.err()).contains("of its quota of 65 KiB", "delete", "raft.quota");
    }

    /** Deletes 300 keys in steps, because a transaction has a limited number of parts. */
    private void deleteSome(Map<String, String> pairs) {
        List<String> deletes =
                pairs.keySet().stream().map(key -> "--delete=" + key).toList();
        for (int from = 0; from < 300; from += 100) {
            done(Stream.concat(Stream.of("txn"), deletes.subList(from, from + 100).stream())
                    .toArray(String[]::new));
        }
    }

    private byte[] done(String... words) {
        InProcessClient.Ended ended = verb(words);
        assertThat(ended.code()).as(ended.err()).isZero();
        return ended.out();
    }

    private InProcessClient.Ended verb(String... words) {
        List<String> line = new ArrayList<>(List.of("--config", conf()));
        line.addAll(List.of(words));
        return InProcessClient.run(Shell.HOME, line.toArray(String[]::new));
    }

    private String conf() {
        return release.file("cluster.conf").toAbsolutePath().toString();
    }

    private static Map<String, String> pairs(JsonNode scan) {
        Map<String, String> pairs = new HashMap<>();
        scan.get("entries")
                .forEach(pair ->
                        pairs.put(pair.get("key").textValue(), pair.get("value").textValue()));
        return pairs;
    }
}
