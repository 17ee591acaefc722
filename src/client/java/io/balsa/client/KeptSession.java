package io.balsa.client;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.LowLevel;
import io.balsa.client.delivery.Outcome;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import io.balsa.threads.Backoff;
import io.balsa.threads.Log;
import io.balsa.threads.OwnThreads;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A session that this process keeps alive. A state machine can hold things for it, such as a lock, which end with it:
 * see {@link io.balsa.machine.SessionMachine}.
 *
 * <p>The session sends a renewal when no command has been answered for a third of its time to live. Each answer proves
 * that the session lives on for its time to live from the moment at which the command was sent. When that time has
 * passed without another answer, the session is lost for this process, <em>before</em> the cluster can end it: the time
 * is shorter by what the clocks may gain or lose ({@code raft.read.clock-drift-percent}). A process that was paused
 * learns this late, so a storage must also compare fences.
 *
 * <p>A lost session never comes back. Open another one.
 */
@LowLevel
public final class KeptSession implements AutoCloseable {
    /** The reason with which a session ends when its program closes it. */
    @InternalApi
    public static final String CLOSED = "it was closed";

    private static final Log LOG = new Log(KeptSession.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final long SHORTEST_MILLIS = 50;
    private static final Backoff RETRY = Backoff.ofMillis(SHORTEST_MILLIS, 400);

    /** A renewal without an answer is sent again after this part of the lifetime. */
    private static final int RENEWAL_REPEATS = 6;

    private static final String LATE = "it could not be renewed in time";

    private final Connection connection;
    private final Timers timers;
    private final long id;
    private final long lifetime;
    private final long renewAfter;
    private final CompletableFuture<String> ended = new CompletableFuture<>();
    private final Consumer<String> onClientClosed = this::end;

    /** Futures that complete together with {@link #ended}. */
    private final Set<Consumer<String>> listeners = new HashSet<>();

    /** Commands without a final answer, by sequence. */
    private final TreeMap<Long, Sent> open = new TreeMap<>();

    /** Why the session has ended; empty while it has not. */
    private String reason = "";

    private long nextSequence = 1;
    private long renewedAt;
    private boolean renewing;

    /** The attempts that have failed since the last answer. */
    private int failures;

    /** The refusal of the client since the last answer, as an addition to {@link #LATE}; usually empty. */
    private String refusal = "";

    /**
     * A command and the future of its caller.
     *
     * @param insists whether it is repeated while the client is refused
     */
    private record Sent(byte[] command, CompletableFuture<Applied> future, boolean insists) {}

    /** The clock and the timers of a session. */
    @InternalApi
    public interface Timers {
        /** Returns monotonic time in nanoseconds. */
        long nanos();

        /** Runs an action after a time in milliseconds, on any thread. */
        void after(long millis, Runnable action);

        /** Says that the session has ended, so that its actions need not run. */
        default void cancelAll() {}
    }

    private KeptSession(Connection connection, Timers timers, long id, long lifetime, long renewAfter, long openedAt) {
        this.connection = connection;
        this.timers = timers;
        this.id = id;
        this.lifetime = lifetime;
        this.renewAfter = renewAfter;
        this.renewedAt = openedAt;
    }

    /**
     * Opens a session.
     *
     * @param timeToLive how long the session lives without an answer, from one second on; at most {@code
     *     raft.session.expire-after} of the cluster
     * @return fails as the requests of a {@link Connection} do; with a {@link RefusedException} while a node of the
     *     cluster is too old
     */
    public static CompletionStage<KeptSession> open(ConnectionSource cluster, Duration timeToLive) {
        return open(cluster, timeToLive, new SessionTimers());
    }

    /** Opens a session that uses another clock and other timers than those of this machine. */
    @InternalApi
    public static CompletionStage<KeptSession> open(ConnectionSource cluster, Duration timeToLive, Timers timers) {
        return open(cluster, timeToLive, timeToLive, timers);
    }

    /** Opens a session that is renewed after {@code interval}, if that is earlier than usual. */
    @InternalApi
    public static CompletionStage<KeptSession> open(ConnectionSource cluster, Duration timeToLive, Duration interval) {
        return open(cluster, timeToLive, interval, new SessionTimers());
    }

    private static CompletionStage<KeptSession> open(
            ConnectionSource cluster, Duration timeToLive, Duration interval, Timers timers) {
        if (timeToLive.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException("a time to live of " + timeToLive + " is less than a second");
        }
        if (cluster instanceof MachineClient) {
            throw new IllegalArgumentException(
                    "a session belongs to the whole cluster: open it there, and call its machine(name)");
        }
        Connection connection = cluster.connection();
        long openedAt = timers.nanos();
        return connection.request(
                () -> connection.direct().openSession(timeToLive).thenApply(opened -> {
                    long lifetime =
                            connection.certain(granted(timeToLive, opened)).toNanos();
                    long renewAfter = Math.min(lifetime / 3, TimeUnit.NANOSECONDS.convert(interval));
                    KeptSession session =
                            new KeptSession(connection, timers, opened.session(), lifetime, renewAfter, openedAt);
                    connection.pending().addListener(session.onClientClosed);
                    session.scheduleRenewal();
                    session.scheduleLoss();
                    return session;
                }));
    }

    /** Returns how long the session lives without a command. */
    private static Duration granted(Duration wanted, SessionOpened opened) {
        Duration granted = Duration.ofMillis(opened.expireAfterMillis().orElseThrow(Connection::tooOld));
        if (granted.plusMillis(1).compareTo(wanted) <= 0) {
            LOG.warn(
                    "the cluster has shortened a session's time to live from {} to {}: ask for less, or raise"
                            + " raft.session.expire-after on the nodes",
                    wanted,
                    granted);
        }
        return granted;
    }

    /** Returns the id by which the state machine knows this session. It is a secret: who has it can use the session. */
    public long id() {
        return id;
    }

    /** Returns whether the session is certainly still open. */
    public synchronized boolean isAlive() {
        return reason.isEmpty() && timers.nanos() - renewedAt < lifetime;
    }

    /** Returns how long an answer keeps the session alive for this process, from the sending of its command. */
    @InternalApi
    public Duration lifetime() {
        return Duration.ofNanos(lifetime);
    }

    /** Returns the time until the session is lost, unless it is renewed before. */
    @InternalApi
    public synchronized Duration timeLeft() {
        return Duration.ofNanos(renewedAt + lifetime - timers.nanos());
    }

    /**
     * Completes with the reason when the session is lost or closed. Each stage that this returns completes on a thread
     * of its own, so its callbacks may block.
     */
    public CompletionStage<String> ended() {
        CompletableFuture<String> own =
                connection.direct() == connection ? ended : ended.thenApplyAsync(why -> why, OwnThreads.CALLBACKS);
        return own.minimalCompletionStage();
    }

    /**
     * Calls a listener when the session ends, unless {@link #removeListener} removes it before. A session may last for
     * years, and a stage of {@link #ended} takes memory until then.
     *
     * @param listener runs on the thread that notices the loss of all sessions, so it must be Balsa's own code
     */
    @InternalApi
    public void addListener(Consumer<String> listener) {
        String why;
        synchronized (this) {
            why = reason;
            if (why.isEmpty()) {
                listeners.add(listener);
            }
        }
        if (!why.isEmpty()) {
            listener.accept(why);
        }
    }

    /** Removes a listener of {@link #addListener}. */
    @InternalApi
    public synchronized void removeListener(Consumer<String> listener) {
        listeners.remove(listener);
    }

    /**
     * Applies a command of this session exactly once. It is sent again until it is answered.
     *
     * @return fails with a {@link SessionLostException} when the session ends before that, with a {@link
     *     RefusedException} when it is certainly not applied, for example because it is too large, and with an {@link
     *     AnswerTooLargeException} when its reply is. Fails with another {@link OutcomeUnknownException} when the
     *     cluster had no more memory for the replies of this session ({@code raft.session.max-replies}), and cannot say
     *     whether it has applied the command
     */
    public CompletionStage<Applied> submit(byte[] command) {
        Objects.requireNonNull(command, "command");
        return connection.request(() -> submit(command, false, this::send));
    }

    /** Submits a command that gives something back. It is repeated also while the client is refused. */
    @InternalApi
    public CompletionStage<Applied> giveBack(String machine, byte[] command) {
        return submit(MachineAddress.put(machine, command), true, this::send);
    }

    /** Gives the command a sequence, and passes that to {@code sender}. */
    private CompletionStage<Applied> submit(byte[] command, boolean insists, LongConsumer sender) {
        CompletableFuture<Applied> future = new CompletableFuture<>();
        long sequence;
        synchronized (this) {
            if (!reason.isEmpty()) {
                future.completeExceptionally(new SessionLostException("the session has ended: " + reason));
                return future;
            }
            sequence = nextSequence++;
            open.put(sequence, new Sent(command, future, insists));
        }
        sender.accept(sequence);
        return future;
    }

    /** Returns the client of one of several machines, whose {@code submit} is that of this session. */
    public BalsaClient machine(String name) {
        return new MachineClient(connection, name, Optional.of(this));
    }

    /** @deprecated use {@code machine(machine).submit(command)} */
    @Deprecated
    public CompletionStage<Applied> submit(String machine, byte[] command) {
        return machine(machine).submit(command);
    }

    /**
     * Ends the session, and everything that it holds. Waits for up to two seconds until the cluster has confirmed it.
     * Without that, the cluster ends the session when its time to live is over.
     */
    @Override
    public void close() {
        Waits.uninterruptibly(closeWithoutWaiting(), CLOSE_TIMEOUT);
    }

    /** Ends the session, and everything that it holds. The stage completes when the cluster has confirmed it. */
    @InternalApi
    public CompletionStage<Long> closeWithoutWaiting() {
        return end(CLOSED) ? closeInCluster() : CompletableFuture.completedFuture(id);
    }

    /** Ends the session in the cluster after {@link #abandon}, which gives what it held to others. */
    @InternalApi
    public CompletionStage<Long> closeInCluster() {
        return SessionClosing.begin(connection, id);
    }

    /**
     * Stops renewing. The session is lost for this process at once, and ends in the cluster after its time to live.
     *
     * @param why the reason that its listeners get
     * @return false if the session had ended before
     */
    @InternalApi
    public boolean abandon(String why) {
        return end(why);
    }

    /** Returns false if the command has its final answer. */
    private boolean send(long sequence) {
        long sentAt = timers.nanos();
        Sent sent;
        long first;
        synchronized (this) {
            sent = open.get(sequence);
            if (sent == null) {
                return false;
            }
            first = open.firstKey();
        }
        connection
                .transport()
                .submitKept(id, sequence, first, sent.command(), outcome -> onOutcome(sequence, sentAt, outcome));
        return true;
    }

    private void onOutcome(long sequence, long sentAt, Outcome<Applied> outcome) {
        if (outcome instanceof Outcome.Refused<Applied> refused) {
            onRefused(sequence, refused);
        } else if (outcome instanceof Outcome.Done<Applied> done) {
            if (renew(sentAt)) {
                settle(sequence).complete(done.value());
            }
        } else if (outcome instanceof Outcome.Unknown<Applied> unknown
                && unknown.appliedAt().isPresent()) {
            long index = unknown.appliedAt().getAsLong();
            if (renew(sentAt)) {
                settle(sequence).completeExceptionally(new AnswerTooLargeException(index, unknown.reason()));
            }
        } else {
            if (outcome instanceof Outcome.Unknown<Applied>) {
                markDoubtful(sequence);
            }
            sendAfterPause(sequence);
        }
    }

    /** A refusal of the client would say that the command was not applied, and now that may be untrue. */
    private synchronized void markDoubtful(long sequence) {
        open.computeIfPresent(sequence, (same, sent) -> new Sent(sent.command(), sent.future(), true));
    }

    private void sendAfterPause(long sequence) {
        long pause;
        synchronized (this) {
            failures = Math.min(failures + 1, Short.MAX_VALUE);
            pause = Math.min(RETRY.nanos(failures, timers.nanos() ^ id), lifetime / 12);
        }
        after(TimeUnit.NANOSECONDS.toMillis(pause), () -> send(sequence));
    }

    private void onRefused(long sequence, Outcome.Refused<Applied> refused) {
        if (refused.refusal().isOfClient() && outlasts(sequence, refused.reason())) {
            sendAfterPause(sequence);
            return;
        }
        switch (refused.refusal()) {
            case SESSION_EXPIRED -> end("the cluster has ended it");
            case BEYOND_WINDOW -> sendAfterPause(sequence);
            case SETTLED -> settle(sequence).completeExceptionally(new OutcomeUnknownException(refused.reason()));
            default ->
                settle(sequence).completeExceptionally(new RefusedException(refused.refusal(), refused.reason()));
        }
    }

    /** Notes a refusal of the client, and returns whether the command is repeated all the same. */
    private synchronized boolean outlasts(long sequence, String why) {
        refusal = ": " + why;
        return open.containsKey(sequence) && open.get(sequence).insists();
    }

    /** Removes a command that has a final answer. */
    private synchronized CompletableFuture<Applied> settle(long sequence) {
        Sent sent = open.remove(sequence);
        return sent == null ? new CompletableFuture<>() : sent.future();
    }

    /**
     * Prolongs the session from the moment at which an answered command was sent. An answer that comes when the time is
     * over ends it instead: the program may have learnt already that the session is lost.
     */
    private boolean renew(long sentAt) {
        synchronized (this) {
            if (isAlive()) {
                renewedAt = sentAt - renewedAt > 0 ? sentAt : renewedAt;
                failures = 0;
                refusal = "";
                return true;
            }
        }
        end(late());
        return false;
    }

    private synchronized String late() {
        return LATE + refusal;
    }

    private void scheduleRenewal() {
        long due;
        synchronized (this) {
            due = renewedAt + renewAfter - timers.nanos();
        }
        after(Math.max(SHORTEST_MILLIS, TimeUnit.NANOSECONDS.toMillis(due)), this::renewIfDue);
    }

    private void renewIfDue() {
        if (connection.isClosed()) {
            end("its client is closed");
        }
        boolean due;
        synchronized (this) {
            if (!reason.isEmpty()) {
                return;
            }
            due = !renewing && timers.nanos() - renewedAt >= renewAfter;
            renewing |= due;
        }
        if (due) {
            submit(MachineAddress.renewal(), true, this::sendRenewal).whenComplete((applied, failure) -> {
                synchronized (this) {
                    renewing = false;
                }
                scheduleRenewal();
            });
        } else {
            scheduleRenewal();
        }
    }

    /**
     * Sends a renewal again and again until it is answered. The client repeats too late for a short session, and after
     * an outage only the answer to a recent copy gives the session enough time for its next renewal.
     */
    private void sendRenewal(long sequence) {
        if (send(sequence)) {
            after(TimeUnit.NANOSECONDS.toMillis(lifetime / RENEWAL_REPEATS), () -> sendRenewal(sequence));
        }
    }

    private void scheduleLoss() {
        long left;
        synchronized (this) {
            left = renewedAt + lifetime - timers.nanos();
        }
        if (left <= 0) {
            end(late());
        } else {
            after(TimeUnit.NANOSECONDS.toMillis(left) + 1, this::scheduleLoss);
        }
    }

    /** Returns false if the session had ended before. */
    private boolean end(String why) {
        List<Sent> unanswered;
        List<Consumer<String>> told;
        synchronized (this) {
            if (!reason.isEmpty()) {
                return false;
            }
            reason = why;
            unanswered = new ArrayList<>(open.values());
            open.clear();
            told = new ArrayList<>(listeners);
            listeners.clear();
        }
        timers.cancelAll();
        connection.pending().removeListener(onClientClosed);
        ended.complete(why);
        told.forEach(listener -> listener.accept(why));
        SessionLostException lost = new SessionLostException("the session has ended: " + why);
        unanswered.forEach(sent -> sent.future().completeExceptionally(lost));
        return true;
    }

    private void after(long millis, Runnable action) {
        boolean isOpen;
        synchronized (this) {
            isOpen = reason.isEmpty();
        }
        if (isOpen) {
            timers.after(millis, action);
        }
    }
}
