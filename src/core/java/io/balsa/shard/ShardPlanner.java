package io.balsa.shard;

import io.balsa.machine.quota.Usage;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardPlacement;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.Begun;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Plans where shards go: those of a new set, and those that an operator wants moved.
 * @param lastReports for the sizes of the shards, also of those that have no leader at this moment */
record ShardPlanner(ShardMap map, Map<String, ShardReport> lastReports) {
    /** Says why there is no plan, and what to do. */
    static final class Obstacle extends Exception {
        private final boolean mayPass;

        Obstacle(String reason) {
            this(reason, false);
        }

        Obstacle(String reason, boolean mayPass) {
            super(reason, null, false, false);
            this.mayPass = mayPass;
        }

        /** A client repeats its request within its timeout if the obstacle may pass by itself. */
        AdminReply answer(AdminRequest request) {
            return new Begun(
                    request.request(),
                    0,
                    Optional.of(mayPass ? Begun.Refusal.NOT_READY : Begun.Refusal.REFUSED),
                    getMessage());
        }
    }

    /**
     * Returns the layouts with one more set. If its shards exist, their leaders say where they are, and members may
     * be down.
     *
     * @param ofMain what the state of the main group takes; empty while that is unknown
     */
    Sharding place(ShardSet set, SortedMap<NodeId, Long> founders, Optional<Usage> ofMain) throws Obstacle {
        Sharding now = map.sharding();
        if (map.heard().stream()
                .map(map.declared()::get)
                .anyMatch(node ->
                        node.stored().contains(set.name()) && node.sets().contains(set))) {
            return now.placing(found(set));
        }
        SortedMap<NodeId, String> zones = zones(set, List.of(), ", because all members must be up");
        zones.keySet().removeAll(now.drained());
        requireEnough(set, zones);
        requireSameCode(set, zones.keySet(), zones.keySet());
        Sharding next =
                now.placing(ShardLayout.founding(set, new ShardPlacement(zones, now.layouts()).place(set), founders));
        for (NodeId node : now.layouts().isEmpty() ? zones.keySet() : Set.<NodeId>of()) {
            Usage usage = ofMain.orElseThrow(() -> new Obstacle("the leader has not applied its log yet", true));
            requireRoom(
                    "the main group",
                    node,
                    Sharding.SHARE_OF_MAIN,
                    usage.usedBytes(),
                    usage.onDisk().usedBytes());
        }
        requireRoom(next);
        return next;
    }

    /** Returns the layout of a set that the main group has forgotten. It names no founders. */
    private ShardLayout found(ShardSet set) throws Obstacle {
        List<ShardLayout.Shard> shards = new ArrayList<>();
        for (String group : set.groups()) {
            ShardReport report = map.leader(group)
                    .orElseThrow(() -> new Obstacle("nodes have folders of them that the log does not know, and "
                            + group + " has no leader to say where it is. Start its nodes, or recover it"));
            shards.add(new ShardLayout.Shard(
                    report.order(),
                    report.order(),
                    !report.carriedOut(),
                    report.carriedOut() ? List.of() : report.voters()));
        }
        return new ShardLayout(set, shards, Collections.emptySortedMap());
    }

    /** Returns the layouts with the moves for a request. Asking again changes nothing more. */
    Sharding move(AdminRequest.MoveShards request) throws Obstacle {
        List<NodeId> drained = new ArrayList<>(map.sharding().drained());
        drained.removeAll(members(request.include()));
        drained.addAll(members(request.drain()));
        List<ShardLayout> layouts = new ArrayList<>();
        for (ShardLayout layout : map.sharding().layouts()) {
            SortedMap<NodeId, String> zones =
                    zones(layout.set(), drained, ". Start that node, or name it in client.sh shard drain");
            requireEnough(layout.set(), zones);
            List<List<NodeId>> nodes = new ShardPlacement(zones, layouts)
                    .rearrange(layout, request.drain().isEmpty());
            ShardLayout planned =
                    layout.with(shard -> layout.shards().get(shard).sentTo(nodes.get(shard)));
            for (ShardLayout.Shard shard : planned.shards()) {
                requireCodeOfAReplica(layout.set(), shard);
            }
            layouts.add(planned);
        }
        Sharding next = Sharding.ofMain(layouts, drained);
        requireRoom(next);
        return next;
    }

