package io.balsa.show.diagnosis;

import io.balsa.model.ByteSize;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.StoreStatus;
import io.balsa.show.ClusterView;
import io.balsa.show.diagnosis.Finding.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the state on disk. A store that is damaged or short of room raises an alarm, and needs no check here. */
final class StoreChecks {
    /** A smaller backlog is rewritten within a minute. {@code BalsaCompactionLags} has the same two limits. */
    private static final long HARMLESS_BACKLOG = 1L << 30;

    /** Half of the backlog at which RocksDB slows down the writes of a state of any size. */
    private static final long LARGEST_BACKLOG = 32L << 30;

    private StoreChecks() {}

    static List<Finding> check(ClusterView view) {
        List<Status> members = view.statuses();
        List<Finding> findings = new ArrayList<>();
        mix(members).ifPresent(findings::add);
        for (Status member : members) {
            member.store().filter(StoreChecks::isBehind).ifPresent(store -> findings.add(lag(member.node(), store)));
        }
        return findings;
    }

    /** Checks whether the members differ in where they have the key-value store. */
    private static Optional<Finding> mix(List<Status> members) {
        List<String> onHeap = members.stream()
                .filter(member -> member.store().filter(StoreStatus::keyValues).isEmpty())
                .map(Status::node)
                .toList();
        if (onHeap.isEmpty() || onHeap.size() == members.size()) {
            return Optional.empty();
        }
        boolean counted =
                members.stream().flatMap(member -> member.store().stream()).anyMatch(StoreStatus::keyValuesCounted);
        return Optional.of(Finding.of(
                Kind.STORE_MIX,
                "cluster",
                "the key-value store is on the heap of " + String.join(", ", onHeap) + " and on disk elsewhere, "
                        + (counted ? "and may outgrow that heap" : "so the quota of the heap still applies"),
                "give all members the same raft.store.key-values, and restart one after the other"));
    }

    private static boolean isBehind(StoreStatus store) {
        return store.compactionBytes() > Math.max(HARMLESS_BACKLOG, Math.min(store.tableBytes(), LARGEST_BACKLOG));
    }

    private static Finding lag(String node, StoreStatus store) {
        return Finding.of(
                Kind.COMPACTION_LAG,
                node,
                "its RocksDB has yet to rewrite " + ByteSize.rounded(store.compactionBytes()) + ", with tables of "
                        + ByteSize.rounded(store.tableBytes()),
                "write less, or give it a faster disk or more raft.store.memory, before writes slow down");
    }
}
