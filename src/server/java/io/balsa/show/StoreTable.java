package io.balsa.show;

import io.balsa.model.ByteSize;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.StoreStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The state on disk for people: how much of its quota it uses, and the engine of each member. */
final class StoreTable {
    private StoreTable() {}

    /** Returns the size and the quota, for the title; nothing when no state counts towards the quota on disk. */
    static String usage(ClusterView view) {
        return Stream.concat(view.logSource().stream(), view.answering().stream())
                .flatMap(node -> node.status().flatMap(Status::store).stream())
                .findFirst()
                .filter(store -> store.usedBytes() > 0 || store.quotaBytes() > 0)
                .map(store -> "  on disk " + ByteSize.rounded(store.usedBytes())
                        + (store.quotaBytes() > 0 ? " of " + ByteSize.rounded(store.quotaBytes()) : ""))
                .orElse("");
    }

    /** Returns the table after an empty line; nothing when no member has state on disk. */
    static String of(ClusterView view) {
        List<Status> members = view.statuses();
        TextTable table = new TextTable("NODE", "KEY-VALUES", "TABLES", "MEMORY", "TO COMPACT", "DAMAGES");
        for (Status member : members) {
            Optional<StoreStatus> store = member.store();
            table.row(
                    member.node(),
                    store.filter(StoreStatus::keyValues).isPresent() ? "disk" : "heap",
                    size(store, StoreStatus::tableBytes),
                    size(store, StoreStatus::memoryBytes),
                    size(store, StoreStatus::compactionBytes),
                    store.map(StoreStatus::damages).orElse(null));
        }
        return members.stream().anyMatch(member -> member.store().isPresent()) ? "\n" + table.aligned() : "";
    }

    private static String size(Optional<StoreStatus> store, ToLongFunction<StoreStatus> bytes) {
        return store.map(bytes::applyAsLong).map(ByteSize::rounded).orElse(null);
    }
}
