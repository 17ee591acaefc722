package io.balsa.shard;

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
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Plans where shards go: those of a new set, and those that an operator wants moved. */
record ShardPlanner(ShardMap map, PlannedRoom room) {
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

        boolean mayPass() {
            return mayPass;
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
     */
    Sharding place(ShardSet set, SortedMap<NodeId, Long> founders) throws Obstacle {
        Sharding now = map.sharding();
        if (map.heard().stream()
                .map(map.declared()::get)
                .anyMatch(node ->
                        node.stored().contains(set.name()) && node.sets().contains(set))) {
            return now.placing(found(set));
        }
        SortedMap<NodeId, String> zones = zones(set, List.of(), ", because all members must be up");
        zones.keySet().removeAll(now.drained());
        requireEnough(set, zones, 1);
        requireSameCode(set, zones.keySet(), zones.keySet());
        Sharding next =
                now.placing(ShardLayout.founding(set, new ShardPlacement(zones, now.layouts()).place(set), founders));
        room.require(next);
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
            requireEnough(layout.set(), zones, fewestReplicas(layout));
            List<List<NodeId>> nodes = new ShardPlacement(zones, layouts)
                    .rearrange(layout, request.drain().isEmpty());
            ShardLayout planned =
                    layout.with(shard -> layout.shards().get(shard).sentTo(nodes.get(shard)));
            for (ShardLayout.Shard shard : planned.shards()) {
                requireCodeOfAReplica(layout.set(), shard);
            }
            layouts.add(planned);
        }
        Sharding next = map.sharding().with(layouts, drained);
        room.require(next);
        return next;
    }

    /** A plan never lowers the number of replicas, except from two, which survive no failure either. */
    private static int fewestReplicas(ShardLayout layout) {
        int present = layout.shards().stream()
                .mapToInt(shard -> shard.settled().nodes().size())
                .max()
                .orElseThrow();
        return present == 2 ? 1 : present;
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
            if (replicas.stream()
                    .allMatch(
                            replica -> map.codeDifference(set, target, replica).isPresent())) {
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

    private static void requireEnough(ShardSet set, SortedMap<NodeId, String> zones, int least) throws Obstacle {
        Optional<String> reason = ShardPlacement.obstacle(set, zones, least);
        if (reason.isPresent()) {
            throw new Obstacle(set.name() + " has " + set.replicas() + " replicas, and " + reason.get());
        }
    }
}
