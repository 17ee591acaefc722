package io.balsa.coordination;

import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.Bookmarks;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Decides how far a reader with a stored bookmark confirms. The events after the last bookmark that the program has
 * taken had no result, or their results are not committed yet. So they stay in the cluster, and the program gets them
 * again when it begins at its bookmark. Fetching the stored bookmark would not tell those two cases apart, and may roll
 * back the program's transaction.
 *
 * <p>A program may also keep its events, and take a bookmark only when the reader fetches it. Once a fetch has shown
 * that, all its events count as taken. Thread-safe.
 */
final class TakenBookmarks {
    /** With more events in a row, all count as taken, so that a program without results does not fill the quota. */
    static final int MOST_HELD = 50_000;

    /** An event counts once more for each such number of bytes, which limits the held events to about 16 MB. */
    private static final int BYTES_PER_COUNT = 320;

    private static final Bookmarks NOTHING = Bookmarks.CONFIRMED;

    private final Runnable onTooMany;

    /** The bookmarks that were taken from events which the program is still handling. */
    private final Set<Bookmarks> ahead = new LinkedHashSet<>();

    private Bookmarks handled = NOTHING;
    private Bookmarks confirmable = NOTHING;
    private int held;

    /** The events of the wanted kinds so far. A handled event counts with their mean size. */
    private long wantedEvents;

    private long wantedBytes;

    /** Until this is known, the program may store bare positions. */
    private boolean storesBookmarks;

    /** Serializing an event takes its position, so the program may take its bookmarks from copies. */
    private boolean mayCopyEvents;

    private Habit habit = Habit.UNKNOWN;
    private Bookmarks newest = NOTHING;
    private boolean isFetching;
    private boolean wasAsked;

    /** When the program takes a bookmark. */
    private enum Habit {
        UNKNOWN,
        WHILE_HANDLING,
        WHEN_FETCHED
    }

    /** @param onTooMany runs when the first of the events in a row is confirmed without its bookmark */
    TakenBookmarks(Runnable onTooMany) {
        this.onTooMany = onTooMany;
    }

    synchronized void onHandedOut(Bookmarks upTo) {
        newest = upTo;
    }

    synchronized void onFetching() {
        isFetching = true;
    }

    synchronized void onFetched(Bookmarks stored) {
        isFetching = false;
        if (newest.equals(NOTHING)) {
            storesBookmarks |= stored.all().stream().anyMatch(Bookmark::hasSource);
        } else if (habit == Habit.UNKNOWN && isAllHandledAndStored(stored)) {
            habit = Habit.WHEN_FETCHED;
        }
    }

    /** If this instance has not handled its newest event, another instance has stored that bookmark. */
    private boolean isAllHandledAndStored(Bookmarks stored) {
        return !handled.areBehind(newest) && !stored.areBehind(newest) && !newest.areBehind(stored);
    }

    /** Returns whether only a fetch can show when the program takes its bookmarks, and none was made for that yet. */
    synchronized boolean isHabitInDoubt() {
        return habit == Habit.UNKNOWN && (!storesBookmarks || mayCopyEvents) && !wasAsked && !newest.equals(NOTHING);
    }

    /** Returns true at most once: the reader is idle, and should now subscribe again to settle that doubt. */
    synchronized boolean onIdle() {
        boolean asks = isHabitInDoubt() && holdsEvents();
        wasAsked |= asks;
        return asks;
    }

    /** Begins anew, because the program gets the events after its stored bookmark again. */
    synchronized void clear() {
        ahead.clear();
        handled = NOTHING;
        confirmable = NOTHING;
        held = 0;
    }

    /**
     * Returns whether more events may be confirmed now.
     *
     * @param isPosition whether the program has asked only for the position, which it may need for anything
     */
    synchronized boolean onTaken(Bookmarks taken, boolean isPosition) {
        if (isPosition && storesBookmarks) {
            mayCopyEvents = true;
            return false;
        }
        if (!isFetching) {
            storesBookmarks |= !isPosition;
            habit = Habit.WHILE_HANDLING;
        }
        ahead.add(taken);
        return advance();
    }

    /** Returns whether more events may be confirmed now. */
    synchronized boolean onHandled(Bookmarks upTo) {
        handled = upTo;
        if (habit == Habit.WHEN_FETCHED) {
            ahead.add(upTo);
        }
        return advance() || exceeds(wantedBytes / Math.max(1, wantedEvents));
    }

    /** Returns whether more events may be confirmed now. Those of other kinds are kept behind an event that is held. */
    synchronized boolean onRead(int bytes, boolean isWanted) {
        if (isWanted) {
            wantedEvents++;
            wantedBytes += bytes;
        }
        return !isWanted && holdsEvents() && exceeds(bytes);
    }

    /** Counts one more held event. Beyond the limit, it makes all handled events confirmable, and returns true. */
    private boolean exceeds(long bytes) {
        if (held <= MOST_HELD) {
            held += 1 + (int) (bytes / BYTES_PER_COUNT);
            if (held <= MOST_HELD) {
                return false;
            }
            onTooMany.run();
        }
        confirmable = handled;
        return true;
    }

    private boolean advance() {
        Bookmarks before = confirmable;
        for (Iterator<Bookmarks> waiting = ahead.iterator(); waiting.hasNext(); ) {
            Bookmarks next = waiting.next();
            if (handled.areBehind(next)) {
                break;
            }
            waiting.remove();
            confirmable = next.atLeast(confirmable);
        }
        boolean hasMoved = before.areBehind(confirmable);
        held = hasMoved ? 0 : held;
        return hasMoved;
    }

    synchronized Bookmarks confirmable() {
        return confirmable;
    }

    /** Returns whether the program has handled events after the last bookmark that it has taken. */
    synchronized boolean holdsEvents() {
        return confirmable.areBehind(handled);
    }
}
