package io.balsa.machine;

/**
 * A state machine that depends on log time or on client sessions: a lock that ends with the session of its holder, or a
 * key that expires.
 *
 * <p>Log time is part of every entry, so it is the same on all servers. It advances by the clock of the leader, never
 * decreases, and stands still while there is no leader. When something is due to expire and no client writes, the
 * leader appends an empty entry, whose time lets it expire on all servers at the same index.
 *
 * <p>The host never calls {@link #apply(long, byte[])} of such a machine.
 */
public interface SessionMachine extends StateMachine {
    /** The {@link #nextExpiry} of a machine in which nothing will expire. */
    long NEVER = Long.MAX_VALUE;

    /**
     * The entry that is being applied.
     *
     * @param index in the log
     * @param time log time in milliseconds
     * @param session the client's session; 0 for a command without one
     */
    record Origin(long index, long time, long session) {}

    /** Applies one committed command, as {@link StateMachine#apply} does. */
    byte[] apply(Origin origin, byte[] command);

    /** Not called by the host. */
    @Override
    default byte[] apply(long index, byte[] command) {
        return apply(new Origin(index, 0, 0), command);
    }

    /**
     * Releases everything that the session of {@code origin} holds. Its client has closed it, it has expired, or it was
     * removed because there were too many. Its id is never used again.
     */
    void sessionEnded(Origin origin);

    /**
     * Returns whether the session holds something. Such a session is never removed because there are too many, and the
     * leader ends it as soon as it expires.
     */
    boolean isHolder(long session);

    /** Returns the log time at which something expires that does not depend on a session, or {@link #NEVER}. */
    long nextExpiry();

    /**
     * Removes what has expired. Called before the first entry whose time has reached {@link #nextExpiry}; the session
     * of {@code origin} is 0.
     */
    void expire(Origin origin);
}
