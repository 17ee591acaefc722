package io.balsa.client;

/** The next entries of a stream are no longer in the log, because a snapshot has replaced them. */
public final class LogGapException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long firstMissing;
    private final long firstAvailable;

    LogGapException(long firstMissing, long firstAvailable) {
        super("a snapshot has replaced the entries " + firstMissing + " to " + (firstAvailable - 1)
                + ": query the present state, and go on after the index of that answer."
                + " A larger raft.snapshot.retain-size and retain-entries keep more entries");
        this.firstMissing = firstMissing;
        this.firstAvailable = firstAvailable;
    }

    /** Returns the index of the entry that the stream needed next. */
    public long firstMissing() {
        return firstMissing;
    }

    /** Returns the index of the oldest entry that a server still had. */
    public long firstAvailable() {
        return firstAvailable;
    }
}
