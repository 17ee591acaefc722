package io.balsa.client.delivery;

import io.balsa.InternalApi;
import io.balsa.client.link.Endpoint;
import io.balsa.client.link.Endpoints;
import io.balsa.config.ClientSettings;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Sends requests to the leader, or another server, and repeats them until they are answered or their time is up.
 *
 * <p>Commands are sent as soon as there is a leader, a session, and room for another message in flight. Commands that
 * queue up meanwhile are sent together. They are numbered in the order of their calls, and applied in that order.
 */
@InternalApi
public final class RequestDispatcher {
    /** Clients with a shorter timeout check their requests at the shortest interval. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    private final Endpoints<?> endpoints;
    private final InFlightRequests inFlight;
    private final LostQueryCheck lostQueryCheck;
    private final SlowQueryCheck slowQueryCheck;
    private final SilenceCheck silenceCheck;
    private final Throttle throttle = new Throttle();
    private final ClientSettings settings;
    private final RequestSender sender;
    private final SendQueue sendQueue = new SendQueue();
    private long nextTick;
    private final PollInterval pollInterval = new PollInterval();
    private String problem = "";

    /** The current time, the cluster, and a way to find the leader. */
    public interface Context {
        long nanos();

        /** Returns the cluster to use. Until it is known, servers are only asked for their status. */
        Target target();

        /** Asks a server which server leads. */
        void askWhoLeads(Endpoint endpoint);
    }

    /**
     * @param release receives the bytes of answered calls
     */
    public RequestDispatcher(
            Endpoints<?> endpoints, InFlightRequests inFlight, ClientSettings settings, LongConsumer release) {
        this.endpoints = endpoints;
        this.inFlight = inFlight;
        this.lostQueryCheck = new LostQueryCheck(endpoints, inFlight);
        this.slowQueryCheck = new SlowQueryCheck(inFlight);
        this.silenceCheck = new SilenceCheck(endpoints, inFlight, lostQueryCheck);
        this.settings = settings;
        this.sender = new RequestSender(inFlight, sendQueue, throttle, settings, release, this::reason);
    }

    /** Returns the queue for new calls; {@link #sendPending} sends them. */
    public SendQueue sendQueue() {
        return sendQueue;
    }

    public void accept(PendingRequest pending) {
        inFlight.accept(pending);
    }

    public boolean isIdle() {
        return inFlight.isEmpty() && sendQueue.isEmpty();
    }

    /**
     * Returns whether the session may be closed: all requests are answered, except queries that wait for a change. The
     * client does not wait for those, because they may take minutes. If the session stayed open that long, a stashed
     * command of it could be granted something that no program is left to use.
     */
    public boolean mayCloseSession() {
        return sendQueue.isEmpty() && inFlight.count(pending -> pending.lane() != Lane.WAITING_QUERY) == 0;
    }

    /** Returns whether a request waits for its turn, so that the next {@link #tick} must come soon. */
    public boolean hasUnsent(Context context) {
        return sender.hasMoreToSend() || !sendQueue.isEmpty() || isPaused(context);
    }

    /** Gives up the current session and returns its id, if there is one. Later commands open another session. */
    public OptionalLong releaseSession() {
        return sender.releaseSession();
    }

    /** Sends everything that can be sent now, and looks for a leader if one is needed. */
    public void sendPending(Context context) {
        if (isIdle()) {
            return;
        }
        Optional<Endpoint> leader = endpoints
                .leader(context.nanos())
                .filter(known -> context.target().known());
        Optional<Endpoint> anyServer = endpoints
                .anyServer(context.nanos())
                .filter(known -> context.target().known());
        leader.ifPresent(endpoint -> sender.sendToLeader(endpoint, context));
        anyServer.ifPresent(endpoint -> sender.sendToAnyServer(endpoint, context));
        if ((leader.isEmpty() && wantsLeader()) || anyServer.isEmpty()) {
            endpoints.all().forEach(context::askWhoLeads);
        }
    }

