package io.balsa.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The keys and ranges of a {@link Space} for which queries wait. A range is listed under the prefix that all its keys
 * share, so a write meets only the ranges under the prefixes of its key, however many others there are.
 */
final class WatchedKeys {
    /**
     * If a prefix has more watches, any write under it ends them all. Their conditions then run once after the batch of
     * commands, which costs less than comparing each write with all of them.
     */
    private static final int MOST_COMPARED = 64;

    private final NavigableMap<byte[], Set<Watch>> byPrefix = new TreeMap<>(Arrays::compareUnsigned);

    /** Ends with the first write to one of its ranges. */
    final class Watch {
        private final List<KeyRange> ranges;
        private final Runnable onWrite;

        private Watch(List<KeyRange> ranges, Runnable onWrite) {
            this.ranges = ranges;
            this.onWrite = onWrite;
        }

        void cancel() {
            for (KeyRange range : ranges) {
                byPrefix.computeIfPresent(prefixOf(range), (_, watches) -> {
                    watches.remove(this);
                    return watches.isEmpty() ? null : watches;
                });
            }
        }

        private boolean covers(byte[] key) {
            return ranges.stream().anyMatch(range -> !range.beginsAfter(key) && range.endsAfter(key));
        }

        private void fire() {
            cancel();
            onWrite.run();
        }
    }

    Watch add(List<KeyRange> ranges, Runnable onWrite) {
        Watch watch = new Watch(ranges, onWrite);
        for (KeyRange range : ranges) {
            byPrefix.computeIfAbsent(prefixOf(range), _ -> new LinkedHashSet<>())
                    .add(watch);
        }
        return watch;
    }

    /** Visits the listed prefixes of a key from the longest to the shortest. Each step shortens the search key. */
    void written(byte[] key) {
        Map.Entry<byte[], Set<Watch>> near = byPrefix.floorEntry(key);
        while (near != null) {
            byte[] shared = sharedPrefix(near.getKey(), key);
            if (shared.length < near.getKey().length) {
                near = byPrefix.floorEntry(shared);
            } else {
                wake(near.getValue(), key);
                near = byPrefix.lowerEntry(shared);
            }
        }
    }

    private static void wake(Set<Watch> watches, byte[] key) {
        boolean all = watches.size() > MOST_COMPARED;
        watches.stream().filter(watch -> all || watch.covers(key)).toList().forEach(Watch::fire);
    }

    /** Any key may have changed. */
    void allWritten() {
        while (!byPrefix.isEmpty()) {
            new ArrayList<>(byPrefix.firstEntry().getValue()).forEach(Watch::fire);
        }
    }

    private static byte[] prefixOf(KeyRange range) {
        return sharedPrefix(range.from(), range.to().orElse(new byte[0]));
    }

    private static byte[] sharedPrefix(byte[] one, byte[] other) {
        int difference = Arrays.mismatch(one, other);
        return difference < 0 ? one : Arrays.copyOf(one, difference);
    }
}
