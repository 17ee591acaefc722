package io.balsa.coordination;

import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.Bookmarks;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Decides how far a reader with a stored bookmark confirms. A program cannot have stored a bookmark that it has not
 * taken from its event. The events after the last one that it has taken had no result, or their results are not
 * committed yet. So they stay in the cluster, and the program gets them again when it begins at its bookmark.
 *
 * <p>Fetching the stored bookmark would not tell those two cases apart, and may roll back the program's transaction.
 * Thread-safe.
 */
final class TakenBookmarks {
    /** With more events in a row, all count as taken, so that a program without results does not fill the quota. */
    static final int MOST_HELD = 50_000;

    private static final Bookmarks NOTHING = Bookmarks.CONFIRMED;

    private final Runnable onTooMany;

    /** The bookmarks that were taken from events which the program is still handling. */
    private final Set<Bookmarks> ahead = new LinkedHashSet<>();

    private Bookmarks handled = NOTHING;
    private Bookmarks confirmable = NOTHING;
    private int held;

    /** Until this is known, the program may store bare positions. */
    private boolean storesBookmarks;

    /** @param onTooMany runs when the first of the events in a row is confirmed without its bookmark */
    TakenBookmarks(Runnable onTooMany) {
        this.onTooMany = onTooMany;
    }

    synchronized void onFetched(Bookmarks stored) {
        storesBookmarks |= stored.all().stream().anyMatch(Bookmark::hasSource);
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
            return false;
        }
        storesBookmarks |= !isPosition;
        ahead.add(taken);
        return advance();
    }

    /** Returns whether more events may be confirmed now. */
    synchronized boolean onHandled(Bookmarks upTo) {
        handled = upTo;
        if (advance()) {
            return true;
        } else if (held < MOST_HELD) {
            held++;
            return false;
        } else if (held == MOST_HELD) {
            held++;
            onTooMany.run();
        }
        confirmable = upTo;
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
