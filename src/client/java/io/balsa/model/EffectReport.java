package io.balsa.model;

import io.balsa.InternalApi;
import java.util.List;
import java.util.OptionalLong;

/**
 * The timers, the stash and the readers of one typed state machine, for metrics and alarms. All times are in
 * milliseconds.
 *
 * @param date empty while the state machine knows none
 */
@InternalApi
public record EffectReport(String machine, OptionalLong date, OfTimers timers, OfStash stash, OfEvents events) {
    /**
     * @param dueIn the time until the next one is due; negative when it is overdue
     * @param lackDate whether a timer or a handler needs the date, and the state machine knows none
     * @param setAside the names of those that an operator has skipped
     */
    public record OfTimers(long dueIn, boolean lackDate, List<String> setAside) {
        public long overdue() {
            return Math.max(0, -dueIn);
        }
    }

    /** @param isFull whether a further command could not wait */
    public record OfStash(long commands, long replyBytes, boolean isFull) {}

    /** The events that are kept. */
    public record OfEvents(long bytes, List<OfReader> readers) {}

    /**
     * @param age of the oldest event that it has not confirmed; 0 if there is none
     * @param stuckAt the position of the event that it does not get past; 0 for none
     * @param problem why it is stuck, in its own words
     */
    public record OfReader(String name, long behind, long age, long stuckAt, String problem) {
        private OfReader after(long millis) {
            return new OfReader(name, behind, behind == 0 ? 0 : age + millis, stuckAt, problem);
        }
    }

    /** Returns the report after a time in which no entry was applied. The date stays that of the last entry. */
    public EffectReport after(long millis) {
        return new EffectReport(
                machine,
                date,
                new OfTimers(timers.dueIn - millis, timers.lackDate, timers.setAside),
                stash,
                new OfEvents(
                        events.bytes,
                        events.readers.stream()
                                .map(reader -> reader.after(millis))
                                .toList()));
    }
}
