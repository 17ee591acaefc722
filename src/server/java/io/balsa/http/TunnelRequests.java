package io.balsa.http;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.ActorTransport;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.RelayedRequest;
import io.balsa.client.tunnel.Frame;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Request;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Passes the requests of one tunnel to the node's own clients, and turns their outcomes into frames. */
final class TunnelRequests {
    /** A node cannot take a waiting query back from the leader. So it asks in parts, while the tunnel is open. */
    private static final Duration LONGEST_PART = Duration.ofSeconds(30);

    private static final Duration LONGEST_ASK = Duration.ofMinutes(10);

    private final Gateway gateway;
    private final Duration timeout;
    private final String self;
    private final TunnelAccess access;
    private final BooleanSupplier isOpen;

    /**
     * @param timeout the longest time for which the node repeats a request
     * @param self the node's own address
     */
    TunnelRequests(Gateway gateway, Duration timeout, String self, TunnelAccess access, BooleanSupplier isOpen) {
        this.gateway = gateway;
        this.timeout = timeout;
        this.self = self;
        this.access = access;
        this.isOpen = isOpen;
    }

    void relay(Frame.Relay frame, int bytes, Consumer<Frame> answer) {
        access.record(frame, "asked");
        if (frame.request() instanceof Request.Query query && query.waitMillis().isPresent()) {
            await(frame.id(), query, answer);
            return;
        }
        long deadline =
                System.nanoTime() + limited(frame.timeoutMillis(), timeout).toNanos();
        gateway.transport()
                .relay(new RelayedRequest(
                        frame.request(),
                        bytes,
                        deadline,
                        (outcome, doubt) -> answer.accept(
                                outcome instanceof Outcome.Done<ClientReply> done
                                        ? new Frame.Replied(frame.id(), doubt, done.value())
                                        : Frame.Failed.of(frame.id(), doubt, outcome))));
    }

    private void await(long id, Request.Query query, Consumer<Frame> answer) {
        if (query.queries().length != 1) {
            answer.accept(new Frame.Failed(
                    id, false, Optional.of(Outcome.Refusal.UNSUPPORTED), "only a single query may wait"));
            return;
        }
        await(id, query.queries()[0], limited(query.waitMillis().orElseThrow(), Request.Query.LONGEST_WAIT), answer);
    }

    /** An answer near the end of a part may have no change. If it has one, the next part is answered at once. */
    private void await(long id, byte[] query, Duration wait, Consumer<Frame> answer) {
        long begin = System.nanoTime();
        Duration part = wait.compareTo(LONGEST_PART) < 0 ? wait : LONGEST_PART;
        ActorTransport transport = wait.isZero() ? gateway.transport() : gateway.waitingTransport();
        transport.await(query, part, outcome -> {
            Duration took = Duration.ofNanos(System.nanoTime() - begin);
            boolean again = !part.equals(wait) && took.compareTo(part.dividedBy(2)) >= 0 && took.compareTo(wait) < 0;
            if (!(outcome instanceof Outcome.Done<Applied> done)) {
                answer.accept(Frame.Failed.of(id, false, outcome));
            } else if (again && isOpen.getAsBoolean()) {
                await(id, query, wait.minus(took), answer);
            } else {
                byte[][] reply = {done.value().reply()};
                answer.accept(new Frame.Replied(
                        id,
                        false,
                        new ClientReply.Queried(
                                id, Consistency.LINEARIZABLE, done.value().index(), reply)));
            }
        });
    }

    /** Asks only members, so that no client can make this node connect to another host. */
    void ask(Frame.Ask frame, Consumer<Frame> answer) {
        if (frame.address().equals(self)) {
            askMember(frame, answer);
            return;
        }
        gateway.members().whenComplete((members, failure) -> {
            if (failure == null && members.containsValue(frame.address())) {
                askMember(frame, answer);
            } else {
                String reason = failure == null ? " asks only the members that it knows" : " does not answer";
                answer.accept(new Frame.Failed(frame.id(), false, Optional.empty(), self + reason));
            }
        });
    }

    private void askMember(Frame.Ask frame, Consumer<Frame> answer) {
        gateway.transport()
                .ask(frame.address(), frame.question(), limited(frame.timeoutMillis(), LONGEST_ASK), outcome -> {
                    if (!(frame.question() instanceof AdminQuestion.Backup backup) || backup.piece() == 0) {
                        access.record(
                                frame,
                                outcome instanceof Outcome.Done<AdminReply> done
                                        ? describe(done.value())
                                        : "no answer");
                    }
                    answer.accept(
                            outcome instanceof Outcome.Done<AdminReply> done
                                    ? new Frame.Answered(frame.id(), visible(done.value()))
                                    : Frame.Failed.of(frame.id(), true, outcome));
                });
    }

    private static String describe(AdminReply reply) {
        Optional<?> refusal = Optional.empty();
        if (reply instanceof AdminReply.MembersChanged changed) {
            refusal = changed.refusal();
        } else if (reply instanceof AdminReply.Transferred transferred) {
            refusal = transferred.refusal();
        } else if (reply instanceof AdminReply.Begun begun) {
            refusal = begun.refusal();
        } else if (reply instanceof AdminReply.SnapshotTaken taken) {
            refusal = taken.refusal();
        } else if (reply instanceof AdminReply.BackupPiece piece) {
            refusal = piece.refusal();
        }
        return refusal.map(why -> "refused, " + why).orElse("ok");
    }

    private AdminReply visible(AdminReply reply) {
        return reply instanceof AdminReply.LogPage page
                ? new AdminReply.LogPage(
                        page.request(),
                        page.firstIndex(),
                        page.lastIndex(),
                        page.commitIndex(),
                        access.visible(page.entries()).toByteArray())
                : reply;
    }

    private static Duration limited(long millis, Duration longest) {
        return Duration.ofMillis(Math.max(0, Math.min(millis, longest.toMillis())));
    }
}
