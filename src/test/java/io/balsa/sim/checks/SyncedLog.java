package io.balsa.sim.checks;

import io.balsa.model.EntryId;
import io.balsa.model.TermRanges;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.fixture.CheckedServer;
import io.balsa.sim.fixture.StoreFiles;
import io.balsa.sim.runtime.Violation;
import io.balsa.storage.SnapshotFile;
import io.balsa.storage.Storage;
import io.balsa.storage.StoreFile;
import java.util.Optional;

/** The log and the snapshot that a server would find after a power cut that loses all that is not synced. */
final class SyncedLog {
    private SyncedLog() {}

    static boolean holds(CheckedServer server, EntryId entry) {
        try (Storage storage = afterPowerCut(server)) {
            TermRanges terms = storage.log().terms();
            boolean included = entry.index() <= snapshotOf(storage).index()
                    && entry.index() < terms.base().index();
            return included || (terms.covers(entry.index()) && terms.termAt(entry.index()) == entry.term());
        }
    }

    /** The last entry that the newest snapshot includes. */
    static EntryId snapshotOf(CheckedServer server) {
        try (Storage storage = afterPowerCut(server)) {
            return snapshotOf(storage);
        }
    }

    /** @throws Violation when the newest snapshot lacks a file of the store, or must have none */
    private static Storage afterPowerCut(CheckedServer server) {
        SimDisk left = server.disk().syncedCopy();
        Storage storage = Storage.open(left, server.storageOptions());
        Optional<StoreFile> lacking = storage.snapshot().flatMap(newest -> StoreFiles.unusable(left, newest));
        if (lacking.isPresent() && !server.mayHaveDamagedStore()) {
            throw new Violation("The files of a snapshot are durable", server.id() + " would lose " + lacking.get());
        }
        if (storage.snapshot().filter(SyncedLog::isTooNew).isPresent()) {
            throw new Violation("Older versions can read a snapshot", server.id() + " has files below format level 4");
        }
        return storage;
    }

    private static boolean isTooNew(SnapshotFile file) {
        return !file.files().isEmpty() && file.snapshot().members().formatLevel() < Levels.FOURTH;
    }

    private static EntryId snapshotOf(Storage storage) {
        return storage.snapshot().map(file -> file.snapshot().last()).orElse(EntryId.NONE);
    }
}
