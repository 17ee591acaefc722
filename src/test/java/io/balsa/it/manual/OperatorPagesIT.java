package io.balsa.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.balsa.Raft;
import io.balsa.cli.InProcessClient;
import io.balsa.coordination.Coordination;
import io.balsa.example.WorkQueue;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.site.SitePages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages for operators show what their commands print for the three nodes in {@code conf}. */
@Tag("slow-2")
final class OperatorPagesIT {
    /** An answer of etcd 3.4, in place of the page's call of etcdctl. */
    private static final String ETCD = """
            {"header":{"cluster_id":18313758221820662318,"member_id":11474789679860133653,"revision":5,"raft_term":2},\
            "kvs":[{"key":"L2FwcC9iaW4=","create_revision":4,"mod_revision":4,"version":1,"value":"/wAKMg=="},\
            {"key":"L2FwcC9lbXB0eQ==","create_revision":3,"mod_revision":3,"version":1},\
            {"key":"L2FwcC9ub2Rl","create_revision":5,"mod_revision":5,"version":1,"value":"dXA=",\
            "lease":3392796885021878793}],"count":3}
            """;

    private static final Pattern LAST_ENTRY = Pattern.compile("(?<=bytes, the last |snapshot, up to )\\(\\d+@\\d+\\)");
    private static final Pattern HISTORY = Pattern.compile("\\p{XDigit}{16}(?= \\(founded\\)[;\\n])");

    @TempDir
    private Path folder;

    private ExampleFolder example;
    private Supplier<StateMachine> machines = KeyValueMachine::new;
    private final NavigableMap<Integer, Raft> nodes = new TreeMap<>();

    @BeforeEach
    void unpack() throws Exception {
        example = new ExampleFolder(folder);
    }

    /** Stops node 1 last, so that it finds no successor to vote for. */
    @AfterEach
    void stop() {
        nodes.descendingMap().values().forEach(Raft::close);
        nodes.clear();
    }

    @Test
    void members() throws Exception {
        startThree("", "");
        PageCommands page = example.page("members.md");
        page.names().put("127.0.0.1:7054", "127.0.0.1:" + Ports.free());
        page.show("member list");

        nodes.remove(2).close();
        Files.move(folder.resolve("data/node-2"), folder.resolve("lost"));
        start(2, "raft.join = on");
        assertThat(page.run(page.block("member replace"))).contains("node-id = \"node-2\"", "join = on");
        page.run("bin/client.sh member promote node-2");
        assertThat(page.run("bin/client.sh leader transfer node-3")).contains("node-3");

        page.show("member add");
        start(4, "");
        assertThat(page.run(page.block("member promote"))).containsPattern("node-4 .* yes");
        assertThat(page.run(page.block("member remove"))).contains("node-2").doesNotContain("node-1");
    }

    /** Only node 1 stands for election, so its folder has the vote that the page shows. */
    @Test
    void importBackupAndRecovery() throws Exception {
        startThree("raft.http.embedded = on", "raft.priority = 0");
        example.page("monitoring.md").showWhen("8051/ready", answer -> answer.contains("\"reasons\":[]"));
        exportAndImport(example.page("backup.md"));

        PageCommands page = example.page("backup.md");
        page.names().files(folder, "shop.backup", "download.tmp", "restored", "survivor.conf", "data/node-1/main");
        page.show("save shop.backup\n");
        assertThat(page.run(page.block("backup inspect"))).containsPattern("verdict +intact");
        stop();
        page.show("backup restore");
        Files.delete(folder.resolve("shop.backup"));
        page.names().files(folder, "data/node-3/main");
        assertThat(page.run(page.block("--data data/node-3/main"))).containsPattern("(?s)of +node-3 .*verdict +intact");
        page.show("log verify");
        page.save("survivor.conf");
        String planned = page.show("--dry-run");
        String done = page.run(page.block("--i-accept-data-loss"));
        assertThat(done).startsWith(planned).contains("the new members are entry");
        assertOneFolderIsShown(LAST_ENTRY);
        assertOneFolderIsShown(HISTORY);
    }

    /**
     * A reader compares the outputs of {@code log verify} and of the dry run. Each is rewritten only when its words
     * change, so they could come from different runs, and {@code recover} would seem to lose entries.
     */
    private static void assertOneFolderIsShown(Pattern fact) throws IOException {
        List<String> shown = fact.matcher(SitePages.read("backup.md"))
                .results()
                .map(MatchResult::group)
                .toList();
        assertThat(shown).hasSize(2);
        assertThat(shown)
                .as("backup.md mixes runs: empty the outputs of its commands, and run with -Dbalsa.pages=write")
                .containsOnly(shown.get(0));
    }

    @Test
    void ownMachineAndWhatHasGrown() throws Exception {
        machines = () -> NamedMachines.of(new KeyValueMachine()).with("queue", new WorkQueue());
        List.of(1, 2, 3).forEach(number -> start(number, ""));
        Waiting.await(
                "a calm cluster",
                () -> Reports.isCalm(
                        new String(InProcessClient.run(folder, "status").out(), StandardCharsets.UTF_8)));
        example.page("deploy.md").show("send Add");

        try (Coordination shared = Coordination.of(nodes.get(1).connection())) {
            shared.map("tmp").put("upload-1", "done");
            shared.lock("report").acquire(Waiting.LIMIT);
            PageCommands page = example.page("monitoring.md");
            page.check(
                    "scan --limit 20",
                    page.run(page.block("scan --limit 20")).replaceAll("\\S+ pid ", "app1.example pid "));
        }
    }

    private void exportAndImport(PageCommands page) throws Exception {
        page.run(page.block("put app/name"));
        page.show("export app/");
        page.names().put("etcd.json", Files.writeString(folder.resolve("etcd.json"), ETCD));
        page.check("etcdctl", page.run(page.block("etcdctl").replaceFirst("etcdctl .*\n", "")));
    }

    private void startThree(String ofFirst, String ofOthers) throws Exception {
        for (int number = 1; number <= 3; number++) {
            start(number, number == 1 ? ofFirst : ofOthers);
        }
        example.page("monitoring.md").showWhen("client.sh status", Reports::isCalm);
    }

    private void start(int number, String settings) {
        String common = "raft { data-dir = \"../data\", warmup = off }\n";
        Config config = NodesInTestJvm.config(folder.resolve("conf"), "node-" + number, common + settings);
        nodes.put(number, Raft.start(config, machines.get()));
    }
}
