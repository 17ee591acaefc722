package io.balsa.coordination;

import io.balsa.client.Timers;
import io.balsa.typed.protocol.Bookmarks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides when a running reader fetches the bookmark that its program has stored. Only that bookmark proves which
 * events the cluster may delete.
 *
 * <p>A check is due some time after the program has handled a new event, or earlier if many bytes have arrived. Each
 * check that finds no progress doubles both limits, so that a long transaction is not interrupted again and again.
 * Thread-safe.
 */
final class BookmarkChecks {
    /** Half of what events may take before a full quota refuses commands that emit. */
    static final int BYTES = 512 * 1024;

    /** About what the cluster keeps for an event besides its record. */
    private static final int EVENT_BYTES = 200;

    private static final int MOST_DOUBLINGS = 20;
    private static final int MOST_INTERVALS = 30;
    private static final Bookmarks NOTHING = Bookmarks.CONFIRMED;

    private final Timers timers;
    private final Duration interval;
    private final Runnable onDue;

    private Bookmarks stored = NOTHING;
    private Bookmarks handled = NOTHING;
    private long bytes;
    private int doublings;
    private boolean isHurried;

    /** Present from the time at which a check is scheduled until its result is known. */
    private Optional<CompletableFuture<?>> timer = Optional.empty();

    BookmarkChecks(Timers timers, Duration interval, Runnable onDue) {
        this.timers = timers;
        this.interval = interval;
        this.onDue = onDue;
    }

    /**
     * Events of unwanted kinds count too, because the cluster keeps them behind a wanted one. So do events that come
     * again: if they fill the quota, no new event can cause the check that frees them.
     */
    synchronized void onRead(int size) {
        bytes += size + EVENT_BYTES;
        if (bytes >= BYTES) {
            repeatIfBehind();
        }
        hurryIfLarge();
    }

    /** An event that a check has caused to be delivered again schedules no further check by itself. */
    synchronized void onHandled(Bookmarks upTo) {
        if (handled.areBehind(upTo)) {
            handled = upTo.atLeast(handled);
            schedule();
            hurryIfLarge();
        }
    }

    /** Begins anew, because the reader resumes at this bookmark. */
    synchronized void onResumed(Bookmarks fetched) {
        stored = fetched;
        handled = NOTHING;
        cancel();
    }

    /** Returns whether the program has stored more than the last check has shown. */
    synchronized boolean onChecked(Bookmarks fetched) {
        boolean hasMoved = stored.areBehind(fetched);
        stored = hasMoved ? fetched : stored;
        doublings = hasMoved ? Math.max(0, doublings - 1) : Math.min(MOST_DOUBLINGS, doublings + 1);
        cancel();
        return hasMoved;
    }

    /** Schedules another check if the last one has left events in the cluster. */
    synchronized void repeatIfBehind() {
        if (holdsEvents()) {
            schedule();
        }
    }

    /** Returns whether the program has handled events after the last bookmark that it is known to have stored. */
    synchronized boolean holdsEvents() {
        return stored.areBehind(handled);
    }

    synchronized void cancel() {
        timer.ifPresent(scheduled -> scheduled.cancel(false));
        timer = Optional.empty();
        isHurried = false;
        bytes = 0;
    }

    private void schedule() {
        if (timer.isEmpty()) {
            timer = Optional.of(timers.after(interval.multipliedBy(Math.min(1 << doublings, MOST_INTERVALS)), onDue));
        }
    }

    private void hurryIfLarge() {
        if (!isHurried && timer.isPresent() && bytes >= (long) BYTES << doublings) {
            isHurried = true;
            if (timer.get().cancel(false)) {
                timer = Optional.of(timers.after(Duration.ZERO, onDue));
            }
        }
    }
}
