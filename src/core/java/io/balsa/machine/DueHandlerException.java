package io.balsa.machine;

import io.balsa.InternalApi;

/** The handler of a timer, or of the end of a session, has thrown. Any entry can make such a handler due. */
@InternalApi
public final class DueHandlerException extends RuntimeException {
    private final String machine;
    private final long timer;

    /** @param what names the timer or the session's end, for people to read */
    public DueHandlerException(String machine, String what, long timer, Throwable cause) {
        super("the handler of " + what + " has thrown " + cause, cause);
        this.machine = machine;
        this.timer = timer;
    }

    /** Returns the name of the machine's class. */
    public String machine() {
        return machine;
    }

    /** Returns what has failed, as {@link io.balsa.model.SkipCause#timer} names it. */
    public long timer() {
        return timer;
    }
}
