package io.balsa.client;

import io.balsa.LowLevel;

/**
 * The command was applied exactly once, but its reply is too large to be sent to another process. Repeating the command
 * has the same result.
 */
@LowLevel
public final class AnswerTooLargeException extends OutcomeUnknownException {
    private final long index;

    public AnswerTooLargeException(long index, String message) {
        super(message);
        this.index = index;
    }

    /** Returns the index of the command in the log. */
    public long index() {
        return index;
    }
}
