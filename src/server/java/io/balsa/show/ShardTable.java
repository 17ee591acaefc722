package io.balsa.show;

import io.balsa.InternalApi;
import io.balsa.model.ShardSummary;
import io.balsa.model.ShardSummary.Problem;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ShardStatus;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The answers of the verbs for shards. */
@InternalApi
public final class ShardTable {
    private static final double MEBIBYTE = 1 << 20;

    private ShardTable() {}

    public static Answer of(AdminReply.ShardList list) {
        long leaderless =
                list.shards().stream().filter(shard -> shard.leader().isEmpty()).count();
        return of(
                list.shards().size() + " shards, " + unsettled(list).size() + " to move"
                        + (leaderless == 0 ? "" : ", " + leaderless + " without a leader")
                        + (list.drained().isEmpty() ? "" : ", drained: " + String.join(",", list.drained())),
                list);
    }

    /** Returns what the removal of a set deletes. */
    public static Answer ofRemoval(String set, AdminReply.ShardList list) {
        long bytes = list.shards().stream().mapToLong(ShardStatus::usedBytes).sum();
        boolean isKnown =
                list.shards().stream().allMatch(shard -> shard.leader().isPresent());
        return of(
                "removing " + set + " deletes " + list.shards().size() + " shards with " + (isKnown ? "" : "at least ")
                        + bytes + " bytes of data",
                list);
    }

    /**
     * Returns the next step after a removal. A node that starts without the setting, and has not heard of the removal,
     * exits or keeps its folders.
     *
     * @param silent the members that do not answer
     */
    public static String afterRemoval(String set, List<String> silent) {
        return set + " is removed. "
                + (silent.isEmpty() ? "" : "Keep its setting for now, and start " + String.join(", ", silent) + ". ")
                + "When all nodes have deleted its folders, delete raft.shards." + set + " from their settings";
    }

    private static Answer of(String title, AdminReply.ShardList list) {
        record Fields(List<ShardStatus> shards, List<String> drained) {}
        TextTable table = new TextTable("SHARD", "LEADER", "NODES", "MISSING", "SIZE", "MOVE");
        for (ShardStatus shard : list.shards()) {
            table.row(
                    shard.group(),
                    shard.leader().orElse(null),
                    String.join(",", shard.nodes()),
                    shard.missing().isEmpty() ? null : String.join(",", shard.missing()),
                    shard.leader().isEmpty()
                            ? null
                            : String.format(Locale.ROOT, "%.1f MiB", shard.usedBytes() / MEBIBYTE),
                    isSettled(shard)
                            ? null
                            : shard.state() + ": " + move(shard)
                                    + shard.obstacle()
                                            .map(reason -> ", but " + reason)
                                            .orElse(""));
        }
        return Answer.of(new Fields(list.shards(), list.drained()), title, table);
    }

    public static List<ShardStatus> unsettled(AdminReply.ShardList list) {
        return list.shards().stream().filter(shard -> !isSettled(shard)).toList();
    }

    private static boolean isSettled(ShardStatus shard) {
        return shard.state().equals(ShardStatus.SETTLED);
    }

    /** Returns how far the moves are, and what holds them up. */
    public static String progress(AdminReply.ShardList list) {
        List<String> obstacles = ShardSummary.of(unsettled(list).stream().flatMap(ShardTable::holdUp));
        return unsettled(list).size() + " to move" + (obstacles.isEmpty() ? "" : "; " + String.join("; ", obstacles));
    }

    private static Stream<Problem> holdUp(ShardStatus shard) {
        if (shard.leader().isEmpty()) {
            return Stream.of(Problem.of(shard.group(), "has no leader"));
        }
        return shard.state().equals(ShardStatus.MOVING) && !shard.missing().isEmpty()
                ? Stream.of(Problem.of(shard.group(), "waits for " + String.join(",", shard.missing())))
                : Stream.empty();
    }

    private static String move(ShardStatus shard) {
        String from = without(shard.nodes(), shard.wanted());
        String to = without(shard.wanted(), shard.nodes());
        if (to.isEmpty()) {
            return from.isEmpty() ? shard.wanted().get(0) + " is to lead" : "away from " + from;
        }
        return (from.isEmpty() ? "copy" : from) + " to " + to;
    }

    private static String without(List<String> nodes, List<String> others) {
        return nodes.stream().filter(node -> !others.contains(node)).collect(Collectors.joining(","));
    }
}
