package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.balsa.client.Connection;
import io.balsa.it.fixture.ContendingClient;
import io.balsa.it.fixture.ContendingClients;
import io.balsa.it.fixture.CounterClient;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timing;
import io.balsa.it.fixture.Version;
import io.balsa.it.fixture.Waiting;
import io.balsa.released.Release;
import io.balsa.released.ReleasedClasses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clusters of two versions. Nodes of a released version are replaced one by one by nodes of this build, and these by
 * released ones again, while clients go on: no command fails, nothing acknowledged is lost, and what the clients
 * were told fits some order. All nodes run in this JVM, except the released ones of the slow test.
 */
@Timing
final class VersionsIT {
    private static final int CLIENTS = 4;

    /** The pause of the contending clients. With a shorter one, they take the processor from the starting nodes. */
    private static final Duration PAUSE = Duration.ofMillis(250);

    /** One client writes often enough to meet each transfer of leadership. */
    private static final Duration PULSE = Duration.ofMillis(50);

    private static final int BEATS = 8;

    private static final String VERBS = """
            put greeting hello
            get greeting
            scan
            member list
            log show --last 5
            diagnose
            """;

    /** The first key expires during the upgrade. */
    private static final String COORDINATION = """
            put brief x --ttl 5s
            put lasting x --ttl 1h
            lock door -- true
            """;

    @TempDir
    private Path folder;

    @AutoClose
    private NodeProcesses nodes;

    @AutoClose
    private NodesInTestJvm today;

    @AutoClose
    private ReleasedClasses releasedClasses;

    private final Map<String, AutoCloseable> releasedInJvm = new HashMap<>();
    private CounterClient counterClient;
    private ThrowingConsumer<String> beforeStop = id -> {};

    /** Starts a node with the data that it has. */
    private interface Start {
        void of(String id) throws Exception;
    }

    /** Which node is next. */
    private enum Turn {
        LEADER_FIRST,
        LEADER_LAST;

        String of(List<String> left, String leader) {
            return left.stream()
                    .filter(id -> id.equals(leader) == (this == LEADER_FIRST))
                    .findFirst()
                    .orElse(left.get(0));
        }
    }

    @AfterEach
    void stopReleasedNodes() {
        assertAll(releasedInJvm.values().stream().map(node -> node::close));
    }

    @Test
    void theLastReleaseIsUpgradedWithShardsAndEventsAndItsLeaderGoesBackUnderLoad() throws Exception {
        Release release = Release.last();
        releasedClasses = new ReleasedClasses(release, Version.libraries());
        Start inThisJvm = id -> releasedInJvm.put(id, releasedClasses.startNode(NodesInTestJvm.config(folder, id, "")));
        Version released = startCluster(release, inThisJvm, ShardWorkload.SETTINGS);

        try (ShardWorkload shards = new ShardWorkload(connect())) {
            beforeStop = shards::beforeStopOf;
            upgrade(release, released, 1, inThisJvm);
            shards.endAndVerify();
        }
    }

    /** In every run of CI, the test above lets one node go back. */
    @Test
    @Tag("slow-3")
    void processesOfTheLastReleaseAreUpgradedAndAllGoBackUnderLoad() throws Exception {
        Release release = Release.last();
        Start asProcess = id -> nodes.start(id);
        upgrade(release, startCluster(release, asProcess), 3, asProcess);
    }

    /** Starts three nodes of a release, and returns its distribution. */
    private Version startCluster(Release release, Start asReleased, String... settings) throws Exception {
        Version released = Version.of(release, folder);
        nodes = new NodeProcesses(folder, settings);
        today = new NodesInTestJvm(nodes);
        nodes.runFrom(released.home(), Map.of());
        for (String id : nodes.ids()) {
            asReleased.of(id);
        }
        today.awaitLeaderAmong(nodes.ids());
        nodes.await(
                "the formats of the release are in use",
                () -> nodes.ids().stream().allMatch(id -> level(id) == release.formatLevel()));
        return released;
    }

    private void upgrade(Release release, Version released, int goingBack, Start asReleased) throws Exception {
        String verbs = COORDINATION + VERBS;
        check(Version.TODAY, verbs);
        List<ContendingClient.Note> notes = replaceUnderLoad(release, goingBack, asReleased);
        nodes.awaitEqualLogs();
        nodes.await("the key has expired", () -> nodes.verb("get", "brief").code() == 1);
        assertThat(nodes.verb("verify").code())
                .as("the upgraded replicas agree")
                .isZero();
        check(released, verbs);
        ContendingClients.judge(notes);
    }

    /** Up with the formats of the release, back, and up for good. */
    private List<ContendingClient.Note> replaceUnderLoad(Release release, int goingBack, Start asReleased)
            throws Exception {
        try (CounterClient pulse = CounterClient.start(connect(), "pulse", PULSE);
                ContendingClients clients = new ContendingClients(List.of(connect(), connect()), CLIENTS, PAUSE)) {
            counterClient = pulse;
            String heldBack = "raft.format-level = " + release.formatLevel();
            replace(3, Turn.LEADER_LAST, id -> today.startWith(id, heldBack));
            replace(goingBack, Turn.LEADER_FIRST, asReleased);
            replace(3, Turn.LEADER_FIRST, id -> today.start(id));
            nodes.awaitNewestFormats();
            clients.awaitMoreThan(100, "operations", action -> true);
            List<ContendingClient.Note> notes = clients.end();
            pulse.endAndVerify();
            assertThat(pulse.failures()).as(nodes.output()).isEmpty();
            return notes;
        }
    }

    /** Opens a client with the default timeout, and waits until the cold nodes serve it. */
    private Connection connect() {
        Connection connection = nodes.connect();
        Waiting.served(() -> new KeyValueClient(connection).startPut("warm", "up"));
        return connection;
    }

    private void replace(int count, Turn turn, Start start) throws Exception {
        List<String> left = new ArrayList<>(nodes.ids());
        for (int done = 0; done < count; done++) {
            String id = turn.of(left, today.awaitLeaderAmong(nodes.ids()));
            left.remove(id);
            beforeStop.accept(id);
            stop(id);
            String leader = today.awaitLeaderAmong(nodes.others(id));
            start.of(id);
            nodes.awaitCaughtUp(id, leader);
            counterClient.awaitMore(BEATS);
        }
    }

    private void stop(String id) throws Exception {
        if (today.running().contains(id)) {
            today.stop(id);
        } else if (releasedInJvm.containsKey(id)) {
            assertThat(nodes.awaitStatus(id).node()).as("it still runs").isEqualTo(id);
            ReleasedClasses.stop(releasedInJvm.remove(id));
        } else {
            assertThat(nodes.stop(id)).as("%s ends in order", id).isZero();
        }
    }

    /** Of the formats that a node knows its cluster to use; 0 when it does not answer. */
    private int level(String id) {
        return nodes.status(id)
                .map(status -> status.formats().orElseThrow().cluster())
                .orElse(0);
    }

    /** Only the first verb, which opens the connection of a cold client, may find the cluster unavailable. */
    private void check(Version client, String verbs) throws Exception {
        List<Shell.Result> results = new ArrayList<>();
        nodes.await("the first verb is served", () -> {
            Shell.Result ended = client.ask(nodes, verbs);
            results.add(ended);
            return ended.code() != 3 || !ended.err().strip().endsWith("at line 1");
        });
        Shell.Result result = results.get(results.size() - 1);
        assertThat(result.code()).as(result.err()).isIn(0, 9); // 9: diagnose has found something
        assertThat(result.text()).contains("hello", "greeting", "node-1");
    }
}
