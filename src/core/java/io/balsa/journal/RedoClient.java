package io.balsa.journal;

import io.balsa.measure.Stopwatch;
import io.balsa.protocol.Local;
import io.balsa.storage.RedoLog;
import io.balsa.storage.RedoMark;
import io.balsa.storage.SegmentBytes;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The part of a shard's journal that has its entries synced by the {@link RedoWriter}.
 *
 * <pre>
 *          first sync at format level 7           Admitted: write the mark
 * ALONE ---------------------------------> ASKED --------------------------> MARKED
 *   ^                                                                          |
 *   +---- before a truncation, and at the stop: sync, and remove the mark -----+
 * </pre>
 */
final class RedoClient {
    /** More bytes than this are synced in their own segment, which costs less than writing them twice. */
    private static final int MAX_RECORD_BYTES = 64 << 10;

    private final SharedSync redo;
    private final Storage storage;
    private final ActorRef<Journal.Command> journal;
    private final ActorRef<? super Local> raft;
    private final Stopwatch stopwatch;
    private final Deque<Receipt> receipts = new ArrayDeque<>();
    private boolean hasJoined;
    private boolean mayBeMarked;
    private OptionalLong stamp = OptionalLong.empty();

    RedoClient(
            SharedSync redo,
            Storage storage,
            ActorRef<Journal.Command> journal,
            ActorRef<? super Local> raft,
            Stopwatch stopwatch) {
        this.redo = redo;
        this.storage = storage;
        this.journal = journal;
        this.raft = raft;
        this.stopwatch = stopwatch;
    }

    /** Acknowledges entries from the thread of the redo log, which saves waking the journal again. */
    private final class Receipt implements Runnable {
        private final Local.Persisted persisted;
        private final long entries;
        private final long begin = stopwatch.now();
        private volatile boolean isDurable;
        private volatile long end;

        Receipt(Local.Persisted persisted, long entries) {
            this.persisted = persisted;
            this.entries = entries;
        }

        @Override
        public void run() {
            storage.checkNewestSegment(); // the raft actor counts no sync of a lost folder
            end = stopwatch.now();
            isDurable = true;
            raft.tell(persisted);
        }
    }

    /** Sends the new entries to the redo log, which acknowledges them. Returns false if the journal must sync them. */
    boolean handOver(Local.Persisted persisted, long entries) {
        if (!hasJoined && storage.allowsRedoLog()) {
            hasJoined = true;
            redo.writer().tell(new RedoWriter.Join(journal, storage.identity().group()));
        }
        Optional<SegmentBytes> part =
                stamp.isPresent() ? storage.log().takeUnsynced(MAX_RECORD_BYTES) : Optional.empty();
        if (part.isPresent()) {
            Receipt receipt = new Receipt(persisted, entries);
            receipts.add(receipt);
            redo.writer()
                    .tell(new RedoWriter.Write(journal, new RedoLog.Stamped(stamp.getAsLong(), part.get()), receipt));
        }
        return part.isPresent();
    }

    /** Tells the metrics what the redo log has synced so far. */
    void collectReceipts() {
        while (!receipts.isEmpty() && receipts.element().isDurable) {
            Receipt done = receipts.remove();
            stopwatch.measures().synced(done.end, done.end - done.begin, done.entries);
        }
    }

    /** Returns whether the redo log has entries that it has not acknowledged. */
    boolean isWaiting() {
        return !receipts.isEmpty();
    }

    /** Syncs the shard's own segment, and acknowledges all that was sent to the redo log. */
    void syncAlone() {
        storage.log().sync();
        collectReceipts();
        if (!receipts.isEmpty()) {
            receipts.forEach(Receipt::run);
            collectReceipts();
        }
        if (stamp.isPresent()) {
            redo.writer().tell(new RedoWriter.Synced(journal));
        }
    }

    /** See {@link RedoWriter.Erase}. */
    void erase(Consumer<Optional<String>> then) {
        redo.erase(then);
    }

    void onAdmitted(RedoMark mark) {
        if (!mayBeMarked) {
            mayBeMarked = true;
            redo.folder().beforeMarking();
        }
        try {
            storage.mark(mark);
            stamp = OptionalLong.of(mark.stamp());
        } catch (StorageFullException full) {
            resign(); // the next entries try again
        } catch (IOException failed) {
            throw new StorageException("cannot mark the folder for the redo log", failed);
        }
    }

    /**
     * Makes the folder complete without the redo log, and voids its records there. A replay would otherwise bring back
     * entries that a truncation has removed.
     *
     * @throws StorageFullException when the mark may still be there
     */
    void leave() throws StorageFullException {
        if (stamp.isPresent()) {
            syncAlone();
            resign();
        }
        if (mayBeMarked) {
            unmark();
        }
    }

    private void resign() {
        hasJoined = false;
        stamp = OptionalLong.empty();
        redo.writer().tell(new RedoWriter.Leave(journal));
    }

    private void unmark() throws StorageFullException {
        try {
            storage.unmark();
        } catch (StorageFullException full) {
            throw full;
        } catch (IOException failed) {
            throw new StorageException("cannot remove the mark of the redo log", failed);
        }
        mayBeMarked = false;
        redo.folder().afterUnmarking();
    }

    /** Leaves, and keeps a mark that cannot be removed. The redo log then stays for the next start. */
    void leaveIfPossible() {
        try {
            leave();
        } catch (StorageFullException lost) {
            return; // the segment is synced, and a truncation tries again
        }
    }

    /** The journal ends without a synced segment, so its records must stay. */
    void abandon() {
        if (stamp.isPresent()) {
            redo.writer().tell(RedoWriter.Signal.ABANDON);
        }
    }

    /** Leaves for good, even if the redo log has not answered yet. */
    void close() {
        leaveIfPossible();
        if (hasJoined) {
            resign();
        }
    }
}
