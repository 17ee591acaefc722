package io.balsa.client.delivery;

import io.balsa.client.link.Endpoint;
import io.balsa.client.link.Endpoints;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Watches the servers that have open requests. When one is late, the client asks who leads, and follows a new leader at
 * once. The client gives the server up only when it ignores probes, and has been silent for much longer than its
 * answers have taken.
 */
final class SilenceCheck {
    /**
     * After this time without a message, a server with open requests is probed. If it is the leader, all servers are
     * asked for the leader, so that the client knows a new one before it gives up the silent one.
     */
    static final long PROBE_AFTER = Duration.ofMillis(100).toNanos();

    /** How much longer a server may be silent if all its open requests let it wait for a change. */
    private static final long QUIET = Duration.ofMillis(900).toNanos();

    /** The longest time between two checks. */
    private static final long LONGEST_INTERVAL = LostQueryCheck.INTERVAL / 2;

    private final Endpoints<?> endpoints;
    private final InFlightRequests inFlight;
    private final LostQueryCheck lostQueryCheck;

    SilenceCheck(Endpoints<?> endpoints, InFlightRequests inFlight, LostQueryCheck lostQueryCheck) {
        this.endpoints = endpoints;
        this.inFlight = inFlight;
        this.lostQueryCheck = lostQueryCheck;
    }

    /** Returns the nanoseconds until the next {@link #check} is due. */
    long untilDue(long now) {
        long soonest = Long.MAX_VALUE;
        for (Endpoint endpoint : endpoints.all()) {
            OptionalLong since = lateSince(endpoint);
            if (since.isPresent()) {
                soonest = Math.min(soonest, since.getAsLong() + PROBE_AFTER - now);
            }
        }
        return soonest == Long.MAX_VALUE ? PROBE_AFTER : Math.min(soonest, LONGEST_INTERVAL);
    }

    void check(Endpoint endpoint, RequestDispatcher.Context context) {
        OptionalLong since = lateSince(endpoint);
        if (since.isEmpty()) {
            return;
        }
        long now = context.nanos();
        if (now - since.getAsLong() < PROBE_AFTER) {
            lostQueryCheck.askIfDue(endpoint, context.target(), now);
        } else if (now - silentSince(endpoint) < Endpoint.SILENCE || !endpoint.ignoresProbes(now)) {
            boolean leads = endpoints.leader(now).equals(Optional.of(endpoint));
            (leads ? endpoints.all() : List.of(endpoint)).forEach(context::askWhoLeads);
        } else {
            giveUp(endpoint);
        }
    }

    void giveUp(Endpoint endpoint) {
        endpoint.fellSilent();
        endpoints.forgetLeader(endpoint);
        inFlight.select(pending -> pending.isWith(endpoint)).forEach(PendingRequest::markUnsent);
    }

    private OptionalLong lateSince(Endpoint endpoint) {
        return endpoint.isLocal()
                ? OptionalLong.empty()
                : inFlight.silentSince(endpoint, pending -> mayWait(pending) ? QUIET : pending.allowance());
    }

    private long silentSince(Endpoint endpoint) {
        return inFlight.silentSince(endpoint, pending -> (mayWait(pending) ? QUIET : 0) + pending.patience())
                .orElseThrow();
    }

    private static boolean mayWait(PendingRequest pending) {
        return pending.answerAfter() > 0;
    }
}
