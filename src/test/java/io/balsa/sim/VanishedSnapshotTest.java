package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import io.balsa.machine.NamedMachines;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.SnapshotScenarios;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.StoreFiles;
import io.balsa.sim.server.Tuning;
import io.balsa.sim.store.RangeMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A follower needs a snapshot that is no longer on the leader's disk, because a newer one has replaced it. */
@Tag("long")
final class VanishedSnapshotTest {
    private static final int EVERY = 20;

    /**
     * Until the leader knows of the newer snapshot, it looks for the old one at each heartbeat, and not more often.
     */
    @Test
    void theLeaderDoesNotAskForItWithoutAPause() {
        Cluster cluster = SnapshotScenarios.cluster(EVERY, S1, S2, S3);
        cluster.elect(S1).settle().crash(S3);
        write(cluster, 5 * EVERY);
        SimDisk disk = cluster.server(S1).disk();
        disk.names().stream().filter(name -> name.endsWith(".snapshot")).forEach(disk::remove);
        long before = cluster.environment().runtime().events();

        cluster.restart(S3).runFor(Duration.ofSeconds(1));

        assertThat(cluster.environment().runtime().events() - before).isLessThan(5000);
        cluster.expect(S1).leads();
        write(cluster, 2 * EVERY);
        cluster.settle();
    }

    /** The chunks before the missing file are answered, and each answer must not begin the transfer again. */
    @Test
    void aMissingFileOfTheStoreCausesNoFloodOfChunks() {
        Cluster cluster = clusterOnDisk();
        cluster.elect(S1).settle().runFor(Duration.ofSeconds(1)).crash(S3);
        cluster.runFor(Duration.ofSeconds(2)); // the leader sends no snapshot to a member that it does not hear
        write(cluster, 10 * EVERY);
        cluster.runFor(Duration.ofMillis(100));
        ClusterServer leader = cluster.server(S1);
        leader.damage().expectDamagedStore();
        leader.disk().names().stream()
                .filter(name -> name.startsWith(StoreFiles.POOL))
                .forEach(leader.disk()::remove);
        leader.diskFaults().hang(Duration.ofMillis(250).toNanos()); // so the next snapshot takes a while
        List<Long> offsets = new ArrayList<>();
        cluster.onEach(InstallSnapshot.Request.class, chunk -> offsets.add(chunk.offset()));

        cluster.restart(S3).runFor(Duration.ofMillis(200));

        // One beginning at the first contact, one at each of four heartbeats, and one for the new snapshot.
        assertThat(offsets).filteredOn(offset -> offset == 0).hasSizeBetween(1, 6);
        write(cluster, 2 * EVERY);
        cluster.settle();
    }

    /** The list of the files takes several chunks. */
    private static Cluster clusterOnDisk() {
        Settings.Snapshots limits = new Settings.Snapshots(
                1 << 20, 1, 1 << 20, EVERY, 0, 1, 2, 16, 4, Duration.ofSeconds(1), Long.MAX_VALUE);
        ClusterEnvironment environment = ClusterEnvironment.of(1, Tuning.LOOSE.withSnapshots(limits));
        environment.addMachines((process, main) -> NamedMachines.of(main).with(RangeMachine.NAME, new RangeMachine()));
        return Cluster.in(environment, List.of(S1, S2, S3), List.of()).boot();
    }

    private static void write(Cluster cluster, int count) {
        for (int i = 0; i < count; i++) {
            cluster.awaitAnswer(cluster.submitTo(S1, "w" + cluster.lastIndex(S1)));
        }
    }
}
