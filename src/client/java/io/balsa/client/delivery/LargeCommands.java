package io.balsa.client.delivery;

import io.balsa.client.link.Endpoint;
import io.balsa.protocol.Request;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The large commands without an answer, in the sessions that callers number themselves. A large command travels on a
 * slower connection, and the cluster refuses a later one that arrives before it, which costs its session a pause. So
 * the later one waits here. An instance serves one round of sending.
 */
final class LargeCommands {
    private final Map<Long, Long> lowestSequences = new HashMap<>();
    private final Set<Long> waitingSessions = new HashSet<>();

    LargeCommands(InFlightRequests inFlight, Endpoint endpoint) {
        if (!endpoint.isLocal()) {
            inFlight.select(pending -> isLarge(pending) && pending.callersSession() != 0)
                    .forEach(large -> lowestSequences.merge(large.session(), large.firstSequence(), Math::min));
        }
    }

    /** Returns whether a request must wait. The requests of a session must come in the order of their sequences. */
    boolean holdBack(PendingRequest request) {
        if (lowestSequences.isEmpty() || !request.returnsWhenBusy()) {
            return false;
        }
        long lowest = lowestSequences.getOrDefault(request.session(), Long.MAX_VALUE);
        if (lowest < request.firstSequence() && !isLarge(request)) {
            waitingSessions.add(request.session());
        }
        return waitingSessions.contains(request.session());
    }

    private static boolean isLarge(PendingRequest request) {
        return request.bytes() > Request.SMALL;
    }
}
