package io.balsa.storage.offline;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A server's log in one file of {@link Records}: a head, blocks of entries, and an end with the number of entries. If
 * the log was compacted, the newest configuration entry of the snapshot and the snapshot file, in pieces, come before
 * the blocks. The pieces of a state on disk begin with its files. The head ends with the {@link
 * io.balsa.storage.ReplayFiles} of typed machines.
 *
 * @param disk the folder that holds the file
 * @param name the file's name in that folder
 * @param draft its name while it is written, which no other writer may use meanwhile
 */
@InternalApi
public record Backup(Disk disk, String name, String draft) implements StoredBackup {
    static final byte HEAD = 1;
    static final byte ENTRIES = 2;
    static final byte END = 3;
    static final byte CONFIGURATION = 4;
    static final byte SNAPSHOT = 5;

    /**
     * A description of a backup that was read and checked completely.
     *
     * @param bytes size of the file
     * @param configuration the newest configuration in the log or the snapshot, if there is one
     * @param files the number of files of the state on disk in the snapshot
     */
    public record Summary(
            BackupHead head, long entries, long bytes, Optional<Configuration> configuration, int files) {}

    /** Saves the folder of a stopped server, as {@link #save(Iterator)} does. */
    public Summary save(FolderCheck source) {
        try (BackupStream pieces = source.backup()) {
            return save(pieces);
        }
    }

    /**
     * Writes the draft, syncs it, reads and checks it, and renames it. A failure or a crash leaves the old file or the
     * new one. The draft is closed only after that, because closing a file ends all locks of the process on it.
     *
     * @param pieces the bytes of a {@link BackupStream}
     * @throws CorruptionException when they are not a whole backup
     * @throws StorageException when the disk failed or is full
     */
    public Summary save(Iterator<byte[]> pieces) {
        try {
            try (Disk.File file = disk.open(draft)) {
                file.truncate(0);
                Summary summary =
                        BackupReader.copy(name, pieces, piece -> file.write(ByteBuffer.wrap(piece), file.size()));
                file.force();
                readBack(file);
                disk.rename(draft, name);
                disk.forceDir("");
                return summary;
            } finally {
                deleteDraft();
            }
        } catch (IOException e) {
            throw new StorageException("cannot write the backup " + name, e);
        }
    }

    private void readBack(Disk.File file) throws IOException {
        try {
            BackupReader.read(name, new FileInput(file), piece -> {}, block -> {});
        } catch (CorruptionException changed) {
            throw new IOException("its disk returns other bytes than were written", changed);
        }
    }

    private void deleteDraft() throws IOException {
        if (disk.exists(draft)) {
            disk.delete(draft);
        }
    }

    @Override
    public Summary read(Consumer<byte[]> snapshot, Consumer<Entries> entries) {
        try (Disk.File file = disk.open(name)) {
            return BackupReader.read(name, new FileInput(file), snapshot, entries);
        } catch (IOException e) {
            throw new StorageException("cannot read the backup " + name, e);
        }
    }

    /** The bytes of a file from its beginning. */
    private static final class FileInput extends InputStream {
        private final Disk.File file;
        private long at;

        FileInput(Disk.File file) {
            this.file = file;
        }

        @Override
        public int read() throws IOException {
            byte[] one = readNBytes(1);
            return one.length == 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int most) throws IOException {
            int count = most == 0 ? 0 : file.read(ByteBuffer.wrap(target, offset, most), at);
            at += Math.max(count, 0);
            return count;
        }
    }
}
