package io.balsa.show.diagnosis;

import io.balsa.InternalApi;
import io.balsa.client.NodeAdmin;
import io.balsa.model.ShardSet;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.show.ClusterView;
import io.balsa.show.ShardViews;
import io.balsa.show.diagnosis.Finding.Kind;
import io.balsa.threads.Waits;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Examines each shard as any group. A finding is shown once, however many groups have it.
 * @param clock the wall clock of this machine, ms */
@InternalApi
public record ShardChecks(NodeAdmin nodes, Thresholds thresholds, LongSupplier clock) {
    /** Findings about a whole node, which all its groups repeat. */
    private static final Set<Kind> OF_NODE = EnumSet.of(Kind.NODE_DOWN, Kind.NO_ANSWER, Kind.CUT_OFF, Kind.WRONG_ENTRY);

    /** What a shard goes through while it moves, and ends by itself. */
    private static final Set<Kind> OF_MOVES = EnumSet.of(Kind.NOT_PROMOTED, Kind.NOT_A_MEMBER);

    private record Found(String group, Finding finding) {}

    /** Returns the diagnosis of the main group with the findings of its shards. The stage does not fail. */
    public CompletionStage<Diagnosis> addTo(Diagnosis main) {
        if (main.view().isEmpty()) {
            return CompletableFuture.completedFuture(main);
        }
        ShardViews views = new ShardViews(nodes, main.view().get());
        return views.list()
                .thenCompose(list -> list.shards().stream()
                        .map(shard -> examine(shard, views))
                        .reduce(
                                CompletableFuture.completedFuture(List.of()),
                                (some, more) -> some.thenCombine(
                                        more, (first, second) -> Stream.concat(first.stream(), second.stream())
                                                .toList())))
                .thenApply(found -> merged(found, main))
                .exceptionally(failure -> List.of(Finding.of(
                        Kind.NO_ANSWER,
                        "shards",
                        "they were not examined: " + Waits.causeOf(failure).getMessage(),
                        "try again")))
                .thenApply(main::with);
    }

    /** A backup that was restored on too few nodes leaves its shards so. */
    private static Stream<Finding> tooFewReplicas(ShardStatus shard, ClusterView main) {
        return main.shardSets().stream()
                .filter(set ->
                        set.groups().contains(shard.group()) && shard.wanted().size() < set.replicas())
                .map(set -> Finding.of(
                        Kind.ALARM,
                        "cluster",
                        "only " + shard.wanted().size() + " of " + set.replicas() + " replicas are placed",
                        "add members, and run client.sh shard balance"));
    }

    /** A node that answers for the main group is known to listen, so no port is tried. */
    private CompletionStage<List<Found>> examine(ShardStatus shard, ShardViews views) {
        NodeAdmin group = nodes.ofShard(shard.group());
        Predicate<String> listens = address -> views.main().answering().stream()
                .anyMatch(node -> node.address().equals(address));
        DiagnosisCollector.Questions questions =
                new DiagnosisCollector.Questions(group::status, group::condition, listens);
        return new DiagnosisCollector(questions, DiagnosisCollector.TIMEOUT, clock)
                .examine(views.addresses(shard), thresholds)
                .thenApply(
                        diagnosis -> Stream.concat(diagnosis.findings().stream(), tooFewReplicas(shard, views.main()))
                                .filter(finding -> !OF_MOVES.contains(finding.kind()))
                                .map(finding -> new Found(shard.group(), finding))
                                .toList());
    }

    private static List<Finding> merged(List<Found> all, Diagnosis main) {
        Set<String> unreachable = main.findings().stream()
                .filter(finding -> OF_NODE.contains(finding.kind()))
                .map(Finding::where)
                .collect(Collectors.toSet());
        return all.stream()
                .filter(one -> !OF_NODE.contains(one.finding().kind())
                        || !unreachable.contains(one.finding().where()))
                .collect(Collectors.groupingBy(
                        one -> one.finding().kind() + " " + one.finding().where()))
                .values()
                .stream()
                .map(ShardChecks::once)
                .toList();
    }

    private static Finding once(List<Found> equal) {
        Finding first = equal.get(0).finding();
        String groups = equal.stream().map(Found::group).distinct().collect(Collectors.joining(","));
        String group = equal.get(0).group();
        return new Finding(
                first.kind(),
                first.where().equals("cluster") ? groups : first.where() + " in " + groups,
                first.since(),
                ShardSet.adviceFor(group, first.what()),
                ShardSet.adviceFor(group, first.next()));
    }
}
