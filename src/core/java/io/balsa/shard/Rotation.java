package io.balsa.shard;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Takes the elements of a collection in turns, so that a round visits a limited number of them. */
final class Rotation {
    private final int mostPerRound;
    private int first;

    Rotation(int mostPerRound) {
        this.mostPerRound = mostPerRound;
    }

    /** Returns the elements of the next round. A small collection is returned whole. */
    <T> List<T> next(Collection<T> elements) {
        List<T> all = new ArrayList<>(elements);
        int from = first < all.size() ? first : 0;
        int to = Math.min(from + mostPerRound, all.size());
        first = to < all.size() ? to : 0;
        return all.subList(from, to);
    }
}
