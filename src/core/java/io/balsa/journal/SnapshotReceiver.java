package io.balsa.journal;

import io.balsa.InternalApi;
import io.balsa.dispatch.ActorLog;
import io.balsa.model.Bytes;
import io.balsa.model.EntryId;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Local;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.IncomingSnapshot;
import io.balsa.storage.SnapshotFile;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.StorageFullException;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * The actor that writes the chunks of the leader's snapshot to disk (Figure 13, receiver, steps 2 to 5), one snapshot
 * at a time. It answers each chunk with {@link Local.ChunkTaken}.
 *
 * <p>Spawn it on the dispatcher for blocking work. The actor fails when the disk fails. A full disk or a wrong chunk is
 * not a failure.
 */
@InternalApi
public final class SnapshotReceiver extends AbstractBehavior<SnapshotReceiver.Take> {
    private final SnapshotStore store;
    private final ActorRef<? super Local> raft;
    private final int keep;
    private Optional<IncomingSnapshot> incoming = Optional.empty();
    private long term;
    private EntryId reportedTooLarge = EntryId.NONE;

    private SnapshotReceiver(ActorContext<Take> context, SnapshotStore store, Setup setup) {
        super(context);
        this.store = store;
        this.raft = setup.raft();
        this.keep = setup.keep();
    }

    /**
     * A chunk that the raft actor has accepted from its leader. It has a type of its own that cannot be sent over the
     * network, because other processes could address this actor directly.
     */
    public record Take(InstallSnapshot.Request chunk) {}

    private record Setup(ActorRef<? super Local> raft, int keep) {}

    /**
     * @param keep how many snapshots to keep on disk
     */
    public static Behavior<Take> create(SnapshotStore store, ActorRef<? super Local> raft, int keep) {
        return Behaviors.setup(context -> new SnapshotReceiver(context, store, new Setup(raft, keep)));
    }

    @Override
    public Receive<Take> createReceive() {
        return newReceiveBuilder()
                .onMessage(Take.class, take -> onChunk(take.chunk()))
                .build();
    }

    private Behavior<Take> onChunk(InstallSnapshot.Request chunk) {
        if (chunk.offset() == 0 && begins(chunk)) {
            incoming.ifPresent(store::abandon);
            incoming = Optional.of(store.receive(chunk.snapshot()));
            term = chunk.term();
        }
        boolean taken = continues(chunk) && add(chunk);
        Optional<SnapshotFile> whole = taken && chunk.done() ? accept() : Optional.empty();
        boolean refused = chunk.done() && whole.isEmpty();
        long length = incoming.filter(one -> chunk.term() == term && one.last().equals(chunk.snapshot()))
                .map(IncomingSnapshot::length)
                .orElse(0L);
        raft.tell(new Local.ChunkTaken(chunk, length, taken && !refused, whole.map(SnapshotFile::snapshot)));
        if (whole.isPresent()) {
            incoming = Optional.empty();
        }
        return this;
    }

    /** Returns whether this chunk begins a new snapshot, rather than being a late chunk of an older one. */
    private boolean begins(InstallSnapshot.Request chunk) {
        return incoming.isEmpty()
                || chunk.term() > term
                || chunk.snapshot().index() > incoming.get().last().index();
    }

    private boolean continues(InstallSnapshot.Request chunk) {
        return incoming.isPresent()
                && chunk.term() == term
                && incoming.get().last().equals(chunk.snapshot())
                && incoming.get().takes(chunk.offset())
                && Bytes.crc32c(chunk.data()) == chunk.checksum();
    }

    private boolean add(InstallSnapshot.Request chunk) {
        try {
            incoming.orElseThrow().add(chunk.offset(), chunk.data());
            return true;
        } catch (StorageFullException full) {
            if (!chunk.snapshot().equals(reportedTooLarge)) {
                reportedTooLarge = chunk.snapshot();
                ActorLog.always(getContext().getLog(), getContext())
                        .warn(
                                "no room for the leader's snapshot up to {}; free space in raft.data-dir",
                                chunk.snapshot());
            }
            return false;
        } catch (CorruptionException damaged) {
            ActorLog.always(getContext().getLog(), getContext())
                    .warn("a part of the leader's snapshot is needed again: {}", damaged.getMessage());
            return false;
        }
    }

    /**
     * Accepts the complete snapshot. If it is damaged, discards it, and the leader sends it again from the beginning.
     */
    private Optional<SnapshotFile> accept() {
        try {
            return Optional.of(store.accept(incoming.orElseThrow(), keep));
        } catch (CorruptionException damaged) {
            ActorLog.always(getContext().getLog(), getContext())
                    .warn("the leader's snapshot is rejected: {}", damaged.getMessage());
            incoming = Optional.empty();
            return Optional.empty();
        }
    }
}
