package io.balsa.storage;

import io.balsa.model.Lineage;
import java.io.IOException;
import java.nio.file.Path;

/** Reads the file {@code history} for tests of other packages. It takes no lock, so the server may run. */
public final class StoredLineage {
    private StoredLineage() {}

    /** Returns the terms of the last leader that the folder's server has followed or has been. */
    public static Lineage in(Path folder) throws IOException {
        Disk disk = FileDisk.readOnly(folder);
        return HistoryStore.open(disk, StorageIdentity.read(disk)).current().followed();
    }
}