    /** Handles an answer of a server. */
    public void onReply(ClientReply reply, long now) {
        lostQueryCheck.onReply(reply, now);
        slowQueryCheck.onReply(reply, now);
        inFlight.takeAttempt(reply.request()).ifPresent(attempt -> {
            attempt.endpoint().onHeard(now);
            if (reply instanceof ClientReply.Rejected rejected) {
                onRejected(attempt, rejected, now);
            } else if (reply instanceof ClientReply.TooOld old) {
                onTooOld(attempt, old);
            } else {
                onAnswer(attempt, reply, now);
            }
        });
    }

    /**
     * Handles the outcome of a request that a node has passed on for this client.
     *
     * @param doubt whether the node has made another attempt, which may have been applied
     */
    public void onRelayed(long request, Outcome<ClientReply> outcome, boolean doubt, long now) {
        inFlight.takeAttempt(request).ifPresent(attempt -> {
            PendingRequest pending = attempt.pending();
            if (doubt) {
                pending.markDoubtful();
            }
            if (outcome instanceof Outcome.Done<ClientReply> done) {
                onAnswer(attempt, done.value(), now);
            } else if (outcome instanceof Outcome.Refused<ClientReply> refused) {
                pending.close(false);
                refuseInParts(pending, refused.refusal(), refused.reason());
            } else if (outcome instanceof Outcome.Unavailable<ClientReply> unavailable) {
                pending.close(false);
                problem = unavailable.reason();
                pending.markUnsent();
                pause(attempt, now);
            }
        });
    }

    /** Marks all open requests to be sent again, because their answers can no longer arrive. */
    public void connectionLost() {
        inFlight.select(pending -> true).forEach(PendingRequest::markUnsent);
    }

    /** Gives up the servers at these addresses until they answer again. Returns whether the client knows any. */
    public boolean onConnectionClosed(Predicate<String> addresses) {
        List<? extends Endpoint> gone = endpoints.all().stream()
                .filter(endpoint -> addresses.test(endpoint.address()))
                .toList();
        gone.forEach(silenceCheck::giveUp);
        return !gone.isEmpty();
    }

    /** Ends requests whose time is up, detects silent servers, and repeats lost requests. */
    public void tick(Context context) {
        expire(context.nanos());
        endpoints.all().forEach(endpoint -> silenceCheck.check(endpoint, context));
        inFlight.select(pending -> pending.isLost(context.nanos())).forEach(this::sendAgainInParts);
        slowQueryCheck.askIfDue(context.target(), context.nanos());
        sendPending(context);
    }

    /** Returns the time until the next {@link #tick}. */
    public Duration pollInterval(Context context) {
        boolean soon = isPaused(context)
                || sender.hasMoreToSend()
                || settings.timeout().compareTo(SHORT_TIMEOUT) < 0;
        Duration interval = endpoints.leader(context.nanos()).isEmpty()
                ? pollInterval.withoutLeader(untilRelayedDeadline(context.nanos()))
                : pollInterval.withLeader(soon ? 0 : silenceCheck.untilDue(context.nanos()));
        nextTick = context.nanos() + interval.toNanos();
        return interval;
    }

