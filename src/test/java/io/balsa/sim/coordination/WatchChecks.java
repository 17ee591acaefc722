package io.balsa.sim.coordination;

import io.balsa.sim.coordination.KeyChecks.Change;
import io.balsa.sim.runtime.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Checks what the listener of one watch gets: each change once and in order. It may skip changes only where a server
 * has declared a gap, and must then get exactly the difference between what it knows and the state after the gap.
 */
final class WatchChecks {
    private final KeyChecks model;
    private final Predicate<String> keys;
    private final Map<String, String> known = new TreeMap<>();
    private final NavigableSet<Long> gaps = new TreeSet<>();

    /** What the listener has yet to get of a difference, in any order. */
    private final List<Change> difference = new ArrayList<>();

    /** How many of all changes the listener has got or skipped; negative before it has the first values. */
    private int position = -1;

    WatchChecks(KeyChecks model, Predicate<String> keys) {
        this.model = model;
        this.keys = keys;
    }

    /** A server has sent the state at this index in place of changes. */
    void declareGap(long index) {
        gaps.add(index);
    }

    /**
     * The listener was called.
     *
     * @return whether it has skipped changes
     */
    boolean check(Change change) {
        boolean skips = difference.isEmpty() && !advance(change);
        boolean hadValues = position >= 0;
        if (skips ? !skipTo(change) : !difference.isEmpty() && !difference.remove(change)) {
            throw new Violation(
                    "Watchers miss nothing",
                    change + " for a listener that knows " + known + ", instead of " + next(position) + difference);
        }
        change.value().ifPresentOrElse(value -> known.put(change.key(), value), () -> known.remove(change.key()));
        return skips && hadValues;
    }

    /** Whether the listener has got all changes so far. */
    boolean isCurrent() {
        return difference.isEmpty()
                && ((position >= 0 && next(position).isEmpty())
                        || gaps.stream()
                                .anyMatch(gap -> next(model.changesUpTo(gap)).isEmpty()
                                        && differenceAt(gap).isEmpty()));
    }

    private boolean advance(Change change) {
        if (position < 0 || !next(position).equals(Optional.of(change))) {
            return false;
        }
        position += model.changesFrom(position).indexOf(change) + 1;
        return true;
    }

    /** The change must be a part of the difference at a gap, or follow a gap that made no difference. */
    private boolean skipTo(Change change) {
        int before = position;
        for (long gap : gaps.headSet(change.index(), true).descendingSet()) {
            position = model.changesUpTo(gap);
            difference.clear();
            difference.addAll(differenceAt(gap));
            if (position >= before && (difference.isEmpty() ? advance(change) : difference.remove(change))) {
                return true;
            }
        }
        position = before;
        return false;
    }

    private Optional<Change> next(int from) {
        return model.changesFrom(Math.max(0, from)).stream()
                .filter(change -> keys.test(change.key()))
                .findFirst();
    }

    private List<Change> differenceAt(long index) {
        Map<String, Change> changed = new TreeMap<>();
        known.keySet().forEach(key -> changed.put(key, new Change(index, key, Optional.empty())));
        model.stateAt(index).forEach(pair -> changed.put(pair.key(), pair));
        return changed.values().stream()
                .filter(change -> keys.test(change.key()))
                .filter(change -> !change.value().equals(Optional.ofNullable(known.get(change.key()))))
                .toList();
    }
}
