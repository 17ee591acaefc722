package io.balsa.cli.offline;

import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.Snapshot;
import io.balsa.show.Answer;
import io.balsa.show.TextTable;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.HardState;
import io.balsa.storage.StoreFile;
import io.balsa.storage.offline.FolderCheck;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The answer of {@code log verify}. */
record VerifyReport(FolderCheck found, FolderCheck.Contents contents, List<StoreFile> storeFiles) {

    Answer toAnswer() {
        return Answer.of(json(), table());
    }

    static Answer corrupt(String folder, CorruptionException damage) {
        record Damage(String folder, boolean intact, String file, long offset, String reason) {}
        return Answer.of(
                new Damage(folder, false, damage.file(), damage.offset(), damage.reason()), damage.getMessage());
    }

    private Map<String, Object> json() {
        HardState hardState = found.hardState();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("folder", found.toString());
        json.put("intact", found.damagedSnapshot().isEmpty());
        json.put("cluster", found.identity().clusterId());
        json.put("group", found.identity().group());
        json.put("node", found.identity().nodeId());
        json.put("storageId", storageId());
        json.put("term", hardState.currentTerm());
        json.put("votedFor", hardState.votedFor());
        json.put("firstIndex", found.firstIndex());
        json.put("lastIndex", found.last().index());
        json.put("lastTerm", found.last().term());
        json.put("entries", contents.entries());
        json.put("bytes", contents.bytes());
        json.put("history", found.history().describe());
        json.put("knownCommitted", found.knownCommitted());
        json.put("redoLog", found.replaysRedoLog());
        json.put("syncedThrough", found.syncedThrough());
        json.put("snapshotIndex", found.snapshot().map(Snapshot::last).map(EntryId::index));
        json.put("configuration", found.configuration().map(at -> new Members(at.getKey(), at.getValue())));
        json.put("truncation", found.finishesTruncation());
        json.put("tornTail", found.tornTail());
        if (!storeFiles.isEmpty()) {
            json.put("files", storeFiles.size());
            json.put("fileBytes", fileBytes());
        }
        return json;
    }

    private record Members(long index, Map<NodeId, String> members, Set<NodeId> voters, Set<NodeId> outgoing) {
        Members(long index, Configuration configuration) {
            this(index, configuration.members(), configuration.voters(), configuration.outgoing());
        }
    }

    private TextTable table() {
        HardState hardState = found.hardState();
        String vote = hardState.votedFor().map(node -> ", voted for " + node).orElse(", no vote in it");
        TextTable table = new TextTable("WHAT", "FOUND")
                .row("folder", found)
                .row("identity", found.identity().nodeId() + " of cluster " + cluster() + ", storage id " + storageId())
                .row("history", found.history().describe())
                .row("ballot", "term " + hardState.currentTerm() + vote)
                .row("log", contents.entries() + " entries, " + contents.bytes() + " bytes, the last " + found.last())
                .row("snapshot", found.snapshot().map(this::words).orElse("none"))
                .row("known synced", "up to index " + found.syncedThrough())
                .row("known committed", "up to index " + found.knownCommitted())
                .row(
                        "configuration",
                        found.configuration().map(VerifyReport::voters).orElse("none in the log"));
        if (found.finishesTruncation()) {
            table.row("truncation", "interrupted by a crash; the next start finishes it");
        }
        if (found.replaysRedoLog()) {
            table.row("redo log", "has the newest entries; run log repair before you copy this folder alone");
        }
        Optional<String> cut = found.tornTail().map(tail -> "the next start would have " + tail);
        return table.row("torn tail", cut.orElse("none"))
                .row(
                        "verdict",
                        found.damagedSnapshot()
                                .map(damage -> "a start " + damage)
                                .orElse("intact"));
    }

    private String words(Snapshot snapshot) {
        return "intact, up to " + snapshot.last()
                + (storeFiles.isEmpty() ? "" : ", with " + storeFiles.size() + " files of " + fileBytes() + " bytes");
    }

    private long fileBytes() {
        return storeFiles.stream().mapToLong(StoreFile::size).sum();
    }

    private static String voters(Map.Entry<Long, Configuration> configuration) {
        return "voters " + configuration.getValue().voters() + " since index " + configuration.getKey();
    }

    private String cluster() {
        return found.identity().clusterId() + ", group " + found.identity().group();
    }

    private String storageId() {
        return HexFormat.of().toHexDigits(found.identity().storageId());
    }
}
