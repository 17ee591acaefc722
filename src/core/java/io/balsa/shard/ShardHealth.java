package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.monitor.Health;
import io.balsa.protocol.ShardMap;
import io.balsa.protocol.ShardReport;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What shards add to the checks of {@link Health}. A node without shards gets no check.
 * @param maxLag by how many entries a replica may be behind its leader */
@InternalApi
public record ShardHealth(LocalShards shards, long maxLag) {
    /**
     * Checks that no replica here lags behind a working leader. A shard without a leader does not count, or a load
     * balancer would drop sound nodes. Nor does a replica that is moving here.
     */
    public List<Health.Check> readiness() {
        NodeId self = shards.settings().nodeId();
        return check(
                "shards-applied",
                "its shards keep up with their leaders",
                shards.map().leaders().values().stream()
                        .filter(leader -> leader.voters().contains(self)
                                && (leader.silent().contains(self) || lags(leader)))
                        .map(leader -> "it has not caught up with the leader of " + leader.group()));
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
        ShardMap map = shards.map();
        Stream<String> leaderless = shards.leaderless().stream().map(group -> group + " has no leader");
        Stream<String> alarms = Stream.concat(
                        map.leaders().values().stream(),
                        shards.running().values().stream().flatMap(own -> own.lastReport().stream()))
                .flatMap(report -> report.alarms().stream().map(alarm -> report.group() + " has the alarm " + alarm));
        Stream<String> full = shards.running().entrySet().stream()
                .filter(own -> own.getValue().isFull())
                .map(own -> "the disk has no room for " + own.getKey());
        Stream<String> tooFew = shards.underplaced().stream()
                .map(group -> group + " has too few replicas: run client.sh shard balance");
        return check(
                "shards",
                "all shards have a leader and no alarm",
                Stream.of(leaderless, tooFew, alarms, full).flatMap(problems -> problems));
    }

    private List<Health.Check> check(String name, String ifWell, Stream<String> problems) {
        String found = problems.distinct().collect(Collectors.joining("; "));
        return shards.declared().machines().isEmpty()
                ? List.of()
                : List.of(new Health.Check(name, found.isEmpty(), found.isEmpty() ? ifWell : found));
    }
}