    private void requireSameCode(ShardSet set, Collection<NodeId> nodes, Collection<NodeId> others) throws Obstacle {
        Optional<String> difference = nodes.stream()
                .flatMap(node -> others.stream().flatMap(other -> map.codeDifference(set, node, other).stream()))
                .findFirst();
        if (difference.isPresent()) {
            throw new Obstacle(difference.get() + "; " + PlacementAlarms.SAME_CODE);
        }
    }

    /** One equal replica is enough, so that a node with the wrong code can be drained. The leader checks again. */
    private void requireCodeOfAReplica(ShardSet set, ShardLayout.Shard shard) throws Obstacle {
        List<NodeId> replicas =
                shard.settled().nodes().stream().filter(map.heard()::contains).toList();
        for (NodeId target : shard.targets()) {
            if (replicas.stream().allMatch(replica -> map.codeDifference(set, target, replica)
                    .isPresent())) {
                requireSameCode(set, List.of(target), replicas);
            }
        }
    }

    /** Also accepts the nodes that a recovery of the main group has dropped. Every plan moves their shards away. */
    private List<NodeId> members(List<String> names) throws Obstacle {
        for (String name : names) {
            if (!NodeId.isOne(name)
                    || !(map.members().containsKey(NodeId.of(name))
                            || map.sharding().hasShardsOn(NodeId.of(name)))) {
                throw new Obstacle(
                        name + " is none of the members " + map.members().keySet());
            }
        }
        return names.stream().map(NodeId::of).filter(map.members()::containsKey).toList();
    }

    /** Returns the zones of all members but the drained ones. They must be up, and declare the set. */
    private SortedMap<NodeId, String> zones(ShardSet set, List<NodeId> drained, String ifSilent) throws Obstacle {
        SortedMap<NodeId, String> zones = new TreeMap<>();
        for (NodeId member : map.members().keySet().stream()
                .filter(one -> !drained.contains(one))
                .toList()) {
            Hello.DeclaredShards own = map.declared().get(member);
            if (!map.heard().contains(member)) {
                throw new Obstacle("the leader waits for " + member + ifSilent, true);
            } else if (!own.sets().contains(set)) {
                throw new Obstacle(
                        member + " does not declare " + set + ". Give all nodes the same raft.shards, and restart it");
            }
            zones.put(member, own.zone());
        }
        return zones;
    }

    private static void requireEnough(ShardSet set, SortedMap<NodeId, String> zones) throws Obstacle {
        Optional<String> reason = ShardPlacement.obstacle(set, zones);
        if (reason.isPresent()) {
            throw new Obstacle(set.name() + " has " + set.replicas() + " replicas, and " + reason.get());
        }
    }

    /** Checks each replica that is new, or whose quota shrinks. */
    private void requireRoom(Sharding next) throws Obstacle {
        for (ShardLayout before : map.sharding().layouts()) {
            for (int shard = 0; shard < before.set().count(); shard++) {
                requireRoom(next, before, shard);
            }
        }
    }

    private void requireRoom(Sharding next, ShardLayout before, int shard) throws Obstacle {
        ShardLayout after = next.layout(before.set().name()).orElseThrow();
        String group = before.set().group(shard);
        for (NodeId node : after.shards().get(shard).wanted().nodes()) {
            double share = next.shareOfShard(after, node);
            boolean isNew = !before.shards().get(shard).wanted().nodes().contains(node);
            if (map.heard().contains(node) && (isNew || share < map.sharding().shareOfShard(before, node))) {
                ShardReport report = Optional.ofNullable(lastReports.get(group))
                        .orElseThrow(() -> new Obstacle(
                                "no leader of " + group + " has reported its size yet. Start its nodes, or recover it",
                                true));
                requireRoom(group, node, share, report.usedBytes(), report.diskBytes());
            }
        }
    }

    private void requireRoom(String group, NodeId node, double share, long onHeap, long onDisk) throws Obstacle {
        requireWithin(
                group, node, onHeap, Sharding.quota(map.declared().get(node).quotaBytes(), share), "raft.quota");
        requireWithin(
                group,
                node,
                onDisk,
                Sharding.quota(map.declared().get(node).diskQuotaBytes(), share),
                "raft.store.quota");
    }

    private static void requireWithin(String group, NodeId node, long used, long quota, String setting)
            throws Obstacle {
        if (quota > 0 && used > quota) {
            throw new Obstacle(group + " has " + used + " bytes, and its quota on " + node + " would be " + quota
                    + ". Raise " + setting + " there, or delete data");
        }
    }
}
