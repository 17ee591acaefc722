package io.balsa.show.diagnosis;

import io.balsa.InternalApi;
import io.balsa.client.GroupAccess;
import io.balsa.client.NodeAdmin;
import io.balsa.client.ShardVisitor;
import io.balsa.client.ShardVisitor.Shard;
import io.balsa.model.ShardSummary;
import io.balsa.show.ClusterView;
import io.balsa.show.diagnosis.DiagnosisCollector.Questions;
import io.balsa.show.diagnosis.Finding.Kind;
import io.balsa.threads.Waits;
import io.balsa.typed.Readers;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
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
    /** Lists the readers of a state machine. */
    @FunctionalInterface
    public interface ReaderSource {
        /**
         * @param shard empty for the group that is asked first
         * @param machine empty for the main one
         */
        CompletionStage<Readers> list(Optional<Shard> shard, Optional<String> machine);
    }

    /**
     * Returns the findings of all groups. The stage does not fail.
     *
     * @param members addresses by id, or by the address itself
     */
    public CompletionStage<Diagnosis> examine(Questions questions, SortedMap<String, String> members) {
        return examine(Optional.empty(), questions, members)
                .thenCompose(main -> main.view()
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
                                ShardFindings.merged(results.done(), main.findings()),
                                results.failed().values().stream()
                                        .limit(1)
                                        .map(first -> notExamined(
                                                List.copyOf(results.failed().keySet()), first)))
                        .toList())
                .exceptionally(failure -> List.of(notExamined(List.of(), Waits.causeOf(failure))));
    }

    private static Finding notExamined(List<String> shards, Throwable cause) {
        String where = shards.isEmpty() ? "shards" : ShardSummary.names(shards);
        String what = "they were not examined: " + cause.getMessage();
        return new Finding(Kind.NO_ANSWER, where, Optional.empty(), what, "try again", shards);
    }

    /** A node that answers for the main group is known to listen, so no port is tried. */
    private CompletionStage<List<Finding>> ofShard(Shard shard, ClusterView main) {
        NodeAdmin nodes = shard.access().nodes();
        Questions questions =
                new Questions(nodes::status, nodes::condition, main.answers().byAddress()::containsKey);
        return examine(Optional.of(shard), questions, shard.addresses())
                .thenApply(diagnosis -> Stream.concat(diagnosis.findings().stream(), tooFewReplicas(shard))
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
}
