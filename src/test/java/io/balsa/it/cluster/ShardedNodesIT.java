package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.InProcessClient;
import io.balsa.client.Connection;
import io.balsa.client.Shards;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Target;
import io.balsa.site.ShownOutput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The life of a cluster of {@code bin/node.sh} with shards, as the manual tells it. Each node lacks one
 * shard.
 */
@Tag("slow-1")
final class ShardedNodesIT {
    private static final ShardSet SET = new ShardSet("accounts", 4, 3);
    private static final String[] SETTINGS = {"shards.accounts.count = 4", "quota = 64 MiB", "store.key-values = disk"};
    private static final List<String> KEYS =
            IntStream.range(0, 12).mapToObj(n -> "tenant-" + n).toList();
    private static final String LARGE = "x".repeat(900_000);
    private static final String LAST = "node-4";

    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, String> urls = new TreeMap<>();
    private NodeProcesses nodes;

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void shardsAreServedRepairedSavedDrainedAndRestored() throws Exception {
        prepare("first", 4);
        start();
        ShownOutput.check("shards-operations.md", "shard list", verb("shard", "list"), ShardedNodesIT::withoutReports);
        allWaysReachTheSameShard();
        mistakesAreRefused();
        aNodeThatHasLostItsDiskIsReplaced();
        String backup = folder.resolve("backup").toString();
        assertThat(verb("backup", "save", backup)).contains(SET.groups());
        aDrainedNodeKeepsNothing();
        nodes.close();
        threeNodesRestore(backup);
        aShardIsRecovered();
        theOnlySurvivorIsRecovered();
    }

    /**
     * Leaves out the columns that a shard's leader reports, which are empty for a moment during each hand-over.
     */
    private static String withoutReports(String table) {
        return table.replaceAll("(?m)^(accounts-\\d) +\\S+ +(\\S+) +\\S+ +(\\S+ MiB|-)", "$1 $2");
    }

    private void prepare(String name, int count) throws IOException {
        nodes = new NodeProcesses(Files.createDirectory(folder.resolve(name)), count, SETTINGS);
        urls.clear();
        for (String id : nodes.ids()) {
            urls.put(id, nodes.serveHttp(id));
        }
    }

    private void start() throws Exception {
        nodes.startAll();
        awaitHealthy();
    }

    private void awaitHealthy() throws Exception {
        for (String id : nodes.ids()) {
            nodes.await(
                    id + " is healthy",
                    () -> get(id, "/api/v1/shards").contains(SET.name())
                            && get(id, "/health").startsWith("200"));
        }
    }

    private void allWaysReachTheSameShard() throws Exception {
        try (Connection tunnel = tunnel()) {
            Shards shards = Waiting.join(tunnel.shards(SET.name()));
            KEYS.forEach(key -> new KeyValueClient(shards.of(key).connection()).put(key, "of " + key));
            shards.all().forEach(shard -> new KeyValueClient(shard.connection()).put("large", LARGE));
        }
        assertAllValues();
        assertThat(nodes.verb("--shard", "accounts/tenant-1", "get", "tenant-1").text())
                .contains("of tenant-1");
        assertThat(expect(0, "verify").err()).contains("accounts-3: its replicas agree");
        assertThat(get(LAST, "/api/v1/shards")).startsWith("200").contains(SET.groups());
        assertThat(get(LAST, "/api/v1/kv/tenant-1")).startsWith("404");
        for (String group : SET.groups()) {
            assertThat(verb("--group", group, "status"))
                    .contains("group " + group)
                    .doesNotContain("absent");
        }
        assertThat(get(LAST, "/metrics")
                        .lines()
                        .filter(line -> line.matches("(raft_term|raft_sync_seconds_count)\\{.*")))
                .hasSize(2 * 4);
    }

    private void assertAllValues() throws Exception {
        for (String key : KEYS) {
            assertThat(get("node-2", "/shards/accounts/" + key + "/api/v1/kv/" + key))
                    .isEqualTo("200 of " + key);
        }
        for (String group : SET.groups()) {
            assertThat(get("node-3", "/groups/" + group + "/api/v1/kv/large").length())
                    .isEqualTo(4 + LARGE.length());
        }
    }

    private void mistakesAreRefused() throws Exception {
        assertThat(refusal(7, "member", "remove", LAST)).contains("shard drain " + LAST);
        assertThat(refusal(7, "shard", "drain", "node-3", LAST)).contains("3 replicas", "Add nodes");
        assertThat(refusal(7, "shard", "drain", "node-9")).contains("none of the members");
        assertThat(refusal(2, "--shard", "acounts/acme", "get", "k")).contains("no set of shards");
        assertThat(refusal(2, "backup", "save", "-")).contains("its backup is a folder");
        assertThat(get(LAST, "/api/v1/backup")).startsWith("409").contains("leave the shards out");
        assertThat(get(LAST, "/groups/accounts-4/api/v1/status")).startsWith("404");
        assertThat(get(LAST, "/shards/acounts/acme/api/v1/status")).startsWith("404");
        assertThat(verb("shard", "drain", "node-1", "--dry-run")).contains("node-1 to");
        assertThat(verb("shard", "balance")).contains("0 to move").doesNotContain("drained");
    }

