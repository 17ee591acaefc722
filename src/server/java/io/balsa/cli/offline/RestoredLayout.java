package io.balsa.cli.offline;

import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardPlacement;
import io.balsa.model.Sharding;
import io.balsa.storage.offline.Backup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Places the shards of a backup on the members of the new cluster. All nodes compute the same. */
final class RestoredLayout {
    private RestoredLayout() {}

    /** Returns the first configuration of each group that a node has, that of the main group last. */
    static Map<String, Configuration> groupsOf(NodeId node, Backup.Summary main, Configuration members) {
        Sharding placed = place(BackupFolder.shardingIn(main), members.members().keySet());
        Map<String, Configuration> groups = new LinkedHashMap<>();
        placed.shards().forEach((group, shard) -> {
            if (shard.isOn(node)) {
                Map<NodeId, String> replicas = new TreeMap<>(members.members());
                replicas.keySet().retainAll(shard.order().nodes());
                groups.put(group, with(Configuration.of(replicas), Sharding.ofShard(shard.order())));
            }
        });
        groups.put(main.head().group(), placed.equals(Sharding.NONE) ? members : with(members, placed));
        return groups;
    }

    private static Configuration with(Configuration members, Sharding sharding) {
        return members.with(Decisions.NONE.with(sharding));
    }

    /**
     * A replica stays with a member of its old name, so the zones hold if the names do. Too few members all get all
     * shards. No node may found a shard.
     */
    private static Sharding place(Sharding old, Set<NodeId> members) {
        SortedMap<NodeId, String> withoutZones = new TreeMap<>();
        members.forEach(member -> withoutZones.put(member, ""));
        List<ShardLayout> layouts = new ArrayList<>();
        for (ShardLayout layout : old.layouts()) {

            List<List<NodeId>> nodes = members.size() < layout.set().replicas()
                    ? Collections.nCopies(layout.set().count(), List.copyOf(members))
                    : new ShardPlacement(withoutZones, layouts).rearrange(layout, false);
            ShardLayout next = layout.with(shard -> ShardLayout.Shard.settledAt(
                    layout.shards().get(shard).wanted().followedBy(nodes.get(shard))));
            layouts.add(new ShardLayout(next.set(), next.shards(), Collections.emptySortedMap()));
        }
        return old.with(layouts, List.of());
    }
}
