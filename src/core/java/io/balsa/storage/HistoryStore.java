package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.EntryId;
import io.balsa.model.History;
import io.balsa.model.Lineage;
import io.balsa.model.TermRanges;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps in the file {@code history} which history the log belongs to, and how far it is known to be committed. Each
 * change replaces the whole file atomically and syncs it. Any thread may call it.
 *
 * <pre>
 * ...    the header of a {@link CheckedFile}
 * long   id
 * byte   origin
 * byte   1 if settled
 * byte   count, and a long for each history that was given up
 * byte   count, and for each term of the followed lineage three longs: term, first index, nonce
 * byte   count, and the same for each stale term
 * long   index of the committed entry
 * long   its term
 * </pre>
 *
 * <p>Replacing a file takes two syncs. So once no release below the floor can open the folder, this part is padded with
 * zeros to 8 KiB, and {@link CommitSlots} follow it, which take a newer committed entry with one sync. A full disk gets
 * the short form.
 */
@InternalApi
public final class HistoryStore {
    /** The name of the file in the data folder. */
    public static final String FILE = "history";

    private static final CheckedFile FORMAT = new CheckedFile(FILE, 0x48495354);
    private static final List<History.Origin> ORIGINS = List.of(History.Origin.values());
    private static final int MAX_BYTES = 128 + 2 * Lineage.MAX_TERMS * 3 * Long.BYTES;

    private final Disk disk;
    private boolean mayHaveSlots;

    /** Present when this process has written the file with slots, and so knows what they hold on disk. */
    private Optional<CommitSlots> slots = Optional.empty();

    private volatile Content current;

    /**
     * @param followed the lineage of the last leader that this server has followed, or its own as a leader
     * @param stale terms that this server's log had when it began to follow that leader, and the leader's log had not
     * @param committed an entry that is committed; later ones may be too
     */
    public record Content(History history, Lineage followed, Lineage stale, EntryId committed) {
        static final Content BLANK = new Content(History.NONE, Lineage.NONE, Lineage.NONE, EntryId.NONE);

        Content with(EntryId other) {
            return new Content(history, followed, stale, other);
        }

        /** Returns the nonce of a term, or {@link Lineage#NO_NONCE}. */
        public long nonceOf(long term) {
            long nonce = followed.nonceOf(term);
            return nonce == Lineage.NO_NONCE ? stale.nonceOf(term) : nonce;
        }
    }

    private HistoryStore(Disk disk, Content current) {
        this.disk = disk;
        this.current = current;
    }

    /** Creates the file in a new folder. */
    static void create(Disk disk) throws IOException {
        FORMAT.write(disk, encode(Content.BLANK));
    }

    /**
     * Reads the file. A folder of an older version gets one.
     *
     * @throws CorruptionException when the file is damaged, or missing although the folder's format has it
     */
    static HistoryStore open(Disk disk, StorageIdentity identity) throws IOException {
        if (!disk.exists(FILE)) {
            if (identity.rules().hasHistory()) {
                throw new CorruptionException(FILE, 0, "the file is missing, so the log may be taken for another");
            }
            create(disk);
        }
        HistoryStore store = new HistoryStore(disk, read(disk));
        store.follow(identity);
        return store;
    }

    /** Returns the committed entry of a folder, and changes nothing; {@link EntryId#NONE} without the file. */
    static EntryId committedIn(Disk disk) throws IOException {
        return disk.exists(FILE) ? read(disk).committed() : EntryId.NONE;
    }

    private static Content read(Disk disk) throws IOException {
        try {
            return read(disk.content(FILE));
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new CorruptionException(FILE, CheckedFile.HEADER, "it has a valid checksum but no valid content");
        }
    }

    private static Content read(ByteBuffer file) {
        if (file.limit() != CommitSlots.END) {
            return decode(FORMAT.unwrap(file));
        }
        Content content = decode(FORMAT.unwrap(file.slice(0, CommitSlots.BEGIN)));
        return content.with(CommitSlots.newest(file));
    }

    /** Uses the newest format that a durable identity allows. */
    synchronized void follow(StorageIdentity identity) {
        mayHaveSlots = !identity.rules().isBelowFloor();
    }

    public Content current() {
        return current;
    }

