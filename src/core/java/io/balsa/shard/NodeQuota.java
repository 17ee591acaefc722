package io.balsa.shard;

import io.balsa.config.Settings;
import io.balsa.model.Allotment.Resource;
import io.balsa.model.ByteSize;
import io.balsa.model.Decisions;
import io.balsa.model.NodeId;
import io.balsa.protocol.QuotaOffer.Room;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.replica.QuotaPool;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * One quota of a node with shards. It tells its {@link QuotaLedger} what the main group knows. Thread-safe.
 *
 * <p>Each node reserves room for each of its groups, and the group's leader writes the smallest reservation into the
 * log, so all replicas refuse the same commands. In place of an outdated reservation, the leader uses an estimate from
 * the reported sizes of that node's groups. A reservation is outdated if the node is down or does not hear the leader,
 * if it keeps writes waiting for 1.5 seconds although the estimate has room, or if some groups of the node may be
 * growing behind a split.
 */
final class NodeQuota implements QuotaPool {
    private static final int WARNING_PERCENT = 80;

    private final Settings node;
    private final Resource resource;
    private final long limit;
    private final QuotaLedger ledger;
    private volatile Cluster cluster =
            new Cluster(ShardMap.EMPTY, KnownSizes.NONE, Set.of(), 0, false, new ConcurrentHashMap<>());

    /**
     * @param reported the shards of which this process has had a size
     * @param smallestLimit that of any member, even of one that this process has never heard; 0 if unknown
     */
    private record Cluster(
            ShardMap map,
            KnownSizes sizes,
            Set<String> reported,
            long smallestLimit,
            boolean isShared,
            Map<NodeId, Estimate> estimates) {}

    private record Estimate(Map<String, Room> offers, long withheld, boolean hasAllSizes) {}

    NodeQuota(Settings node, Resource resource) {
        this.node = node;
        this.resource = resource;
        this.limit = resource.of(node.replica().quotaBytes(), node.store().quotaBytes());
        this.ledger = new QuotaLedger(limit);
    }

    /** @param running the shards that have a server here, perhaps only until they have left */
    void follow(ShardMap map, ReportedSizes sizes, Decisions ofMain, Set<String> running) {
        long fixed = resource.of(ofMain.quotaBytes(), ofMain.diskQuota().bytes());
        Map<String, Long> all = new HashMap<>(Map.of(node.group(), ledger.usedBy(node.group())));
        map.sharding().shards().keySet().forEach(group -> all.put(group, sizeOf(group, sizes.last())));
        cluster = new Cluster(
                map,
                cluster.sizes().next(all, sizes.current(), sizes.unreachableNodes()),
                Set.copyOf(sizes.last().keySet()),
                Math.min(limit, (long) (fixed / map.sharding().shareOfMain())),
                ofMain.allotment().isPresent(),
                new ConcurrentHashMap<>());
        Map<String, Long> expected = sizesOn(node.nodeId(), cluster);
        running.forEach(group -> expected.putIfAbsent(group, 0L));
        ledger.expect(expected, cluster.reported());
    }

    /** Without a report, a replica on this node knows best. */
    private long sizeOf(String group, Map<String, ShardReport> reports) {
        return reports.containsKey(group) ? reports.get(group).used(resource) : ledger.usedBy(group);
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
        Map<String, Long> sizes =
                new HashMap<>(Map.of(node.group(), known.sizes().of(node.group())));
        known.map()
                .sharding()
                .groupsOn(member)
                .forEach(group -> sizes.put(group, known.sizes().of(group)));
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
    public Optional<Room> estimate(NodeId member, String group) {
        Cluster known = cluster;
        return Optional.ofNullable(estimate(member, known).offers().get(group)).or(() -> {
            // This node's log of the main group may be older than the move that has brought the group there.
            Map<String, Long> sizes = sizesOn(member, known);
            sizes.put(group, known.sizes().of(group));
            return Optional.ofNullable(estimate(member, known, sizes).offers().get(group));
        });
    }

    @Override
    public boolean knowsSizesOn(NodeId member) {
        return estimate(member, cluster).hasAllSizes();
    }

    @Override
    public long withheldOn(NodeId member) {
        Cluster known = cluster;
        return known.sizes().mayMissGrowth() ? estimate(member, known).withheld() : 0;
    }

    @Override
    public boolean isOutdated(String group) {
        return ledger.isOutdated(group);
    }

    private Estimate estimate(NodeId member, Cluster known) {
        return known.estimates().computeIfAbsent(member, first -> estimate(member, known, sizesOn(member, known)));
    }

    private Estimate estimate(long quota, Map<String, Long> sizes, Cluster known) {
        long withheld = known.sizes().withheld(quota, sizes.keySet());
        return new Estimate(
                QuotaLedger.estimates(quota, sizes, withheld),
                Math.min(withheld, Math.max(0, QuotaLedger.free(quota, sizes.values()))),
                sizes.keySet().stream()
                        .allMatch(group ->
                                group.equals(node.group()) || known.reported().contains(group)));
    }

    private Estimate estimate(NodeId member, Cluster known, Map<String, Long> sizes) {
        return Optional.ofNullable(known.map().declared().get(member))
                .filter(declared -> !declared.sets().isEmpty())
                .map(declared -> declared.limit(resource))
                .or(() -> Optional.of(known.smallestLimit()).filter(smallest -> smallest > 0))
                .map(its -> estimate(its, sizes, known))
                .orElseGet(() -> new Estimate(Map.of(), 0, false));
    }

    /** Returns the size that a shard could reach if no other group grew; empty without a limit, or if it is unknown. */
    OptionalLong ceilingOf(ShardReport shard) {
        Cluster known = cluster;
        return shard.voters().stream()
                .filter(voter -> known.isShared() && estimate(voter, known).hasAllSizes())
                .flatMap(voter -> estimate(voter, shard.group()).stream())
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
                                + " of " + ByteSize.rounded(limit)
                                + "; at 100 % writes that make them grow are refused",
                        "client.sh shard list shows their sizes; delete data, raise the quota, or add nodes and run"
                                + " client.sh shard balance"));
    }
}
