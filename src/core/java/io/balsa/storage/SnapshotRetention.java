package io.balsa.storage;

import io.balsa.model.EntryId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which snapshots stay on disk, and deletes the others with the files that only they have. The monitor of the
 * {@link SnapshotStore} guards it.
 *
 * <p>An older snapshot with {@link StoreFile}s shares most of them with the newest, so it is no help against damage,
 * and it holds files that the engine has replaced. It stays only while it is read: by a follower or by a backup.
 * Any snapshot stays while the applier may yet have to restore it.
 */
final class SnapshotRetention {
    /** The list of the files that are being received. They stay over restarts and terms. */
    private static final String EXPECTED = "store/expected";

    /**
     * A snapshot is kept for a follower until {@link #obsolete} has been called this often without the follower reading
     * a chunk.
     */
    private static final int PATIENCE = 20;

    private final Disk disk;
    private final FilePool pool;
    private final Map<EntryId, Transfer> transfers = new HashMap<>();
    private final List<SnapshotFile> open = new ArrayList<>();

    /** The snapshot without files that was read last for a follower. */
    private EntryId sent = EntryId.NONE;

    private PackedSnapshot sentLayout;

    /** The index that the applier is known to have reached. It will restore no snapshot up to there. */
    private long passed;

    /** The index of the last snapshot that has begun to arrive. */
    private long arriving;

    private static final class Transfer {
        private final SnapshotFile snapshot;
        private final PackedSnapshot packed;
        private int patience;

        Transfer(SnapshotFile snapshot, PackedSnapshot packed) {
            this.snapshot = snapshot;
            this.packed = packed;
        }
    }

    SnapshotRetention(Disk disk, FilePool pool) {
        this.disk = disk;
        this.pool = pool;
    }

    /** Returns the description of a snapshot with files that is being sent, so that its list is decoded only once. */
    Optional<SnapshotFile> beingSent(EntryId last) {
        return Optional.ofNullable(transfers.get(last)).map(transfer -> transfer.snapshot);
    }

    /** Keeps a snapshot of which a chunk is read for a follower, and returns its layout. */
    PackedSnapshot send(SnapshotFile snapshot) throws IOException {
        EntryId last = snapshot.snapshot().last();
        if (snapshot.files().isEmpty()) {
            sentLayout = sentLayout != null && last.equals(sent) ? sentLayout : new PackedSnapshot(pool, List.of());
            sent = last;
            return sentLayout;
        }
        Transfer transfer = transfers.get(last);
        if (transfer == null) {
            transfer = new Transfer(snapshot, new PackedSnapshot(pool, snapshot.files()));
            transfers.put(last, transfer);
        }
        transfer.patience = PATIENCE;
        return transfer.packed;
    }

    /** Keeps the files of a snapshot until {@link #closed}. */
    void opened(SnapshotFile snapshot) {
        open.add(snapshot);
    }

    void closed(SnapshotFile snapshot) {
        open.remove(snapshot);
    }

    /** The applier has restored a snapshot up to this index, or has taken one. */
    void passed(long index) {
        passed = Math.max(passed, index);
    }

    /** Keeps the files of a snapshot that begins to arrive, in place of those of the one before. */
    void expect(EntryId last, List<StoreFile> files) throws IOException {
        byte[] list = StoreFile.encode(files);
        disk.replace(
                EXPECTED,
                ByteBuffer.allocate(Long.BYTES + list.length)
                        .putLong(last.index())
                        .put(list)
                        .flip());
    }

    void receiving(EntryId last) {
        arriving = last.index();
    }

    /** A snapshot has got a new file under its name. */
    void replaced(EntryId last) {
        transfers.remove(last);
    }

    boolean hasTransfers() {
        return !transfers.isEmpty();
    }

    /**
     * Returns the snapshots that may be deleted now that one more is valid.
     *
     * @param all newest first
     */
    List<EntryId> obsolete(List<EntryId> all, EntryId added, int keep) throws IOException {
        transfers.values().removeIf(transfer -> transfer.patience-- == 0);
        boolean shared = !pool.isEmpty();
        int kept = Math.min(shared ? 1 : Math.max(1, keep), all.size());
        List<EntryId> obsolete = new ArrayList<>(all.subList(kept, all.size()));
        obsolete.removeAll(transfers.keySet());
        obsolete.remove(added);
        obsolete.removeIf(last -> last.index() > passed || (!shared && last.equals(sent)));
        return obsolete;
    }

    /** Returns whether no newer snapshot is there, or has begun to arrive. */
    boolean isNewest(EntryId last, List<EntryId> all) {
        return all.indexOf(last) == 0 && arriving <= last.index();
    }

    /** See {@link SnapshotStore#keepOnly}. */
    Optional<String> keepOnly(SnapshotFile newest) throws IOException {
        EntryId last = newest.snapshot().last();
        if (open.stream().anyMatch(read -> !read.snapshot().last().equals(last))) {
            return Optional.of("a backup or a follower is reading an older snapshot; try again when that has ended");
        }
        passed(last.index());
        transfers.keySet().retainAll(List.of(last));
        for (String plain : disk.list(SnapshotFile.FOLDER)) {
            String name = SnapshotFile.FOLDER + "/" + plain;
            boolean isOlder =
                    SnapshotFile.entryIdOf(plain).filter(id -> !id.equals(last)).isPresent();
            if (isOlder || name.endsWith(".damaged") || name.equals(SnapshotStore.RECEIVED)) {
                disk.delete(name);
            }
        }
        disk.forceDir(SnapshotFile.FOLDER);
        if (!pool.isEmpty()) {
            sweep(List.of(newest));
            pool.force();
            forceIfPresent("store/work");
            forceIfPresent("store/checkpoint");
        }
        return Optional.empty();
    }

    /** Nothing else makes a deletion in the engine's folders durable. */
    private void forceIfPresent(String folder) throws IOException {
        try {
            disk.forceDir(folder);
        } catch (NoSuchFileException missing) {
            return; // it has no file either
        }
    }

    /** Deletes the files that belong to none of these snapshots, and are neither read nor expected. */
    void sweep(List<SnapshotFile> valid) throws IOException {
        List<StoreFile> wanted = new ArrayList<>();
        Stream.concat(valid.stream(), open.stream()).forEach(snapshot -> wanted.addAll(snapshot.files()));
        pool.retain(wanted, expected());
    }

    /** Returns the files of a snapshot that has begun to arrive, unless this server has got past it. */
    private List<StoreFile> expected() throws IOException {
        if (!disk.exists(EXPECTED)) {
            return List.of();
        }
        List<StoreFile> files = readExpected();
        if (files.isEmpty()) {
            disk.delete(EXPECTED);
        }
        return files;
    }

    /**
     * Reads the list of expected files. A damaged list counts as empty, which only means that the files that have
     * arrived are sent again.
     */
    private List<StoreFile> readExpected() throws IOException {
        try {
            ByteBuffer content = disk.content(EXPECTED);
            return content.limit() > Long.BYTES && content.getLong(0) > passed
                    ? StoreFile.decode(EXPECTED, Arrays.copyOfRange(content.array(), Long.BYTES, content.limit()))
                    : List.of();
        } catch (CorruptionException damaged) {
            return List.of();
        }
    }
}