    private void aNodeThatHasLostItsDiskIsReplaced() throws Exception {
        assertThat(verb("member", "await-stop", LAST)).contains("may stop");
        assertThat(nodes.stop(LAST)).isZero();
        Files.move(nodes.data(LAST).getParent(), folder.resolve("lost"));
        nodes.set(LAST, "raft.join = on");
        nodes.start(LAST);
        nodes.await("it has started", () -> get(LAST, "/alive").startsWith("200"));

        verb("member", "replace", LAST);

        nodes.await(
                "no replica is missing",
                () -> verb("shard", "list")
                                .lines()
                                .filter(line -> line.matches("accounts-. +node-. +\\S+ +- .*"))
                                .count()
                        == SET.count());
        awaitHealthy();
    }

    private void aDrainedNodeKeepsNothing() throws Exception {
        ShownOutput.check(
                "shards-operations.md", "shard drain", verb("shard", "drain", LAST), ShardedNodesIT::withoutReports);

        nodes.await(
                "only main is left",
                () -> Set.of("main", "main.redo")
                        .containsAll(
                                List.of(nodes.data(LAST).getParent().toFile().list())));
        assertThat(get(LAST, "/metrics")).doesNotContain("group=\"accounts");
        nodes.await(
                "a shard may use most of the 64 MiB",
                () -> verb("--group", SET.group(0), "status").matches("(?s).* of 6[0-3][.][0-9] MiB.*"));
        verb("member", "remove", LAST);
        assertAllValues();
    }

    private void threeNodesRestore(String backup) throws Exception {
        prepare("second", 3);
        Files.writeString(nodes.conf(), "raft.cluster-id = second\n", StandardOpenOption.APPEND);
        String peers =
                nodes.ids().stream().map(id -> id + "=" + nodes.endpoint(id)).collect(Collectors.joining(","));
        for (String id : nodes.ids()) {
            verb(
                    "backup",
                    "restore",
                    backup,
                    "--data",
                    nodes.data(id).toString(),
                    "--node",
                    id,
                    "--new-cluster-id",
                    "second",
                    "--peers",
                    peers);
        }
        start();
        assertAllValues();

        assertThat(verb("backup", "inspect", backup)).contains("intact");
        Files.move(
                Path.of(backup, "accounts-1.backup"),
                Path.of(backup, "accounts-2.backup"),
                StandardCopyOption.REPLACE_EXISTING);
        assertThat(refusal(5, "backup", "inspect", backup)).contains("lacks accounts-1");
        Files.copy(Path.of(backup, "accounts-2.backup"), Path.of(backup, "accounts-1.backup"));
        assertThat(refusal(5, "backup", "inspect", backup)).contains("accounts-2.backup has accounts-1");
    }

    private void aShardIsRecovered() throws Exception {
        nodes.killAll();
        for (String id : nodes.others("node-1")) {
            Files.move(nodes.data(id).resolveSibling("accounts-1"), folder.resolve("lost-by-" + id));
        }
        nodes.startAll();
        nodes.await(
                "diagnose names the shard",
                () -> run("diagnose").text().matches("(?s).*no-(quorum|leader) +accounts-1 .*"));
        nodes.kill("node-1");

        verb(
                "recover",
                "--config",
                nodes.conf().resolveSibling("node-1.conf").toString(),
                "--data",
                nodes.data("node-1").resolveSibling("accounts-1").toString(),
                "--i-accept-data-loss");
        nodes.start("node-1");

        awaitHealthy();
        assertAllValues();
    }

    private void theOnlySurvivorIsRecovered() throws Exception {
        String survivor = "node-1";
        SET.groups().forEach(group -> verb("--group", group, "verify"));
        nodes.killAll();
        nodes.others(survivor).forEach(nodes::forget);
        nodes.set(survivor, "raft.peers = null\nraft.peers." + survivor + " = \"" + nodes.endpoint(survivor) + "\"");

        String report = verb(
                "recover",
                "--config",
                nodes.conf().resolveSibling(survivor + ".conf").toString(),
                "--data",
                nodes.data(survivor).getParent().toString(),
                "--i-accept-data-loss");
        nodes.start(survivor);

        assertThat(report).contains("main").contains(SET.groups());
        for (String key : KEYS) {
            String path = "/shards/accounts/" + key + "/api/v1/kv/" + key;
            nodes.await(key + " is served", () -> get(survivor, path).equals("200 of " + key));
        }
    }

    private Connection tunnel() {
        return Connection.open(List.of(urls.get("node-1")), new Target("", ""), Timeouts.client());
    }

    /** Returns the status and the body. */
    private String get(String id, String path) throws IOException, InterruptedException {
        try {
            HttpResponse<String> answer = http.send(
                    HttpRequest.newBuilder(URI.create(urls.get(id) + path))
                            .timeout(Waiting.LIMIT)
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            return answer.statusCode() + " " + answer.body();
        } catch (ConnectException notYet) {
            return "no connection";
        }
    }

    private Shell.Result run(String... line) {
        InProcessClient.Ended ended = InProcessClient.run(
                Shell.HOME, Map.of("RAFT_ENDPOINTS", urls.get("node-1")), new ByteArrayOutputStream(), line);
        return new Shell.Result(ended.code(), ended.out(), ended.err(), 0);
    }

    private String verb(String... line) {
        return expect(0, line).text();
    }

    private String refusal(int code, String... line) {
        return expect(code, line).err();
    }

    private Shell.Result expect(int code, String... line) {
        Shell.Result result = run(line);
        assertThat(result.code()).as("%s: %s", List.of(line), result.err()).isEqualTo(code);
        return result;
    }
}
