package io.balsa.machine.snapshot;

import io.balsa.config.Settings;
import io.balsa.model.EntryId;
import io.balsa.model.Snapshot;
import io.balsa.protocol.Local;
import io.balsa.storage.SnapshotPart;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.StorageFullException;
import java.io.OutputStream;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The actor that writes a frozen state to disk while commands are applied, and publishes it as a snapshot on request.
 *
 * <p>Spawn it on the dispatcher for blocking work. The actor fails when the disk fails. A full disk is not a failure.
 */
public final class SnapshotWriter {
    private final SnapshotStore store;
    private final ActorRef<? super Local> raft;
    private final Settings.Snapshots limits;
    private final BooleanSupplier isStopping;

    /** Messages for the writer. It handles one snapshot at a time. */
    public sealed interface Command {}

    /**
     * Writes a state as a draft. Answered to the raft actor by {@link Local.SnapshotWritten} or {@link
     * Local.SnapshotFailed}.
     */
    public record Write(Snapshot snapshot, SnapshotPart sessions, SnapshotPart machine) implements Command {}

    /** Makes the draft a valid snapshot. Answered by {@link Local.SnapshotSaved}. */
    public record Publish(Snapshot snapshot) implements Command {}

    /** Deletes the draft, because a newer snapshot was installed. Answered by {@link Local.SnapshotFailed}. */
    public record Discard(EntryId last) implements Command {}

    /**
     * Hashes a frozen state, at the same rate as a snapshot is written.
     *
     * @param task receives a function that limits the rate of a stream
     */
    public record Digest(Consumer<UnaryOperator<OutputStream>> task) implements Command {}

    private SnapshotWriter(
            SnapshotStore store, ActorRef<? super Local> raft, Settings.Snapshots limits, BooleanSupplier isStopping) {
        this.store = store;
        this.raft = raft;
        this.limits = limits;
        this.isStopping = isStopping;
    }

    /** Creates the actor. It sends its answers to {@code raft}. */
    public static Behavior<Command> create(
            SnapshotStore store, ActorRef<? super Local> raft, Settings.Snapshots limits) {
        return Behaviors.setup(context -> {
            CoordinatedShutdown shutdown = CoordinatedShutdown.get(context.getSystem());
            BooleanSupplier isStopping = () -> shutdown.getShutdownReason().isPresent();
            SnapshotWriter writer = new SnapshotWriter(store, raft, limits, isStopping);
            return Behaviors.receive(Command.class)
                    .onMessage(Write.class, writer::onWrite)
                    .onMessage(Publish.class, writer::onPublish)
                    .onMessage(Discard.class, writer::onDiscard)
                    .onMessage(Digest.class, writer::onDigest)
                    .build();
        });
    }

    private Behavior<Command> onWrite(Write write) {
        SnapshotPart paced = out -> write.machine().write(new PacedStream(out, limits.writeRate(), isStopping));
        raft.tell(attempt(store, new Write(write.snapshot(), write.sessions(), paced)));
        return Behaviors.same();
    }

    private Behavior<Command> onDigest(Digest digest) {
        digest.task().accept(out -> new PacedStream(out, limits.writeRate(), isStopping));
        return Behaviors.same();
    }

    private Behavior<Command> onPublish(Publish publish) {
        long bytes = store.publish(publish.snapshot().last(), limits.keep()).bytes();
        raft.tell(new Local.SnapshotSaved(publish.snapshot(), bytes));
        return Behaviors.same();
    }

    private Behavior<Command> onDiscard(Discard discard) {
        store.discard();
        raft.tell(
                new Local.SnapshotFailed("the leader has sent a newer snapshot than the one up to " + discard.last()));
        return Behaviors.same();
    }

    /** Writes a state on the calling thread, without a rate limit. */
    public static Local attempt(SnapshotStore store, Write write) {
        try {
            store.write(write.snapshot(), write.sessions(), write.machine());
            return new Local.SnapshotWritten(write.snapshot());
        } catch (StorageFullException full) {
            return new Local.SnapshotFailed(full.getMessage());
        }
    }
}
