package io.balsa.sim.cluster;

import io.balsa.config.Settings;
import io.balsa.model.Bytes;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Snapshot;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.SimMachine;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.Tuning;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.StorageFullException;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Clusters that take snapshots early and often, and the messages with which a leader sends snapshots. */
public final class SnapshotScenarios {
    private static final int SEGMENT = 4096;

    private SnapshotScenarios() {}

    /**
     * A cluster whose servers take a snapshot after this many entries, send it in small chunks, and keep only one of
     * the entries that it includes.
     */
    public static Cluster cluster(int everyEntries, NodeId... ids) {
        return Cluster.in(ClusterEnvironment.of(1, tuning(everyEntries)), Arrays.asList(ids), List.of())
                .boot();
    }

    private static Tuning tuning(int everyEntries) {
        Settings.Snapshots often = new Settings.Snapshots(
                Long.MAX_VALUE, 1, Long.MAX_VALUE, everyEntries, 0, 1, 2, 64, 2, Duration.ofSeconds(1), Long.MAX_VALUE);
        return new Tuning(SEGMENT, SEGMENT, SEGMENT, 4, 256 * 1024, 100, 16, often);
    }

    /** The last index that a server's newest snapshot includes. */
    public static long snapshotIndex(Cluster cluster, NodeId id) {
        return cluster.server(id).inspection().orElseThrow().snapshot().index();
    }

    /** The first index that a server's log holds. */
    public static long firstIndex(Cluster cluster, NodeId id) {
        return cluster.server(id).inspection().orElseThrow().base().index() + 1;
    }

    /**
     * The bytes of a snapshot file that includes everything up to {@code last}, with these words as its state and
     * without sessions.
     */
    public static byte[] file(EntryId last, Configuration members, String... words) {
        SimDisk disk = new SimDisk();
        LogEntry configuration = new LogEntry(new EntryId(1, 1), 0, new Payload.Reconfigure(members));
        SnapshotStore store = new SnapshotStore(disk, SimEnvironment.CLUSTER, SimEnvironment.GROUP);
        try {
            store.write(
                    new Snapshot(last, 0, configuration),
                    SnapshotScenarios::noSessions,
                    out -> SimMachine.write(List.of(words), out));
        } catch (StorageFullException e) {
            throw new AssertionError("a new disk has room", e);
        }
        store.publish(last, 1);
        return disk.bytes(disk.names().get(0));
    }

    /** The part of a snapshot that holds the sessions: log time, the limit for replies, and no session. */
    private static void noSessions(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeLong(0);
        data.writeLong(Payload.OpenSession.UNLIMITED);
        data.writeInt(0);
    }

    /** The configuration of a cluster with these members. */
    public static Configuration members(NodeId... ids) {
        Set<NodeId> all = new TreeSet<>(Arrays.asList(ids));
        return SimEnvironment.configuration(all);
    }

    /** A request with one chunk of such a file, as a leader sends it to S1. */
    public static InstallSnapshot.Request chunk(InstallSnapshot.Request as, byte[] file, int from, int to) {
        byte[] data = Arrays.copyOfRange(file, from, to);
        return new InstallSnapshot.Request(
                as.sender(), as.term(), as.snapshot(), from, data, Bytes.crc32c(data), to == file.length);
    }

    /** A request of this leader for this snapshot, with an empty chunk. */
    public static InstallSnapshot.Request from(NodeId leader, long term, EntryId snapshot) {
        return new InstallSnapshot.Request(SingleServer.from(leader), term, snapshot, 0, new byte[0], 0, false);
    }
}
