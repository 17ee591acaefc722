package io.balsa.client.delivery;

import io.balsa.Applied;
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
 * queue up meanwhile are sent together.
 */
@InternalApi
public final class RequestDispatcher implements CommandBatch.Origin {
    /**
     * After this time without a message, a server with open requests is probed. If it is the leader, all servers are
     * asked for the leader, so that the client knows a new one before it gives up the silent one.
     */
    static final long PROBE_AFTER = Duration.ofMillis(100).toNanos();

    /** The same for a server whose open requests all let it wait for a change. */
    static final long PROBE_QUIET_AFTER = Duration.ofSeconds(1).toNanos();

    /**
     * A server at which queries wait gets a message at least this often. Artery closes an idle link ({@code
     * stop-idle-outbound-after}) and drops what is sent at that moment, which could be the grant of a lock.
     */
    private static final long KEEP_LINK_AFTER = Duration.ofMillis(250).toNanos();

    /** Clients with a shorter timeout check their requests at the shortest interval. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    /** How long to send nothing to a busy leader. The pause doubles with each attempt. */
    static final long BUSY_PAUSE = Duration.ofMillis(20).toNanos();

    private static final int MOST_DOUBLINGS = 5;

    /** Artery drops messages when more than 1024 wait for a connection. */
    private static final int MOST_AT_ONCE = 500;

    private final Endpoints<?> endpoints;
    private final InFlightRequests inFlight;
    private final LostQueryCheck lostQueryCheck;
    private final SlowQueryCheck slowQueryCheck;
    private final ClientSettings settings;
    private final LongConsumer release;
    private final SendQueue sendQueue = new SendQueue();
    private Optional<ClientSession> session = Optional.empty();
    private boolean opening;
    private boolean hasMoreToSend;
    private long pausedUntil = Long.MIN_VALUE;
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
        this.lostQueryCheck = new LostQueryCheck(inFlight);
        this.slowQueryCheck = new SlowQueryCheck(inFlight);
        this.settings = settings;
        this.release = release;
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

    /** Returns whether a request waits for its turn, so that the next {@link #tick} must come soon. */
    public boolean hasUnsent(Context context) {
        return hasMoreToSend || !sendQueue.isEmpty() || isPaused(context);
    }

    /** Gives up the current session and returns its id, if there is one. Later commands open another session. */
    public OptionalLong releaseSession() {
        OptionalLong left = session.map(ClientSession::id).map(OptionalLong::of).orElse(OptionalLong.empty());
        session = Optional.empty();
        return left;
    }

    /** Sends everything that can be sent now, and looks for a leader if one is needed. */
    public void sendPending(Context context) {
        if (isIdle()) {
            return;
        }
        Optional<Endpoint> leader = endpoints.leader(context.nanos()).filter(known -> context.target()
                .known());
        Optional<Endpoint> anyServer = endpoints.anyServer(context.nanos()).filter(known -> context.target()
                .known());
        if (leader.isPresent() && context.nanos() >= pausedUntil) {
            sendTo(leader.get(), context);
        }
        anyServer.ifPresent(endpoint -> sendToAnyServer(endpoint, context));
        if ((leader.isEmpty() && wantsLeader()) || anyServer.isEmpty()) {
            endpoints.all().forEach(context::askWhoLeads);
        }
    }

