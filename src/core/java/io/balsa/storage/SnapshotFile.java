package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import io.balsa.model.Invariant;
import io.balsa.model.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A snapshot on disk, described by its header and its end.
 *
 * <pre>
 * header             {@link SnapshotHeader}
 * sessions           the client sessions; their number of bytes is in the end
 * machine            the state machine's bytes; their number is in the end
 * files              if the header says so, the list of the {@link StoreFile}s that hold the state on disk
 * long  sessions     number of bytes of the sessions
 * long  machine      number of bytes of the state machine
 * int   checksum     CRC32C of everything before it
 * </pre>
 *
 * @param name relative to the data folder
 * @param snapshot last included entry, its log time, and the configuration
 * @param bytes size of the whole file
 * @param head size of the header
 * @param sessions size of the sessions
 * @param machine size of the state machine
 * @param files the files of the store that belong to it
 */
@InternalApi
public record SnapshotFile(
        String name, Snapshot snapshot, long bytes, int head, long sessions, long machine, List<StoreFile> files) {
    static final String FOLDER = "snapshot";

    /** Size of the end, which follows the state machine. */
    static final int END = 2 * Long.BYTES + Integer.BYTES;

    private static final int PIECE = 256 << 10;
    private static final Pattern NAME = Pattern.compile("(\\d{20})-(\\d{20})\\.snapshot");

    /** Returns the size of its {@link #files} together. */
    public long fileBytes() {
        return files.stream().mapToLong(StoreFile::size).sum();
    }

    /**
     * Replaces this verified snapshot of another cluster by a copy that belongs to the store's; durable on return.
     *
     * @throws StorageFullException when there is no room
     * @throws StorageException when the disk failed
     */
    public void moveInto(SnapshotStore store, Disk disk) throws StorageFullException {
        store.finish(store.begin(snapshot, sessionsOn(disk), machineOn(disk), !files.isEmpty()), files);
        store.publish(snapshot.last(), 1);
    }

    static String name(EntryId last) {
        return String.format(Locale.ROOT, "%s/%020d-%020d.snapshot", FOLDER, last.index(), last.term());
    }

    /** Returns the last included entry according to a file name; none when it is not the name of a snapshot. */
    static Optional<EntryId> entryIdOf(String plain) {
        Matcher matcher = NAME.matcher(plain);
        try {
            return matcher.matches()
                    ? Optional.of(new EntryId(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2))))
                    : Optional.empty();
        } catch (NumberFormatException tooLarge) {
            return Optional.empty();
        }
    }

    /**
     * Reads the header and the end of a file.
     *
     * @throws CorruptionException when they are damaged
     * @throws FolderRefusedException when a newer version wrote it
     */
    static SnapshotFile describe(Disk disk, String name) throws IOException {
        try (Disk.File file = disk.open(name)) {
            ByteBuffer start = read(file, 0, SnapshotHeader.START);
            byte[] head = read(file, 0, SnapshotHeader.sizeOf(name, start)).array();
            SnapshotHeader header = SnapshotHeader.decode(name, head);
            ByteBuffer end = read(file, Math.max(0, file.size() - END), END);
            boolean whole = end.limit() == END;
            long sessions = whole ? end.getLong(0) : -1;
            long machine = whole ? end.getLong(Long.BYTES) : -1;
            long listAt = head.length + sessions + machine;
            long list = file.size() - END - listAt;
            if (Math.min(sessions, machine) < 0 || listAt < 0 || list < 0 || list > header.largestList()) {
                throw new CorruptionException(name, file.size(), "the end of the snapshot is missing or wrong");
            }
            List<StoreFile> files = header.listsFiles()
                    ? StoreFile.decode(name, read(file, listAt, (int) list).array())
                    : List.of();
            return new SnapshotFile(name, header.snapshot(), file.size(), head.length, sessions, machine, files);
        }
    }

    /** Reads the header of a file, which names the cluster and group. */
    static SnapshotHeader header(Disk disk, String name) throws IOException {
        try (Disk.File file = disk.open(name)) {
            ByteBuffer start = read(file, 0, SnapshotHeader.START);
            byte[] head = read(file, 0, SnapshotHeader.sizeOf(name, start)).array();
            return SnapshotHeader.decode(name, head);
        }
    }

    /**
     * Reads the whole file, a piece at a time, and compares its checksum.
     *
     * @throws CorruptionException when the file is damaged
     */
    void verify(Disk disk) throws IOException {
        try (Disk.File file = disk.open(name)) {
            verify(file);
        }
    }

    void verify(Disk.File file) throws IOException {
        CRC32C crc = new CRC32C();
        long checked = bytes - Integer.BYTES;
        for (long at = 0; at < checked; at += PIECE) {
            crc.update(read(file, at, (int) Math.min(PIECE, checked - at)));
        }
        ByteBuffer checksum = read(file, checked, Integer.BYTES);
        if (checksum.limit() < Integer.BYTES || checksum.getInt(0) != (int) crc.getValue()) {
            throw new CorruptionException(name, checked, "the checksum of the snapshot does not match");
        }
    }

    /**
     * Passes the two parts to their readers, each as a stream that ends with the part. The file must have been
     * verified.
     *
     * @throws IOException when a reader rejects its part
     */
    void read(Disk disk, SnapshotPart.Reader sessionsTo, SnapshotPart.Reader machineTo) throws IOException {
        try (Disk.File file = disk.open(name)) {
            readPart(file, head, sessions, sessionsTo);
            readPart(file, head + sessions, machine, machineTo);
        }
    }

    /** Returns the sessions as they are in the file. */
    SnapshotPart sessionsOn(Disk disk) {
        return out -> copy(disk, head, sessions, out);
    }

    InputStream sessionsIn(Disk.File file) {
        return new PartInput(file, head, sessions);
    }

    /** Returns the state machine as it is in the file. */
    SnapshotPart machineOn(Disk disk) {
        return out -> copy(disk, head + sessions, machine, out);
    }

    private void copy(Disk disk, long from, long length, OutputStream out) throws IOException {
        try (Disk.File file = disk.open(name)) {
            new PartInput(file, from, length).transferTo(out);
        }
    }

    private static void readPart(Disk.File file, long from, long length, SnapshotPart.Reader to) throws IOException {
        PartInput in = new PartInput(file, from, length);
        to.read(in);
        Invariant.check(in.left() == 0, "of %s bytes %s were not read", length, in.left());
    }

    static ByteBuffer read(Disk.File file, long from, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        file.readFully(bytes, from);
        return bytes.flip();
    }
}
