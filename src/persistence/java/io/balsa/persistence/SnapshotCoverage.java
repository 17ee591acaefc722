package io.balsa.persistence;

import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds entities whose snapshots seem to be in a store that the import does not read. No comparison can: the other
 * plug-in would recover the same wrong state. Deleted events that no snapshot covers are no proof, because an entity
 * may have been erased, or need no snapshots. So they stop the import only if the store is in doubt too.
 */
final class SnapshotCoverage {
    static final String NO_STORE = "pekko.persistence.no-snapshot-store";

    /** What the user has said about the snapshot store. */
    enum Store {
        /** Nothing. It may be outdated, or hold only some entity types. */
        ASSUMED,
        /** Its id. It is in doubt only if it is empty. */
        NAMED,
        NONE
    }

    private final Store store;
    private final Set<String> typesWithSnapshots = ConcurrentHashMap.newKeySet();

    /** Has one entity of each sort whose deleted events no snapshot covers. */
    private final Map<Sort, History> uncovered = new ConcurrentHashMap<>();

    private record Sort(String entityType, boolean hasEvents, boolean hasSnapshot) {}

    private static final class History implements OtherJournal.Parts {
        private final String id;
        private long deleted;
        private boolean hasEvents;
        private long snapshot = -1;

        History(String id) {
            this.id = id;
        }

        @Override
        public void event(Stored event) {
            if (!hasEvents) {
                hasEvents = event.entry().value().isPresent();
                deleted = event.entry().sequenceNr() - (hasEvents ? 1 : 0);
            }
        }

        @Override
        public void snapshot(Header header, byte[] bytes) {
            snapshot = Math.max(snapshot, header.sequenceNr());
        }

        @Override
        public void state(Stored state) {}
    }

    SnapshotCoverage(Store store) {
        this.store = store;
    }

    void add(String id, OtherJournal other) {
        History history = new History(id);
        other.read(id, history);
        Sort sort = new Sort(Entry.deletion(id, 0, 0).entityType(), history.hasEvents, history.snapshot >= 0);
        if (sort.hasSnapshot()) {
            typesWithSnapshots.add(sort.entityType());
        }
        if (history.deleted > Math.max(0, history.snapshot)) {
            uncovered.putIfAbsent(sort, history);
        }
    }

    /** @throws IllegalStateException when the user must say where the snapshots are */
    void require() {
        Optional<History> doubtful =
                uncovered.keySet().stream().filter(this::isDoubtful).findAny().map(uncovered::get);
        if (doubtful.isPresent()) {
            throw new IllegalStateException("cannot import " + doubtful.get().id + ": its events up to number "
                    + doubtful.get().deleted + " are deleted, and no snapshot covers them: check the settings of the"
                    + " snapshot store, and name the one that the application has used in JournalImport.run. If it has"
                    + " saved no snapshots, name " + NO_STORE);
        }
    }

    private boolean isDoubtful(Sort sort) {
        return switch (store) {
            case NONE -> false;
            case NAMED -> typesWithSnapshots.isEmpty();
            case ASSUMED ->
                typesWithSnapshots.isEmpty()
                        || sort.hasSnapshot()
                        || (sort.hasEvents() && !typesWithSnapshots.contains(sort.entityType()));
        };
    }
}
