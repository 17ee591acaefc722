package io.balsa.trace;

import io.balsa.InternalApi;

/**
 * One event of a server.
 *
 * @param node the server, or a client in a simulation; empty for an event that concerns all of them
 * @param role role of the server at that time, as the status shows it; empty for a client
 * @param term the server's current term at that time
 */
@InternalApi
public record TraceEvent(String node, String role, long term, EventDetails details) {
    /** Creates an event without role and term. */
    public static TraceEvent of(String node, EventDetails details) {
        return new TraceEvent(node, "", 0, details);
    }

    /** Returns the approximate number of bytes that the event keeps in memory. */
    int bytes() {
        return 200 + details.bytes();
    }

    /** Returns the fields of the event's line in a trace. */
    Fields fields(long nanos) {
        Fields head = new Fields().with("t", nanos);
        if (!node.isEmpty()) {
            head.with("node", node);
        }
        if (!role.isEmpty()) {
            head.with("role", role).with("term", term);
        }
        return head.with("event", details.name()).with(details.fields());
    }

    /** Returns a text for people: {@code n1@2 Candidate → n3 RequestVote last=(1@4)}. */
    @Override
    public String toString() {
        String who = role.isEmpty() ? node : node + "@" + term + " " + role;
        return (who + " " + details.text(term)).strip();
    }
}
