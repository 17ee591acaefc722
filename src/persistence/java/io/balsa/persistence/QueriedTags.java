package io.balsa.persistence;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/** Turns the results of queries by tag into the tags of each event. It holds 8 to 12 bytes for each result. */
final class QueriedTags {
    private final List<String> tags;
    private final Map<String, Results> byEntity = new HashMap<>();

    /** Each result is a sequence number times the number of tags, plus the place of its tag. */
    private static final class Results {
        private long[] values = new long[2];
        private int size;

        void add(long value) {
            if (size == values.length) {
                values = Arrays.copyOf(values, size + size / 2);
            }
            values[size++] = value;
        }

        long[] sorted() {
            return Arrays.stream(values, 0, size).sorted().distinct().toArray();
        }
    }

    /** @param tags all tags, sorted */
    QueriedTags(List<String> tags) {
        this.tags = tags;
    }

    void add(String persistenceId, long number, String tag) {
        int place = Collections.binarySearch(tags, tag);
        if (place < 0) {
            throw new IllegalStateException("the tag " + tag + " was added during the import: stop the application"
                    + " that writes to the other journal, and run the import again");
        }
        byEntity.computeIfAbsent(persistenceId, _ -> new Results()).add(firstOf(number) + place);
    }

    private long firstOf(long number) {
        return Math.multiplyExact(number, (long) tags.size());
    }

    /** Returns the sorted tags of an entity for each sequence number. */
    LongFunction<List<String>> of(String persistenceId) {
        long[] results = byEntity.getOrDefault(persistenceId, new Results()).sorted();
        return number -> tagsIn(results, firstOf(number));
    }

    private List<String> tagsIn(long[] results, long first) {
        List<String> found = new ArrayList<>();
        int place = Arrays.binarySearch(results, first);
        for (int at = place < 0 ? -place - 1 : place; at < results.length && results[at] - first < tags.size(); at++) {
            found.add(tags.get((int) (results[at] - first)));
        }
        return found;
    }
}
