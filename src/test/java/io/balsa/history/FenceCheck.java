package io.balsa.history;

import io.balsa.history.HistoryLine.Kind;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The holders of the one lock follow each other without an overlap, and each has a larger fence than those before. */
public final class FenceCheck implements HistoryCheck {
    /** Holders report at about the same time, but not always in their order. */
    private static final int REMEMBERED = 1000;

    private final NavigableMap<Long, HistoryLine> holds = new TreeMap<>();

    @Override
    public void add(HistoryLine line) {
        if (line.kind() != Kind.HOLD) {
            return;
        }
        long fence = Long.parseLong(line.value());
        Map.Entry<Long, HistoryLine> lower = holds.lowerEntry(fence);
        Map.Entry<Long, HistoryLine> higher = holds.higherEntry(fence);
        if (holds.containsKey(fence)) {
            throw new BrokenPromise("Fences rise", line + " has the fence of " + holds.get(fence));
        }
        if (lower != null) {
            requireOrder(lower.getValue(), line);
        }
        if (higher != null) {
            requireOrder(line, higher.getValue());
        }
        holds.put(fence, line);
        if (holds.size() > REMEMBERED) {
            holds.pollFirstEntry();
        }
    }

    private static void requireOrder(HistoryLine lower, HistoryLine higher) {
        if (lower.returned() >= higher.invoked()) {
            String promise = lower.invoked() > higher.returned() ? "Fences rise" : "A lock has one holder";
            throw new BrokenPromise(promise, lower + " does not end before " + higher);
        }
    }
}
