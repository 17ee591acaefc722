package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.model.ShardSummary;
import io.balsa.model.ShardSummary.Problem;
import io.balsa.monitor.GroupCheck;
import io.balsa.monitor.Health;
import io.balsa.protocol.ShardReport;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What shards add to the checks of {@link Health}. A node without shards gets no check.
 * @param maxLag by how many entries a replica may be behind its leader */
@InternalApi
public record ShardHealth(LocalShards shards, long maxLag) {
    /** Stands among the alarms of a {@link ShardReport} while its server applies nothing. */
    static final String STALLED = "stalled";

    private static final Set<GroupCheck> FOR_READINESS = EnumSet.of(GroupCheck.ADMITTED, GroupCheck.APPLIED);

    /**
     * Checks that no replica here lags behind a working leader. A shard without a leader does not count, or a load
     * balancer would drop sound nodes. Nor does a replica that is moving here.
     */
    public List<Health.Check> readiness() {
        return check(
                "shards-applied",
                "its shards keep up with their leaders",
                FOR_READINESS.stream().flatMap(this::problems));
    }

    /** Whether the replica still reads its folder, or has a leader whose report is on its way. */
    private static boolean awaitsFirstReport(LocalShard own) {
        return own.lastReport().isEmpty() || own.view().leader().isPresent();
    }

    private boolean lags(ShardReport leader) {
        LocalShard own = shards.running().get(leader.group());
        return own == null || leader.appliedIndex() - own.view().appliedIndex() > maxLag;
    }

    /**
     * Checks that all shards of the cluster have a leader and their replicas, and that neither a leader nor a
     * replica here has an alarm.
     */
    public List<Health.Check> health() {
        return check(
                "shards",
                "all shards have a leader and no critical alarm",
                Stream.of(GroupCheck.values())
                        .filter(check -> !FOR_READINESS.contains(check))
                        .flatMap(this::problems));
    }

    private Stream<Problem> problems(GroupCheck check) {
        return switch (check) {
            case LEADER -> shards.leaderless().stream().map(group -> Problem.of(group, "has no leader"));
            case MEMBER ->
                shards.map().underplaced(shards.declared()).stream()
                        .map(group -> Problem.of(group, "has too few replicas: " + PlacementAlarms.MORE_REPLICAS));
            case ADMITTED, APPLIED ->
                behind().map(group -> new Problem(group, "it has not caught up with the leader of " + group));
            case REPLICA, ALARMS, PROGRESS ->
                reports()
                        .flatMap(report -> report.alarms().stream()
                                .map(alarm -> Problem.of(
                                        report.group(),
                                        alarm.equals(STALLED)
                                                ? "applies no entries on " + report.node()
                                                : "has the alarm " + alarm)));
            case STORAGE ->
                shards.running().entrySet().stream().flatMap(own -> diskProblem(own.getKey(), own.getValue()).stream());
        };
    }

    private static Optional<Problem> diskProblem(String group, LocalShard own) {
        return own.isFull()
                ? Optional.of(new Problem(group, "the disk has no room for " + group))
                : own.view()
                        .measures()
                        .syncProgress()
                        .stall()
                        .map(stall -> new Problem(group, "the disk syncs nothing for " + group));
    }

    private Stream<ShardReport> reports() {
        return Stream.concat(
                shards.map().leaders().values().stream(),
                shards.running().values().stream().flatMap(own -> own.lastReport().stream()));
    }

    private Stream<String> behind() {
        NodeId self = shards.settings().nodeId();
        return Stream.concat(
                shards.map().leaders().values().stream()
                        .filter(leader -> leader.voters().contains(self)
                                && (leader.silent().contains(self) || lags(leader)))
                        .map(ShardReport::group),
                shards.running().entrySet().stream()
                        .filter(own -> !shards.hasHeardOf(own.getKey()) && awaitsFirstReport(own.getValue()))
                        .map(Map.Entry::getKey));
    }

    private List<Health.Check> check(String name, String ifWell, Stream<Problem> problems) {
        String found = shards.map().equals(ShardMap.EMPTY)
                ? "it does not know its shards yet"
                : String.join("; ", ShardSummary.of(problems));
        return shards.declared().machines().isEmpty()
                ? List.of()
                : List.of(new Health.Check(name, found.isEmpty(), found.isEmpty() ? ifWell : found));
    }
}
