package io.balsa.trace;

import io.balsa.InternalApi;
import io.balsa.model.Entries;
import java.util.ArrayList;
import java.util.List;

/** Consecutive entries of one term, both ends included. */
@InternalApi
public record EntryRange(long from, long to, long term) {

    /** Returns the entries of a block as ranges, one for each term. */
    static List<EntryRange> of(Entries entries) {
        List<EntryRange> entryRanges = new ArrayList<>();
        if (entries.isEmpty()) {
            return entryRanges;
        }
        long first = entries.first().index();
        long end = entries.last().index();
        for (long index = first; index <= end; index++) {
            long term = entries.id(index).term();
            if (index == end || entries.id(index + 1).term() != term) {
                entryRanges.add(new EntryRange(first, index, term));
                first = index + 1;
            }
        }
        return entryRanges;
    }

    @Override
    public String toString() {
        return (from == to ? from : from + "–" + to) + "@" + term;
    }
}
