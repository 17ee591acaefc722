package io.balsa.machine.snapshot;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.EntryId;
import io.balsa.model.Snapshot;
import io.balsa.protocol.Local;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.CoveredEntries;
import io.balsa.storage.SnapshotPart;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.StorageFullException;
import io.balsa.store.Checkpoint;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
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
@InternalApi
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
    public record Write(
            Snapshot snapshot,
            SnapshotPart sessions,
            SnapshotPart machine,
            Optional<Checkpoint> checkpoint,
            CoveredEntries.Facts covered)
            implements Command {}

    /** Adds the files of the checkpoint to a draft that the applier has begun. Answered like a {@link Write}. */
    private record Finish(Write write, SnapshotStore.Unfinished draft) implements Command {}

    /** Makes the draft a valid snapshot. Answered by {@link Local.SnapshotSaved}. */
    public record Publish(Snapshot snapshot) implements Command {}

    /** Deletes the draft, because a newer snapshot was installed. Answered by {@link Local.SnapshotFailed}. */
    public record Discard(EntryId last) implements Command {}

    /** Deletes all other snapshots. Answered by {@link Local.PurgeStep}. */
    public record KeepOnly(long run, EntryId last) implements Command {}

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
                    .onMessage(Finish.class, writer::onFinish)
                    .onMessage(Publish.class, writer::onPublish)
                    .onMessage(Discard.class, writer::onDiscard)
                    .onMessage(KeepOnly.class, writer::onKeepOnly)
                    .onMessage(Digest.class, writer::onDigest)
                    .build();
        });
    }

    private Behavior<Command> onWrite(Write write) {
        SnapshotPart paced = out -> write.machine().write(new PacedStream(out, limits.writeRate(), isStopping));
        attempt(store, write, () -> finish(store, write, begin(store, write, paced)))
                .ifPresent(raft::tell);
        return Behaviors.same();
    }

    private Behavior<Command> onFinish(Finish finish) {
        attempt(store, finish.write(), () -> finish(store, finish.write(), finish.draft()))
                .ifPresent(raft::tell);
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

    private Behavior<Command> onKeepOnly(KeepOnly keep) {
        raft.tell(new Local.PurgeStep(keep.run(), keep.last().index(), store.keepOnly(keep.last())));
        return Behaviors.same();
    }

    private Behavior<Command> onDiscard(Discard discard) {
        store.discard();
        raft.tell(
                new Local.SnapshotFailed("the leader has sent a newer snapshot than the one up to " + discard.last()));
        return Behaviors.same();
    }

    /**
     * Writes a state on the calling thread, without a rate limit. Only the files of a checkpoint are left to the
     * writer.
     *
     * @return the answer for the raft actor; empty when the writer will give it
     */
    public static Optional<Local> writeHere(SnapshotStore store, Write write, ActorRef<Command> writer) {
        return attempt(store, write, () -> {
            SnapshotStore.Unfinished draft = begin(store, write, write.machine());
            if (write.checkpoint().isEmpty()) {
                return finish(store, write, draft);
            }
            writer.tell(new Finish(write, draft));
            return Optional.empty();
        });
    }

    private static SnapshotStore.Unfinished begin(SnapshotStore store, Write write, SnapshotPart machine)
            throws StorageFullException {
        return store.begin(
                write.snapshot(), write.sessions(), machine, write.checkpoint().isPresent());
    }

    private static Optional<Local> finish(SnapshotStore store, Write write, SnapshotStore.Unfinished draft)
            throws StorageFullException {
        store.finish(
                draft, write.checkpoint().isPresent() ? write.checkpoint().get().files() : List.of());
        write.checkpoint().ifPresent(Checkpoint::close);
        store.coveredEntries().write(write.snapshot().last(), write.covered());
        return Optional.of(new Local.SnapshotWritten(write.snapshot()));
    }

    private interface Step {
        Optional<Local> run() throws StorageFullException;
    }

    /**
     * Runs a step of writing a snapshot. A full disk, or a store that is damaged or was replaced, fails only this
     * snapshot and not the actor, because the applier deals with those itself.
     */
    private static Optional<Local> attempt(SnapshotStore store, Write write, Step step) {
        try {
            return step.run();
        } catch (StorageFullException | CorruptionException | CancellationException | UnreadableStateException e) {
            write.checkpoint().ifPresent(Checkpoint::close);
            store.discard();
            return Optional.of(new Local.SnapshotFailed(e.getMessage()));
        }
    }
}
