package io.balsa.client.dialer;

import io.balsa.InternalApi;
import io.balsa.client.link.Endpoint;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Admin requests to single servers that change nothing and are not answered yet. The client repeats each until it is
 * answered or its time is up. {@code PendingAdminChanges} has the others.
 */
@InternalApi
public final class PendingAdminRequests {
    /**
     * The longest pause before a probe is repeated. Without this limit, a single late answer, as from a server that was
     * starting, would make the client wait longer than its callers do.
     */
    private static final long LONGEST_PAUSE = Duration.ofMillis(1500).toNanos();

    private final Map<Long, Open> open = new LinkedHashMap<>();
    private final Map<Long, Attempt> attempts = new HashMap<>();
    private long requests;

    /**
     * A request to one server.
     *
     * @param question creates the message for a request number
     * @param answer receives the answer, or nothing when there is none until {@code deadline}
     */
    public record Inquiry(
            ActorEndpoint endpoint,
            long deadline,
            LongFunction<AdminRequest> question,
            Consumer<Optional<AdminReply>> answer) {}

    /**
     * A request and the times of its attempts.
     *
     * @param askedAt the time of the attempt from which the silence of the server counts
     * @param sentAt the time of the last attempt
     */
    private record Open(Inquiry inquiry, long askedAt, long sentAt, Kind kind) {
        /** Whether each attempt has a number of its own, so that the client learns how long an answer takes. */
        boolean isProbe() {
            return kind != Kind.QUESTION;
        }
    }

    private enum Kind {
        QUESTION,
        PROBE,
        SEARCH
    }

    /** One attempt of a probe, which is identified by the number of its first attempt. */
    private record Attempt(long probe, long sentAt) {}

    /**
     * @param numbers the number before the first request
     */
    public PendingAdminRequests(long numbers) {
        this.requests = numbers;
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }

    /** Returns a number that no other request of this client has. */
    public long nextNumber() {
        return ++requests;
    }

    /** Sends a request at once if the server answers or may be probed; otherwise {@link #tick} sends it later. */
    public void ask(Inquiry inquiry, long now) {
        begin(new Open(inquiry, now, now, Kind.QUESTION), now);
    }

    /**
     * Sends a request like {@link #ask}, and measures how long its answer takes. It is for a question that a server
     * answers at once and may answer many times.
     */
    public void probe(Inquiry inquiry, long now) {
        begin(new Open(inquiry, now, now, Kind.PROBE), now);
    }

    /** Asks for the leader like {@link #probe}. Only this delays the next such question to a server that answers. */
    public void search(Inquiry inquiry, long now) {
        begin(new Open(inquiry, now, now, Kind.SEARCH), now);
    }

    private void begin(Open asked, long now) {
        ActorEndpoint endpoint = asked.inquiry().endpoint();
        long request = ++requests;
        if (endpoint.answers(now) || endpoint.mayBeProbed(now)) {
            send(request, request, asked, now);
        }
        open.put(request, asked);
    }

    private void send(long request, long number, Open asked, long now) {
        if (asked.isProbe()) {
            attempts.put(number, new Attempt(request, now));
        }
        AdminRequest question = asked.inquiry().question().apply(number);
        if (asked.kind() == Kind.SEARCH) {
            asked.inquiry().endpoint().probe(question, now);
        } else {
            asked.inquiry().endpoint().ask(question, now);
        }
    }

    /** Passes an answer to its request, if that is still open. */
    public void answered(AdminReply reply, long now) {
        Attempt attempt = attempts.remove(reply.request());
        Open asked = open.remove(attempt == null ? reply.request() : attempt.probe());
        if (asked != null) {
            if (attempt != null) {
                asked.inquiry().endpoint().probeTookNanos(now - attempt.sentAt());
            }
            asked.inquiry().endpoint().onHeard(now);
            asked.inquiry().answer().accept(Optional.of(reply));
        }
    }

    /** Repeats requests that are due, and ends those whose time is up. */
    public void tick(long now) {
        List<Inquiry> late = new ArrayList<>();
        for (Iterator<Map.Entry<Long, Open>> each = open.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<Long, Open> entry = each.next();
            if (entry.getValue().inquiry().deadline() <= now) {
                late.add(entry.getValue().inquiry());
                each.remove();
            } else {
                entry.setValue(askAgain(entry.getKey(), entry.getValue(), now));
            }
        }
        attempts.values().removeIf(attempt -> !open.containsKey(attempt.probe()));
        late.forEach(inquiry -> inquiry.answer().accept(Optional.empty()));
    }

    private Open askAgain(long request, Open asked, long now) {
        ActorEndpoint endpoint = asked.inquiry().endpoint();
        boolean overdue =
                now - asked.askedAt() >= Endpoint.SILENCE + Math.max(endpoint.allowance(), endpoint.patience());
        if (overdue && endpoint.heardAt() < asked.askedAt()) {
            endpoint.fellSilent();
        }
        boolean again = endpoint.answers(now) ? overdue : endpoint.mayBeProbed(now);
        boolean maybeLost = asked.isProbe() && endpoint.answers(now) && now - asked.sentAt() >= LONGEST_PAUSE;
        if (!again && !maybeLost) {
            return asked;
        }
        send(request, asked.isProbe() ? ++requests : request, asked, now);
        return new Open(asked.inquiry(), again ? now : asked.askedAt(), now, asked.kind());
    }
}
