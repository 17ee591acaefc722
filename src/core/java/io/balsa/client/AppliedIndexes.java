package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.client.dialer.ActorEndpoint;
import io.balsa.client.link.Endpoints;
import io.balsa.protocol.AdminQuestion.Plain;
import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How far each server has applied the log, for the subscriptions that get no entries. A subscriber needs this to tell
 * an idle cluster from a server that gets no new entries because it was removed, is cut off or has a full disk.
 */
final class AppliedIndexes {
    /**
     * The time between two rounds of questions, a little less than that between two empty deliveries. All subscriptions
     * of a client share the answers.
     */
    private static final long INTERVAL = Duration.ofMillis(800).toNanos();

    private static final long TIMEOUT = Duration.ofSeconds(2).toNanos();

    private final Endpoints<ActorEndpoint> endpoints;
    private final AdminRequests adminRequests;
    private final Map<ActorEndpoint, Long> applied = new LinkedHashMap<>();
    private OptionalLong askedAt = OptionalLong.empty();

    AppliedIndexes(Endpoints<ActorEndpoint> endpoints, AdminRequests adminRequests) {
        this.endpoints = endpoints;
        this.adminRequests = adminRequests;
    }

    /** Returns another server that has said that it has applied this index, and still answers. */
    Optional<ActorEndpoint> otherWith(long index, Optional<ActorEndpoint> present) {
        return applied.keySet().stream()
                .filter(server -> applied.get(server) >= index && !present.equals(Optional.of(server)))
                .filter(server -> server.answers(adminRequests.nanos()))
                .findFirst();
    }

    /** Asks all servers, unless the client has just done so. */
    void askIfDue() {
        long now = adminRequests.nanos();
        if (askedAt.isPresent() && now - askedAt.getAsLong() < INTERVAL) {
            return;
        }
        askedAt = OptionalLong.of(now);
        applied.keySet().retainAll(endpoints.all());
        for (ActorEndpoint server : List.copyOf(endpoints.all())) {
            adminRequests.ask(server.address(), Plain.STATUS, now + TIMEOUT, outcome -> onAnswer(server, outcome));
        }
    }

    private void onAnswer(ActorEndpoint server, Outcome<AdminReply> outcome) {
        if (outcome instanceof Outcome.Done<AdminReply> done && done.value() instanceof AdminReply.Status status) {
            applied.put(server, status.applied());
        } else {
            applied.remove(server);
        }
    }
}
