package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.Hello;
import io.balsa.protocol.MachineCode;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ShardStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a server of the main group knows about all shards at one moment.
 * @param sharding the newest in its log
 * @param committed whether it knows that to be committed
 * @param members the addresses of the main group's members
 * @param storageId of its own folder
 * @param leaders by the name of each shard whose leader it hears
 * @param declared what each member has said last, including this node
 * @param heard the members that are not silent, and hear this node too
 */
@InternalApi
public record ShardMap(
        Sharding sharding,
        boolean committed,
        Map<NodeId, String> members,
        long storageId,
        Map<String, ShardReport> leaders,
        Map<NodeId, Hello.DeclaredShards> declared,
        Set<NodeId> heard) {
    public static final ShardMap EMPTY = new ShardMap(Sharding.NONE, false, Map.of(), 0, Map.of(), Map.of(), Set.of());

    public Optional<ShardReport> leader(String group) {
        return Optional.ofNullable(leaders.get(group));
    }

    /** Returns the answer for an operator, with a plan that may differ from {@link #sharding}. */
    public AdminReply.ShardList list(long request, Sharding plan) {
        List<ShardStatus> shards = new ArrayList<>();
        plan.shards().forEach((group, shard) -> shards.add(status(group, shard)));
        return new AdminReply.ShardList(request, shards, names(plan.drained()), !plan.equals(sharding));
    }

    private ShardStatus status(String group, ShardLayout.Shard shard) {
        Optional<ShardReport> report = leader(group);
        Stream<NodeId> others =
                Stream.concat(shard.former().stream(), report.stream().flatMap(leader -> leader.voters().stream()));
        String state =
                shard.isSettled() ? ShardStatus.SETTLED : shard.moving() ? ShardStatus.MOVING : ShardStatus.PLANNED;
        return new ShardStatus(
                group,
                names(Stream.concat(
                                shard.settled().nodes().stream(),
                                others.filter(node -> !shard.wanted().nodes().contains(node)))
                        .distinct()
                        .toList()),
                names(shard.wanted().nodes()),
                state,
                report.map(leader -> leader.node().name()),
                names(report.map(ShardReport::missing).orElseGet(() -> unheard(shard))),
                report.map(leader -> leader.usedBytes() + leader.diskBytes()).orElse(0L),
                report.map(ShardReport::alarms).orElse(List.of()),
                report.map(this::copies).map(ShardMap::names),
                report.filter(leader -> leader.order().equals(shard.wanted())).flatMap(ShardReport::obstacle));
    }

    /** Without a leader no replica is known to be behind, but this node knows which ones it does not hear. */
    private List<NodeId> unheard(ShardLayout.Shard shard) {
        return Stream.of(
                        shard.settled().nodes(),
                        shard.former(),
                        shard.moving() ? shard.wanted().nodes() : List.<NodeId>of())
                .flatMap(List::stream)
                .distinct()
                .filter(node -> !heard.contains(node))
                .toList();
    }

    private static List<String> names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::name).toList();
    }

    /** Returns the voters of a shard, without the silent ones that are no longer members of the cluster. */
    private List<NodeId> copies(ShardReport leader) {
        return leader.voters().stream()
                .filter(voter -> members.containsKey(voter) || !leader.silent().contains(voter))
                .toList();
    }

    /**
     * Returns the shards that have fewer voters than their set has replicas, or than a development cluster has nodes.
     */
    List<String> underplaced(NodeShards own) {
        int possible = own.isDevelopment() ? members.size() : Integer.MAX_VALUE;
        Map<String, ShardLayout.Shard> shards = sharding.shards();
        return sharding.sets().stream()
                .flatMap(set -> set.groups().stream()
                        .filter(group -> replicasOf(group, shards.get(group)) < Math.min(set.replicas(), possible)))
                .toList();
    }

    private int replicasOf(String group, ShardLayout.Shard shard) {
        ShardReport report = leaders.get(group);
        return report != null && report.silent().isEmpty()
                ? report.voters().size()
                : status(group, shard).replicas();
    }

    /** Returns the zones that are known, with an empty text for none, in a map that the caller may change. */
    Map<NodeId, String> zones() {
        Map<NodeId, String> zones = new TreeMap<>();
        declared.forEach((node, own) -> zones.put(node, own.zone()));

        return zones;
    }

    /** Returns the code of all members that declare a set; empty while one is silent. */
    Optional<List<MachineCode>> codeOfAll(ShardSet set) {
        List<Optional<MachineCode>> all = declared.keySet().stream()
                .filter(node -> declared.get(node).sets().contains(set))
                .map(node -> machineOf(node, set).map(Hello.SetMachine::code))
                .toList();
        boolean areKnown = committed
                && !members.isEmpty()
                && heard.containsAll(members.keySet())
                && all.stream().allMatch(Optional::isPresent);
        return areKnown ? Optional.of(all.stream().flatMap(Optional::stream).toList()) : Optional.empty();
    }

    /** Returns why a node would misread the log that another one has of a set; empty if no reason is known. */
    Optional<String> codeDifference(ShardSet set, NodeId node, NodeId other) {
        return machineOf(node, set)
                .flatMap(code -> machineOf(other, set).flatMap(reference -> code.differenceFrom(reference, other)))
                .map(difference -> "for the shards " + set.name() + ", " + node + " " + difference);
    }

    private Optional<Hello.SetMachine> machineOf(NodeId node, ShardSet set) {
        return Optional.ofNullable(declared.get(node)).flatMap(own -> own.machineOf(set));
    }
}
