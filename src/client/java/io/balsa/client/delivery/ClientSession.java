package io.balsa.client.delivery;

import java.util.TreeSet;

/**
 * A client's session. It numbers the commands, so that each is applied once even if it is sent several times (§8).
 *
 * <p>The cluster keeps replies from {@link #firstUnacknowledged} on, and accepts sequence numbers up to a window above
 * it. It applies the commands in the order of their sequences, so it waits for each sequence from that one on.
 */
final class ClientSession {
    private final long id;
    /** The first sequence of each batch that has no final outcome yet. */
    private final TreeSet<Long> open = new TreeSet<>();

    private long next = 1;
    private long window;

    private boolean hasAbandoned;

    /**
     * @param id the id that the cluster has assigned
     * @param window how many sequences may be used above the lowest open one
     */
    ClientSession(long id, long window) {
        this.id = id;
        this.window = window;
    }

    long id() {
        return id;
    }

    /** Returns how many more commands may be sent now. */
    long remainingWindow() {
        return window - (next - firstUnacknowledged());
    }

    /** Reserves sequences for the next {@code count} commands and returns the first. */
    long reserve(int count) {
        long first = next;
        open.add(first);
        next += count;
        return first;
    }

    /** Adds a part of a batch that was divided. It begins with this sequence. */
    void keepOpen(long firstSequence) {
        open.add(firstSequence);
    }

    /** Ends the batch that begins with this sequence, because its commands have a final outcome. */
    void settle(long firstSequence) {
        open.remove(firstSequence);
    }

    /** Ends the batch that begins with this sequence, although a copy of it may still reach the cluster. */
    void abandon(long firstSequence) {
        settle(firstSequence);
        hasAbandoned = true;
    }

    boolean hasAbandoned() {
        return hasAbandoned;
    }

    boolean isBeyondWindow(long sequence) {
        return sequence - firstUnacknowledged() >= window;
    }

    /** Returns the lowest sequence whose reply this client may still request. */
    long firstUnacknowledged() {
        return open.isEmpty() ? next : open.first();
    }

    /** Halves the window if it allows a sequence that the cluster has rejected as beyond its own. */
    void narrowFor(long rejected) {
        if (!isBeyondWindow(rejected)) {
            window = Math.max(1, window / 2);
        }
    }
}