    /**
     * Returns the nanoseconds until the next relayed request must be ended. That must happen on time: a client on HTTP
     * waits only a moment longer than its node, and without the node's answer it must report an unknown outcome.
     */
    private long untilRelayedDeadline(long now) {
        return inFlight
                .select(pending ->
                        pending instanceof RelayedRequest && (pending.deadline() > now || pending.isOver(now)))
                .stream()
                .mapToLong(pending -> pending.deadline() - now)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns whether the next {@link #tick} must come sooner than {@link #pollInterval} has said. */
    public boolean mustPollSooner(Context context) {
        return pollInterval.isLong()
                && (isPaused(context)
                        || sender.hasMoreToSend()
                        || endpoints.leader(context.nanos()).isEmpty()
                        || isProbeDueEarlier(context));
    }

    /** Returns whether a request was sent that needs a probe before the next {@link #tick}. */
    private boolean isProbeDueEarlier(Context context) {
        long left = nextTick - context.nanos();
        return left > SilenceCheck.PROBE_AFTER && silenceCheck.untilDue(context.nanos()) < left;
    }

    private boolean isPaused(Context context) {
        return throttle.isAnyPaused(context.nanos());
    }

    /** Ends all open requests. */
    public void close(String reason) {
        for (PendingRequest pending : inFlight.select(pending -> true)) {
            inFlight.remove(pending);
            pending.giveUp(reason);
        }
        sender.endUnsent(sendQueue.takeAll(), new Outcome.Unavailable<>(reason));
    }

    private void onAnswer(InFlightRequests.Attempt attempt, ClientReply reply, long now) {
        PendingRequest pending = attempt.pending();
        if (!(pending instanceof QueryAwaitingChange)) {
            attempt.endpoint().tookNanos(now - attempt.sentAt(), !pending.isQuery(), now);
        }
        throttle.onAnswered(pending, now);
        sender.onAnswered(pending, now);
        pending.close(false);
        if (pending.answered(reply)) {
            inFlight.remove(pending);
            problem = "";
            endpoints.leadershipConfirmed();
        } else {
            pending.markDoubtful();
        }
    }

    private void onRejected(InFlightRequests.Attempt attempt, ClientReply.Rejected rejected, long now) {
        PendingRequest pending = attempt.pending();
        Endpoint endpoint = attempt.endpoint();
        Reason reason = rejected.reason();
        pending.close(reason == Reason.LEADERSHIP_LOST);
        problem = endpoint + " answers " + reason
                + (reason == Reason.BUSY ? "; if it stays so, client.sh diagnose says why" : "");
        if (attempt.isLast()) {
            pending.markUnsent();
        }
        switch (reason) {
            case NOT_LEADER, LEADERSHIP_LOST -> onDenied(attempt, rejected.leader(), now);
            case BUSY -> pause(attempt, now);
            case STORAGE_FULL -> {
                endpoints.forgetLeader(endpoint);
                pause(attempt, now);
            }
            case FOREIGN -> {
                endpoint.setForeign(true);
                endpoints.forgetLeader(endpoint);
            }
            case TOO_LARGE -> refuseInParts(pending, Outcome.Refusal.TOO_LARGE, pending.tooLarge());
            case REFUSED ->
                refuseInParts(pending, Outcome.Refusal.FAILED_QUERY, "the state machine failed to answer the query");
            case UNSUPPORTED -> refuse(pending, Outcome.Refusal.UNSUPPORTED, "the servers do not support the request");
            case OUT_OF_RANGE -> refuse(pending, Outcome.Refusal.OUT_OF_RANGE, "not in the log");
        }
    }

    private void onDenied(InFlightRequests.Attempt attempt, Optional<String> leader, long now) {
        if (attempt.pending().isForAnyServer()) {
            endpoints.replicaDenied(attempt.endpoint());
        }
        attempt.pending().requireLeader();
        endpoints.leadershipDenied(attempt.endpoint(), leader, now);
    }

    private void onTooOld(InFlightRequests.Attempt attempt, ClientReply.TooOld old) {
        PendingRequest pending = attempt.pending();
        pending.close(false);
        pending.requireLeader();
        boolean never = old.ageMillis() == Long.MAX_VALUE;
        problem = attempt.endpoint() + " has a state "
                + (never ? "of unknown age" : "that is " + old.ageMillis() + " ms old")
                + ", older than it may be";
        if (attempt.isLast()) {
            pending.markUnsent();
        }
    }

    private void pause(InFlightRequests.Attempt refused, long now) {
        PendingRequest pending = refused.pending();
        throttle.onRefused(
                pending, refused.sentAt(), () -> inFlight.commandsWith(refused.endpoint()) + pending.commands(), now);
        if (refused.isLast() && pending.returnsWhenBusy()) {
            inFlight.remove(pending);
            pending.giveUp(problem);
        }
    }

    private void refuse(PendingRequest pending, Outcome.Refusal refusal, String reason) {
        inFlight.remove(pending);
        pending.refuse(refusal, reason);
    }

    /**
     * Refuses a single call. Several calls that were rejected together are sent again one by one, because perhaps only
     * one of them is the cause.
     */
    private void refuseInParts(PendingRequest pending, Outcome.Refusal refusal, String reason) {
        if (!replaceByParts(pending)) {
            refuse(pending, refusal, reason);
        }
    }

    /**
     * Sends a lost request again, divided if possible: its answer may have been lost because it was too large for one
     * message.
     */
    private void sendAgainInParts(PendingRequest pending) {
        boolean maybeTooLarge = pending.isForAnyServer() || pending.unanswered() > 1;
        if (pending.isDividedByItsSender() && !pending.isLocal()) {
            refuse(pending, Outcome.Refusal.TOO_LARGE, "the replies may be too large for one message");
        } else if (!maybeTooLarge || pending.isLocal() || !replaceByParts(pending)) {
            pending.markUnsent();
        }
    }

    private boolean replaceByParts(PendingRequest pending) {
        List<PendingRequest> parts = pending.split();
        if (!parts.isEmpty()) {
            inFlight.remove(pending);
            parts.forEach(inFlight::accept);
        }
        return !parts.isEmpty();
    }

    private void expire(long now) {
        List<PendingRequest> late = inFlight.select(pending -> pending.isOver(now));
        List<Call> unsent = sendQueue.takeExpired(now);
        if (late.isEmpty() && unsent.isEmpty()) {
            return;
        }
        String reason = reason(now);
        boolean foreign = endpoints.onlyForeignAnswer(now);
        for (PendingRequest pending : late) {
            inFlight.remove(pending);
            if (foreign && !pending.mayBeApplied()) {
                pending.refuse(Outcome.Refusal.FOREIGN, reason);
            } else {
                pending.giveUp(reason);
            }
        }
        sender.endUnsent(unsent, Outcome.unsent(foreign, reason));
    }

    /** Refuses the requests because no server will serve this client, except those that may have been applied. */
    public void refuseAll(Outcome.Refusal refusal, String reason) {
        inFlight.select(pending -> !pending.mayBeApplied()).forEach(pending -> refuse(pending, refusal, reason));
        sender.endUnsent(sendQueue.takeAll(), new Outcome.Refused<>(refusal, reason));
    }

    /** Ends all open requests because their set was removed. One that may have been applied stays unknown. */
    public void endForRemoval(String reason) {
        refuseAll(Outcome.Refusal.SET_REMOVED, reason);
        close(reason);
    }

    /** Returns whether no server answers, or a request needs a leader and none is known. */
    public boolean isUnserved(long now) {
        return endpoints.anyServer(now).isEmpty() || (endpoints.leader(now).isEmpty() && wantsLeader());
    }

    private boolean wantsLeader() {
        return Call.Kind.FOR_LEADER.stream().anyMatch(sendQueue::has)
                || !inFlight.select(pending -> !pending.isForAnyServer()).isEmpty();
    }

    /** Returns why requests get no answer. A node that has passed one on may have given the same reason. */
    public String reason(long now) {
        if (endpoints.anyServer(now).isEmpty()) {
            return endpoints.describeSilence(now);
        }
        Optional<Endpoint> leader = endpoints.leader(now);
        String verdict = leader.isPresent() ? "did not confirm in time" : "no leader is known";
        String own = leader.map(known -> known.asLeader() + " ").orElse("") + verdict;
        return problem.contains(verdict) ? problem : own + (problem.isEmpty() ? "" : "; " + problem);
    }
}
