package io.balsa.sim.mistakes;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The folder of each server, and all that an operator can do to folders. The checks learn of it here. */
final class Folders {
    private final Cluster cluster;
    private final EntryTree tree;
    private final Map<NodeId, Folder> folders = new TreeMap<>();

    /** A copy of one server's folder. */
    record Image(NodeId server, SimDisk disk, Folder folder) {}

    Folders(Cluster cluster, EntryTree tree) {
        this.cluster = cluster;
        this.tree = tree;
        cluster.ids().forEach(id -> folders.put(id, new Folder(tree.empty(), -1)));
    }

    Folder of(NodeId server) {
        return folders.get(server);
    }

    /** Kills a server or cuts its power, if it runs. */
    void stop(NodeId id, boolean power) {
        ClusterServer server = cluster.server(id);
        if (server.isUp()) {
            of(id).onCrash(now());
        }
        if (power) {
            server.crashPower(cluster.environment().random());
        } else {
            server.crashProcess();
        }
    }

    Image copy(NodeId id) {
        return new Image(id, cluster.server(id).disk().syncedCopy(), of(id).copy(now()));
    }

    void empty(NodeId id) {
        note(id + " loses " + of(id));
        cluster.server(id).emptyDisk();
        folders.put(id, new Folder(tree.empty(), now()));
    }

    void setBack(Image image) {
        NodeId id = image.server();
        note(id + " is set back to " + image.folder());
        stop(id, false);
        of(id).history().noteForgetting();
        image.folder().history().noteForgetting();
        cluster.server(id).rollBackDisk(image.disk().syncedCopy());
        Folder copy = image.folder().copy(Long.MAX_VALUE);
        folders.put(id, copy.durable().isEmpty() ? copy.asEmptiedAt(now()) : copy);
    }

    /** Runs {@code recover} on a server's folder, with the server as the only member. */
    void recover(NodeId id) {
        stop(id, false);
        ClusterServer server = cluster.server(id);
        Folder before = of(id);
        ForcedConfiguration.recover(server.disk(), options(id, SimEnvironment.CLUSTER), forced(List.of(id)));
        List<Beginning> givenUp = before.durable().isEmpty() ? List.of() : List.of(before.history());
        begin(id, new Beginning("the recovery of " + id + at(), true, now(), givenUp), before.log());
    }

    /** A restore needs a new cluster id, and all simulated clusters have the same. So it takes a step in between. */
    void restore(NodeId id, Image source, List<NodeId> members) {
        SimDisk between = new SimDisk();
        ForcedConfiguration.restore(backupOf(source.disk()), between, options(id, "between"), forced(members));
        ClusterServer server = cluster.server(id);
        server.emptyDisk();
        ForcedConfiguration.restore(
                backupOf(between), server.disk(), options(id, SimEnvironment.CLUSTER), forced(members));
        Beginning history = new Beginning("the restore on " + id + at(), true, now(), List.of());
        begin(id, history, source.folder().log());
    }

    /** The same forced entry after the same log begins the same history. A server that is in it again has forgotten. */
    private void begin(NodeId id, Beginning ifNew, TreeEntry source) {
        ClusterServer server = cluster.server(id);
        TreeEntry log = tree.read(server.disk(), server.storageOptions(), source, Optional.of(ifNew));
        Beginning history = log.writtenIn();
        history.commit(log);
        if (!history.addHolder(id)) {
            history.noteForgetting();
        }
        Folder folder = new Folder(log, -1);
        folder.hold(log, history);
        folders.put(id, folder);
        note(id + " gets " + folder);
    }

    private static Backup backupOf(SimDisk disk) {
        Backup backup = new Backup(new SimDisk(), "backup", "backup.tmp");
        try (FolderCheck source = FolderCheck.of(disk.syncedCopy())) {
            backup.save(source);
        }
        return backup;
    }

    private static Configuration forced(List<NodeId> members) {
        return SimEnvironment.configuration(members);
    }

    private StorageOptions options(NodeId id, String clusterId) {
        StorageOptions usual = cluster.server(id).storageOptions();
        long storageId = cluster.environment().random().nextLong(1, Long.MAX_VALUE);
        return new StorageOptions(
                clusterId, usual.group(), id, true, usual.segmentBytes(), usual.reuseBytes(), () -> storageId);
    }

    private void note(String what) {
        cluster.environment().trace().note(() -> what);
    }

    private String at() {
        return " at " + cluster.now().toMillis() + " ms";
    }

    private long now() {
        return cluster.environment().runtime().nanos();
    }
}
