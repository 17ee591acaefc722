package io.balsa.role.replication;

import io.balsa.model.EntryId;
import io.balsa.protocol.InstallSnapshot;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

/**
 * The transfer of one snapshot to one follower (Figure 13). Several chunks may be in flight. When one is lost, the
 * leader sends the file again from the offset that the follower names.
 */
final class SnapshotTransfer {
    private final EntryId snapshot;
    private final Deque<Long> inFlight = new ArrayDeque<>();
    private long acknowledged;
    private long next;
    private long heard;
    private boolean reading;
    private boolean complete;
    private boolean paused;
    private boolean unreadable;

    /**
     * @param snapshot its last included entry
     * @param now monotonic time in nanoseconds
     */
    SnapshotTransfer(EntryId snapshot, long now) {
        this.snapshot = snapshot;
        this.heard = now;
    }

    EntryId snapshot() {
        return snapshot;
    }

    /** The number of bytes that the follower has stored. */
    long acknowledged() {
        return acknowledged;
    }

    /** The number of chunks in flight. */
    int inFlight() {
        return inFlight.size();
    }

    /** The offset of the next chunk to read from disk; empty when none may be read now. */
    OptionalLong next(int window) {
        boolean mayRead = !reading && !complete && !paused && inFlight.size() < window;
        return mayRead ? OptionalLong.of(next) : OptionalLong.empty();
    }

    /** The chunk at {@link #next} is being read. */
    void read() {
        reading = true;
    }

    /**
     * Notes that a chunk could not be read. The transfer reads no further chunk, because this one still counts as being
     * read.
     */
    void markUnreadable() {
        unreadable = true;
    }

    boolean isUnreadable() {
        return unreadable;
    }

    /** Whether a chunk that was read is still the next one to send. If so, it counts as sent. */
    boolean send(long offset, int bytes, boolean done) {
        reading = false;
        if (offset != next || paused || complete) {
            return false;
        }
        next = offset + bytes;
        complete = done;
        inFlight.addLast(next);
        return true;
    }

    /** Takes the follower's answer to a chunk. */
    void answered(InstallSnapshot.Response answer, long now) {
        if (answer.state() == InstallSnapshot.State.TAKEN && answer.offset() > acknowledged) {
            heard = now;
            acknowledged = answer.offset();
            next = Math.max(next, acknowledged);
            while (!inFlight.isEmpty() && inFlight.peekFirst() <= acknowledged) {
                inFlight.removeFirst();
            }
        } else if (answer.state() == InstallSnapshot.State.MISSED && !paused) {
            heard = now;
            goBack(answer.offset());
            paused = true;
        }
    }

    /**
     * Ends the pause after a missed chunk. Also starts again from the acknowledged offset when the follower has stored
     * nothing new within the timeout.
     */
    void tick(Duration timeout, long now) {
        paused = false;
        if (now - heard > timeout.toNanos()) {
            heard = now;
            goBack(acknowledged);
        }
    }

    private void goBack(long offset) {
        acknowledged = offset;
        next = offset;
        complete = false;
        inFlight.clear();
    }
}
