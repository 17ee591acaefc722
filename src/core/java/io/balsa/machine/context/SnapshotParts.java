package io.balsa.machine.context;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.machine.snapshot.SnapshotWriter;
import io.balsa.model.Snapshot;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.SnapshotStore;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The dependencies of an applier for snapshots.
 *
 * @param store the snapshots on disk
 * @param newest the snapshot whose state the machine begins with, if there is one
 * @param writer writes the frozen state of a {@link Freezable} machine
 */
@InternalApi
public record SnapshotParts(
        SnapshotStore store,
        Optional<Snapshot> newest,
        ActorRef<SnapshotWriter.Command> writer,
        Settings.Snapshots limits,
        ReplicaFiles replicaFiles) {}
