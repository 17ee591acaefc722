package io.balsa.client.link;

import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.reply.AdminReply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Admin requests to single servers that are not answered yet. A server carries out each request number only once, so
 * the client repeats a request until it is answered or its time is up.
 */
public final class PendingAdminRequests {
    private final Map<Long, Open> open = new LinkedHashMap<>();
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

    /** A request and the time of its last attempt. */
    private record Open(Inquiry inquiry, long askedAt) {}

    /**
     * @param numbers the number before the first request
     */
    public PendingAdminRequests(long numbers) {
        this.requests = numbers;
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }

    public int size() {
        return open.size();
    }

    /** Sends a request at once if the server answers or may be probed; otherwise {@link #tick} sends it later. */
    public void ask(Inquiry inquiry, long now) {
        ActorEndpoint endpoint = inquiry.endpoint();
        long request = ++requests;
        boolean atOnce = endpoint.answers(now) || endpoint.mayBeProbed(now);
        if (atOnce) {
            endpoint.probe(inquiry.question().apply(request), now);
        }
        open.put(request, new Open(inquiry, now));
    }

    /** Passes an answer to its request, if that is still open. */
    public void answered(AdminReply reply, long now) {
        Open asked = open.remove(reply.request());
        if (asked != null) {
            asked.inquiry().endpoint().heard(now);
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
        late.forEach(inquiry -> inquiry.answer().accept(Optional.empty()));
    }

    private static Open askAgain(long request, Open asked, long now) {
        ActorEndpoint endpoint = asked.inquiry().endpoint();
        boolean overdue = now - asked.askedAt() >= Endpoint.SILENCE + endpoint.allowance();
        if (overdue && endpoint.heardAt() < asked.askedAt()) {
            endpoint.fellSilent();
        }
        boolean again = endpoint.answers(now) ? overdue : endpoint.mayBeProbed(now);
        if (!again) {
            return asked;
        }
        endpoint.probe(asked.inquiry().question().apply(request), now);
        return new Open(asked.inquiry(), now);
    }
}
