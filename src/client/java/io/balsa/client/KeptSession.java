package io.balsa.client;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.client.delivery.Outcome;
import io.balsa.model.MachineAddress;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import io.balsa.threads.Backoff;
import io.balsa.threads.Log;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A session that this process keeps alive. A state machine can hold resources for it, such as a lock, which are
 * released when it ends: see {@link io.balsa.typed.TypedClient#in}, and {@code SessionMachine}.
 *
 * <p>The session sends a renewal when no command has been answered for a third of its time to live. Each answer proves
 * that the session stays alive for its time to live, counted from the moment at which the command was sent. When that
 * time has passed without another answer, this process considers the session lost, <em>before</em> the cluster can
 * expire it: the local deadline is shortened by the allowed clock drift ({@code raft.read.clock-drift-percent}). A
 * process that was paused learns this late, so external storage must also check fences.
 *
 * <p>A lost session cannot be recovered. Open another one.
 */
public final class KeptSession implements AutoCloseable {
    /** The reason with which a session ends when its program closes it. */
    @InternalApi
    public static final String CLOSED = "it was closed";

    private static final Log LOG = new Log(KeptSession.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Backoff CLOSE_PAUSE = Backoff.ofMillis(50, 200);
    private static final String LATE = "it could not be renewed in time";

    private final Connection connection;
    private final Timers timers;
    private final long id;
    private final long lifetime;
    private final long renewAfter;
    private final SessionCommands commands;
    private final ShardSessions inShards;
    private final CompletableFuture<String> ended = new CompletableFuture<>();
    private final Consumer<String> onClientClosed = this::end;

    /** Futures that complete together with {@link #ended}. */
    private final Set<Consumer<String>> listeners = new LinkedHashSet<>();

    /** Why the session has ended; empty while it has not. */
    private String reason = "";

    private long renewedAt;

    private KeptSession(Connection connection, long id, Duration granted, Duration interval, long openedAt) {
        this.connection = connection;
        this.timers = new Timers(connection.runtime().environment());
        this.id = id;
        this.lifetime =
                connection.runtime().requestQueue().settings().certain(granted).toNanos();
        this.renewAfter = Math.min(lifetime / 3, TimeUnit.NANOSECONDS.convert(interval));
        this.inShards = new ShardSessions(this, granted);
        this.renewedAt = openedAt;
        this.commands = new SessionCommands(this, connection.runtime(), timers);
    }

    /**
     * Opens a session.
     *
     * @param timeToLive how long the session lives without an answer, at least one second and at most
     *     {@code raft.session.expire-after} of the cluster
     * @return fails as the requests of a {@link Connection} do
     */
    public static CompletionStage<KeptSession> open(ConnectionSource cluster, Duration timeToLive) {
        return open(cluster, timeToLive, timeToLive);
    }

    /** Opens a session that is renewed after {@code interval}, if that is earlier than usual. */
    @InternalApi
    public static CompletionStage<KeptSession> open(ConnectionSource cluster, Duration timeToLive, Duration interval) {
        if (timeToLive.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException("a time to live of " + timeToLive + " is less than a second");
        }
        if (cluster instanceof MachineClient) {
            throw new IllegalArgumentException(
                    "a session belongs to the whole cluster: open it there, and call its machine(name)");
        }
        Connection connection = cluster.connection();
        long openedAt = connection.timers().nanos();
        return connection
                .callbacks()
                .begin(() -> connection.runtime().openSession(timeToLive).thenApply(opened -> {
                    KeptSession session = new KeptSession(
                            connection, opened.session(), granted(timeToLive, opened), interval, openedAt);
                    connection.runtime().lifetime().addListener(session.onClientClosed);
                    session.scheduleRenewal();
                    session.scheduleLoss();
                    return session;
                }));
    }

    /** Returns how long the session lives without a command. */
    private static Duration granted(Duration wanted, SessionOpened opened) {
        Duration granted = Duration.ofMillis(opened.expireAfterMillis().orElseThrow());
        if (granted.plusMillis(1).compareTo(wanted) <= 0) {
            LOG.warn(
                    "the cluster has shortened a session's time to live from {} to {}: ask for less, or raise"
                            + " raft.session.expire-after on the nodes",
                    wanted,
                    granted);
        }
        return granted;
    }

    /**
     * Returns the id by which the state machine knows this session. It is a secret: anyone who has it can use the
     * session.
     */
    public long id() {
        return id;
    }

    /** Returns whether the session is certainly still open. */
    public synchronized boolean isAlive() {
        return reason.isEmpty() && timers.nanos() - renewedAt < lifetime && inShards.areAlive();
    }

    /** Returns the session that stands for this one in a shard. It is opened at its first use. */
    @InternalApi
    public Deferred<KeptSession> in(Connection shard) {
        return inShards.in(shard);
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
     * Completes with the reason when the session is lost or closed. Each stage that this returns completes on a
     * dedicated thread, so its callbacks may block.
     */
    public CompletionStage<String> ended() {
        CompletableFuture<String> own = connection.callbacks() instanceof DirectCallbacks
                ? ended
                : ended.thenApplyAsync(why -> why, connection.callbacks()::executeAlone);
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
     * Applies a command of this session exactly once. It is retried until it is answered.
     *
     * @return fails with a {@link SessionLostException} when the session ends before that, with a
     *     {@link RefusedException} when it is certainly not applied, for example because it is too large, and with an
     *     {@link AnswerTooLargeException} when its reply is too large. Fails with another
     *     {@link OutcomeUnknownException} when the cluster had no more memory for the replies of this session
     *     ({@code raft.session.max-replies}), and cannot tell whether it has applied the command
     */
    public CompletionStage<Applied> submit(byte[] command) {
        Objects.requireNonNull(command, "command");
        return connection.callbacks().begin(() -> commands.submit(command, false));
    }

    /**
     * Submits a command that gives something back, such as a lock. Unlike {@link #submit(byte[])}, it is repeated even
     * while the nodes refuse this client, because others wait for what it gives back.
     */
    @InternalApi
    public CompletionStage<Applied> giveBack(String machine, byte[] command) {
        return commands.submit(MachineAddress.put(machine, command), true);
    }

    /** Returns the client of a named state machine, whose {@code submit} sends commands in this session. */
    public BalsaClient machine(String name) {
        return new MachineClient(connection, name, Optional.of(this));
    }

    /**
     * Checks that a client's commands may be sent in this session, which exists only in the group that has opened it.
     *
     * @throws IllegalArgumentException when the client is that of another group or cluster
     */
    @InternalApi
    public void requireGroupOf(ConnectionSource client) {
        Target own = connection.runtime().requestQueue().target();
        Target other = client.connection().runtime().requestQueue().target();
        boolean otherCluster = !own.cluster().isEmpty()
                && !other.cluster().isEmpty()
                && !own.cluster().equals(other.cluster());
        if (otherCluster || !groupOf(own).equals(groupOf(other))) {
            throw new IllegalArgumentException(
                    "the session belongs to " + (otherCluster ? "the cluster " + own.cluster() : groupOf(own))
                            + ", and the client to " + (otherCluster ? other.cluster() : groupOf(other))
                            + ": open a session for each shard or cluster, with KeptSession.open(client, timeToLive)");
        }
    }

    private static String groupOf(Target target) {
        return ShardSet.mayBeShard(target.group()) ? "the shard " + target.group() : "the main group";
    }

    /**
     * Closes the session, and releases everything that it holds. Waits up to two seconds for the cluster to confirm.
     * Without a confirmation, the session expires after its time to live.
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
        return closeOwn().thenCombine(inShards.closeInCluster(), (own, others) -> own);
    }

    /**
     * Keeps trying for {@code raft.client.timeout}, even while the nodes refuse this client, because other programs
     * would otherwise wait a whole time to live for what the session holds.
     */
    private CompletionStage<Long> closeOwn() {
        ConnectionRuntime client = connection.runtime();
        PendingFutures ofClient = client.pending(); // it goes on when a share of the connection is closed
        Timers retries = new Timers(client.environment(), ofClient, Runnable::run);
        long deadline = retries.deadline(connection.timeout());
        return retries.<Long>repeat(
                CLOSE_PAUSE,
                () -> ofClient.open(answer -> client.transport().closeSession(id, answer), Outcome.Unknown::new),
                last -> last.failure() instanceof RefusedException refused
                        && refused.refusal().isOfClient()
                        && !retries.hasPassed(deadline));
    }

    /** Does {@link #closeInCluster()} for several sessions at once. */
    @InternalApi
    public static CompletableFuture<Void> closeInCluster(List<KeptSession> sessions) {
        return CompletableFuture.allOf(sessions.stream()
                .map(one -> one.closeInCluster().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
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

    /**
     * Prolongs the session from the moment at which an answered command was sent. An answer that comes after the
     * lifetime is over ends the session instead, because the program may have learnt already that the session is lost.
     */
    boolean renew(long sentAt) {
        synchronized (this) {
            if (isAlive()) {
                renewedAt = sentAt - renewedAt > 0 ? sentAt : renewedAt;
                commands.forgetFailures();
                return true;
            }
        }
        end(LATE + commands.refusal());
        return false;
    }

    private synchronized long nanosUntilRenewal() {
        return renewedAt + renewAfter - timers.nanos();
    }

    /**
     * Sets the timer for the next renewal. At any time either this timer runs or a renewal is open, and the end of one
     * starts the other.
     */
    private void scheduleRenewal() {
        long due = TimeUnit.NANOSECONDS.toMillis(nanosUntilRenewal());
        after(Math.max(SessionCommands.SHORTEST_MILLIS, due), this::renewIfDue);
    }

    private void renewIfDue() {
        if (nanosUntilRenewal() <= 0) {
            commands.submitRenewal().whenComplete((applied, failure) -> scheduleRenewal());
        } else {
            scheduleRenewal();
        }
    }

    private void scheduleLoss() {
        long left = timeLeft().toNanos();
        if (left <= 0) {
            end(LATE + commands.refusal());
        } else {
            after(TimeUnit.NANOSECONDS.toMillis(left) + 1, this::scheduleLoss);
        }
    }

    /** Returns false if the session had ended before. */
    private boolean end(String why) {
        List<CompletableFuture<Applied>> unanswered;
        List<Consumer<String>> told;
        synchronized (this) {
            if (!reason.isEmpty()) {
                return false;
            }
            reason = why;
            unanswered = commands.end(why);
            told = new ArrayList<>(listeners);
            listeners.clear();
        }
        timers.close(why);
        connection.runtime().lifetime().removeListener(onClientClosed);
        ended.complete(why);
        told.forEach(listener -> listener.accept(why));
        SessionLostException lost = new SessionLostException("the session has ended: " + why);
        unanswered.forEach(future -> future.completeExceptionally(lost));
        return true;
    }

    /** Runs an action later, unless the session has ended. */
    void after(long millis, Runnable action) {
        Future<?> _ = timers.after(Duration.ofMillis(millis), action);
    }
}
