package io.balsa.trace;

import io.balsa.InternalApi;

/**
 * Records the events of a server. It is called on the server's thread and must not block it. The time of an event is
 * the time of the call.
 */
@InternalApi
@FunctionalInterface
public interface Trace {
    /** Records nothing. A server compares its trace with this one, and then creates no events. */
    Trace NONE = event -> {};

    void record(TraceEvent event);
}
