package io.balsa.storage.offline;

import io.balsa.InternalApi;
import io.balsa.model.Entries;
import io.balsa.storage.StorageException;
import java.util.function.Consumer;

/** A backup that can be read more than once. */
@InternalApi
public interface StoredBackup {
    /**
     * Reads and checks the whole backup, as {@link BackupReader#read} does.
     *
     * @throws StorageException when it cannot be read
     */
    Backup.Summary read(Consumer<byte[]> snapshot, Consumer<Entries> entries);

    /** Like {@link #read(Consumer, Consumer)}, but only checks the snapshot. */
    default Backup.Summary read(Consumer<Entries> entries) {
        return read(piece -> {}, entries);
    }
}
