package io.balsa.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The files in a data folder about its replica of the state. All but the first six exist only while something is
 * wrong. None holds anything that the server has promised, so an operator may delete them while the server is stopped.
 *
 * <pre>
 * shapes-1       a line for each request and state of a typed machine: its name, its version, and the record
 * applied-1      which commands a typed machine has applied; see {@link AppliedFile}
 * machines       a line for each state machine that the folder has run, unless that is only the key-value store
 * machines-2     the same for those that an older release would refuse there
 * joining        exists while a node of raft.discovery asks for its first vote
 * voter          the storage id, if a configuration without storage ids means this folder
 * suspended      one line of text: why the server answers no reads and does not lead
 * poison         one line of text: the index of the command that the state machine has failed on
 * poison.state   the state before that command, while the server tries the command again
 * </pre>
 *
 * <p>All methods throw {@link StorageException} when the disk fails. A full disk is not a failure.
 */
@InternalApi
public final class ReplicaFiles {
    /** The file that an operator edits to allow another machine. */
    public static final String MACHINES = "machines";

    public static final String OTHER_MACHINES = "machines-2";

    static final String SCHEMAS = "shapes-1";
    private static final String JOINING = "joining";
    private static final String VOTER = "voter";
    private static final String SUSPENDED = "suspended";
    private static final String POISON = "poison";
    private static final String STATE = "poison.state";

    private final Disk disk;

    public ReplicaFiles(Disk disk) {
        this.disk = disk;
    }

    /** @throws FolderRefusedException when the file cannot be read, because changed code would go unnoticed */
    public List<String> schemas() {
        try {
            return read(SCHEMAS).stream().flatMap(String::lines).toList();
        } catch (CorruptionException unreadable) {
            throw new FolderRefusedException(
                    "the file " + SCHEMAS + " in " + disk + " cannot be read (" + unreadable.reason()
                            + "). Check the disk, delete that file, and start the node with the code that ran last,"
                            + " which writes it again; nothing is lost");
        }
    }

    /** @return false when the disk is full */
    public boolean saveSchemas(Collection<String> lines) {
        return write(SCHEMAS, String.join("\n", lines));
    }

    /** @throws FolderRefusedException when the file cannot be read, because another machine would go unnoticed */
    public List<String> machines(String file) {
        try {
            return read(file).stream().flatMap(String::lines).toList();
        } catch (CorruptionException unreadable) {
            throw new FolderRefusedException("the file " + file + " in " + disk + " cannot be read ("
                    + unreadable.reason() + "). Check the disk, and copy that file from another node; nothing is lost");
        }
    }

    /** @throws IOException also when the disk is full */
    public void saveMachines(String file, Collection<String> lines) throws IOException {
        disk.replace(file, ByteBuffer.wrap((String.join("\n", lines) + "\n").getBytes(UTF_8)));
    }

    /**
     * Opens the file {@code applied-1}.
     *
     * @param lastIndex the last index of the log
     */
    public AppliedFile openApplied(long lastIndex) {
        return new AppliedFile(disk, lastIndex);
    }

    public boolean isJoining() {
        return readOr(JOINING, "").isPresent();
    }

    /** Does nothing when the disk is full. */
    public void saveJoining() {
        write(JOINING, "this node asks to become a voter");
    }

    public void deleteJoining() {
        delete(JOINING);
    }

    /** Returns whether {@link #saveVoter} was called for the folder with this storage id. */
    public boolean isVoter(long storageId) {
        return readOr(VOTER, "").equals(Optional.of(Long.toString(storageId)));
    }

    /**
     * Notes that this folder is the one that is meant where a configuration names its server as a voter without a
     * storage id. Does nothing when the disk is full.
     */
    public void saveVoter(long storageId) {
        write(VOTER, Long.toString(storageId));
    }

    /** Returns why the server is suspended, if it is. */
    public Optional<String> suspension() {
        return readOr(SUSPENDED, "its file " + SUSPENDED + " exists, and cannot be read");
    }

    /** @return false when the disk is full */
    public boolean saveSuspension(String reason) {
        return write(SUSPENDED, reason);
    }

    public void deleteSuspension() {
        delete(SUSPENDED);
    }

    /** Returns the index of the command that the state machine has failed on; 0 when there is none. */
    public long poisonIndex() {
        return readOr(POISON, "")
                .filter(text -> text.matches("[0-9]{1,18}"))
                .map(Long::parseLong)
                .orElse(0L);
    }

    /** Does nothing when the disk is full. */
    public void savePoisonIndex(long index) {
        write(POISON, Long.toString(index));
    }

    public void deletePoisonIndex() {
        delete(POISON);
    }

    /**
     * Writes a state that only this process will read again.
     *
     * @return its size, for {@link #restoreState}
     * @throws IOException when the disk is full or fails, or the state cannot be written
     */
    public long saveState(SnapshotPart state) throws IOException {
        try (Disk.File file = disk.open(STATE)) {
            file.truncate(0);
            SnapshotDraft draft = new SnapshotDraft(disk, file);
            state.write(draft);
            long size = draft.length();
            draft.seal();
            return size;
        }
    }

    /** @throws UncheckedIOException when the reader rejects the state */
    public void restoreState(long size, SnapshotPart.Reader state) {
        try (Disk.File file = disk.open(STATE)) {
            state.read(new PartInput(file, 0, size));
        } catch (IOException e) {
            throw new UncheckedIOException("the state machine rejects the snapshot that it has just written", e);
        }
    }

    public void deleteState() {
        delete(STATE);
    }

    /** Reads a file. If a sector of it cannot be read, returns {@code ifUnreadable} as its text. */
    private Optional<String> readOr(String name, String ifUnreadable) {
        try {
            return read(name);
        } catch (CorruptionException unreadable) {
            return Optional.of(ifUnreadable);
        }
    }

    private Optional<String> read(String name) {
        try {
            return disk.exists(name)
                    ? Optional.of(UTF_8.decode(disk.content(name)).toString().strip())
                    : Optional.empty();
        } catch (IOException e) {
            throw new StorageException("cannot read the file " + name, e);
        }
    }

    private boolean write(String name, String line) {
        try {
            disk.replace(name, ByteBuffer.wrap((line + "\n").getBytes(UTF_8)));
            return true;
        } catch (StorageFullException full) {
            return false;
        } catch (IOException e) {
            throw new StorageException("cannot write the file " + name, e);
        }
    }

    private void delete(String name) {
        try {
            if (disk.exists(name)) {
                disk.delete(name);
                disk.forceDir("");
            }
        } catch (IOException e) {
            throw new StorageException("cannot delete the file " + name, e);
        }
    }
}
