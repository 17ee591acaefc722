package io.balsa.monitor;

import io.balsa.measure.Measures;
import io.balsa.measure.TimerDelays;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.threads.LogQueue;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Exports the counters of a node that have a label, for example for the kind of RPC, to Micrometer. All values of the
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

    private CounterExporter() {}

    static void register(Measures measures, MeterRegistry registry, Tags tags) {
        for (Class<?> rpc : RPCS) {
            FunctionCounter.builder("raft.rpcs.sent", measures.sent(), sent -> (double) sent.of(rpc))
                    .description("RPC requests and responses to other nodes, arrived or not")
                    .tag("rpc", nameOf(rpc))
                    .tags(tags)
                    .register(registry);
            FunctionCounter.builder("raft.rpcs.received", measures.received(), received -> (double) received.of(rpc))
                    .description("RPC requests and responses from other nodes, refused or not")
                    .tag("rpc", nameOf(rpc))
                    .tags(tags)
                    .register(registry);
        }
        for (String reason : REASONS) {
            FunctionCounter.builder("raft.requests.refused", measures.refused(), all -> (double) all.of(reason))
                    .description(
                            "Client requests that the raft actor refused, and messages of nodes that it does not admit")
                    .tag("reason", reason.toLowerCase(Locale.ROOT))
                    .tags(tags)
                    .register(registry);
        }
        FunctionCounter.builder("raft.entries.committed", measures, all -> (double) all.committedEntries())
                .description(
                        "Entries that this node committed as a leader; only one node of the cluster counts an entry")
                .tags(tags)
                .register(registry);
        registerTimers(measures.timers(), registry, tags);
        registerLogging(LogQueue.shared(), registry, tags);
    }

    private static void registerLogging(LogQueue queue, MeterRegistry registry, Tags tags) {
        for (boolean audit : List.of(true, false)) {
            FunctionCounter.builder("raft.logging.dropped.lines", queue, all -> (double) all.dropped(audit))
                    .description("Lines that this process dropped, because its log did not take them in time")
                    .tag("kind", audit ? "audit" : "ordinary")
                    .tags(tags)
                    .register(registry);
        }
        Gauge.builder("raft.logging.blocked.seconds", () -> queue.blockedFor().toMillis() / 1000.0)
                .description("How long the log of this process has been busy with one line; 0 when none waits")
                .tags(tags)
                .register(registry);
    }

    private static void registerTimers(TimerDelays timers, MeterRegistry registry, Tags tags) {
        FunctionCounter.builder("raft.processor.checks", timers, all -> (double) all.count())
                .description("Timers by which the node checks whether it gets CPU time; five a second")
                .tags(tags)
                .register(registry);
        FunctionCounter.builder("raft.processor.checks.late", timers, all -> (double) all.lateCount())
                .description("Those of them that fired more than 25 ms late")
                .tags(tags)
                .register(registry);
    }

    /** Returns the label of an RPC, such as {@code append_entries_request}. */
    private static String nameOf(Class<?> type) {
        String name = type.getName().replaceFirst(".*\\.(Rpc\\$)?", "").replace('$', '_');
        return name.replaceAll("([a-z])([A-Z])", "$1_$2").toLowerCase(Locale.ROOT);
    }
}
