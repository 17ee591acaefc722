package io.balsa.storage;

import io.balsa.InternalApi;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Copies of the {@link ReplicaFiles} by which a replay notices that the code of a machine has changed. A backup
 * carries them to the restored folder. Each is encoded as its length in 4 bytes and its content.
 *
 * @param schemas the content of {@code shapes-1}; empty when the file is missing or unreadable
 * @param applied the content of {@code applied-1}; empty when the file is missing or damaged
 * @param machines the content of {@code machines}. It is left out when it is empty, and older releases ignore it
 */
@InternalApi
public record ReplayFiles(ByteBuffer schemas, ByteBuffer applied, ByteBuffer machines) {
    /**
     * How often {@code applied-1} is read at most until its checksum is right. A running server may be writing it at
     * that moment.
     */
    private static final int MOST_READS = 10;

    /** @throws StorageException when the disk failed */
    static ReplayFiles of(Disk disk) {
        ByteBuffer applied = content(disk, AppliedFile.NAME);
        for (int reads = 1; reads < MOST_READS && applied.hasRemaining() && !AppliedFile.isWhole(applied); reads++) {
            applied = content(disk, AppliedFile.NAME);
        }
        return new ReplayFiles(
                content(disk, ReplicaFiles.SCHEMAS),
                AppliedFile.isWhole(applied) ? applied : ByteBuffer.allocate(0),
                content(disk, ReplicaFiles.MACHINES));
    }

    /**
     * Returns the content of a file; empty if it is missing or unreadable, because a backup without these files is
     * better than no backup.
     */
    private static ByteBuffer content(Disk disk, String name) {
        try {
            return disk.exists(name) ? disk.content(name) : ByteBuffer.allocate(0);
        } catch (CorruptionException unreadable) {
            return ByteBuffer.allocate(0);
        } catch (IOException e) {
            throw new StorageException("cannot read the file " + name, e);
        }
    }

    /**
     * Writes the files into a new folder.
     *
     * @param lastIndex of the backup. Its source may have applied later entries, and others will take their places
     * @throws StorageException when the disk failed or is full
     */
    public void restore(Disk folder, long lastIndex) {
        try {
            if (schemas.hasRemaining()) {
                folder.replace(ReplicaFiles.SCHEMAS, schemas.duplicate());
            }
            if (machines.hasRemaining()) {
                folder.replace(ReplicaFiles.MACHINES, machines.duplicate());
            }
            if (applied.hasRemaining()) {
                folder.replace(AppliedFile.NAME, applied.duplicate());
                new AppliedFile(folder, lastIndex).close();
            }
        } catch (IOException e) {
            throw new StorageException("cannot write the files of the typed machines", e);
        }
    }

    /** Writes nothing when there are no files. */
    public void encode(DataOutputStream out) throws IOException {
        if (schemas.hasRemaining() || applied.hasRemaining() || machines.hasRemaining()) {
            write(machines.hasRemaining() ? List.of(schemas, applied, machines) : List.of(schemas, applied), out);
        }
    }

    /** Writes the empty files too, so that other fields can follow. */
    public void encodeAll(DataOutputStream out) throws IOException {
        write(List.of(schemas, applied, machines), out);
    }

    private static void write(List<ByteBuffer> files, DataOutputStream out) throws IOException {
        for (ByteBuffer file : files) {
            byte[] bytes = new byte[file.remaining()];
            file.duplicate().get(bytes);
            out.writeInt(bytes.length);
            out.write(bytes);
        }
    }

    /** @param in reads an array, which may be at its end */
    public static ReplayFiles decode(DataInputStream in) throws IOException {
        return new ReplayFiles(next(in), next(in), next(in));
    }

    private static ByteBuffer next(DataInputStream in) throws IOException {
        int length = in.available() == 0 ? 0 : in.readInt();
        if (length < 0 || length > in.available()) {
            throw new EOFException("a file of " + length + " bytes does not fit");
        }
        return ByteBuffer.wrap(in.readNBytes(length));
    }
}
