package io.balsa.shard;

import io.balsa.config.Settings;
import io.balsa.model.Allotment.Resource;
import io.balsa.model.Decisions;
import io.balsa.model.NodeId;
import io.balsa.protocol.QuotaOffer.Room;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.role.replica.QuotaPool;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** One quota of a node with shards. It tells its {@link QuotaLedger} what the main group knows. Thread-safe. */
final class NodeQuota implements QuotaPool {
    private static final int WARNING_PERCENT = 80;

    private final Settings node;
    private final Resource resource;
    private final long limit;
    private final QuotaLedger ledger;
    private volatile Cluster cluster = new Cluster(ShardMap.EMPTY, Map.of(), 0, false, new ConcurrentHashMap<>());

    /** @param smallestLimit that of any member, even of one that this process has never heard; 0 if unknown */
    private record Cluster(
            ShardMap map,
            Map<String, ShardReport> sizes,
            long smallestLimit,
            boolean isShared,
            Map<NodeId, Map<String, Room>> standIns) {}

    NodeQuota(Settings node, Resource resource) {
        this.node = node;
        this.resource = resource;
        this.limit = resource.of(node.replica().quotaBytes(), node.store().quotaBytes());
        this.ledger = new QuotaLedger(limit);
    }

    /**
     * @param sizes the last report of each shard
     * @param running the shards that have a server here, perhaps only until they have left
     */
    void follow(ShardMap map, Map<String, ShardReport> sizes, Decisions ofMain, Set<String> running) {
        long fixed = resource.of(ofMain.quotaBytes(), ofMain.diskQuota().bytes());
        cluster = new Cluster(
                map,
                Map.copyOf(sizes),
                Math.min(limit, (long) (fixed / map.sharding().shareOfMain())),
                ofMain.allotment().isPresent(),
                new ConcurrentHashMap<>());
        Map<String, Long> expected = sizesOn(node.nodeId(), cluster);
        running.forEach(group -> expected.putIfAbsent(group, 0L));
        ledger.expect(expected, sizes.keySet());
    }

    long usedByMain() {
        return ledger.usedBy(node.group());
    }

    void found(String group) {
        ledger.found(group);
    }

    void started(String group) {
        ledger.started(group);
    }

    private Map<String, Long> sizesOn(NodeId member, Cluster known) {
        Map<String, Long> sizes = new HashMap<>(Map.of(node.group(), ledger.usedBy(node.group())));
        known.map()
                .sharding()
                .groupsOn(member)
                .forEach(group -> sizes.put(
                        group,
                        known.sizes().containsKey(group)
                                ? known.sizes().get(group).used(resource)
                                : 0));
        return sizes;
    }

    @Override
    public Room offer(String group, long used, long demand, long inForce) {
        return ledger.offer(group, used, demand, inForce);
    }

    @Override
    public void watch(String group, LongSupplier used) {
        ledger.watch(group, used);
    }

    @Override
    public boolean hasRoom() {
        return ledger.hasRoom();
    }

    @Override
    public Optional<Room> standIn(NodeId member, String group) {
        Cluster known = cluster;
        return Optional.ofNullable(known.standIns()
                .computeIfAbsent(member, first -> standIns(member, known))
                .get(group));
    }

    @Override
    public boolean isOutdated(String group) {
        return ledger.isOutdated(group);
    }

    private Map<String, Room> standIns(NodeId member, Cluster known) {
        return Optional.ofNullable(known.map().declared().get(member))
                .filter(declared -> !declared.sets().isEmpty())
                .map(declared -> declared.limit(resource))
                .or(() -> Optional.of(known.smallestLimit()).filter(smallest -> smallest > 0))
                .filter(any -> known.sizes()
                        .keySet()
                        .containsAll(known.map().sharding().groupsOn(member)))
                .map(its -> QuotaLedger.standIns(its, sizesOn(member, known)))
                .orElse(Map.of());
    }

    /** Returns the size that a shard could reach if no other group grew; empty without a limit, or if it is unknown. */
    OptionalLong ceilingOf(ShardReport shard) {
        return shard.voters().stream()
                .filter(any -> cluster.isShared())
                .flatMap(voter -> standIn(voter, shard.group()).stream())
                .mapToLong(Room::ceiling)
                .filter(bytes -> bytes > 0)
                .min();
    }

    /** No group can tell by itself that the node is nearly full. */
    Optional<Alarm> warning() {
        long percent = ledger.percent();
        return percent < WARNING_PERCENT
                ? Optional.empty()
                : Optional.of(new Alarm(
                        Alarm.QUOTA_WARNING,
                        false,
                        "the groups on " + node.nodeId() + " take " + percent + " % of its " + resource.setting()
                                + " of " + RefusedCommand.size(limit)
                                + "; at 100 % writes that make them grow are refused",
                        "client.sh shard list shows their sizes; delete data, raise the quota, or add nodes and run"
                                + " client.sh shard balance"));
    }
}
