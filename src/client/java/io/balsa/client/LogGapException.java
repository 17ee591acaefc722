package io.balsa.client;

import io.balsa.InternalApi;

/**
 * The next entries of a subscription are not in the log: a snapshot has replaced them, or the cluster was restored,
 * recovered or set up anew.
 */
public final class LogGapException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long firstMissing;
    private final long firstAvailable;
    private final long lastCommand;

    LogGapException(long firstMissing, long firstAvailable, long lastCommand) {
        this(
                firstMissing,
                firstAvailable,
                lastCommand,
                "a snapshot has replaced the entries " + firstMissing + " to " + (firstAvailable - 1)
                        + ": query the present state, and go on after the index of that answer."
                        + " Both raft.snapshot.retain-size and raft.purge-within limit the log");
    }

    @InternalApi
    public LogGapException(long firstMissing, long firstAvailable, String message) {
        this(firstMissing, firstAvailable, firstAvailable - 1, message);
    }

    private LogGapException(long firstMissing, long firstAvailable, long lastCommand, String message) {
        super(message);
        this.lastCommand = lastCommand;
        this.firstMissing = firstMissing;
        this.firstAvailable = firstAvailable;
    }

    static LogGapException ahead(long next, long firstAvailable) {
        return new LogGapException(
                next,
                firstAvailable,
                "the cluster does not have entry " + (next - 1) + ", which this stream has read, so it was restored or"
                        + " set up anew: query the present state, and go on after the index of that answer");
    }

    static LogGapException otherGeneration(long next, long expected, long found) {
        return new LogGapException(
                next,
                next,
                "the log has generation " + found + " instead of " + expected + ", so the cluster was restored,"
                        + " recovered or set up anew, and entries before " + next + " may be others than you have read:"
                        + " query the present state, and go on after the index of that answer");
    }

    /** Returns the index of the entry that the subscription needed next. */
    public long firstMissing() {
        return firstMissing;
    }

    /** Returns the index of the oldest entry that a server still had; in another generation, {@link #firstMissing}. */
    public long firstAvailable() {
        return firstAvailable;
    }

    /** Returns the last missing entry that may have a command for the subscriber. */
    @InternalApi
    public long lastCommand() {
        return lastCommand;
    }
}
