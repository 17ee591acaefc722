package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Completes the folders of shards after a crash: it writes their records from the {@link RedoLog} into their segments,
 * syncs those, and removes each {@link RedoMark}. This may be interrupted and repeated at any point. A folder that
 * would lack synced entries afterwards stays as it is.
 */
@InternalApi
public final class RedoReplay {
    private static final String NEXT_STEP = ". Put it back; to copy one shard, first run log repair on the original."
            + " See shards-operations.md#the-redo-log";

    private final Disk redo;
    private final String folder;
    private final String file;
    private final String name;
    private final Set<Long> completed = new HashSet<>();
    private Optional<Content> content = Optional.empty();

    /**
     * @param blocks those that are needed, the oldest first
     * @param tornAt the position of the block after them, if it is there in part
     */
    private record Content(long id, List<RedoBlock> blocks, Optional<Integer> tornAt) {}

    /** @param folder the name of the redo log's folder */
    public RedoReplay(Disk redo, String folder) {
        this(redo, folder, RedoLog.FILE);
    }

    private RedoReplay(Disk redo, String folder, String file) {
        this.file = file;
        this.redo = redo;
        this.folder = folder;
        this.name = "../" + folder + "/" + file;
    }

    /**
     * Completes a locked folder from the redo log beside it, and returns whether that was needed.
     *
     * @throws CorruptionException when the folder needs a redo log that is missing or damaged
     */
    static boolean complete(Disk shard, SavedCommit committed) throws IOException {
        Optional<RedoMark> mark = RedoMark.read(shard);
        if (mark.isEmpty()) {
            return false;
        }
        String folder = mark.get().folder();
        Optional<Disk> redo = shard.beside(folder);
        String kept = keptName(mark.get().logId());
        String file = redo.isPresent() && redo.get().exists(kept) ? kept : RedoLog.FILE;
        if (redo.isEmpty() || !redo.get().exists(file)) {
            throw incomplete("../" + folder + "/" + file, "is missing");
        }
        new RedoReplay(redo.get(), folder, file).replay(shard, mark.get(), committed);
        return true;
    }

    /**
     * Completes a folder if it has a mark of this redo log, whose folder must be locked.
     *
     * @throws CorruptionException when it needs the redo log, and that is damaged
     */
    public void completeIfMarked(Disk shard) throws IOException {
        if (!shard.exists(StorageIdentity.FILE) || !redo.exists(RedoLog.FILE)) {
            return;
        }
        Optional<RedoMark> mark =
                RedoMark.read(shard).filter(found -> found.folder().equals(folder));
        if (mark.isPresent() && mark.get().logId() == content().id()) {
            Disk.Lock lock = shard.lock();
            try (lock) {
                EntryId saved = HistoryStore.committedIn(shard);
                replay(shard, mark.get(), SavedCommit.of(saved, shard, StorageIdentity.read(shard)));
            }
        } else {
            shard.forceDir(""); // a killed process may have deleted the mark without a sync
        }
    }

    /**
     * Returns those of these shards that have records here, and of which no folder has been completed. A damaged redo
     * log may have records of any.
     */
    public List<String> unreplayed(List<String> groups) throws IOException {
        if (groups.isEmpty() || !redo.exists(RedoLog.FILE)) {
            return List.of();
        }
        try {
            Set<Long> left = content().blocks().stream()
                    .flatMapToLong(RedoBlock::stamps)
                    .mapToObj(RedoMark::shardOf)
                    .filter(shard -> !completed.contains(shard))
                    .collect(Collectors.toSet());
            return groups.stream()
                    .filter(group -> left.contains(RedoMark.shardOf(RedoMark.stamp(group, 0))))
                    .toList();
        } catch (CorruptionException damage) {
            return groups;
        }
    }

    /** Describes the unfinished write at the end of the redo log, if the replay has left one out. */
    public Optional<String> tornTail() {
        return content.flatMap(Content::tornAt)
                .map(at -> "cut a torn tail off " + folder + "/" + file + " at byte " + at
                        + " (a block is damaged): nothing in it was known to be synced");
    }

    /** Deletes the redo log, after all folders are complete. */
    public void finish() throws IOException {
        RedoLog.deleteFiles(redo);
    }

    /** Renames the redo log instead, because a folder that may need it is not complete. Returns the new name. */
    public String keep() throws IOException {
        String kept = keptName(idOrZero());
        redo.rename(file, kept);
        redo.forceDir("");
        return kept;
    }

    private long idOrZero() throws IOException {
        try (Disk.File whole = redo.open(file)) {
            ByteBuffer header = ByteBuffer.allocate(RedoLog.HEADER);
            whole.readFully(header, 0);
            return RedoLog.FORMAT.unwrap(header.flip()).getLong();
        } catch (CorruptionException damage) {
            return 0;
        }
    }