    /** Handles an answer of a server. */
    public void onReply(ClientReply reply, long now) {
        lostQueryCheck.onReply(reply, now);
        slowQueryCheck.onReply(reply, now);
        inFlight.takeAttempt(reply.request()).ifPresent(attempt -> {
            attempt.endpoint().heard(now);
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
     * @param doubt whether an attempt of that node may have been applied, beside the one that the outcome is of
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
                pause(pending, now);
            }
        });
    }

    /** Marks all open requests to be sent again, because their answers can no longer arrive. */
    public void connectionLost() {
        inFlight.select(pending -> true).forEach(PendingRequest::markUnsent);
    }

    /** Ends requests whose time is up, detects silent servers, and repeats lost requests. */
    public void tick(Context context) {
        expire(context.nanos());
        if (endpoints.areAllForeign()) {
            refuseAll(Outcome.Refusal.FOREIGN, reason(context.nanos()));
        }
        endpoints.all().forEach(endpoint -> checkSilence(endpoint, context));
        inFlight.select(pending -> pending.isLost(context.nanos())).forEach(this::sendAgainInParts);
        slowQueryCheck.askIfDue(context.target(), context.nanos());
        sendPending(context);
    }

    /** Returns the time until the next {@link #tick}. */
    public Duration pollInterval(Context context) {
        boolean soon = isPaused(context) || hasMoreToSend || settings.timeout().compareTo(SHORT_TIMEOUT) < 0;
        Duration interval = endpoints.leader(context.nanos()).isEmpty()
                ? pollInterval.withoutLeader()
                : pollInterval.withLeader(soon ? 0 : untilProbe(context.nanos()));
        nextTick = context.nanos() + interval.toNanos();
        return interval;
    }

    /** Returns whether the next {@link #tick} must come sooner than {@link #pollInterval} has said. */
    public boolean mustPollSooner(Context context) {
        return pollInterval.isLong()
                && (isPaused(context)
                        || hasMoreToSend
                        || endpoints.leader(context.nanos()).isEmpty()
                        || isProbeDueEarlier(context));
    }

    /** Returns whether a request was sent that needs a probe before the next {@link #tick}. */
    private boolean isProbeDueEarlier(Context context) {
        long left = nextTick - context.nanos();
        return left > PROBE_AFTER && untilProbe(context.nanos()) < left;
    }

    private boolean isPaused(Context context) {
        return context.nanos() < pausedUntil;
    }

    /** Returns the nanoseconds until the first silent server must be probed. */
    private long untilProbe(long now) {
        long soonest = Long.MAX_VALUE;
        for (Endpoint endpoint : endpoints.all()) {
            OptionalLong since = endpoint.isLocal() ? OptionalLong.empty() : unusedSince(endpoint);
            if (since.isPresent()) {
                soonest = Math.min(soonest, since.getAsLong() + PROBE_AFTER - now);
            }
        }
        return soonest == Long.MAX_VALUE ? PROBE_AFTER : Math.min(soonest, KEEP_LINK_AFTER);
    }

    /** Returns the moment that is {@link #PROBE_AFTER} before the next message to this server is due. */
    private OptionalLong unusedSince(Endpoint endpoint) {
        return inFlight.silentSince(endpoint, KEEP_LINK_AFTER - PROBE_AFTER);
    }

    /** Ends all open requests. */
    public void close(String reason) {
        for (PendingRequest pending : inFlight.select(pending -> true)) {
            inFlight.remove(pending);
            pending.giveUp(reason);
        }
        endUnsent(sendQueue.takeAll(), new Outcome.Unavailable<>(reason));
    }

    @Override
    public void expired(ClientSession which) {
        session = session.filter(current -> current != which);
    }

    @Override
    public void sendAgain(List<Call> calls) {
        sendQueue.putBack(calls);
    }

    @Override
    public void release(long bytes) {
        release.accept(bytes);
    }

    private void sendTo(Endpoint leader, Context context) {
        List<PendingRequest> unsent = inFlight.select(pending -> !pending.isForAnyServer() && !pending.isWith(leader));
        unsent.subList(0, Math.min(unsent.size(), MOST_AT_ONCE))
                .forEach(pending -> inFlight.send(pending, leader, context.target(), context.nanos()));
        hasMoreToSend = unsent.size() > MOST_AT_ONCE;
        sendCommands(leader, context);
        for (Call.Kind kind : Call.Kind.FOR_LEADER) {
            if (kind != Call.Kind.COMMAND) {
                sendQueries(kind, leader, context);
            }
        }
    }

    private void sendToAnyServer(Endpoint endpoint, Context context) {
        inFlight.select(pending -> pending.isForAnyServer() && pending.isWaiting())
                .forEach(pending -> inFlight.send(pending, endpoint, context.target(), context.nanos()));
        Call.Kind.FOR_ANY_SERVER.forEach(kind -> sendQueries(kind, endpoint, context));
    }

    private void sendCommands(Endpoint leader, Context context) {
        if (sendQueue.has(Call.Kind.COMMAND) && session.isEmpty() && !opening) {
            opening = true;
            long deadline = context.nanos() + settings.timeout().toNanos();
            send(new SingleRequest<>(deadline, SingleRequest.openSession(), this::onSessionOpened), leader, context);
        }
        while (session.isPresent() && maySendCommands(session.get())) {
            List<Call> calls = sendQueue.take(Call.Kind.COMMAND, session.get().remainingWindow());
            send(CommandBatch.of(session.get(), calls, this), leader, context);
        }
    }

    private boolean maySendCommands(ClientSession current) {
        return sendQueue.has(Call.Kind.COMMAND)
                && current.remainingWindow() > 0
                && inFlight.count(CommandBatch.class::isInstance) < settings.maxInFlight();
    }

    /**
     * Sends queries of one kind. Each kind has its own limit, so that queries that wait for a leader never delay those
     * that need none.
     */
    private void sendQueries(Call.Kind kind, Endpoint endpoint, Context context) {
        Predicate<PendingRequest> same = pending -> pending instanceof QueryBatch batch && batch.isOf(kind);
        while (sendQueue.has(kind) && inFlight.count(same) < settings.maxInFlight()) {
            send(new QueryBatch(sendQueue.take(kind, Integer.MAX_VALUE), release), endpoint, context);
        }
    }

    private void send(PendingRequest pending, Endpoint endpoint, Context context) {
        inFlight.accept(pending);
        inFlight.send(pending, endpoint, context.target(), context.nanos());
    }

    /** Stores the new session. Unless it is refused, the waiting commands have their own deadlines. */
    private void onSessionOpened(Outcome<Long> outcome) {
        opening = false;
        if (outcome instanceof Outcome.Done<Long> done) {
            session = Optional.of(new ClientSession(done.value(), settings.window()));
        } else if (outcome instanceof Outcome.Refused<Long> refused) {
            while (sendQueue.has(Call.Kind.COMMAND)) {
                endUnsent(
                        sendQueue.take(Call.Kind.COMMAND, Integer.MAX_VALUE),
                        new Outcome.Refused<>(refused.refusal(), refused.reason()));
            }
        }
    }

    private void onAnswer(InFlightRequests.Attempt attempt, ClientReply reply, long now) {
        PendingRequest pending = attempt.pending();
        if (!(pending instanceof QueryAwaitingChange)) {
            attempt.endpoint().tookNanos(now - attempt.sentAt());
        }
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
            case BUSY -> pause(pending, now);
            case STORAGE_FULL -> {
                endpoints.forgetLeader(endpoint);
                pause(pending, now);
            }
            case FOREIGN -> {
                endpoint.foreign(true);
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

    private void pause(PendingRequest pending, long now) {
        pausedUntil = now + (BUSY_PAUSE << Math.min(pending.attempts() - 1, MOST_DOUBLINGS));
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
        boolean maybeTooLarge = pending.isForAnyServer() || pending.attempts() > 1;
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

    private void checkSilence(Endpoint endpoint, Context context) {
        OptionalLong since = inFlight.silentSince(endpoint, PROBE_QUIET_AFTER - PROBE_AFTER);
        if (since.isEmpty() || endpoint.isLocal()) {
            return;
        }
        long silence = context.nanos() - since.getAsLong();
        // The check also keeps the link in use, so it takes the place of a probe.
        boolean checked = silence < PROBE_AFTER && lostQueryCheck.askIfDue(endpoint, context.target(), context.nanos());
        if (silence >= Endpoint.SILENCE) {
            endpoint.fellSilent();
            endpoints.forgetLeader(endpoint);
            inFlight.select(pending -> pending.isWith(endpoint)).forEach(PendingRequest::markUnsent);
        } else if (silence >= PROBE_AFTER) {
            boolean leads = endpoints.leader(context.nanos()).equals(Optional.of(endpoint));
            (leads ? endpoints.all() : List.of(endpoint)).forEach(context::askWhoLeads);
        } else if (!checked && context.nanos() - unusedSince(endpoint).orElseThrow() >= PROBE_AFTER) {
            context.askWhoLeads(endpoint);
        }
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
        endUnsent(unsent, Outcome.unsent(foreign, reason));
    }

    /** Refuses the requests because no server will serve this client, except those that may have been applied. */
    public void refuseAll(Outcome.Refusal refusal, String reason) {
        inFlight.select(pending -> !pending.mayBeApplied()).forEach(pending -> refuse(pending, refusal, reason));
        endUnsent(sendQueue.takeAll(), new Outcome.Refused<>(refusal, reason));
    }

    private void endUnsent(List<Call> calls, Outcome<Applied> outcome) {
        for (Call call : calls) {
            release.accept(call.cost());
            call.answer(outcome);
        }
    }

    private boolean wantsLeader() {
        return Call.Kind.FOR_LEADER.stream().anyMatch(sendQueue::has)
                || !inFlight.select(pending -> !pending.isForAnyServer()).isEmpty();
    }

    private String reason(long now) {
        if (endpoints.anyServer(now).isEmpty()) {
            return endpoints.describeSilence(now);
        }
        String details = problem.isEmpty() ? "" : "; " + problem;
        return endpoints
                .leader(now)
                .map(leader -> leader.asLeader() + " did not confirm in time" + details)
                .orElse("no leader is known" + details);
    }
}
