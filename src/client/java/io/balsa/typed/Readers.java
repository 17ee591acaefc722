package io.balsa.typed;

import io.balsa.LowLevel;
import java.time.Duration;
import java.util.List;

/**
 * The events that a typed machine keeps, and the readers for which it keeps them.
 *
 * @param newest the position of the newest event; 0 before the first
 * @param kept how many events are kept
 * @param bytes about how much they count towards the quota
 * @param readers sorted by name
 */
@LowLevel
public record Readers(long newest, long kept, long bytes, List<Reader> readers) {
    /**
     * One reader.
     *
     * @param confirmed the position up to which it has confirmed the events
     * @param behind how many events it has not confirmed
     * @param lag the log time between the oldest of these and the newest event
     */
    public record Reader(String name, long confirmed, long behind, Duration lag) {}
}
