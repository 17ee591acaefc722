package io.balsa.http.tunnel;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.RelayedRequest;
import io.balsa.client.tunnel.Frame;
import io.balsa.http.handler.Gateway;
import io.balsa.http.waiting.ReadLimiter;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Request;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Passes the requests of one tunnel to the node's own clients, and turns their outcomes into frames. */
final class TunnelRequests {
    /**
     * The longest wait that the node asks of the leader. A node cannot take a waiting query back, so it divides a
     * longer wait into parts, and asks for the next part only while the tunnel is open.
     */
    private static final Duration LONGEST_PART = Duration.ofSeconds(30);

    /** By how much the leader may end a part early, because times are rounded and clocks differ. */
    private static final Duration SLACK = Duration.ofMillis(100);

    private static final Duration LONGEST_ASK = Duration.ofMinutes(10);

    private final Gateway gateway;
    private final ReadLimiter reads;
    private final ReadLimiter watchReads;
    private final Duration timeout;
    private final String self;
    private final TunnelAccess access;
    private final BooleanSupplier isOpen;
    private final FrameSink outbox;
    private final TunnelWatches watches;

    /**
     * @param outbox takes the frames that are not the final answer to a request
     */
    TunnelRequests(TunnelRoutes.Shared shared, TunnelAccess access, BooleanSupplier isOpen, FrameSink outbox) {
        this.gateway = shared.gateway();
        this.reads = shared.reads();
        this.watchReads = shared.watchReads();
        this.timeout = shared.config().client().timeout();
        this.self = shared.config().settings().address();
        this.access = access;
        this.isOpen = isOpen;
        this.outbox = outbox;
        this.watches = new TunnelWatches(shared.watches(), outbox);
    }

    /**
     * Passes a request of the client on to the cluster.
     *
     * @param mayWait false if a query must be answered at once, even if it asks to wait
     */
    void relay(Frame.Relay frame, int bytes, boolean mayWait, Consumer<Frame> answer) {
        access.record(frame, "asked");
        long id = frame.id();
        long deadline =
                System.nanoTime() + limited(frame.timeoutMillis(), timeout).toNanos();
        long end = System.nanoTime()
                + limited(frame.timeoutMillis(), Duration.ofDays(1)).toNanos();
        if (!(frame.request() instanceof Request.Query query)) {
            pass(id, frame.request(), bytes, deadline, end, answer);
        } else if (query.maxAgeMillis() < 0 || (query.waitMillis().isPresent() && query.queries().length != 1)) {
            String reason = "the age of a query cannot be negative, and only a single one may wait";
            answer.accept(new Frame.Failed(id, false, Optional.of(Outcome.Refusal.UNSUPPORTED), reason));
        } else if (mayWait) {
            relayWaiting(id, query, answer);
        } else {
            Request atOnce = query.waitMillis().isPresent() ? Request.Query.waiting(0, query.queries()) : query;
            reads.run(() -> {
                CompletableFuture<Frame> answered = new CompletableFuture<>();
                pass(id, atOnce, bytes, deadline, end, answered::complete);
                return answered.thenAccept(answer);
            });
        }
    }

    /**
     * Passes on a query that waits for a change. A watch marks its query as stale to allow a shared answer; see
     * {@link Frame.Continued}. The node's query to the leader is linearizable all the same.
     */
    private void relayWaiting(long id, Request.Query query, Consumer<Frame> answer) {
        byte[] asked = query.queries()[0];
        Duration wait = limited(query.waitMillis().orElseThrow(), Request.Query.LONGEST_WAIT);
        if (query.consistency() == Consistency.STALE && SharedQueries.mayShare(asked, wait)) {
            watches.follow(id, asked, answer, own -> askAlone(id, own, answer));
        } else {
            boolean underLease = query.consistency() == Consistency.LEASE;
            await(id, asked, underLease ? Consistency.LEASE : Consistency.LINEARIZABLE, wait, answer);
        }
    }

    private void askAlone(long id, byte[] query, Consumer<Frame> answer) {
        watchReads.run(() -> {
            CompletableFuture<Frame> answered = new CompletableFuture<>();
            await(id, query, Consistency.LINEARIZABLE, Duration.ZERO, answered::complete);
            return answered.thenAccept(answer);
        });
    }

    private void pass(long id, Request request, int bytes, long deadline, long end, Consumer<Frame> answer) {
        gateway.transport()
                .relay(new RelayedRequest(request, bytes, deadline, end, isOpen, new RelayedRequest.Answer() {
                    @Override
                    public void accept(Outcome<ClientReply> outcome, boolean doubt) {
                        answer.accept(
                                outcome instanceof Outcome.Done<ClientReply> done
                                        ? new Frame.Replied(id, doubt, done.value())
                                        : Frame.Failed.of(id, doubt, outcome));
                    }

                    @Override
                    public void atWork() {
                        outbox.send(new Frame.AtWork(id));
                    }
                }));
    }

    /**
     * Lets a query wait, in parts of at most {@link #LONGEST_PART}. An answer that comes at the end of a part is
     * dropped, and the next part begins. If that answer did have a change, nothing is lost, because the leader then
     * answers the next part at once.
     */
    private void await(long id, byte[] query, Consistency consistency, Duration wait, Consumer<Frame> answer) {
        long begin = System.nanoTime();
        Duration part = wait.compareTo(LONGEST_PART) < 0 ? wait : LONGEST_PART;
        gateway.waitingTransport().await(query, consistency, part, outcome -> {
            Duration took = Duration.ofNanos(System.nanoTime() - begin);
            boolean again = !part.equals(wait) && took.compareTo(part.minus(SLACK)) >= 0 && took.compareTo(wait) < 0;
            if (outcome instanceof Outcome.Done<Applied> && again && isOpen.getAsBoolean()) {
                await(id, query, consistency, wait.minus(took), answer);
            } else {
                answer.accept(answerOf(id, consistency, outcome));
            }
        });
    }

    /** Returns the frame for the outcome of a query that has waited. */
    static Frame answerOf(long id, Consistency consistency, Outcome<Applied> outcome) {
        if (!(outcome instanceof Outcome.Done<Applied> done)) {
            return Frame.Failed.of(id, false, outcome);
        }
        byte[][] reply = {done.value().reply()};
        return new Frame.Replied(
                id, false, new ClientReply.Queried(id, consistency, done.value().index(), reply));
    }

    /**
     * Passes an admin question on. It goes only to a member, so that no client can make this node connect to another
     * host.
     */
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
                    if (!continues(frame.question(), outcome)) {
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

    /** Returns whether the question only continues a request that the audit log has. */
    private static boolean continues(AdminQuestion question, Outcome<AdminReply> outcome) {
        AdminQuestion asked = question instanceof AdminQuestion.OfGroup shard ? shard.question() : question;
        if (asked instanceof AdminQuestion.Purge) {
            return outcome instanceof Outcome.Done<AdminReply> done
                    && done.value() instanceof AdminReply.Begun answer
                    && answer.index() == 0
                    && answer.refusal().equals(Optional.of(AdminReply.Begun.Refusal.NOT_READY));
        }
        return asked instanceof AdminQuestion.Backup backup && backup.piece() != 0;
    }

    private static String describe(AdminReply reply) {
        if (reply instanceof AdminReply.Begun begun && begun.index() > 0) {
            return "ok"; // a purge that has begun says that it is not ready
        }
        return reply.refusal().map(why -> "refused, " + why).orElse("ok");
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
