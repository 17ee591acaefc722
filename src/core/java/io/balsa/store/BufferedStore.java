package io.balsa.store;

import io.balsa.InternalApi;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import io.balsa.storage.StoreFile;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The store of one server, as its applier sees it: the newest writes in a tree on the heap, on top of frozen trees that
 * the {@link EngineWriter} is writing, on top of a view of the engine. So a command waits for the engine only when the
 * buffer is full, and a view costs nothing.
 *
 * <p>Only the applier's thread may use it. A store {@link #onHeap} never hands its tree over.
 */
@InternalApi
public final class BufferedStore {
    /** The heap of a write besides its key and value, in bytes. */
    private static final int WRITE_BYTES = 96;

    /** The tree is handed over when it has this part of the buffer, and the engine has all earlier ones. */
    private static final int BATCHES = 8;

    /** One call of a machine cannot be interrupted, so it may exceed the buffer by this much when the disk is full. */
    private static final long MOST_EXCESS = 32 << 20;

    private final Optional<StoreParts> parts;

    /** The trees that the engine does not have yet, oldest first. */
    private final Deque<Layer> handed = new ArrayDeque<>();

    /** Views that the running command may still be reading. */
    private final List<EngineView> retired = new ArrayList<>();

    private final EmptyRanges emptyRanges = new EmptyRanges();

    private volatile Optional<EngineWriter> writer = Optional.empty();
    private EngineFailure failure = new EngineFailure(() -> {});
    private EngineView base = new EngineView(Optional.empty(), failure);

    /** The handed trees on top of the base. */
    private SortedPairs older = base;

    private PairTree newest = new PairTree();
    private long newestBytes;
    private long handedBytes;
    private long puts;
    private int trials;
    private long bytesBeforeTrials;
    private boolean overflowed;

    private record Layer(PairTree.Frozen writes, long bytes) {}

    private BufferedStore(Optional<StoreParts> parts) {
        this.parts = parts;
    }

    /** Creates a store that touches no file before the first {@link #begin}. */
    public static BufferedStore onDisk(StoreParts parts) {
        return new BufferedStore(Optional.of(parts));
    }

    /** Creates a store for a machine that runs without a server, as in a unit test. */
    public static BufferedStore onHeap() {
        return new BufferedStore(Optional.empty());
    }

    /**
     * Replaces the content by that of a checkpoint. All earlier views fail from now on.
     *
     * @param files none for an empty store
     * @throws StorageFullException when there is no room; call it again later
     */
    public void begin(List<StoreFile> files) throws StorageFullException {
        boolean first = writer.isEmpty();
        close();
        EngineWriter next = new EngineWriter(parts.orElseThrow());
        writer = Optional.of(next);
        failure = next.failure();
        handed.clear();
        retired.clear();
        emptyRanges.clear();
        newest = new PairTree();
        newestBytes = 0;
        handedBytes = 0;
        if (first) {
            new Checkpoint(parts.orElseThrow(), next).close(); // a crash may have left one
        }
        base = next.begin(files);
        older = base;
    }

    boolean isOnHeap() {
        return parts.isEmpty();
    }

    byte[] find(byte[] key) {
        return LayeredPairs.find(newest, older, key);
    }

    /** @param value null to remove the key */
    void write(byte[] key, byte[] value) {
        byte[] stored = value == null && parts.isPresent() ? Engine.DELETED : value;
        byte[] before = newest.exchange(key, stored);
        newestBytes += bytesOf(key, stored) - bytesOf(key, before);
        if (value != null) {
            puts++;
            emptyRanges.exclude(key);
        }
        if (trials == 0 && isOverLimit()) {
            makeRoom(writer.orElseThrow());
        } else if (trials > 0 && parts.isPresent() && newestBytes - bytesBeforeTrials > MOST_EXCESS) {
            overflowed = true;
            requireComplete();
        }
    }

    private static long bytesOf(byte[] key, byte[] value) {
        return value == null ? 0 : WRITE_BYTES + (long) key.length + value.length;
    }

    private boolean isOverLimit() {
        return parts.isPresent() && bufferedBytes() > parts.get().bufferBytes();
    }

    private boolean isFarOverLimit() {
        return bufferedBytes() > parts.orElseThrow().bufferBytes() + MOST_EXCESS;
    }

    /** Does the writer's work on this thread, unless it is waiting for room. */
    private void makeRoom(EngineWriter to) {
        if (isFarOverLimit()) {
            to.runWhile(() -> !to.hasWritten()); // there may be room again
        }
        while (isOverLimit() && !to.isFull()) {
            if (handed.isEmpty()) {
                handOver(to);
            }
            to.runWhile(() -> !to.hasWritten());
            failure.rethrow();
            settle(to);
        }
        if (isFarOverLimit()) {
            failure.record(new StorageException(
                    "cannot write the state", new StorageFullException("the disk is full; free some space")));
            failure.rethrow();
        }
    }

    private void handOver(EngineWriter to) {
        if (newestBytes > 0) {
            Layer layer = new Layer(newest.freeze(), newestBytes);
            handed.addLast(layer);
            handedBytes += newestBytes;
            older = new LayeredPairs(layer.writes(), older);
            newest = new PairTree();
            newestBytes = 0;
            to.write(layer.writes());
        }
    }

    /** Drops the trees that the engine has by now. */
    private void settle(EngineWriter from) {
        while (from.hasWritten()) {
            retired.add(base);
            base = from.takeWritten();
            handedBytes -= handed.removeFirst().bytes();
            older = base;
            handed.forEach(layer -> older = new LayeredPairs(layer.writes(), older));
        }
    }

