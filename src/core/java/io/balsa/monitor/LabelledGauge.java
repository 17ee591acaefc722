package io.balsa.monitor;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** A gauge whose series come and go. A series stays registered while it has a value, so a scrape cannot miss it. */
final class LabelledGauge {
    private final MultiGauge gauge;
    private volatile Map<Tags, Double> values = Map.of();

    LabelledGauge(MeterRegistry registry, Tags tags, String name, String what) {
        this.gauge = MultiGauge.builder(name).description(what).tags(tags).register(registry);
    }

    /** Gives the gauge one series for each of these things, and removes the others. */
    <T> void read(Map<Tags, T> things, ToDoubleFunction<T> value) {
        values = things.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, thing -> value.applyAsDouble(thing.getValue())));
        gauge.register(values.keySet().stream()
                .<MultiGauge.Row<?>>map(
                        labels -> MultiGauge.Row.of(labels, () -> values.getOrDefault(labels, Double.NaN)))
                .toList());
    }
}