    /**
     * Replaces all but the committed entry. It is durable on return, unless the folder is lost: the server then stores
     * no entry and no vote that could depend on it, and must stay up for a backup.
     *
     * @throws StorageException when it could not be written
     */
    public synchronized void save(History history, Lineage followed, Lineage stale) {
        Content next = new Content(history, followed, stale, current.committed());
        try {
            write(next);
        } catch (IOException e) {
            if (!(disk instanceof GuardedDisk guarded && guarded.checkAll())) {
                throw new StorageException("cannot save the history", e);
            }
            current = next;
        }
    }

    /**
     * Saves that an entry is committed, unless a later one is saved. On a full disk the earlier one stays.
     *
     * @throws StorageException when the disk failed
     */
    public synchronized void saveCommitted(EntryId entry) {
        try {
            if (entry.index() > current.committed().index()) {
                writeCommitted(entry);
            }
        } catch (StorageFullException savedWithTheNextEntry) {
            return;
        } catch (IOException e) {
            throw new StorageException("cannot save the history", e);
        }
    }

    /**
     * Forgets the committed entry if the recovered log does not have it, for a reason that {@link SavedCommit} allows
     * or because an operator has accepted its loss. The file keeps it until the next change.
     */
    synchronized void align(TermRanges log) {
        EntryId entry = current.committed();
        if (!log.covers(entry.index()) || log.termAt(entry.index()) != entry.term()) {
            current = current.with(EntryId.NONE);
        }
    }

    private void writeCommitted(EntryId entry) throws IOException {
        if (slots.isPresent() && writeSlot(entry)) {
            current = current.with(entry);
        } else {
            write(current.with(entry));
        }
    }

    /** Returns false if the disk is full, and copies on write. */
    private boolean writeSlot(EntryId entry) throws IOException {
        try {
            slots.orElseThrow().write(disk, FILE, entry);
            return true;
        } catch (StorageFullException noRoom) {
            return false;
        }
    }

    private void write(Content next) throws IOException {
        slots = mayHaveSlots ? writeWithSlots(next) : Optional.empty();
        if (slots.isEmpty()) {
            FORMAT.write(disk, encode(next));
        }
        current = next;
    }

    /** Returns nothing if the disk is too full for the slots. It may still have room for the file without them. */
    private Optional<CommitSlots> writeWithSlots(Content next) throws IOException {
        slots = Optional.empty();
        ByteBuffer content = padded(encode(next), CommitSlots.BEGIN - CheckedFile.HEADER);
        try {
            disk.replace(FILE, CommitSlots.fill(padded(FORMAT.wrap(content), CommitSlots.END), next.committed()));
            return Optional.of(new CommitSlots());
        } catch (StorageFullException noRoom) {
            return Optional.empty();
        }
    }

    private static ByteBuffer padded(ByteBuffer bytes, int size) {
        return ByteBuffer.allocate(size).put(bytes).clear();
    }

    private static ByteBuffer encode(Content content) {
        History history = content.history();
        ByteBuffer out = ByteBuffer.allocate(MAX_BYTES);
        out.putLong(history.id()).put((byte) ORIGINS.indexOf(history.origin())).put((byte) (history.settled() ? 1 : 0));
        out.put((byte) history.givenUp().size());
        history.givenUp().forEach(out::putLong);
        for (Lineage lineage : List.of(content.followed(), content.stale())) {
            out.put((byte) lineage.terms().size());
            for (Lineage.Term term : lineage.terms()) {
                out.putLong(term.term()).putLong(term.firstIndex()).putLong(term.nonce());
            }
        }
        return out.putLong(content.committed().index())
                .putLong(content.committed().term())
                .flip();
    }

    private static Content decode(ByteBuffer in) {
        long id = in.getLong();
        History.Origin origin = ORIGINS.get(in.get());
        boolean settled = in.get() != 0;
        List<Long> givenUp = new ArrayList<>();
        for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            givenUp.add(in.getLong());
        }
        History history = new History(id, origin, settled, givenUp);
        return new Content(history, lineage(in), lineage(in), new EntryId(in.getLong(), in.getLong()));
    }

    private static Lineage lineage(ByteBuffer in) {
        List<Lineage.Term> terms = new ArrayList<>();
        for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            terms.add(new Lineage.Term(in.getLong(), in.getLong(), in.getLong()));
        }
        return new Lineage(terms);
    }
}
