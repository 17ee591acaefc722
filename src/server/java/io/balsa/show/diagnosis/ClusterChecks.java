package io.balsa.show.diagnosis;

import io.balsa.InternalApi;
import io.balsa.client.GroupAccess;
import io.balsa.client.NodeAdmin;
import io.balsa.client.ShardVisitor;
import io.balsa.client.ShardVisitor.Shard;
import io.balsa.show.ClusterView;
import io.balsa.show.diagnosis.DiagnosisCollector.Questions;
import io.balsa.show.diagnosis.Finding.Kind;
import io.balsa.threads.Waits;
import io.balsa.typed.Readers;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the same checks in a group and in each of its shards, for the verb and for the route.
 *
 * @param clock the wall clock of this host, ms
 * @param blocking runs the checks of ports
 */
@InternalApi
public record ClusterChecks(
        GroupAccess group, ReaderSource readers, Thresholds thresholds, LongSupplier clock, Executor blocking) {
    private static final Set<Kind> UNREACHABLE =
            EnumSet.of(Kind.NODE_DOWN, Kind.NO_ANSWER, Kind.CUT_OFF, Kind.WRONG_ENTRY);

    /** Lists the readers of a state machine. */
    @FunctionalInterface
    public interface ReaderSource {
        /**
         * @param shard empty for the group that is asked first
         * @param machine empty for the main one
         */
        CompletionStage<Readers> list(Optional<Shard> shard, Optional<String> machine);
    }

    private record Found(String shard, Finding finding) {}

    /**
     * Returns the findings of all groups. The stage does not fail.
     *
     * @param members addresses by id, or by the address itself
     */
    public CompletionStage<Diagnosis> examine(Questions questions, SortedMap<String, String> members) {
        return examine(Optional.empty(), questions, members).thenCompose(main -> main.view()
                .filter(ClusterView::hasShards)
                .map(view -> ofShards(main, view).thenApply(main::with))
                .orElseGet(() -> CompletableFuture.completedFuture(main)));
    }

    /** Every check of a group belongs here. */
    private CompletionStage<Diagnosis> examine(
            Optional<Shard> shard, Questions questions, SortedMap<String, String> members) {
        return new DiagnosisCollector(questions, DiagnosisCollector.TIMEOUT, clock, blocking)
                .examine(members, thresholds)
                .thenCompose(found -> ReaderChecks.addTo(found, machine -> readers.list(shard, machine)));
    }

    private CompletionStage<List<Finding>> ofShards(Diagnosis main, ClusterView view) {
        return new ShardVisitor(group, view.answers())
                .atOnce(any -> true, shard -> ofShard(shard, view))
                .thenApply(results -> Stream.concat(
                                merged(results.done().values().stream().flatMap(List::stream), main),
                                results.failed().values().stream().map(ClusterChecks::notExamined))
                        .toList())
                .exceptionally(failure -> List.of(notExamined(Waits.causeOf(failure))));
    }

    private static Finding notExamined(Throwable cause) {
        return Finding.of(Kind.NO_ANSWER, "shards", "they were not examined: " + cause.getMessage(), "try again");
    }

    /** A node that answers for the main group is known to listen, so no port is tried. */
    private CompletionStage<List<Found>> ofShard(Shard shard, ClusterView main) {
        NodeAdmin nodes = shard.access().nodes();
        Questions questions =
                new Questions(nodes::status, nodes::condition, main.answers().byAddress()::containsKey);
        return examine(Optional.of(shard), questions, shard.addresses())
                .thenApply(diagnosis -> Stream.concat(diagnosis.findings().stream(), tooFewReplicas(shard))
                        .map(finding -> new Found(shard.group(), finding))
                        .toList());
    }

    private static Stream<Finding> tooFewReplicas(Shard shard) {
        int replicas = shard.status().replicas();
        return replicas >= shard.replicas()
                ? Stream.empty()
                : Stream.of(Finding.of(
                        Kind.ALARM,
                        "cluster",
                        "only " + replicas + " of " + shard.set().replicas() + " replicas are placed",
                        "start the nodes that client.sh shard list names as missing;"
                                + " if they are lost, add members and run client.sh shard drain on the lost ones;"
                                + " if there are none, add members and run client.sh shard balance"));
    }

    /** Shards share a line if one next step helps them all. A command that names a shard keeps its own line. */
    private static Stream<Finding> merged(Stream<Found> all, Diagnosis main) {
        return all
                .filter(one -> isNews(one.finding(), main))
                .collect(Collectors.groupingBy(
                        one -> one.finding().kind() + " " + one.finding().where() + " "
                                + one.finding().next(),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .map(ClusterChecks::once);
    }

    private static boolean isNews(Finding ofShard, Diagnosis main) {
        return switch (ofShard.kind().scope()) {
            case GROUP, SET -> true;
            case CLUSTER -> false;
            case NODE ->
                main.findings().stream()
                        .filter(known -> known.where().equals(ofShard.where()))
                        .noneMatch(known -> known.kind() == ofShard.kind() || UNREACHABLE.contains(known.kind()));
        };
    }

    private static Finding once(List<Found> alike) {
        Finding first = alike.get(0).finding();
        List<String> shards = alike.stream().map(Found::shard).distinct().toList();
        boolean areEqual = alike.stream().allMatch(one -> one.finding().what().equals(first.what()));
        return new Finding(
                first.kind(),
                (first.where().equals("cluster") ? "" : first.where() + " in ") + String.join(",", shards),
                first.since(),
                (areEqual ? "" : "in " + shards.get(0) + ", ") + first.what(),
                first.next(),
                shards);
    }
}
