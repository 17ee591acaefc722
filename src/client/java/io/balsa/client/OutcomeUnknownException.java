package io.balsa.client;

/**
 * The command was sent but not confirmed. It may have been applied, may be applied later, or may never be applied. An
 * {@link AnswerTooLargeException} is different: that command was applied.
 */
public class OutcomeUnknownException extends RuntimeException {
    public OutcomeUnknownException(String message) {
        super(message);
    }
}
