package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Browser;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.TlsClient;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.tls.CertificateAuthority;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The dashboard in a browser while its nodes freeze and die. */
@Tag("slow-2")
final class DashboardFailoverIT {
    private static final String TOKEN = "admin-token-0123456789";

    /** Records the most leaders that the ring has shown at once. */
    private static final String COUNT_LEADERS = """
            window.leaders = 0;
            new MutationObserver(() => leaders = Math.max(leaders, document.querySelectorAll('.node.Leader').length))
                .observe(document.body, {subtree: true, childList: true});
            """;

    private final Map<String, String> addresses = new TreeMap<>();

    @TempDir
    private Path folder;

    @AutoClose
    private Browser browser;

    @BeforeEach
    void openBrowser() {
        browser = Browser.open();
    }

    @Test
    void theListsOfFiveNodesWithShardsAndHttpsOutliveTheirNode() throws Exception {
        try (Nodes nodes = new Nodes(folder.resolve("data"), 5, withShardsAndHttps())) {
            startWithCertificates(nodes);
            HttpClient client = HttpClient.newBuilder()
                    .sslContext(TlsClient.anonymous(folder.resolve("trust")))
                    .build();
            Waiting.await("a key is written", () -> isPut(client, "/sets/accounts/api/v1/kv/colour"));
            browser.go("https://" + addresses.get("node-1") + "/");
            browser.await("sentence", "you need the role read");
            browser.element("token").sendKeys(TOKEN, Keys.ENTER);
            browser.await("sentence", "All 5 nodes keep up.");
            browser.await("source", addresses.values().toArray(String[]::new));
            browser.picture("five-nodes");

            nodes.crash(1);

            assertListsAreRead();
            assertShardWithoutLeaderIsRed(nodes);
            assertThat(browser.complaints()).isEmpty();
        }
    }

    @Test
    void aLeaderThatFreezesAndIsKilledNeverLeadsBesideTheNext() throws Exception {
        try (NodeProcesses nodes =
                new NodeProcesses(folder, "trace.file = \"%n.jsonl\"", "election-timeout { min = 2 s, max = 3 s }")) {
            for (String id : nodes.ids()) {
                addresses.put(id, nodes.serveHttp(id).replace("http://", ""));
            }
            for (String id : nodes.ids()) {
                nodes.set(
                        id,
                        addresses.entrySet().stream()
                                .map(peer -> "raft.http.peers." + peer.getKey() + " = \"" + peer.getValue() + "\"")
                                .collect(Collectors.joining("\n")));
            }
            nodes.startAll();
            String first = nodes.awaitLeader();
            nodes.await("it serves HTTP", () -> nodes.said(first).toString().contains("serves HTTP"));
            browser.go("http://" + addresses.get(first) + "/");
            browser.await("sentence", "All 3 nodes keep up.");

            assertFindingsFollowAFreeze(nodes, first);
            nodes.kill(first);
            assertSourceIsAlive(nodes);
            assertTracesShowOneLeader(first);
            assertThat(browser.complaints()).isEmpty();
        }
    }

    private Map<String, Object> withShardsAndHttps() throws IOException {
        return Map.of(
                "raft.shards.accounts.count",
                3,
                "raft.shards.accounts.state-machine",
                KeyValueMachine.class.getName(),
                "raft.http.tls",
                "on",
                "raft.http.protect-reads",
                "on",
                "raft.http.token-file",
                Files.writeString(folder.resolve("tokens"), "admin al " + TOKEN).toString(),
                "raft.tls.password-file",
                CertificateAuthority.password(folder.resolve("password")).toString());
    }

    private void startWithCertificates(Nodes nodes) {
        CertificateAuthority authority = new CertificateAuthority("ours");
        nodes.set(
                "raft.tls.trust-store", authority.trust(folder.resolve("trust")).toString());
        IntStream.rangeClosed(1, 5)
                .forEach(number -> addresses.put("node-" + number, "127.0.0.1:" + nodes.port(number)));
        addresses.forEach((id, address) -> nodes.set("raft.http.peers." + id, address));
        for (int number = 1; number <= 5; number++) {
            Path keys = authority.issue(folder.resolve("keys-" + number), "urn:balsa:node:node-" + number);
            nodes.start(number, Map.of("raft.tls.key-store", keys.toString()));
        }
    }

