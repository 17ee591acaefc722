package io.balsa.typed.effect;

import static io.balsa.machine.SessionMachine.NEVER;

import io.balsa.model.DateStamp;
import io.balsa.store.SortedPairs;
import io.balsa.typed.protocol.Bookmark;
import java.nio.ByteBuffer;

/**
 * The date as a function of log time. Between two {@link DateStamp stamps} it advances with log time, so commands
 * carry nothing for it. All values are in milliseconds.
 *
 * @param since the log time of the last stamp
 * @param base the date from which it has advanced since then
 * @param floor the date just before that stamp. If it is the later one, the date stands still until it is reached
 * @param source of the state machine's events; see {@link Bookmark}
 */
record LogDate(long since, long base, long floor, long validFor, long source) {
    /** Before the first stamp. */
    static final LogDate UNKNOWN = new LogDate(0, 0, 0, 0, Bookmark.NO_SOURCE);

    private static final byte[] KEY = Keys.of(Keys.DATE);

    static LogDate in(SortedPairs pairs) {
        byte[] stored = pairs.find(KEY);
        if (stored == null) {
            return UNKNOWN;
        }
        ByteBuffer in = ByteBuffer.wrap(stored);
        return new LogDate(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    void save(SortedPairs.Mutable pairs) {
        pairs.exchange(KEY, Keys.bytesOf(since, base, floor, validFor, source));
    }

    boolean isKnown() {
        return source != Bookmark.NO_SOURCE;
    }

    /** Returns the date at a log time; 0 if it is unknown. */
    long at(long time) {
        return Math.max(floor, advancedTo(time));
    }

    private long advancedTo(long time) {
        return base + Math.min(time - since, validFor);
    }

    /** Only a majority of the clocks can correct the date. While they disagree, it goes on by log time. */
    LogDate stamped(long time, DateStamp stamp) {
        long corrected = Math.max(stamp.earliest(), Math.min(advancedTo(time), stamp.latest()));
        return new LogDate(
                time, corrected, at(time), stamp.validFor(), isKnown() ? source : Bookmark.sourceOf(stamp.nonce()));
    }

    /** Returns the log time at which a date is reached; {@code NEVER} if that takes another stamp. */
    long timeOf(long date) {
        long distance = date <= floor ? Math.min(0, date - base) : date - base;
        return !isKnown() || distance > validFor ? NEVER : Math.max(0, since + distance);
    }
}
