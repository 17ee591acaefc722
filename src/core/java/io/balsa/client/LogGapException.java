package io.balsa.client;

/**
 * The next entries of a subscription are not in the log: a snapshot has replaced them, or the cluster was restored or
 * set up anew and has a shorter log than the subscription has read.
 */
public final class LogGapException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long firstMissing;
    private final long firstAvailable;

    LogGapException(long firstMissing, long firstAvailable) {
        this(
                firstMissing,
                firstAvailable,
                "a snapshot has replaced the entries " + firstMissing + " to " + (firstAvailable - 1)
                        + ": query the present state, and go on after the index of that answer."
                        + " A larger raft.snapshot.retain-size and retain-entries keep more entries");
    }

    private LogGapException(long firstMissing, long firstAvailable, String message) {
        super(message);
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

    /** Returns the index of the entry that the subscription needed next. */
    public long firstMissing() {
        return firstMissing;
    }

    /** Returns the index of the oldest entry that a server still had. */
    public long firstAvailable() {
        return firstAvailable;
    }
}
