package io.balsa.sim;

import io.balsa.storage.SnapshotFile;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.StoreFile;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Looks at the files of the store on a simulated disk, as an operator would. */
final class StoreFiles {
    static final String POOL = "store/files/";
    static final String PART = ".part";
    static final String CHECKPOINT = "store/checkpoint/";
    static final String WORK = "store/work/";

    private StoreFiles() {}

    /** Returns whether the pool has this file, and its bytes have the hash in its name. */
    static boolean isIntact(SimDisk disk, String name) {
        try {
            return disk.exists(name)
                    && HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(disk.bytes(name)))
                            .startsWith(name.substring(POOL.length()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Returns a file of a snapshot that is missing or damaged. */
    static Optional<StoreFile> unusable(SimDisk disk, SnapshotFile snapshot) {
        return snapshot.files().stream()
                .filter(file -> !isIntact(disk, POOL + file.hash()))
                .findFirst();
    }

    /** Returns the snapshots, newest first. */
    static List<SnapshotFile> snapshots(SimDisk disk) {
        return new SnapshotStore(disk, SimEnvironment.CLUSTER, SimEnvironment.GROUP).list();
    }

    /** Returns the files in the pool that no snapshot has, and those of a checkpoint in progress. */
    static List<String> unneeded(SimDisk disk) {
        List<String> names = new ArrayList<>(disk.names());
        names.removeIf(name -> !name.startsWith(POOL) && !name.startsWith(CHECKPOINT));
        snapshots(disk).forEach(snapshot -> snapshot.files().forEach(file -> names.remove(POOL + file.hash())));
        return names;
    }
}
