package io.balsa.monitor;

import io.balsa.protocol.reply.StoreStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** The metrics of the state on disk. A node without such state has no series for them, rather than zeros. */
final class StoreMeters {
    private final MeterRegistry registry;
    private final Tags tags;
    private final List<StoreGauge> gauges = new ArrayList<>();
    private volatile Optional<StoreStatus> store = Optional.empty();

    private record StoreGauge(MultiGauge series, MultiGauge.Row<?> row) {}

    StoreMeters(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        this.tags = tags;
        gauge("raft.store.used.bytes", "Size of the state on disk, as its quota counts it", StoreStatus::usedBytes);
        gauge(
                "raft.store.quota.bytes",
                "The quota on disk of the group, which may share it; 0 for none",
                StoreStatus::quotaBytes);
        gauge("raft.store.table.bytes", "Size of RocksDB's tables on this node", StoreStatus::tableBytes);
        gauge("raft.store.memory.bytes", "Memory of RocksDB's caches and buffers", StoreStatus::memoryBytes);
        gauge("raft.store.compaction.bytes", "What RocksDB has yet to rewrite", StoreStatus::compactionBytes);
        gauge("raft.store.key.values", "1 if the node has the key-value store on disk", now -> now.keyValues() ? 1 : 0);
        gauge(
                "raft.store.damages",
                "How often the node has found its state on disk damaged since its start",
                StoreStatus::damages);
    }

    private void gauge(String name, String what, ToDoubleFunction<StoreStatus> value) {
        gauges.add(new StoreGauge(
                MultiGauge.builder(name).description(what).tags(tags).register(registry),
                MultiGauge.Row.of(
                        Tags.empty(), () -> store.map(value::applyAsDouble).orElse(Double.NaN))));
    }

    /** Gives the gauges these values, or removes their series. */
    void read(Optional<StoreStatus> now) {
        store = now;
        for (StoreGauge gauge : gauges) {
            gauge.series().register(now.isPresent() ? List.<MultiGauge.Row<?>>of(gauge.row()) : List.of());
        }
    }
}
