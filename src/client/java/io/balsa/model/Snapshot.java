package io.balsa.model;

import io.balsa.InternalApi;

/**
 * The metadata of a snapshot, which replaces all entries up to {@code last} (§7, Figure 12).
 *
 * @param last the last entry included: {@code lastIncludedIndex} and {@code lastIncludedTerm}
 * @param time the log time of that entry, ms
 * @param configuration the newest entry up to {@code last} that holds a configuration (§6). It is the whole entry, so
 *     that a log that begins after the snapshot still knows its index and term.
 */
@InternalApi
public record Snapshot(EntryId last, long time, LogEntry configuration) {

    /**
     * @throws IllegalArgumentException when the snapshot includes no entry, or the configuration's entry holds no
     *     configuration or is not included
     */
    public Snapshot {
        boolean included = configuration.index() <= last.index() && configuration.term() <= last.term();
        if (last.index() == 0 || !included || !(configuration.payload() instanceof Payload.Reconfigure)) {
            throw new IllegalArgumentException("no snapshot ends at " + last + " with " + configuration);
        }
    }

    /** The configuration when the last included entry was applied. */
    public Configuration members() {
        return ((Payload.Reconfigure) configuration.payload()).configuration();
    }
}
