package io.balsa.sim.mistakes;

import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Snapshot;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.runtime.Violation;
import io.balsa.storage.SegmentedLog;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** All logs that there have been in a run. Only a leader, a restore and a recovery add to them. */
final class EntryTree {
    private static final String MIXED = "No log mixes two histories";

    private final TreeEntry empty = new TreeEntry();
    private final Map<EntryId, List<TreeEntry>> byId = new HashMap<>();

    TreeEntry empty() {
        return empty;
    }

    /** Returns the log to which its writer has appended an entry. */
    TreeEntry write(TreeEntry log, LogEntry next, Beginning history) {
        return log.child(next).orElseGet(() -> {
            TreeEntry added = log.addChild(next, history);
            byId.computeIfAbsent(next.id(), id -> new ArrayList<>()).add(added);
            return added;
        });
    }

    /** Returns the log to which a server has appended a copy. Its writer must have had the same entries before it. */
    TreeEntry copy(NodeId server, TreeEntry log, LogEntry next) {
        return log.child(next)
                .orElseThrow(() -> new Violation(MIXED, server + " has put " + named(next.id()) + " after " + log));
    }

    List<TreeEntry> named(EntryId id) {
        return byId.getOrDefault(id, List.of());
    }

    /** Returns the log that the newest snapshot of a folder stands for. The checks of the state confirm the choice. */
    TreeEntry snapshotIn(Storage storage, TreeEntry expected) {
        return storage.snapshot().map(file -> endOf(file.snapshot(), expected)).orElse(empty);
    }

    private TreeEntry endOf(Snapshot snapshot, TreeEntry expected) {
        return named(snapshot.last()).stream()
                .filter(entry -> entry.time() == snapshot.time())
                .max(Comparator.comparing(expected::includes))
                .orElseThrow(() -> new Violation(MIXED, "no log has ever had the end of " + snapshot));
    }

    /**
     * Reads the log that a start would find on a disk.
     *
     * @param expected decides between entries that a snapshot does not tell apart
     * @param forced the history of the entries that no server has had yet; empty if there must be none
     */
    TreeEntry read(SimDisk disk, StorageOptions options, TreeEntry expected, Optional<Beginning> forced) {
        try (Storage storage = Storage.open(disk.syncedCopy(), options)) {
            TreeEntry snapshot = snapshotIn(storage, expected);
            TreeEntry log = snapshot.upTo(storage.log().base().index());
            for (LogEntry entry : entriesOf(storage.log())) {
                log = forced.isPresent() ? write(log, entry, forced.get()) : copy(options.nodeId(), log, entry);
            }
            if (!log.includes(snapshot)) {
                throw new Violation(MIXED, options.nodeId() + " has the log " + log + " and the snapshot " + snapshot);
            }
            return log;
        }
    }

    private static List<LogEntry> entriesOf(SegmentedLog log) {
        List<LogEntry> entries = new ArrayList<>();
        while (log.firstIndex() + entries.size() <= log.last().index()) {
            log.read(log.firstIndex() + entries.size(), log.last().index(), 1 << 20)
                    .forEach(entries::add);
        }
        return entries;
    }
}
