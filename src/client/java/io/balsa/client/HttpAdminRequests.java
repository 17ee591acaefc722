package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.client.tunnel.Failover;
import io.balsa.client.tunnel.Frame;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The admin requests of an {@link HttpTransport}. The node at the other end of the tunnel asks the members. */
final class HttpAdminRequests {
    private final Failover tunnel;
    private final LongSupplier ids;
    private final List<Open> unsent = new ArrayList<>();
    private final Map<Long, Question> sent = new HashMap<>();

    private sealed interface Open {
        long deadline();

        /** Ends the request with a failure, which either a node has sent or the client has made up. */
        void fail(Frame.Failed failure);
    }

    private record Question(
            String address, AdminQuestion question, long deadline, Consumer<? super Outcome<AdminReply>> answer)
            implements Open {
        @Override
        public void fail(Frame.Failed failure) {
            answer.accept(failure.<AdminReply>outcome());
        }

        /** Ends a request that was sent and has no answer. Its outcome is unknown unless it only reads. */
        void giveUp(Frame.Failed failure) {
            answer.accept(
                    question.isRepeatable()
                            ? failure.<AdminReply>outcome()
                            : new Outcome.Unknown<AdminReply>(failure.reason()));
        }
    }

    /**
     * A request for the addresses of servers. It waits for a tunnel, and is answered with the address of that tunnel's
     * node.
     */
    private record ListServers(long deadline, Consumer<? super Outcome<List<String>>> answer) implements Open {
        @Override
        public void fail(Frame.Failed failure) {
            answer.accept(failure.<List<String>>outcome());
        }
    }

    HttpAdminRequests(Failover tunnel, LongSupplier ids) {
        this.tunnel = tunnel;
        this.ids = ids;
    }

    void ask(String address, AdminQuestion question, long deadline, Consumer<? super Outcome<AdminReply>> answer) {
        unsent.add(new Question(address, question, deadline, answer));
    }

    void listServers(long deadline, Consumer<? super Outcome<List<String>>> answer) {
        unsent.add(new ListServers(deadline, answer));
    }

    boolean isIdle() {
        return unsent.isEmpty() && sent.isEmpty();
    }

    /** Sends the requests that have not been sent yet. Call it only while the node answers. */
    void sendPending(long now) {
        for (Open open : unsent) {
            if (open instanceof Question asked) {
                long id = ids.getAsLong();
                sent.put(id, asked);
                long millis = Failover.timeoutMillis(asked.deadline(), now);
                tunnel.sendChecked(new Frame.Ask(id, millis, asked.address(), asked.question()), now);
            } else if (open instanceof ListServers list) {
                list.answer().accept(new Outcome.Done<>(List.of(tunnel.nodeAddress())));
            }
        }
        unsent.clear();
    }

    /** Passes the answer in a frame to its request. Ignores the frames of other requests. */
    void onFrame(Frame frame) {
        if (frame instanceof Frame.Answered answered && sent.containsKey(frame.id())) {
            sent.remove(frame.id()).answer().accept(new Outcome.Done<>(answered.reply()));
        } else if (frame instanceof Frame.Failed failed && sent.containsKey(frame.id())) {
            Question asked = sent.remove(frame.id());
            if (failed.doubt() && failed.refusal().isEmpty()) {
                asked.giveUp(failed);
            } else {
                asked.fail(failed);
            }
        }
    }

    /**
     * Marks the questions that only read to be sent again. A request that changes something ends with an unknown
     * outcome: a second copy would count as a new request, so its caller must look at the cluster first.
     */
    void connectionLost() {
        for (Question asked : sent.values()) {
            if (asked.question().isRepeatable()) {
                unsent.add(asked);
            } else {
                asked.giveUp(unavailable("the connection has ended before " + asked.address() + " has answered"));
            }
        }
        sent.clear();
    }

    void expire(long now) {
        List<Open> late =
                unsent.stream().filter(open -> open.deadline() - now <= 0).toList();
        unsent.removeAll(late);
        late.forEach(open -> open.fail(unavailable("none of [" + tunnel + "] answers")));
        List<Long> unanswered = sent.keySet().stream()
                .filter(id -> sent.get(id).deadline() - now <= 0)
                .toList();
        for (long id : unanswered) {
            Question asked = sent.remove(id);
            asked.giveUp(unavailable(asked.address() + " does not answer"));
        }
    }

    void refuseAll(Outcome.Refusal refusal, String reason) {
        failAll(Frame.Failed.of(0, false, new Outcome.Refused<>(refusal, reason)));
    }

    void close(String reason) {
        failAll(unavailable(reason));
    }

    private void failAll(Frame.Failed failure) {
        List<Question> unanswered = List.copyOf(sent.values());
        sent.clear();
        unanswered.forEach(asked -> asked.giveUp(failure));
        unsent.forEach(open -> open.fail(failure));
        unsent.clear();
    }

    private static Frame.Failed unavailable(String reason) {
        return Frame.Failed.of(0, false, new Outcome.Unavailable<>(reason));
    }
}
