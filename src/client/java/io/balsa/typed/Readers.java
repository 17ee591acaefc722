package io.balsa.typed;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The events that a typed machine keeps, and the readers for which it keeps them.
 *
 * @param newest the position of the newest event; 0 before the first
 * @param kept how many events are kept
 * @param bytes about how much they count towards the quota
 * @param readers sorted by name
 */
public record Readers(long newest, long kept, long bytes, List<Reader> readers) {
    /**
     * One reader.
     *
     * @param confirmed the position up to which it has confirmed the events
     * @param behind how many events it has not confirmed
     * @param lag the log time between the oldest of these and the newest event
     */
    public record Reader(String name, long confirmed, long behind, Duration lag) {}

    /** Adds up the lists of the shards of a set. A reader's lag is its longest one. */
    @InternalApi
    public static Readers sumOf(List<Readers> shards) {
        Map<String, Reader> byName = new TreeMap<>();
        shards.forEach(shard -> shard.readers()
                .forEach(reader -> byName.merge(
                        reader.name(),
                        reader,
                        (one, other) -> new Reader(
                                one.name(),
                                one.confirmed() + other.confirmed(),
                                one.behind() + other.behind(),
                                Collections.max(List.of(one.lag(), other.lag()))))));
        return new Readers(
                shards.stream().mapToLong(Readers::newest).sum(),
                shards.stream().mapToLong(Readers::kept).sum(),
                shards.stream().mapToLong(Readers::bytes).sum(),
                List.copyOf(byName.values()));
    }
}
