package io.balsa.sim.runtime;

import io.balsa.InternalApi;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Counts what happened in one run or in many, by name. */
@InternalApi
public final class EventCounts {
    private final Map<String, Long> counts = new LinkedHashMap<>();

    public void add(String name, long count) {
        counts.merge(name, count, Long::sum);
    }

    public void add(EventCounts other) {
        other.counts.forEach(this::add);
    }

    public long get(String name) {
        return counts.getOrDefault(name, 0L);
    }

    @Override
    public String toString() {
        return counts.entrySet().stream()
                .map(count -> count.getKey() + "=" + count.getValue())
                .collect(Collectors.joining(" "));
    }
}
