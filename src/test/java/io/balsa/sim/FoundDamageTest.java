package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import io.balsa.model.NodeId;
import io.balsa.protocol.Local;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.server.Tuning;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server of an idle group with its state on the heap replaces a damaged file before a restart needs it. */
final class FoundDamageTest {
    private static final Duration CHECK = Duration.ofSeconds(5);

    private Cluster cluster;
    private NodeId leader;
    private NodeId follower;
    private boolean vouches = true;

    @BeforeEach
    void aSnapshotOfAllEntries() {
        Settings.Snapshots limits = new Settings.Snapshots(
                1 << 20, 1, 1 << 20, 20, 0, 1, 1, 1024, 4, Duration.ofSeconds(1), Long.MAX_VALUE);
        ClusterEnvironment environment = ClusterEnvironment.of(1, Tuning.LOOSE.withSnapshots(limits));
        environment.stores(_ -> new Settings.Store(false, 1 << 20, 1 << 11, 0, 2, CHECK, Duration.ofMinutes(1)), 1024);
        environment.replicas(_ ->
                new Settings.Replica(0, Duration.ZERO, false, new Settings.Purging(Duration.ZERO, false, vouches)));
        cluster = Cluster.in(environment, List.of(S1, S2, S3), List.of()).boot();
        leader = cluster.awaitLeader();
        follower = leader.equals(S1) ? S2 : S1;
        for (int word = 0; word < 100 && !hasSnapshotOfAll(leader); word++) {
            cluster.submit("w" + word).settle().runFor(Duration.ofMillis(100));
        }
        assertThat(List.of(leader, follower)).allMatch(this::hasSnapshotOfAll);
    }

    private boolean hasSnapshotOfAll(NodeId id) {
        return newest(id, ".snapshot").startsWith(String.format(Locale.ROOT, "snapshot/%020d", cluster.lastIndex(id)));
    }

    private String newest(NodeId id, String suffix) {
        return cluster.server(id).disk().names().stream()
                .filter(name -> name.endsWith(suffix))
                .max(Comparator.naturalOrder())
                .orElse("");
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void theDailyCheckHasADamagedSnapshotReplaced(boolean leads, boolean inHeader) throws IOException {
        NodeId id = leads ? leader : follower;
        SimDisk disk = cluster.server(id).disk();
        String damaged = newest(id, ".snapshot");
        cluster.server(id).damage().expectDamagedStore();
        disk.flip(damaged, inHeader ? 30 : disk.content(damaged).limit() - 30, 1);

        cluster.runFor(CHECK.multipliedBy(2));

        assertThat(newest(id, ".snapshot")).isGreaterThan(damaged);
        cluster.crash(id).restart(id).awaitLeader();
        cluster.submit("after").settle();
    }

    @Test
    void aSnapshotThatNothingChecksReplacesNoDamagedSegment() {
        vouches = false;
        aSnapshotOfAllEntries();
        cluster.submit("uncovered").settle();
        String snapshot = newest(leader, ".snapshot");

        cluster.server(leader).receive(new Local.SnapshotDamaged("a flipped bit", true));
        cluster.runFor(Duration.ofSeconds(2));

        assertThat(newest(leader, ".snapshot")).isEqualTo(snapshot);
    }

    @Test
    void aDamagedSegmentThatABackupHasMetIsDropped() {
        cluster.submit("uncovered").settle();
        String damaged = newest(leader, ".log");

        cluster.server(leader).damage().expectDamagedStore();
        cluster.server(leader).receive(new Local.SnapshotDamaged("a flipped bit", true));
        cluster.runFor(Duration.ofSeconds(2));

        assertThat(cluster.server(leader).disk().names()).doesNotContain(damaged);
        cluster.crash(leader).restart(leader).awaitLeader();
        cluster.submit("after").settle();
    }
}
