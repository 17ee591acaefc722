package io.balsa.machine;

import io.balsa.InternalApi;

/** The handler of a timer, or of the end of a session, has thrown. Any entry can make such a handler due. */
@InternalApi
public final class DueHandlerException extends RuntimeException {
    private final String machine;

    /** @param what names the timer or the session's end, for people to read */
    public DueHandlerException(String machine, String what, Throwable cause) {
        super("the handler of " + what + " has thrown " + cause, cause);
        this.machine = machine;
    }

    /** Returns the name of the machine's class. */
    public String machine() {
        return machine;
    }
}
