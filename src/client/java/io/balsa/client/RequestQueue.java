package io.balsa.client;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.delivery.Call;
import io.balsa.client.delivery.Freshness;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.QueryAwaitingChange;
import io.balsa.client.delivery.SendQueue;
import io.balsa.client.delivery.SingleRequest;
import io.balsa.client.delivery.UrgentRequests;
import io.balsa.config.ClientSettings;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import io.balsa.protocol.Urgency;
import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A lock-free queue through which any number of threads pass commands and queries to one {@link Transport}.
 *
 * <p>The first call in an empty queue wakes the client. Further calls cost one compare-and-set each.
 * The size of all calls that are accepted and not yet answered is limited.
 */
@InternalApi
public final class RequestQueue {
    private static final Call CLOSED = new Call(Call.Kind.COMMAND, new byte[0], 0, outcome -> {});
    private static final String IN_ORDER = "the client is closed";

    private final ClientSettings settings;
    private final ClientEnvironment environment;
    private final long timeout;
    private final AtomicLong pendingBytes = new AtomicLong();
    private final AtomicReference<Call> newest = new AtomicReference<>();
    private final CallGathering gathering;
    private final Outages outages = new Outages();
    private volatile AtomicInteger stashedCommands = new AtomicInteger();
    private volatile Target target = new Target("", "");
    private volatile Runnable waker = () -> {};
    private volatile Supplier<String> closedReason = () -> IN_ORDER;
    private volatile boolean closingInOrder;

    public RequestQueue(ClientSettings settings, ClientEnvironment environment) {
        this.settings = settings;
        this.environment = environment;
        this.gathering = new CallGathering(CallGathering.LONGEST, this::wakeIfNeeded, environment);
        this.timeout = settings.timeout().toNanos();
    }

    /** Returns the queue for the client of a shard. It ends with this client, and so for the same reason. */
    RequestQueue forShard(Target shard, ClientSettings ofShard) {
        RequestQueue child = new RequestQueue(ofShard, environment);
        child.target = shard;
        child.stashedCommands = stashedCommands;
        child.closedReason = this::closedReason;
        child.gathering.follow(gathering);
        return child;
    }

    /** Applies a command exactly once; see {@link Connection#submit(byte[])}. */
    public CompletionStage<Applied> submit(byte[] command) {
        OutcomeFuture<Applied> future = new OutcomeFuture<>();
        submit(command, future);
        return future;
    }

    /** Queries the state machine; see {@link Connection#read}. */
    public CompletionStage<Applied> read(byte[] query, Consistency consistency) {
        return read(query, freshnessOf(consistency));
    }

    /** Queries the state machine; see {@link Connection#read}. */
    public CompletionStage<Applied> read(byte[] query, Freshness freshness) {
        OutcomeFuture<Applied> future = new OutcomeFuture<>();
        query(query, freshness, future);
        return future;
    }

    void submit(byte[] command, Consumer<? super Outcome<Applied>> answer) {
        if (command.length > settings.maxCommandBytes() + Request.ROOM) {
            answer.accept(tooLarge(command.length));
        } else {
            Call.Kind kind = UrgentRequests.mayOvertake(command) ? Call.Kind.RELEASE : Call.Kind.COMMAND;
            enqueue(new Call(kind, command, deadline(), answer));
        }
    }

    void query(byte[] query, Freshness freshness, Consumer<? super Outcome<Applied>> answer) {
        enqueue(new Call(freshness, query, deadline(), answer));
    }

    /**
     * Returns the options for a consistency. {@code raft.client.read-from} says whether any server may answer
     * linearizable queries.
     */
    private Freshness freshnessOf(Consistency consistency) {
        return consistency == Consistency.LINEARIZABLE && settings.readsFromAny()
                ? Freshness.linearizableAnywhere()
                : Freshness.of(consistency);
    }

    /**
     * Creates a request that is sent alone. Returns nothing, and reports the refusal, when the queue is full or the
     * request is too large.
     *
     * <p>A command of a {@link KeptSession} is accepted even when the queue is full, so that a flood of other commands
     * cannot make the session lose its locks. It needs no reservation, because the session holds it in memory anyway.
     */
    public <T> Optional<SingleRequest<T>> singleRequest(
            SingleRequest.RequestSpec<T> spec, Consumer<? super Outcome<T>> answer) {
        long cost = spec.isKept() ? 0 : spec.bytes() + Call.OVERHEAD;
        if (spec.bytes() > settings.maxCommandBytes() + Request.ROOM) {
            answer.accept(tooLarge(spec.bytes()));
            return Optional.empty();
        }
        if (cost > 0 && !reserve(cost, UrgentRequests.isUrgent(spec.message()) ? Urgency.RESERVE : 0)) {
            answer.accept(busy());
            return Optional.empty();
        }
        return Optional.of(new SingleRequest<>(deadline(), spec, outcome -> {
            release(cost);
            answer.accept(outcome);
        }));
    }

    /**
     * Creates a query that waits for a change. Returns nothing, and reports the refusal, when the queue is full.
     *
     * @param wait how long the leader may wait before it answers, at most {@link Request.Query#LONGEST_WAIT}
     */
    public Optional<QueryAwaitingChange> waitingQuery(
            byte[] query, Consistency consistency, Duration wait, Consumer<? super Outcome<Applied>> answer) {
        long cost = query.length + (long) Call.OVERHEAD;
        if (!reserve(cost)) {
            answer.accept(busy());
            return Optional.empty();
        }
        Duration longest = Request.Query.LONGEST_WAIT;
        Duration limited = wait.compareTo(longest) < 0 ? wait : longest;
        long waitsUntil = environment.nanos() + (limited.isNegative() ? 0 : limited.toNanos());
        return Optional.of(new QueryAwaitingChange(waitsUntil, settings.timeout(), query, consistency, outcome -> {
            release(cost);
            answer.accept(outcome);
        }));
    }

