package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.client.dialer.ActorEndpoint;
import io.balsa.client.dialer.PendingAdminRequests;
import io.balsa.client.dialer.PendingAdminRequests.Inquiry;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Admin requests that change something and are not answered yet. Each is sent once and never repeated, so a refusal
 * proves that nothing was done. Without an answer the outcome is unknown.
 *
 * <p>The client first asks the server for its status, and sends the request when the connection has thus proved to
 * work. It keeps asking for the status while it waits, to distinguish a leader that is still working on the request
 * from one that was restarted.
 */
final class PendingAdminChanges {
    private static final long PROBE_INTERVAL = Duration.ofMillis(500).toNanos();

    private final PendingAdminRequests probes;
    private final BiFunction<Target, Long, AdminRequest> statusRequest;
    private final Map<Long, Open> open = new LinkedHashMap<>();

    /**
     * A request to one server.
     *
     * @param message creates the message for a request number
     */
    record Change(
            ActorEndpoint endpoint,
            long deadline,
            LongFunction<AdminRequest> message,
            Consumer<Outcome<AdminReply>> answer) {}

    private static final class Open {
        private final long number;
        private final Change change;
        private Optional<AdminRequest> sent = Optional.empty();
        private boolean probing;
        private long probedAt;

        Open(long number, Change change) {
            this.number = number;
            this.change = change;
        }
    }

    /**
     * @param probes repeats the questions for the status, and numbers all requests
     * @param statusRequest creates such a question for a group and a request number
     */
    PendingAdminChanges(PendingAdminRequests probes, BiFunction<Target, Long, AdminRequest> statusRequest) {
        this.probes = probes;
        this.statusRequest = statusRequest;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    void ask(Change change, long now) {
        Open asked = new Open(probes.nextNumber(), change);
        open.put(asked.number, asked);
        if (change.endpoint().isLocal()) {
            send(asked);
        } else {
            probe(asked, now);
        }
    }

    /** Passes an answer to its request, if that is still open. */
    void answered(AdminReply reply, long now) {
        Open asked = open.get(reply.request());
        if (asked != null) {
            asked.change.endpoint().onHeard(now);
            end(asked, new Outcome.Done<>(reply));
        }
    }

    /** Ends the requests whose time is up, and probes the servers of the others. */
    void tick(long now) {
        for (Open asked : List.copyOf(open.values())) {
            ActorEndpoint endpoint = asked.change.endpoint();
            if (asked.change.deadline() <= now) {
                end(
                        asked,
                        asked.sent.isPresent()
                                ? new Outcome.Unknown<>(endpoint + " was sent the request and has not answered it")
                                : new Outcome.Unavailable<>(endpoint + " does not answer"));
            } else if (!endpoint.isLocal() && !asked.probing && now - asked.probedAt >= PROBE_INTERVAL) {
                probe(asked, now);
            }
        }
    }

    private void probe(Open asked, long now) {
        asked.probing = true;
        asked.probedAt = now;
        Consumer<Optional<AdminReply>> answer = reply -> reply.ifPresent(status -> onStatus(asked, status));
        Target group = asked.change.message().apply(asked.number).target();
        LongFunction<AdminRequest> question = number -> statusRequest.apply(group, number);
        probes.probe(new Inquiry(asked.change.endpoint(), asked.change.deadline(), question, answer), now);
    }

    private void onStatus(Open asked, AdminReply reply) {
        asked.probing = false;
        if (!open.containsKey(asked.number)) {
            return;
        }
        if (asked.sent.isEmpty() && reply instanceof AdminReply.Foreign) {
            end(asked, new Outcome.Done<>(reply));
        } else if (asked.sent.isEmpty()) {
            send(asked);
        } else if (isLost(asked.sent.get(), reply)) {
            end(asked, new Outcome.Unknown<>(asked.change.endpoint() + " no longer leads, and has not answered"));
        }
    }

    /**
     * Whether a later status shows that the request or its answer was lost. A leader answers these requests before it
     * steps down, and any other server answers them at once. So a server that does not lead owes no answer.
     */
    private static boolean isLost(AdminRequest sent, AdminReply later) {
        boolean waitsAtLeader = sent instanceof AdminRequest.ChangeMembers || sent instanceof AdminRequest.Transfer;
        return waitsAtLeader && !(later instanceof AdminReply.Status status && Survey.leads(status));
    }

    private void send(Open asked) {
        asked.sent = Optional.of(asked.change.message().apply(asked.number));
        asked.change.endpoint().send(asked.sent.get(), 0);
    }

    private void end(Open asked, Outcome<AdminReply> outcome) {
        open.remove(asked.number);
        asked.change.answer().accept(outcome);
    }
}
