package io.balsa.store;

import io.balsa.InternalApi;
import io.balsa.storage.Disk;
import io.balsa.storage.StorageFullException;
import io.balsa.store.StoreView.Entry;
import java.util.Iterator;
import java.util.List;

/**
 * Sorted keys and values in the files of one folder. An engine promises nothing about that folder after a crash or
 * {@link #close}: only a checkpoint is ever opened again.
 *
 * <p>One thread at a time writes or takes a checkpoint, while others read views and verify. Every method throws a
 * {@link CorruptionException} instead of returning anything from damaged or unreadable bytes, a {@link
 * StorageException} when the disk failed, and a {@link CancellationException} after {@link #close}.
 */
@InternalApi
public interface Engine extends AutoCloseable {

    /** The value with which {@link #write} removes a key. It is recognized by its identity. */
    byte[] DELETED = new byte[0];

    /** Earlier releases have put this after the name of a checkpoint's folder, until it was complete. */
    String UNFINISHED = ".tmp";

    /** From this number on, it pays to remember a run of removed keys instead of passing it again. */
    int MANY_REMOVALS = 256;

    /** Opens engines of one kind. The module {@code balsa-rocksdb} has one as a service. */
    interface Provider {

        /**
         * Loads and tries what the engine needs, so that a node without it fails at its start.
         *
         * @throws io.balsa.storage.FolderRefusedException when the engine is missing or cannot run here
         */
        void prepare(Disk disk);

        /** Returns whether a file of this name is a table. A table never changes, and one engine gives a name once. */
        boolean isTable(String name);

        /**
         * Opens an engine.
         *
         * @param folder has no files, or those of one checkpoint
         * @param memoryBytes for its caches and buffers together
         * @throws StorageFullException when there is no room to begin
         */
        Engine open(Disk disk, String folder, long memoryBytes) throws StorageFullException;

        /**
         * Lets all engines that this provider opens from now on share so much memory. What each is opened with then
         * only sets the size of its write buffers.
         */
        default void shareMemory(long memoryBytes) {}

        /** Returns the provider on the class path, which is looked for at its first use. */
        static Provider onClassPath() {
            return new InstalledEngine();
        }
    }

    /** The content of an engine at one moment. Any thread may read it, until it is closed. */
    interface View extends AutoCloseable {

        /** Returns the value of a key, or null. */
        byte[] find(byte[] key);

        /**
         * Returns the first entries of a range, whose end is above its beginning, until a limit is reached. A page
         * may also end before a run of {@link #MANY_REMOVALS}.
         *
         * @param maxBytes no entry follows when the keys and values before it have this size
         */
        Page page(KeyRange range, int maxEntries, int maxBytes);

        /** Does nothing when the engine is closed. */
        @Override
        void close();
    }

    /**
     * Entries of a range, in its order.
     *
     * @param entries at least one, unless the page is the last
     * @param isLast whether the range is known to have no more
     * @param afterRemovals whether the engine has passed {@link #MANY_REMOVALS} before the first entry
     */
    record Page(List<Entry> entries, boolean isLast, boolean afterRemovals) {}

    /**
     * What operators see of an engine, in bytes.
     *
     * @param tableBytes the size of its tables
     * @param memoryBytes how much of its memory it uses
     * @param compactionBytes how much it has yet to rewrite; writes slow down when this keeps growing
     */
    record Stats(long tableBytes, long memoryBytes, long compactionBytes) {
        public static final Stats NONE = new Stats(0, 0, 0);
    }

    /** The removal of deleted and overwritten pairs from an engine's tables. Writes and reads go on meanwhile. */
    interface Compaction {

        /**
         * Rewrites a limited number of tables, which may take minutes. Any one thread may call this, and must call it
         * again until it is {@link Progress#DONE}.
         *
         * @throws StorageFullException when there is no room for a second copy of the tables that must be rewritten
         */
        Progress attempt() throws StorageFullException;
    }

    /** What an attempt at a {@link Compaction} has achieved, or what it waits for. */
    enum Progress {
        DONE,
        /** Some tables were rewritten. */
        ADVANCED,
        /** The engine does not have all earlier writes yet. */
        AWAITS_WRITES,
        /** A view from before the compaction is still open. */
        AWAITS_READER,
        /** Another engine of this process is rewriting its tables. */
        AWAITS_TURN,
        /** The replaced tables are still in use. */
        AWAITS_DELETION
    }

    /** Returns the content after all writes so far. */
    View view();

    /**
     * Stores the values, or removes the keys whose value is {@link #DELETED}. No view sees only some of them.
     *
     * @throws StorageFullException when there is no room; the same call may be repeated later
     */
    void write(Iterator<Entry> entries) throws StorageFullException;

    /**
     * Puts files into a folder that has none, from which an engine with the present content can be opened. Tables are
     * linked. The files need not be durable.
     *
     * @throws StorageFullException when there is no room
     */
    void checkpoint(String folder) throws StorageFullException;

    /**
     * Checks a checkpoint without changing it, so that no hash is ever taken of bytes that were damaged already.
     *
     * @param names the files whose content to read; the others were verified for an earlier checkpoint
     */
    void verify(String folder, List<String> names);

    /** Returns a key that is only ever removed. No {@link Space} has it: it would be a name's length without a name. */
    static byte[] unusedKey() {
        return new byte[] {(byte) 0xFF};
    }

    /**
     * Returns the compaction of all writes so far. After it, a removal of the {@link #unusedKey} and a checkpoint, no
     * file of the engine has a key or value that these writes have removed or replaced. Only the writing thread may
     * call this.
     */
    Compaction compaction();

    Stats stats();

    /** Waits for running calls, and closes all views. It may be called again. */
    @Override
    void close();
}
