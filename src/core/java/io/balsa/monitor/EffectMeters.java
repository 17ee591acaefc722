package io.balsa.monitor;

import io.balsa.model.EffectReport;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** The metrics of readers, stashes and timers. A node whose state machines have no effects has no series for them. */
final class EffectMeters {
    private final LabelledGauge behind;
    private final LabelledGauge lag;
    private final LabelledGauge eventBytes;
    private final LabelledGauge stashed;
    private final LabelledGauge replyBytes;
    private final LabelledGauge overdue;

    EffectMeters(MeterRegistry registry, Tags tags) {
        BiFunction<String, String, LabelledGauge> gauge = (name, what) -> new LabelledGauge(registry, tags, name, what);
        this.behind = gauge.apply("raft.reader.lag.events", "Events that the reader has not confirmed");
        this.lag = gauge.apply("raft.reader.lag.seconds", "Age of the oldest event that the reader has not confirmed");
        this.eventBytes = gauge.apply("raft.events.kept.bytes", "Size of the events that are kept for readers");
        this.stashed = gauge.apply("raft.stash.commands", "Commands that wait for their reply");
        this.replyBytes = gauge.apply("raft.stash.reply.bytes", "Size of the kept replies to stashed commands");
        this.overdue = gauge.apply("raft.timers.overdue.seconds", "How late the next timer is");
    }

    void read(List<EffectReport> reports) {
        Map<Tags, EffectReport> machines = new HashMap<>();
        Map<Tags, EffectReport.OfReader> readers = new HashMap<>();
        for (EffectReport report : reports) {
            Tags machine = Tags.of("machine", report.machine());
            machines.put(machine, report);
            report.events().readers().forEach(reader -> readers.put(machine.and("reader", reader.name()), reader));
        }
        behind.read(readers, EffectReport.OfReader::behind);
        lag.read(readers, reader -> reader.age() / 1000.0);
        eventBytes.read(machines, report -> report.events().bytes());
        stashed.read(machines, report -> report.stash().commands());
        replyBytes.read(machines, report -> report.stash().replyBytes());
        overdue.read(machines, report -> report.timers().overdue() / 1000.0);
    }
}
