package io.balsa.shard;

import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.reply.Alarm;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The warnings that a server of the main group raises about the places of all shards. */
record PlacementAlarms(ShardMap map, NodeShards own) {
    static final String MORE_REPLICAS = "run client.sh shard balance when there are enough nodes";
    static final String SAME_CODE =
            "start all nodes with the same code and raft.shards, and make any change a new version";

    private static final int MOST_NAMED = 5;

    /** @param unplaced why this server, as the leader, does not place some sets */
    List<Alarm> all(Collection<String> unplaced) {
        Stream<String> blocked = map.leaders().values().stream()
                .flatMap(
                        leader -> leader.obstacle().map(reason -> leader.group() + " cannot move: " + reason).stream());
        Stream<String> misplaced = Stream.of(unplaced.stream(), blocked, sharedZones(), underplaced(), removed())
                .flatMap(problems -> problems);
        return Stream.concat(
                        warning(
                                Alarm.SHARD_PLACEMENT,
                                misplaced,
                                "client.sh shard list shows the shards and their moves"),
                        warning(
                                Alarm.MACHINES_DIFFER,
                                map.sharding().sets().stream().flatMap(this::otherCode),
                                SAME_CODE))
                .toList();
    }

    private Stream<String> underplaced() {
        List<String> groups = map.underplaced(own);
        return map.sharding().sets().stream()
                .filter(set -> !Collections.disjoint(set.groups(), groups))
                .map(set -> "shards of " + set.name() + " have fewer than " + set.replicas() + " replicas: "
                        + MORE_REPLICAS);
    }

    private Stream<String> removed() {
        String when = map.heard().containsAll(map.members().keySet()) ? "" : " when all nodes are back";
        return own.sets().stream()
                .map(ShardSet::name)
                .filter(map.sharding()::isRemoved)
                .map(set -> "the set " + set + " was removed: delete it from raft.shards" + when
                        + ", and give a new set another name");
    }

    private Stream<String> sharedZones() {
        Map<NodeId, String> zones = map.zones();
        zones.values().removeIf(String::isEmpty);
        return map.leaders().values().stream()
                .filter(ShardReport::carriedOut)
                .filter(leader -> {
                    List<String> known = leader.voters().stream()
                            .filter(zones::containsKey)
                            .map(zones::get)
                            .toList();
                    return Set.copyOf(known).size() < known.size();
                })
                .map(leader -> leader.group() + " has two voters in one zone: run client.sh shard balance");
    }

    /** Compares with a leader of the set, whose code has built its state. */
    private Stream<String> otherCode(ShardSet set) {
        return set.groups().stream()
                .flatMap(group -> map.leader(group).stream())
                .limit(1)
                .flatMap(leader ->
                        map.heard().stream().flatMap(node -> map.codeDifference(set, node, leader.node()).stream()));
    }

    private static Stream<Alarm> warning(String name, Stream<String> problems, String nextStep) {
        List<String> all = problems.toList();
        String named = all.stream().limit(MOST_NAMED).collect(Collectors.joining("; "));
        String more = all.size() > MOST_NAMED ? "; and " + (all.size() - MOST_NAMED) + " more" : "";
        return all.isEmpty() ? Stream.empty() : Stream.of(new Alarm(name, false, named + more, nextStep));
    }
}
