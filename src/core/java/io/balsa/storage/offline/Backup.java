package io.balsa.storage.offline;

import io.balsa.model.Configuration;
import io.balsa.model.CorruptEntryException;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.OpenSnapshot;
import io.balsa.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A server's log in one file of {@link Records}: a head, blocks of entries, and an end with the number of entries. If
 * the log was compacted, the newest configuration entry of the snapshot and the snapshot file, in pieces, come before
 * the blocks. The pieces of a state on disk begin with its files.
 *
 * @param disk the folder that holds the file
 * @param name the file's name in that folder
 */
public record Backup(Disk disk, String name) {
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
     * Writes the backup under a temporary name, syncs it, reads and checks it, and renames it. A failure or a crash
     * leaves the old file or the new one.
     *
     * @param pieces the bytes of a {@link BackupStream}
     * @throws CorruptionException when they are not a whole backup
     * @throws StorageException when the disk failed or is full
     */
    public Summary save(Iterator<byte[]> pieces) {
        String draft = name + ".tmp";
        try {
            try {
                write(pieces, draft);
                Summary summary = new Backup(disk, draft).read(block -> {});
                disk.rename(draft, name);
                disk.forceDir("");
                return summary;
            } finally {
                delete(draft);
            }
        } catch (IOException e) {
            throw new StorageException("cannot write the backup " + name, e);
        }
    }

    private void write(Iterator<byte[]> pieces, String draft) throws IOException {
        delete(draft); // a draft left by a crash may be readable by other users
        try (Disk.File file = disk.open(draft)) {
            for (long at = 0; pieces.hasNext(); ) {
                byte[] piece = pieces.next();
                file.write(ByteBuffer.wrap(piece), at);
                at += piece.length;
            }
            file.force();
        }
    }

    private void delete(String draft) throws IOException {
        if (disk.exists(draft)) {
            disk.delete(draft);
        }
    }

    /** Like {@link #read(Consumer, Consumer)}, but only checks the snapshot. */
    public Summary read(Consumer<Entries> entries) {
        return read(piece -> {}, entries);
    }

    /**
     * Reads and checks the whole backup.
     *
     * @param snapshot receives the snapshot file in pieces, if there is one
     * @param entries receives the entries after it, in order
     * @throws CorruptionException when the backup is damaged
     * @throws FolderRefusedException when a newer version wrote it
     * @throws StorageException when it cannot be read
     */
    public Summary read(Consumer<byte[]> snapshot, Consumer<Entries> entries) {
        try (Disk.File file = disk.open(name)) {
            Records in = Records.of(name, file);
            Summary summary = read(in, snapshot, entries);
            in.check(file.size() == in.at(), "there is more data after its end");
            return summary;
        } catch (IOException e) {
            throw new StorageException("cannot read the backup " + name, e);
        }
    }

    private Summary read(Records in, Consumer<byte[]> snapshot, Consumer<Entries> entries) throws IOException {
        BackupHead head = head(in);
        Configuration[] newest = {null};
        EntryId last = head.base();
        if (last.index() > 0) {
            block(in, part(in, CONFIGURATION))
                    .forEachConfiguration((index, configuration) -> newest[0] = configuration);
        }
        Records.Part part = in.next();
        in.check((part.kind() == SNAPSHOT) == (last.index() > 0), "the snapshot is missing or unexpected");
        int files = part.kind() == SNAPSHOT ? OpenSnapshot.countFiles(part.content()) : 0;
        for (; part.kind() == SNAPSHOT; part = in.next()) {
            snapshot.accept(part.content());
        }
        for (; part.kind() == ENTRIES; part = in.next()) {
            Entries block = block(in, part);
            boolean follows =
                    block.first().index() == last.index() + 1 && block.first().term() >= last.term();
            in.check(follows, "a gap in the log");
            block.forEachConfiguration((index, configuration) -> newest[0] = configuration);
            entries.accept(block);
            last = block.last();
        }
        long count = last.index() - head.base().index();
        in.check(isEnd(part, count) && last.equals(head.last()), "its end is missing or wrong");
        return new Summary(head, count, in.at(), Optional.ofNullable(newest[0]), files);
    }

    private static boolean isEnd(Records.Part part, long entries) {
        return part.kind() == END
                && part.content().length == Long.BYTES
                && ByteBuffer.wrap(part.content()).getLong() == entries;
    }

    private BackupHead head(Records in) throws IOException {
        Records.Part part = part(in, HEAD);
        try {
            return BackupHead.decode(part.content());
        } catch (IllegalArgumentException e) {
            throw new CorruptionException(name, in.at(), "the head cannot be decoded: " + e.getMessage());
        }
    }

    private static Records.Part part(Records in, byte kind) throws IOException {
        Records.Part part = in.next();
        in.check(part.kind() == kind, "a record of another kind was expected");
        return part;
    }

    private Entries block(Records in, Records.Part part) {
        try {
            Entries block = Entries.decode(part.content());
            in.check(!block.isEmpty(), "an empty block of entries");
            block.forEach(entry -> {});
            return block;
        } catch (CorruptEntryException e) {
            throw new CorruptionException(name, in.at(), e.getMessage());
        }
    }
}
