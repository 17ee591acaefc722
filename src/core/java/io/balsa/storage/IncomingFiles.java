package io.balsa.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Receives the part of a {@link PackedSnapshot} before the snapshot's own file. It skips what the {@link FilePool} has
 * already: whole files, and the beginning of a file that an earlier attempt has left, also one of an earlier process.
 */
final class IncomingFiles {
    private static final String SOURCE = "the received snapshot";

    private final Disk disk;
    private final FilePool pool;
    private final Announcement announcement;
    private final ByteArrayOutputStream head = new ByteArrayOutputStream();
    private Optional<List<StoreFile>> files = Optional.empty();

    /** The number of files that are complete. */
    private int done;

    /** The offset of the first file that is not complete. */
    private long start;

    private Optional<PeriodicSyncFile> part = Optional.empty();

    /** Receives the list of files before any of them is written, and protects them from deletion. */
    interface Announcement {
        void expect(List<StoreFile> files) throws IOException;
    }

    IncomingFiles(Disk disk, FilePool pool, Announcement announcement) {
        this.disk = disk;
        this.pool = pool;
        this.announcement = announcement;
    }

    /** Returns the offset of the next byte that is needed. */
    long position() {
        return files.isEmpty()
                ? head.size()
                : start + part.map(PeriodicSyncFile::position).orElse(0L);
    }

    boolean isComplete() {
        return files.isPresent() && done == files.get().size();
    }

    List<StoreFile> files() {
        return files.orElse(List.of());
    }

    /**
     * Takes some of the bytes at {@link #position}, or skips them.
     *
     * @throws CorruptionException when the list or a file has arrived damaged; the position is then its beginning
     */
    void add(ByteBuffer bytes) throws IOException {
        if (files.isEmpty()) {
            addToList(bytes);
        } else if (part.isEmpty()) {
            skipOrBegin(files().get(done));
        } else {
            addToFile(files().get(done), bytes);
        }
        while (files.isPresent() && !isComplete() && part.isEmpty() && isThere(files().get(done))) {
            next();
        }
    }

    private boolean isThere(StoreFile file) throws IOException {
        return pool.isChecked(file) && pool.has(file);
    }

    private void addToList(ByteBuffer bytes) throws IOException {
        try {
            int wanted = headSize() - head.size();
            head.write(bytes.array(), bytes.position(), Math.min(wanted, bytes.remaining()));
            if (head.size() == headSize()) {
                byte[] list = Arrays.copyOfRange(head.toByteArray(), PackedSnapshot.START, head.size());
                List<StoreFile> decoded = StoreFile.decode(SOURCE, list);
                announcement.expect(decoded);
                start = head.size();
                files = Optional.of(decoded);
            }
        } catch (CorruptionException | StorageFullException e) {
            head.reset();
            throw e;
        }
    }

    /** Returns the size of the list with the bytes before it, as far as it is known. */
    private int headSize() {
        if (head.size() < PackedSnapshot.START) {
            return PackedSnapshot.START;
        }
        int length = ByteBuffer.wrap(head.toByteArray()).getInt(1);
        if (length <= 0 || length > StoreFile.LARGEST_LIST) {
            throw new CorruptionException(SOURCE, 1, "a list of files cannot have " + length + " bytes");
        }
        return PackedSnapshot.START + length;
    }

    /**
     * Skips a file that the pool has intact, or else begins or resumes receiving it. Checking a file means reading it,
     * so only one is checked for each chunk, and the leader keeps hearing of progress.
     */
    private void skipOrBegin(StoreFile file) throws IOException {
        if (pool.isIntact(file)) {
            next();
            return;
        }
        Disk.File opened = disk.open(FilePool.nameOf(file) + FilePool.PART);
        boolean readable = FilePool.readableHash(opened).isPresent();
        opened.truncate(readable ? Math.min(opened.size(), file.size()) : 0);
        part = Optional.of(PeriodicSyncFile.resuming(opened, opened.size()));
    }

    private void addToFile(StoreFile file, ByteBuffer bytes) throws IOException {
        PeriodicSyncFile open = part.orElseThrow();
        bytes.limit(bytes.position() + (int) Math.min(bytes.remaining(), file.size() - open.position()));
        SnapshotDraft.requireRoom(disk, bytes.remaining());
        open.write(bytes);
        if (open.position() < file.size()) {
            return;
        }
        open.force();
        close();
        if (!pool.addReceived(file)) {
            throw new CorruptionException(SOURCE, start, "the file " + file.name() + " does not have its hash");
        }
        next();
    }

    private void next() {
        start += files().get(done++).size();
    }

    /** Leaves what has arrived on disk. */
    void close() throws IOException {
        Optional<PeriodicSyncFile> open = part;
        part = Optional.empty();
        if (open.isPresent()) {
            open.get().close();
        }
    }
}