    static boolean isKept(String file) {
        return file.startsWith("kept-");
    }

    private static String keptName(long logId) {
        return "kept-" + HexFormat.of().toHexDigits(logId) + ".log";
    }

    private void replay(Disk shard, RedoMark mark, SavedCommit committed) throws IOException {
        if (content().id() != mark.logId()) {
            throw incomplete(name, "was replaced by that of another start or node");
        }
        List<String> segments = Segment.names(shard);
        if (segments.isEmpty()) {
            throw new CorruptionException(Segment.name(1), 0, "the log is missing");
        }
        List<SegmentBytes> parts = new ArrayList<>();
        content().blocks().forEach(block -> block.collect(mark.stamp(), parts));
        // Each older segment was synced before the next one began, and its file may have been reused since.
        long storageId = StorageIdentity.read(shard).storageId();
        try (Segment tail = Segment.open(shard, segments.get(segments.size() - 1), storageId)) {
            requireNoNewer(parts, tail);
            parts.removeIf(part -> part.segment() != tail.firstIndex());
            String nextStep =
                    "The newest entries of this shard were in " + name + "; see shards-operations.md#the-redo-log";
            new LogRecovery(shard, storageId, 0, committed).checkTail(tail, withParts(tail, parts), nextStep);
            tail.restore(parts);
        }
        RedoMark.remove(shard);
        completed.add(RedoMark.shardOf(mark.stamp()));
    }

    /** Returns the bytes that the segment will have after the replay. */
    private static ByteBuffer withParts(Segment tail, List<SegmentBytes> parts) throws IOException {
        ByteBuffer bytes = tail.readInto(ByteBuffer.allocate(tail.header().size()));
        parts.forEach(part ->
                bytes.duplicate().position(part.position()).put(part.bytes().duplicate()));
        return bytes;
    }

    private static void requireNoNewer(List<SegmentBytes> parts, Segment tail) {
        long newest = parts.stream().mapToLong(SegmentBytes::segment).max().orElse(0);
        if (newest > tail.firstIndex()) {
            throw new CorruptionException(
                    Segment.name(newest), 0, "the file is missing. Put it back, or see backup.md#missing-files");
        }
    }

    private static CorruptionException incomplete(String name, String fate) {
        return new CorruptionException(
                RedoMark.FILE,
                0,
                "the node was not stopped in an orderly way, so the newest entries of this shard are in " + name
                        + ", which " + fate + NEXT_STEP);
    }

    private Content content() throws IOException {
        if (content.isEmpty()) {
            content = Optional.of(read());
        }
        return content.get();
    }

    private Content read() throws IOException {
        try (Disk.File whole = redo.open(file)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(whole.size(), RedoLog.MAX_BYTES));
            whole.readFully(bytes, 0);
            ByteBuffer header = RedoLog.FORMAT.unwrap(bytes.slice(0, Math.min(bytes.limit(), RedoLog.HEADER)));
            long id = header.getLong();
            int size = header.getInt();
            if (size != whole.size()) {
                throw new CorruptionException(name, whole.size(), "the file should have " + size + " bytes");
            }
            List<RedoBlock> blocks = needed(RedoBlock.findAll(bytes, id));
            return new Content(id, blocks, tornAfter(blocks, bytes));
        } catch (CorruptionException damage) {
            throw new CorruptionException(
                    name, damage.offset(), damage.reason() + "; see shards-operations.md#the-redo-log");
        }
    }

    /** The next block follows the newest one, or begins a half. */
    private static Optional<Integer> tornAfter(List<RedoBlock> blocks, ByteBuffer file) {
        Optional<RedoBlock> newest = blocks.stream().reduce((earlier, later) -> later);
        long next = newest.map(RedoBlock::sequence).orElse(0L) + 1;
        return Stream.concat(
                        newest.map(block -> block.position() + block.content().limit()).stream(),
                        Stream.of(RedoLog.HEADER, RedoLog.HEADER + RedoLog.halfOf(file.limit())))
                .filter(at -> RedoBlock.beginsAt(file, at, next))
                .findFirst();
    }

    /**
     * A block after the newest intact one counts as never synced, unless a {@link SavedCommit} shows otherwise. Any
     * other that is missing was synced, and is damaged.
     */
    private List<RedoBlock> needed(List<RedoBlock> blocks) {
        blocks.sort(Comparator.comparingLong(RedoBlock::sequence));
        long from = blocks.isEmpty() ? 1 : blocks.get(blocks.size() - 1).neededFrom();
        blocks.removeIf(block -> block.sequence() < from);
        for (int i = 0; i < blocks.size(); i++) {
            if (blocks.get(i).sequence() != from + i) {
                throw new CorruptionException(
                        name,
                        blocks.get(i).position(),
                        "block " + (from + i) + " before this one was synced, and is damaged");
            }
        }
        return blocks;
    }
}
