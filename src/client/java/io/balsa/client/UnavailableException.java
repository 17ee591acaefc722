package io.balsa.client;

/**
 * The request was not executed and never will be: there is no leader, no server answers, or too many requests are
 * waiting.
 */
public final class UnavailableException extends RuntimeException {
    public UnavailableException(String message) {
        super(message);
    }
}
