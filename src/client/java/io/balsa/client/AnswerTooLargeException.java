package io.balsa.client;

/**
 * The command was applied exactly once, but its reply cannot be sent: it is too large for a message to another process,
 * or the server had no room for it beside other large replies. Repeating the command does not bring the reply.
 */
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
