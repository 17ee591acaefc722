package io.balsa.client.delivery;

import io.balsa.Applied;
import io.balsa.client.delivery.RequestDispatcher.Context;
import io.balsa.client.link.Endpoint;
import io.balsa.config.ClientSettings;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Decides what a client sends now, what waits, and what has waited too long to be worth sending. It opens the client's
 * session, and puts the calls that have queued up into messages.
 */
final class RequestSender implements CommandBatch.Origin {
    /** A request that has not been sent yet is dropped when it has less time left than this many round trips take. */
    private static final int ROUND_TRIPS_NEEDED = 3;

    /**
     * While the queue is a {@link StandingQueue}, a call waits at most for its timeout divided by this number, or for
     * one round trip if that is longer.
     */
    private static final int PARTS_OF_TIMEOUT = 10;

    /**
     * The most requests that are sent at once. Artery drops messages when more than 1024 wait for a connection, and
     * urgent requests may use as many again.
     */
    private static final int MOST_AT_ONCE = 500;

    private static final Comparator<PendingRequest> BY_SEQUENCE =
            Comparator.comparingLong(PendingRequest::firstSequence);

    private final InFlightRequests inFlight;
    private final SendQueue sendQueue;
    private final Throttle throttle;
    private final ClientSettings settings;
    private final LongConsumer release;
    private final LongFunction<String> reason;
    private final Map<Call.Kind, StandingQueue> queues = new EnumMap<>(Call.Kind.class);
    private Optional<ClientSession> session = Optional.empty();
    private boolean opening;
    private boolean hasMoreToSend;

    /**
     * @param release receives the bytes of answered calls
     * @param reason says, for a given time, why requests are not being answered
     */
    RequestSender(
            InFlightRequests inFlight,
            SendQueue sendQueue,
            Throttle throttle,
            ClientSettings settings,
            LongConsumer release,
            LongFunction<String> reason) {
        this.inFlight = inFlight;
        this.sendQueue = sendQueue;
        this.throttle = throttle;
        this.settings = settings;
        this.release = release;
        this.reason = reason;
        for (Call.Kind kind : Call.Kind.values()) {
            queues.put(kind, new StandingQueue());
        }
    }

    /** Returns whether more requests were ready than may be sent at once. */
    boolean hasMoreToSend() {
        return hasMoreToSend;
    }

    void onAnswered(PendingRequest pending, long now) {
        if (pending instanceof CommandBatch) {
            queues.get(Call.Kind.COMMAND).onAnswered(now);
        } else if (pending instanceof QueryBatch batch) {
            queues.get(batch.kind()).onAnswered(now);
        }
    }

