package io.balsa.client;

/**
 * The session was closed, the cluster has ended it, or it could not be renewed in time. Others can get what it held. A
 * command that fails with this may or may not have been applied.
 */
public final class SessionLostException extends RuntimeException {
    public SessionLostException(String message) {
        super(message);
    }
}