    /** The request for a diagnosis would wait 20 s for the frozen node. */
    private void assertFindingsFollowAFreeze(NodeProcesses nodes, String leader) throws Exception {
        browser.run(COUNT_LEADERS);
        nodes.freeze(leader);
        browser.await("sentence", leader + " does not answer.");
        browser.await("raised", "no-answer on " + leader);
        browser.await("sentence", " leads in term ", leader + " does not answer.");
        browser.picture("frozen");
        assertThat(browser.run("return leaders")).isEqualTo(1L);
    }

    private void assertListsAreRead() throws Exception {
        for (String[] view : new String[][] {
            {"keys", "rows", "colour"},
            {"keys?in=groups/accounts-1&prefix=none", "found", "There are no keys with this prefix in accounts-1."},
            {"locks", "found", "There are no locks."},
            {"readers", "found", "There are no readers"},
            {"sessions", "rows", "accounts-"}
        }) {
            browser.run("location.hash = arguments[0]", "#/" + view[0]);
            browser.await(view[1], view[2]);
        }
    }

    /** Kills a second replica of a shard. The main group keeps its majority. */
    private void assertShardWithoutLeaderIsRed(Nodes nodes) throws Exception {
        browser.click("to-shards");
        AtomicReference<String> leader = new AtomicReference<>();
        Waiting.await("a shard that lacks node-1 has a leader", () -> {
            leader.set(leaderOfWeakShard());
            return !leader.get().isEmpty();
        });
        nodes.crash(Integer.parseInt(leader.get().replace("node-", "")));
        browser.await("sentence", " leads in term ", " no leader.");
        browser.awaitMood("bad");
        browser.picture("leaderless-map");
    }

    private String leaderOfWeakShard() {
        return browser.run("return [...document.querySelectorAll('#rows tr')]"
                        + ".map(row => [...row.cells].map(cell => cell.textContent))"
                        + ".find(([, leader, , missing]) => missing === 'node-1' && /[2-5]/.test(leader))?.[1] ?? ''")
                .toString();
    }

    private void assertSourceIsAlive(NodeProcesses nodes) throws Exception {
        nodes.kill(nodes.running().get(0));
        String alive = addresses.get(nodes.running().get(0));
        browser.await("raised", "no-quorum on cluster");
        browser.await("source", "Live from " + alive + "; events from " + alive);
        browser.picture("one-of-three");
        Set<String> moments = new HashSet<>();
        Waiting.await("the page has had several answers", () -> {
            assertThat(browser.text("source")).containsPattern("^\\D+" + alive);
            moments.add(browser.text("moment"));
            return moments.size() > 5;
        });
    }

    private void assertTracesShowOneLeader(String killed) throws Exception {
        browser.element("file")
                .sendKeys(addresses.keySet().stream()
                        .map(id -> folder.resolve(id + ".jsonl").toString())
                        .collect(Collectors.joining("\n")));
        browser.await("source", " events of node-");
        browser.run("const marks = [...document.querySelectorAll('#marks button')];"
                + "marks.findLast(mark => mark.textContent.includes(' leads in term ')).click()");
        browser.await("sentence", " leads in term ", "The trace of ", killed);
        assertThat(browser.run("return document.querySelectorAll('.node.Leader, .node.Deposed').length"))
                .isEqualTo(1L);
        browser.picture("trace-killed");
    }

    private boolean isPut(HttpClient client, String path) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + addresses.get("node-1") + path))
                .header("Authorization", "Bearer " + TOKEN)
                .timeout(Waiting.LIMIT)
                .PUT(BodyPublishers.ofString("red"))
                .build();
        try {
            return client.send(request, BodyHandlers.discarding()).statusCode() / 100 == 2;
        } catch (IOException notListening) {
            return false;
        }
    }
}
