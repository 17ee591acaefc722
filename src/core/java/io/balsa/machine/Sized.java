package io.balsa.machine;

/**
 * A state machine that counts towards {@code raft.quota}. While all such machines together have reached the quota, no
 * replica applies a command that may make one of them grow, and its client gets a {@code RefusedException}. Commands
 * for other machines are never refused.
 *
 * <p>Both methods decide which commands are applied, so they must be as deterministic as {@link StateMachine#apply}:
 * the same on every server, in every version of the machine, and after {@link StateMachine#restore}.
 */
public interface Sized {

    /**
     * Returns an upper estimate of the heap that the state takes, in bytes. The host calls it before each command, so
     * keep a sum.
     */
    long usedBytes();

    /**
     * Returns whether applying the command now could raise {@link #usedBytes}. Must not change the state, and must
     * accept invalid bytes. Return false for all commands that free something, or a full state stays full.
     *
     * @param session the client's session; 0 for a command without one
     */
    boolean mayGrow(long session, byte[] command);

    /**
     * Returns an upper estimate of the heap that an array of so many bytes takes. A large array counts twice, because
     * the garbage collector G1 may leave as much of its regions empty.
     */
    static long ofArray(int length) {
        long aligned = (16L + length + 7) & -8L;
        return length > 64 * 1024 ? 2 * aligned : aligned;
    }
}
