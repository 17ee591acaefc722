package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.machine.StateMachine;
import io.balsa.measure.Measures;
import io.balsa.model.Allotment.Resource;
import io.balsa.model.Decisions;
import io.balsa.model.HistoryTag;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.protocol.Hello;
import io.balsa.protocol.ShardReport;
import io.balsa.role.NodeView;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** The shards that run in this process, and what its main group knows of all others. Any thread may read it. */
@InternalApi
public final class LocalShards {

    private final Settings settings;
    private final NodeShards declared;

    private final Map<String, LocalShard> running = new ConcurrentSkipListMap<>();
    private final Map<String, HistoryTag.Claim> positions = new ConcurrentHashMap<>();
    private final CompletableFuture<Throwable> firstPoison = new CompletableFuture<>();
    private final KeptFolders keptFolders = new KeptFolders();
    private final Map<String, String> leftovers = new ConcurrentSkipListMap<>();
    private final NodeNews news = new NodeNews();
    private final Map<Resource, NodeQuota> quotas = new EnumMap<>(Resource.class);

    private volatile ShardMap map = ShardMap.EMPTY;

    /** The shards that have last settled on other nodes. A folder of one may be of an abandoned history. */
    private volatile Set<String> elsewhere = Set.of();

    public LocalShards(Settings settings, NodeShards declared) {
        this.settings = settings;
        this.declared = declared;

        Stream.of(Resource.values()).forEach(resource -> quotas.put(resource, new NodeQuota(settings, resource)));
    }

    NodeQuota quota(Resource resource) {
        return quotas.get(resource);
    }

    /** Returns how many bytes of a quota the main group takes on this node. */
    public long usedByMain(Resource resource) {
        return quota(resource).usedByMain();
    }

    public NodeShards declared() {
        return declared;
    }

    /** Completes when the state machine of a shard here first fails on a command, which ends no node. */
    public CompletableFuture<Throwable> firstPoison() {
        return firstPoison;
    }

    public ShardMap map() {
        return map;
    }

    /** Returns the shards of which no leader reports. A set that is only declared has none yet. */
    List<String> leaderless() {
        return Stream.concat(map.sharding().shards().keySet().stream(), running.keySet().stream())
                .distinct()
                .filter(group -> map.leader(group).isEmpty())
                .toList();
    }

    /** Returns the probable leader of a shard. A replica here knows a new one sooner than the main group. */
    public Optional<NodeId> leaderOf(String group) {
        return replicaOf(group)
                .flatMap(shard -> shard.view().leader())
                .or(() -> map.leader(group).map(ShardReport::node));
    }

    /**
     * Returns the history of a shard that this node's clients keep to: that of its replica, or else that of the
     * last leader that has reported.
     */
    public Optional<HistoryTag.Claim> positionOf(String group) {
        return replicaOf(group)
                .flatMap(shard -> shard.view().target().position())
                .or(() -> Optional.ofNullable(positions.get(group)));
    }

    private Optional<LocalShard> replicaOf(String group) {
        return Optional.ofNullable(running.get(group)).filter(shard -> !elsewhere.contains(group));
    }

    /** Returns the generation of a shard, or an older one. */
    public long generationOf(String group) {
        return map.leader(group).map(ShardReport::generation).orElse(0L);
    }

    /** Returns the measurements of the shards that run here, by their groups. */
    public Map<String, Measures> measures() {
        Map<String, Measures> measures = new TreeMap<>();
        running.forEach((group, shard) -> measures.put(group, shard.view().measures()));
        return measures;
    }

    public Settings settings() {
        return settings;
    }

    Map<String, LocalShard> running() {
        return running;
    }

    /**
     * Returns what this node says about shards in the greetings of the main group, apart from reports.
     *
     * @param stored the sets that had a folder at the start
     */
    Hello.DeclaredShards greeting(List<String> stored) {
        return new Hello.DeclaredShards(
                declared.sets(),
                declared.zone(),
                stored,
                settings.replica().quotaBytes(),
                settings.store().quotaBytes(),
                List.of(),
                Optional.of(declared.sets().stream()
                        .map(set -> declared.machines().get(set).described())
                        .toList()),
                Optional.empty());
    }

    /** Notes a folder whose server may have to wait for its start. */
    void onFound(String group) {
        quotas.values().forEach(quota -> quota.found(group));
    }

    NodeNews news() {
        return news;
    }

    /** Returns, for each shard that has left this node, why its entries may still be in the node's files. */
    Map<String, String> leftovers() {
        return leftovers;
    }

    KeptFolders keptFolders() {
        return keptFolders;
    }

    /** Whether a leader of the shard has reported since this node started. */
    boolean hasHeardOf(String group) {
        return positions.containsKey(group);
    }

    void follow(ShardMap newest, ReportedSizes sizes, Decisions ofMain) {
        quotas.values().forEach(quota -> quota.follow(newest, sizes, ofMain, running.keySet()));
        if (!newest.sharding().equals(map.sharding())) {
            Map<String, ShardLayout.Shard> all = newest.sharding().shards();
            all.values().removeIf(shard -> shard.settled().nodes().contains(settings.nodeId()));
            elsewhere = all.keySet();
        }
        ShardMap before = map;
        map = newest;
        if (declared.sets().stream()
                .anyMatch(set -> newest.codeOfAll(set).isPresent()
                        && !newest.codeOfAll(set).equals(before.codeOfAll(set)))) {
            news.countCodeChange();
        }
        newest.leaders()
                .forEach((group, leader) ->
                        leader.position().ifPresent(known -> positions.merge(group, known, LocalShards::later)));
    }

    /** A leader on old copies is behind what was reported before. A recovered one has another id. */
    private static HistoryTag.Claim later(HistoryTag.Claim known, HistoryTag.Claim reported) {
        return reported.history().hasIdOf(known.history()) && reported.committed() < known.committed()
                ? known
                : reported;
    }

    /** Returns the reports of the shards that this node leads. */
    public List<ShardReport> led() {

        return running.values().stream()
                .flatMap(shard -> shard.reportAsLeader().stream())
                .toList();
    }

    /** Returns the views of the shards that run here. */
    public Stream<NodeView> views() {
        return running.values().stream().map(LocalShard::view);
    }

    /** Returns the state machine of a shard that runs here, for a test. Only its applier may call it. */
    public Optional<StateMachine> machineOf(String group) {
        return Optional.ofNullable(running.get(group)).flatMap(LocalShard::machine);
    }

    /**
     * Returns how large each shard could grow if no other group did: on disk if it has state there, else on the heap.
     */
    public Map<String, Long> ceilings() {
        Map<String, Long> ceilings = new TreeMap<>();
        map.leaders()
                .forEach((group, report) -> quota(report.diskBytes() > 0 ? Resource.DISK : Resource.HEAP)
                        .ceilingOf(report)
                        .ifPresent(bytes -> ceilings.put(group, bytes)));
        return ceilings;
    }
}
