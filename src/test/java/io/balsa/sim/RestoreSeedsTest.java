package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.coordination.CoordinationMachines;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockReply;
import io.balsa.model.Configuration;
import io.balsa.model.MachineAddress;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster loses the end of its history by a restore or a forced recovery, and grants locks while faults happen. */
@Tag("long")
final class RestoreSeedsTest {
    private static final int SEEDS = 3;
    private static final int GRANTS = 5;

    private Incident incident;
    private long lastFence;

    @Test
    void fencesRiseAlsoWhenOneBackupIsRestoredTwice() {
        Incident.forSeeds(SEEDS, seed -> {
            Backup backup = underAnotherClusterId(backupOf(grantAndCopyDisk(seed)));

            for (int restores = 1; restores <= 2; restores++) {
                continueWith(
                        seed + restores,
                        3,
                        server ->
                                ForcedConfiguration.restore(backup, server.disk(), server.storageOptions(), members()));
                incident.awaitLastComparison();
            }
        });
    }

    @Test
    void fencesRiseAfterAForcedRecoveryFromAnOldDisk() {
        Incident.forSeeds(SEEDS, seed -> {
            SimDisk survivor = grantAndCopyDisk(seed);

            continueWith(seed, 1, server -> {
                server.inheritDisk(survivor);
                ForcedConfiguration.recover(survivor, server.storageOptions(), members());
            });
        });
    }

    @Test
    void aRecoveredServerLeadsOnlyWhenItsClockIsSet() {
        SimDisk survivor = grantAndCopyDisk(1);
        long now = incident.cluster().environment().wallMillis();
        incident = new Incident(1, 1);
        Cluster cluster = incident.cluster();
        cluster.safety().expectScriptedPeers();
        cluster.server(Cluster.S1).inheritDisk(survivor);
        ForcedConfiguration.recover(survivor, cluster.server(Cluster.S1).storageOptions(), members());

        cluster.environment().setWallMillis(0);
        assertThat(cluster.boot().runFor(Duration.ofSeconds(5)).roleOf(Cluster.S1))
                .isEqualTo("Follower");

        cluster.environment().setWallMillis(now + 5000);
        cluster.awaitLeader();
        grant("next");
    }

    /** Returns the disk that S1 had before the last grants. */
    private SimDisk grantAndCopyDisk(long seed) {
        incident = new Incident(seed, 3);
        lastFence = 0;
        incident.start();
        grant("first");
        incident.awaitLastComparison();
        SimDisk copy =
                incident.cluster().crash(Cluster.S1).server(Cluster.S1).disk().syncedCopy();
        incident.cluster().restart(Cluster.S1);
        grant("lost");
        return copy;
    }

    /** The checks of Raft know nothing of the earlier history, so they cannot tell what a majority holds. */
    private void continueWith(long seed, int servers, Consumer<ClusterServer> prepare) {
        long now = incident.cluster().environment().wallMillis();
        incident = new Incident(seed, servers);
        incident.cluster().environment().setWallMillis(now);
        incident.cluster().safety().expectScriptedPeers();
        incident.voters().forEach(id -> prepare.accept(incident.cluster().server(id)));
        incident.cluster().boot();
        incident.duringFaults(() -> {});
        grant("next");
    }

    /** Takes and releases a lock several times, and keeps it at the end. The locks of an earlier history are free. */
    private void grant(String name) {
        PatientClient client = new PatientClient(name, incident.cluster());
        String lock = name.equals("lost") ? "other" : "lock";
        for (int i = 0; i < GRANTS; i++) {
            call(client, new LockCommand.Release(lock, 1));
            LockReply reply = call(client, new LockCommand.Acquire(lock, 1, 1, 1, false, new byte[0]));
            assertThat(reply.status()).isEqualTo(LockReply.Status.GRANTED);
            assertThat(reply.fence()).isGreaterThan(lastFence).isLessThan(1L << 53);
            lastFence = reply.fence();
        }
    }

    private static LockReply call(PatientClient client, LockCommand command) {
        byte[] reply = client.call(MachineAddress.put(CoordinationMachines.LOCKS, command.encode()))
                .replies()[0];
        try {
            return LockReply.decode(reply);
        } catch (LockFormatException e) {
            throw new AssertionError(e);
        }
    }

    private Configuration members() {
        return SimEnvironment.configuration(incident.voters());
    }

    private static Backup backupOf(SimDisk disk) {
        Backup backup = new Backup(new SimDisk(), "backup", "backup.tmp");
        try (FolderCheck source = FolderCheck.of(disk)) {
            backup.save(source);
        }
        return backup;
    }

    /** A restore needs a new cluster id, and all simulated clusters have the same. So it takes a step in between. */
    private Backup underAnotherClusterId(Backup backup) {
        SimDisk disk = new SimDisk();
        StorageOptions options =
                new StorageOptions("between", SimEnvironment.GROUP, Cluster.S1, true, 4096, 0, () -> 1);
        ForcedConfiguration.restore(backup, disk, options, members());
        return backupOf(disk);
    }
}