    /** Returns the settings of the client. */
    public ClientSettings settings() {
        return settings;
    }

    ClientEnvironment environment() {
        return environment;
    }

    public long deadline() {
        return environment.nanos() + timeout;
    }

    /**
     * Sets the function that wakes the client when a call is added to the empty queue. The client must drain the queue
     * once after this.
     */
    public void setWaker(Runnable newWaker) {
        waker = newWaker;
    }

    private void wakeIfNeeded() {
        Call last = newest.get();
        if (last != null && last != CLOSED) {
            waker.run();
        }
    }

    void reportOutage(String reason) {
        outages.report(environment.nanos(), () -> reason);
    }

    AtomicInteger stashedCommands() {
        return stashedCommands;
    }

    Outages outages() {
        return outages;
    }

    CallGathering gathering() {
        return gathering;
    }

    /** Moves all calls to the send queue, in the order in which they were added. */
    public void drainTo(SendQueue sendQueue) {
        // The calls are taken in one atomic step, because another thread may close the queue at any moment.
        Call last = newest.get() == null ? null : newest.getAndUpdate(call -> call == CLOSED ? CLOSED : null);
        if (last != CLOSED) {
            moveTo(sendQueue, last);
        }
    }

    /** Like {@link #drainTo}, but rejects all later calls. */
    public void closeInto(SendQueue sendQueue) {
        Call last = newest.getAndSet(CLOSED);
        if (last != CLOSED) {
            moveTo(sendQueue, last);
        }
    }

    /** Sets the reason with which requests fail after the client has ended. */
    public void setClosedReason(String reason) {
        closedReason = () -> reason;
    }

    public String closedReason() {
        return closedReason.get();
    }

    /** Notes that the program closes the client, unless the client has ended or failed already. */
    public void beginOrderlyClose() {
        if (newest.get() != CLOSED && closedReason().equals(IN_ORDER)) {
            closingInOrder = true;
        }
    }

    boolean isClosingInOrder() {
        return closingInOrder;
    }

    /**
     * Rejects all calls in the queue, and all later ones. It is for a client that has ended without draining the queue.
     */
    public void close() {
        SendQueue left = new SendQueue();
        closeInto(left);
        for (Call call : left.takeAll()) {
            release(call.cost());
            call.answer(new Outcome.Unavailable<>(closedReason()));
        }
    }

    /**
     * Reserves the bytes of one more call. Returns false when the limit is reached; a single call is accepted whatever
     * its size.
     */
    boolean reserve(long bytes) {
        return reserve(bytes, 0);
    }

    private boolean reserve(long bytes, long beyondLimit) {
        long pending = pendingBytes.addAndGet(bytes);
        boolean room = pending - beyondLimit <= settings.maxPendingBytes() || pending == bytes;
        if (!room) {
            release(bytes);
        }
        return room;
    }

    /** Releases the bytes of answered calls. */
    public void release(long bytes) {
        pendingBytes.addAndGet(-bytes);
    }

    /** Returns the bytes of all calls that are accepted and not yet answered. */
    public long pendingBytes() {
        return pendingBytes.get();
    }

    private void enqueue(Call call) {
        if (!reserve(call.cost(), call.kind() == Call.Kind.RELEASE ? Urgency.RESERVE : 0)) {
            call.answer(busy());
            return;
        }
        Call before = push(call);
        if (before == null && !gathering.isUnderWay()) {
            waker.run();
        } else if (before == CLOSED) {
            release(call.cost());
            call.answer(new Outcome.Unavailable<>(closedReason()));
        }
    }

    private <T> Outcome<T> tooLarge(long bytes) {
        return new Outcome.Refused<>(
                Outcome.Refusal.TOO_LARGE,
                bytes + " bytes, more than raft.max-command-size " + settings.maxCommandBytes());
    }

    private <T> Outcome<T> busy() {
        return new Outcome.Unavailable<>(
                "busy: more than raft.client.max-pending " + settings.maxPendingBytes() + " bytes wait for an answer");
    }

    /** Adds a call. Returns the newest call before it: null if the queue was empty, or {@link #CLOSED}. */
    private Call push(Call call) {
        while (true) {
            Call before = newest.get();
            if (before == CLOSED) {
                return before;
            }
            call.setBefore(before);
            if (newest.compareAndSet(before, call)) {
                return before;
            }
        }
    }

    /**
     * Moves a chain of calls, which begins with the newest one, to the send queue. Reverses the links in place, which
     * needs no memory.
     */
    private static void moveTo(SendQueue sendQueue, Call last) {
        Call oldest = null;
        Call call = last;
        while (call != null) {
            Call before = call.before();
            call.setBefore(oldest);
            oldest = call;
            call = before;
        }
        while (oldest != null) {
            Call after = oldest.before();
            oldest.setBefore(null);
            sendQueue.add(oldest);
            oldest = after;
        }
    }

    /** Notes whom the client was opened for. A name is empty if the client takes it from the first answer. */
    void setTarget(Target opened) {
        target = opened;
    }

    Target target() {
        return target;
    }
}
