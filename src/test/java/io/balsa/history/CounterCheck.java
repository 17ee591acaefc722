package io.balsa.history;

import io.balsa.history.HistoryLine.Kind;
import io.balsa.history.HistoryLine.Result;
import java.util.HashMap;
import java.util.Map;

/** Each increment that was done counts once, and one with an unknown result at most once. A counter has one client. */
public final class CounterCheck implements HistoryCheck {
    private final Map<String, Long> sums = new HashMap<>();

    /** How many increments with an unknown result no sum has shown yet. */
    private final Map<String, Long> unknown = new HashMap<>();

    @Override
    public void add(HistoryLine line) {
        if (line.kind() == Kind.INCREMENT && line.isDone()) {
            check(line);
        } else if (line.kind() == Kind.INCREMENT && line.result() == Result.UNKNOWN) {
            unknown.merge(line.key(), 1L, Long::sum);
        }
    }

    private void check(HistoryLine line) {
        long least = sums.getOrDefault(line.key(), 0L) + 1;
        long most = least + unknown.getOrDefault(line.key(), 0L);
        long sum = Long.parseLong(line.value());
        if (sum < least || sum > most) {
            String promise = sum < least ? "Nothing is lost" : "Exactly once";
            throw new BrokenPromise(promise, "expected " + least + " to " + most + " in " + line);
        }
        sums.put(line.key(), sum);
        unknown.put(line.key(), most - sum);
    }
}
