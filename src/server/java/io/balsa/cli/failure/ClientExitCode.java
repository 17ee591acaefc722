package io.balsa.cli.failure;

import io.balsa.InternalApi;

/** The exit codes of {@code bin/client.sh}. Scripts depend on these numbers. */
@InternalApi
public enum ClientExitCode {
    OK(0),
    /** The state machine refused the request: a compare-and-set found another value, or the key does not exist. */
    REFUSED(1),
    USAGE(2),
    /** No leader, no quorum, or no node answers; nothing was sent that could still be committed. */
    UNAVAILABLE(3),
    /** The request was sent and not confirmed in time: it may be applied now, later, or never. */
    OUTCOME_UNKNOWN(4),
    CORRUPTION(5),
    CONFIGURATION(6),
    /** Refused for safety: the request could have harmed the cluster, or another cluster answered. */
    UNSAFE(7),
    STORAGE_FAILED(8),
    /** The verb {@code diagnose} or {@code verify} found a problem in the cluster. */
    FOUND(9),
    /** The verb {@code lock} has lost its lock before its program had ended. */
    LOCK_LOST(10),
    /** The state has reached its quota, or too many sessions hold something; the command was not applied. */
    FULL(11),
    INTERNAL(70),
    /** The verbs {@code lock} and {@code elect} cannot start the program. Shells use the same number. */
    NOT_STARTED(127),
    /** A signal has ended {@code lock} or {@code elect}, which had to kill the program. This is 128 plus SIGKILL. */
    KILLED(137);

    private final int code;

    ClientExitCode(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
