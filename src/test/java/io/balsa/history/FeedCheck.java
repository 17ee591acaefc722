package io.balsa.history;

import io.balsa.history.HistoryLine.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * No watch has a gap, and transactions are atomic. A transaction raises a count by one if no other has done so, and
 * publishes the new number in one of {@link #KEYS} keys, in turn. So a watch of those keys sees 1, 2, 3 and so on.
 *
 * <p>A watch whose changes the nodes no longer know gets the present values instead. These have one index, and must be
 * exactly the newest numbers that it has not seen.
 */
public final class FeedCheck implements HistoryCheck {
    public static final int KEYS = 64;

    private static final int REMEMBERED = 1000;

    private final NavigableSet<Long> published = new TreeSet<>();
    private final Map<String, Watcher> watchers = new HashMap<>();
    private long catchUps;

    private final class Watcher {
        /** The deliveries with the newest index. */
        private final List<HistoryLine> group = new ArrayList<>();

        private long index;
        private long seen;

        void add(HistoryLine change) {
            long next = Long.parseLong(change.arguments().get(0));
            if (next < index || change.value().isEmpty()) {
                throw new BrokenPromise("No watch has a gap", "after index " + index + " comes " + change);
            }
            if (next > index) {
                endGroup();
            }
            index = next;
            group.add(change);
        }

        void endGroup() {
            if (group.isEmpty()) {
                return;
            }
            List<Long> numbers = group.stream()
                    .map(change -> Long.parseLong(change.value()))
                    .sorted()
                    .toList();
            long newest = numbers.get(numbers.size() - 1);
            LongStream expected = LongStream.rangeClosed(Math.max(seen, newest - KEYS) + 1, newest);
            if (!numbers.equals(expected.boxed().toList())) {
                throw new BrokenPromise("No watch has a gap", "after number " + seen + " comes " + group);
            }
            catchUps += seen > 0 && numbers.size() > 1 ? 1 : 0;
            seen = newest;
            group.clear();
        }
    }

    @Override
    public void add(HistoryLine line) {
        if (line.kind() == Kind.CHANGE) {
            watchers.computeIfAbsent(line.client(), client -> new Watcher()).add(line);
        } else if (line.kind() == Kind.TRANSACTION && line.isDone() && Boolean.parseBoolean(line.value())) {
            publish(line);
        }
    }

    @Override
    public void finish() {
        watchers.values().forEach(Watcher::endGroup);
    }

    /** Returns how often a watch has got the present values in place of changes. */
    public long catchUps() {
        return catchUps;
    }

    /** Returns the watchers that have not got the newest number of a transaction that was done. */
    public List<String> behind() {
        long newest = published.isEmpty() ? 0 : published.last();
        return watchers.entrySet().stream()
                .filter(watcher ->
                        watcher.getValue().group.stream().noneMatch(change -> Long.parseLong(change.value()) >= newest))
                .map(Map.Entry::getKey)
                .toList();
    }

    private void publish(HistoryLine transaction) {
        if (!published.add(Long.parseLong(transaction.arguments().get(0)))) {
            throw new BrokenPromise("Transactions are atomic", "another one has published the same as " + transaction);
        }
        if (published.size() > REMEMBERED) {
            published.pollFirst();
        }
    }
}