    OptionalLong releaseSession() {
        OptionalLong left = session.map(ClientSession::id).map(OptionalLong::of).orElse(OptionalLong.empty());
        // A command that was given up may arrive until the session is closed, so later ones must stay behind it.
        session = session.filter(ClientSession::hasAbandoned);
        return left;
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
    public void resend(CommandBatch rest) {
        inFlight.accept(rest);
    }

    @Override
    public void release(long bytes) {
        release.accept(bytes);
    }

    void sendToLeader(Endpoint leader, Context context) {
        List<PendingRequest> unsent =
                inFlight.notWith(leader, pending -> !pending.isForAnyServer() && pending.mayBeSent());
        hasMoreToSend = false;
        if (unsent.size() > 1) {
            sortWithinSessions(unsent);
        }
        if (!unsent.isEmpty()) {
            sendInOrder(unsent, leader, context);
        }
        if (sendQueue.has(Call.Kind.RELEASE)) {
            sendReleases(leader, context);
        }
        if (sendQueue.has(Call.Kind.COMMAND)) {
            sendCommands(leader, context);
        }
        sendQueries(Call.Kind.LINEARIZABLE_QUERY, leader, context);
        sendQueries(Call.Kind.LEASE_QUERY, leader, context);
    }

    /**
     * Gives the places of each session's requests to its lowest sequences. A request that was divided or has come again
     * stands behind later ones, which the cluster refuses without it, and which could use up every budget.
     */
    private static void sortWithinSessions(List<PendingRequest> requests) {
        Map<Long, Queue<PendingRequest>> sessions = new HashMap<>();
        for (PendingRequest request : requests) {
            if (request.session() != 0) {
                sessions.computeIfAbsent(request.session(), first -> new PriorityQueue<>(BY_SEQUENCE))
                        .add(request);
            }
        }
        requests.replaceAll(request -> request.session() == 0
                ? request
                : sessions.get(request.session()).remove());
    }

    /** Sends the requests that the {@link Throttle} lets through. An urgent one waits for no other. */
    private void sendInOrder(List<PendingRequest> unsent, Endpoint endpoint, Context context) {
        long now = context.nanos();
        long budget = throttle.budget() - inFlight.commandsWith(endpoint);
        LargeCommands large = new LargeCommands(inFlight, endpoint);
        int sent = 0;
        for (PendingRequest pending : unsent) {
            Lane lane = pending.lane();
            boolean isEarly = pending.isTooEarly() || large.holdBack(pending);
            if (isEarly || throttle.isPaused(pending, now) || (lane == Lane.COMMAND && budget <= 0)) {
                dropIfTooLate(pending, endpoint, now);
            } else if (sent >= MOST_AT_ONCE * (lane == Lane.URGENT ? 2 : 1)) {
                hasMoreToSend = true;
            } else if (!pending.isOver(now)) {
                inFlight.send(pending, endpoint, context.target(), now);
                budget -= lane == Lane.COMMAND ? pending.commands() : 0;
                sent++;
            }
        }
    }

    void sendToAnyServer(Endpoint endpoint, Context context) {
        List<PendingRequest> unsent = inFlight.unsent(PendingRequest::isForAnyServer);
        if (!unsent.isEmpty()) {
            sendInOrder(unsent, endpoint, context);
        }
        Call.Kind.FOR_ANY_SERVER.forEach(kind -> sendQueries(kind, endpoint, context));
    }

    private void openSessionIfNeeded(Endpoint leader, Context context) {
        if (session.isEmpty() && !opening) {
            opening = true;
            long deadline = context.nanos() + settings.timeout().toNanos();
            send(new SingleRequest<>(deadline, SingleRequest.openSession(), this::onSessionOpened), leader, context);
        }
    }

    /** Sends each release in a message of its own, because the leader treats only a single command as urgent. */
    private void sendReleases(Endpoint leader, Context context) {
        openSessionIfNeeded(leader, context);
        dropEndingBy(context.nanos(), Call.Kind.RELEASE, context.nanos());
        if (session.isEmpty() || throttle.isPaused(Lane.URGENT, context.nanos())) {
            return;
        }
        long room = Math.min(
                session.get().remainingWindow(), MOST_AT_ONCE - inFlight.count(open -> open.lane() == Lane.URGENT));
        for (; room > 0 && sendQueue.has(Call.Kind.RELEASE); room--) {
            send(CommandBatch.of(session.get(), sendQueue.take(Call.Kind.RELEASE, 1), this), leader, context);
        }
    }

    private void sendCommands(Endpoint leader, Context context) {
        openSessionIfNeeded(leader, context);
        dropEndingBy(context.nanos(), Call.Kind.COMMAND, context.nanos());
        for (long room = roomForCommands(leader, context); room > 0; room = roomForCommands(leader, context)) {
            send(
                    CommandBatch.of(session.orElseThrow(), sendQueue.take(Call.Kind.COMMAND, room), this),
                    leader,
                    context);
        }
        if (session.isPresent()) {
            dropTooLate(Call.Kind.COMMAND, leader.roundTrip(), context.nanos());
        }
    }

    /**
     * Returns how many of the queued commands may go into the next message. It is 0 during the pause after a refusal,
     * and while the message would overtake another for any other reason.
     */
    private long roomForCommands(Endpoint leader, Context context) {
        if (session.isEmpty()
                || !sendQueue.has(Call.Kind.COMMAND)
                || throttle.isPaused(Lane.COMMAND, context.nanos())) {
            return 0;
        }
        List<CommandBatch> open = inFlight.ordinaryBatches();
        long left = throttle.budget();
        for (CommandBatch batch : open) {
            if (wouldOvertake(batch, leader)) {
                return 0;
            }
            left -= batch.commands();
        }
        if (open.size() >= settings.maxInFlight()) {
            return 0;
        }
        return Math.min(session.get().remainingWindow(), Math.min(left, throttle.budget() / 2));
    }

    /**
     * Returns whether the next commands must wait for the answer to a batch. The commands of an ended session may
     * return to the queue. A large command travels on a slower connection, and the cluster would refuse a later one
     * that arrives before it.
     */
    private boolean wouldOvertake(CommandBatch open, Endpoint leader) {
        return open.session() != session.orElseThrow().id()
                || (open.isLarge() && !leader.isLocal() && !sendQueue.isNextLarge(Call.Kind.COMMAND));
    }

    /**
     * Sends queries of one kind. Each kind has its own limit, so that queries that wait for a leader never delay those
     * that need none.
     */
    private void sendQueries(Call.Kind kind, Endpoint endpoint, Context context) {
        if (!sendQueue.has(kind)) {
            return;
        }
        dropEndingBy(context.nanos(), kind, context.nanos());
        boolean paused = throttle.isPaused(Lane.ofQuery(Call.Kind.FOR_ANY_SERVER.contains(kind)), context.nanos());
        Predicate<PendingRequest> same = pending -> pending instanceof QueryBatch batch && batch.kind() == kind;
        while (!paused && sendQueue.has(kind) && inFlight.count(same) < settings.maxInFlight()) {
            send(new QueryBatch(sendQueue.take(kind, Integer.MAX_VALUE), release), endpoint, context);
        }
        dropTooLate(kind, endpoint.allowance() / 2, context.nanos());
    }

    /**
     * Ends the calls that cannot be sent now and would then be answered too late. Otherwise a queue that is always full
     * would send each call just before its deadline, and the server would work for no caller.
     */
    private void dropTooLate(Call.Kind kind, long roundTrip, long now) {
        if (sendQueue.has(kind)) {
            long timeout = settings.timeout().toNanos();
            long longestWait =
                    queues.get(kind).isStanding(now) ? Math.max(timeout / PARTS_OF_TIMEOUT, roundTrip) : timeout;
            dropEndingBy(now + Math.max(timeout - longestWait, timeNeeded(roundTrip)), kind, now);
        }
    }

    private void dropEndingBy(long time, Call.Kind kind, long now) {
        List<Call> late = sendQueue.takeEndingBy(kind, time);
        if (!late.isEmpty()) {
            queues.get(kind).onDropped(now);
            endUnsent(late, new Outcome.Unavailable<>(reason.apply(now)));
        }
    }

    private void dropIfTooLate(PendingRequest pending, Endpoint endpoint, long now) {
        if (pending.lane() == Lane.COMMAND
                && !pending.mayBeApplied()
                && pending.awaitedUntil() - now < timeNeeded(endpoint.roundTrip())) {
            inFlight.remove(pending);
            pending.giveUp(reason.apply(now));
        }
    }

    private long timeNeeded(long roundTrip) {
        return Math.min(ROUND_TRIPS_NEEDED * roundTrip, settings.timeout().toNanos() / 2);
    }

    private void send(PendingRequest pending, Endpoint endpoint, Context context) {
        inFlight.acceptAndSend(pending, endpoint, context.target(), context.nanos());
    }

    /**
     * Stores the new session. If the cluster refuses a session, the waiting commands are refused too. After any other
     * failure they stay queued until their own deadlines.
     */
    private void onSessionOpened(Outcome<Long> outcome) {
        opening = false;
        if (outcome instanceof Outcome.Done<Long> done) {
            session = Optional.of(new ClientSession(done.value(), settings.window()));
        } else if (outcome instanceof Outcome.Refused<Long> refused) {
            for (Call.Kind kind : List.of(Call.Kind.RELEASE, Call.Kind.COMMAND)) {
                endUnsent(
                        sendQueue.takeEndingBy(kind, Long.MAX_VALUE),
                        new Outcome.Refused<>(refused.refusal(), refused.reason()));
            }
        }
    }

    void endUnsent(List<Call> calls, Outcome<Applied> outcome) {
        for (Call call : calls) {
            release.accept(call.cost());
            call.answer(outcome);
        }
    }
}
