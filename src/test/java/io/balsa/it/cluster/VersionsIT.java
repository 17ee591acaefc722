package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.ContendingClient;
import io.balsa.it.fixture.ContendingClients;
import io.balsa.it.fixture.CounterClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Version;
import io.balsa.model.FormatLevel;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.released.Release;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clusters of two versions. Nodes of a released version are replaced one by one by nodes of this build, and these by
 * the released ones again, while clients go on: no command fails, nothing acknowledged is lost, and what the clients
 * were told fits some order.
 */
@Tag("long")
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

    /** For releases with locks. The first key expires during the upgrade. */
    private static final String COORDINATION = """
            put brief x --ttl 10s
            put lasting x --ttl 1h
            lock door -- true
            """;

    @TempDir
    private Path folder;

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

    static List<Release> releases() {
        return Release.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aClusterIsUpgradedNodeByNodeAndBackUnderLoad(Release release) throws Exception {
        Version released = Version.of(release, folder);
        String verbs = release.formatLevel() < FormatLevel.THIRD ? VERBS : COORDINATION + VERBS;
        List<ContendingClient.Note> notes;
        try (NodeProcesses nodes = new NodeProcesses(folder)) {
            (hasOlderFormats(release) ? released : Version.TODAY).start(nodes, nodes.ids());
            nodes.awaitLeader();
            check(Version.TODAY.ask(nodes, verbs));
            notes = replaceUnderLoad(nodes, release, released);
            nodes.awaitEqualLogs();
            nodes.await("the key has expired", () -> nodes.verb("get", "brief").code() == 1);
            assertThat(nodes.verb("verify").code())
                    .as("the upgraded replicas agree")
                    .isZero();
            check(released.ask(nodes, verbs));
        }
        ContendingClients.judge(notes);
        assertThat(notes).hasSizeGreaterThan(100);
    }

    /** Otherwise nothing is held back, and the cluster begins with this build: the first upgrade would be the last. */
    private static boolean hasOlderFormats(Release release) {
        return release.formatLevel() < FormatLevel.NEWEST;
    }

    private static boolean isNewest(Release release) {
        return releases().stream().allMatch(other -> other.formatLevel() <= release.formatLevel());
    }

    /** Up, back while that is possible, and up for good. To an older release than the newest, one node goes back. */
    private static List<ContendingClient.Note> replaceUnderLoad(NodeProcesses nodes, Release release, Version released)
            throws Exception {
        try (CounterClient counterClient = CounterClient.start(nodes.connect(), "pulse", PULSE);
                ContendingClients contendingClients =
                        new ContendingClients(List.of(nodes.connect(), nodes.connect()), CLIENTS, PAUSE)) {
            List<String> thereAndBack = isNewest(release) ? nodes.ids() : List.of(nodes.awaitLeader());
            if (hasOlderFormats(release)) {
                replace(nodes, thereAndBack, Version.todayHeldBackFor(release), Turn.LEADER_LAST, counterClient);
            }
            replace(nodes, thereAndBack, released, Turn.LEADER_LAST, counterClient);
            replace(nodes, nodes.ids(), Version.TODAY, Turn.LEADER_FIRST, counterClient);
            nodes.await("the newest formats are in use", () -> nodes.ids().stream()
                    .allMatch(id -> level(nodes, id) == FormatLevel.NEWEST));
            List<ContendingClient.Note> notes = contendingClients.end();
            counterClient.endAndVerify();
            assertThat(counterClient.failures()).isEmpty();
            return notes;
        }
    }

    private static void replace(
            NodeProcesses nodes, List<String> ids, Version next, Turn turn, CounterClient counterClient)
            throws Exception {
        List<String> left = new ArrayList<>(ids);
        while (!left.isEmpty()) {
            String id = turn.of(left, nodes.awaitLeader());
            left.remove(id);
            assertThat(nodes.stop(id)).as("%s ends in order", id).isZero();
            next.start(nodes, List.of(id));
            long end =
                    nodes.status(nodes.awaitLeader()).map(Status::commitIndex).orElse(0L);
            nodes.await(id + ", now of version " + next + ", has caught up", () -> nodes.status(id)
                    .filter(status -> status.applied() >= end)
                    .isPresent());
            counterClient.awaitMore(BEATS);
        }
    }

    /** Of the formats that a node knows its cluster to use; 0 when it does not say. */
    private static int level(NodeProcesses nodes, String id) {
        return nodes.status(id)
                .flatMap(Status::formats)
                .map(AdminReply.FormatLevels::cluster)
                .orElse(0);
    }

    private static void check(Shell.Result result) {
        assertThat(result.code()).as(result.err()).isIn(0, 9); // 9: diagnose has found something
        assertThat(result.text()).contains("hello", "greeting", "node-1");
    }
}
