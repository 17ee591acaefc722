package io.balsa.http;

import io.balsa.measure.LabelledCounter;
import io.balsa.measure.Measures;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Exports the counters of a node that have a label, for example for the kind of RPC, to Prometheus. All values of the
 * label are there from the start, at 0.
 */
final class CounterExporter {
    private static final List<Class<?>> RPCS = Stream.of(Rpc.Request.class, Rpc.Response.class)
            .<Class<?>>flatMap(kind -> Stream.of(kind.getPermittedSubclasses()))
            .toList();

    private static final List<String> REASONS = List.of(
            Reason.NOT_LEADER.name(),
            Reason.BUSY.name(),
            Reason.STORAGE_FULL.name(),
            Reason.TOO_LARGE.name(),
            Reason.FOREIGN.name(),
            Reason.UNSUPPORTED.name(),
            Measures.NOT_ADMITTED);

    private final Labels labels;
    private final PrometheusRegistry registry;

    CounterExporter(Target node, PrometheusRegistry registry) {
        this.labels = Labels.of("cluster", node.cluster(), "group", node.group());
        this.registry = registry;
    }

    private record Labelled<K>(String label, Map<K, String> words, LabelledCounter<K> labelledCounter) {}

    void register(Measures measures) {
        Map<Class<?>, String> rpcs =
                RPCS.stream().collect(Collectors.toMap(Function.identity(), CounterExporter::nameOf));
        Map<String, String> reasons = REASONS.stream()
                .collect(Collectors.toMap(Function.identity(), reason -> reason.toLowerCase(Locale.ROOT)));
        register(
                "raft_rpcs_sent",
                "RPC requests and responses to other nodes, arrived or not",
                new Labelled<>("rpc", rpcs, measures.sent()));
        register(
                "raft_rpcs_received",
                "RPC requests and responses from other nodes, refused or not",
                new Labelled<>("rpc", rpcs, measures.received()));
        register(
                "raft_requests_refused",
                "Client requests that the raft actor refused, and messages of nodes that it does not admit",
                new Labelled<>("reason", reasons, measures.refused()));
        registry.register(() -> CounterSnapshot.builder()
                .name("raft_entries_committed")
                .help("Entries that this node committed as a leader; only one node of the cluster counts an entry")
                .dataPoint(CounterDataPointSnapshot.builder()
                        .labels(labels)
                        .value((double) measures.committedEntries())
                        .build())
                .build());
    }

    /** Returns the label of an RPC, such as {@code append_entries_request}. */
    private static String nameOf(Class<?> type) {
        String name = type.getName().replaceFirst(".*\\.(Rpc\\$)?", "").replace('$', '_');
        return name.replaceAll("([a-z])([A-Z])", "$1_$2").toLowerCase(Locale.ROOT);
    }

    private <K> void register(String name, String what, Labelled<K> labelled) {
        registry.register(() -> {
            CounterSnapshot.Builder counter =
                    CounterSnapshot.builder().name(name).help(what);
            labelled.words()
                    .forEach((kind, word) -> counter.dataPoint(CounterDataPointSnapshot.builder()
                            .labels(labels.add(labelled.label(), word))
                            .value((double) labelled.labelledCounter().of(kind))
                            .build()));
            return counter.build();
        });
    }
}