    /** Takes the writer's news, and gives it more to do. Call it between two commands, and after each signal. */
    public void poll() {
        if (writer.isEmpty() || failure.get().isPresent()) {
            return;
        }
        settle(writer.get());
        retired.forEach(EngineView::release);
        retired.clear();
        if (handed.isEmpty() && newestBytes > parts.orElseThrow().bufferBytes() / BATCHES) {
            handOver(writer.get());
        }
    }

    /** Returns the present content, which this thread may read until the next {@link #poll}. */
    SortedPairs now() {
        PairTree tree = newest;
        long putsBefore = puts;
        return skipping(range -> {
            if (tree == newest && (puts == putsBefore || !hasNewKeyIn(range))) {
                range.to().ifPresent(to -> emptyRanges.add(range.from(), to));
            }
        });
    }

    private boolean hasNewKeyIn(KeyRange range) {
        Iterator<StoreView.Entry> writes = newest.iterate(range);
        while (writes.hasNext()) {
            if (writes.next().value() != Engine.DELETED) {
                return true;
            }
        }
        return false;
    }

    private SortedPairs skipping(Consumer<KeyRange> found) {
        return new SkippingPairs(new LayeredPairs(newest.freeze(), older), emptyRanges.freeze(), found);
    }

    /** Returns the present content for another thread. */
    public FrozenStore freeze() {
        return new FrozenStore(skipping(range -> {}), base, failure);
    }

    /** Begins a checkpoint of the present content, and returns at once. */
    public Checkpoint checkpoint() {
        EngineWriter to = writer.orElseThrow();
        handOver(to);
        Checkpoint checkpoint = new Checkpoint(parts.orElseThrow(), to);
        to.add(checkpoint::take);
        return checkpoint;
    }

    /**
     * Begins to remove from the engine's tables what has been deleted or overwritten so far, and returns at once. Call
     * {@link #endCompaction} when another thread has completed the result.
     */
    public Engine.Compaction compaction() {
        EngineWriter to = writer.orElseThrow();
        handOver(to);
        AtomicReference<Engine.Compaction> begun = new AtomicReference<>();
        to.add(engine -> begun.set(engine.compaction()));
        return () -> {
            to.failure().rethrow();
            if (to.isFull()) {
                throw new StorageFullException("no room for the state on disk");
            }
            return begun.get() == null ? Engine.Progress.AWAITS_WRITES : to.attempt(begun.get()::attempt);
        };
    }

    /** Gives the next checkpoint a write, by which the engine replaces the list that names keys of its old tables. */
    public void endCompaction() {
        write(Engine.unusedKey(), null);
    }

    /** Writes that can be taken back. They all stay on the heap until it is closed, so too many of them fail. */
    public final class Trial implements AutoCloseable {
        private final PairTree.Frozen before = newest.freeze();
        private final EmptyRanges.Frozen emptyBefore = emptyRanges.freeze();
        private final long bytesBefore = newestBytes;

        private Trial() {
            bytesBeforeTrials = trials++ == 0 ? newestBytes : bytesBeforeTrials;
        }

        /** Takes back all writes since the trial began. */
        public void rollBack() {
            newest = before.thaw();
            emptyRanges.restore(emptyBefore);
            newestBytes = bytesBefore;
            overflowed = false;
        }

        /** Returns whether a write has failed because the trial had too many. */
        public boolean hasOverflowed() {
            return overflowed;
        }

        @Override
        public void close() {
            trials--;
        }
    }

    /** Begins a trial, which must be closed before the next {@link #poll}. */
    public Trial trial() {
        return new Trial();
    }

    /** Returns the heap of the writes that the engine does not have yet. */
    public long bufferedBytes() {
        return newestBytes + handedBytes;
    }

    /** Returns whether the writer has found no room. It goes on after {@link #retry}. */
    public boolean isFull() {
        return writer.isPresent() && writer.get().isFull();
    }

    /** Returns whether the writer {@link #isFull}, and no trial has shown that the disk refuses more bytes. */
    public boolean isStuck() {
        return isFull() && !writer.orElseThrow().isOverQuota();
    }

    /** Returns whether no more commands should be applied, because the disk and the buffer are full. */
    public boolean isBlocked() {
        return isFull() && isOverLimit();
    }

    public void retry() {
        writer.ifPresent(EngineWriter::resume);
    }

    public Engine.Stats stats() {
        return writer.isPresent() ? writer.get().stats() : Engine.Stats.NONE;
    }

    /** Returns why the content can no longer be used. Only {@link #begin} repairs that. */
    public Optional<RuntimeException> failure() {
        return failure.get();
    }

    /**
     * Ends the use of the content if a damaged file of the pool is a table of the engine. Any thread may call this.
     *
     * @return false when only a snapshot has the file
     */
    public boolean failIfIn(StoreFile file, CorruptionException damage) {
        Optional<EngineWriter> sharing = writer.filter(open -> open.shares(file));
        sharing.ifPresent(open -> open.failure().record(damage));
        return sharing.isPresent();
    }

    public boolean isSound() {
        return failure.isNone();
    }

    /** Throws the {@link #failure}, if there is one. */
    public void requireSound() {
        failure.rethrow();
    }

    /** Throws if a call of a machine cannot have done all that it meant to, even if it has caught the exception. */
    public void requireComplete() {
        requireSound();
        if (overflowed) {
            throw new IllegalStateException("the command writes too much to be tried; restart the node to apply it");
        }
    }

    /** Closes the engine. Its working folder is left for the next {@link #begin}. */
    public void close() {
        writer.ifPresent(EngineWriter::close);
    }
}
