package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.client.delivery.Outcome;
import io.balsa.model.Entries;
import io.balsa.model.LogEntry;
import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The committed entries of the log, each once and in order, from {@link BalsaClient#subscribe}. It continues when
 * leaders change or nodes fail, and holds at most {@code raft.subscription.window} bytes ahead of its reader.
 *
 * <pre>{@code
 * try (LogSubscription log = cluster.subscribe(1)) {
 *     while (true) {
 *         List<LogEntry> entries = log.next(Duration.ofSeconds(1)).toCompletableFuture().join();
 *         entries.forEach(entry -> entry.command().ifPresent(view::update));
 *     }
 * }
 * }</pre>
 *
 * <p>These are the entries of the log, not their effects. A command that a client has repeated may be in two entries
 * although it was applied once, and a command of an expired session was not applied at all. To learn what has
 * happened, let a typed machine emit events, and read those.
 *
 * <p>If a snapshot has replaced the next entries, and none of them was an applied command, the subscription continues
 * after them.
 */
public final class LogSubscription implements AutoCloseable {
    private final Connection connection;
    private final Optional<String> machine;

    /** The state machine whose dropped commands are a gap; empty for all. */
    private final Optional<String> wanted;

    private final long first;
    private final Consumer<String> onConnectionClosed = this::end;
    private final Deque<Block> received = new ArrayDeque<>();
    private CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private CompletableFuture<Entries> asked = CompletableFuture.completedFuture(Entries.EMPTY);

    /** The stage of the last {@link #next}, and the entries that it was offered. */
    private CompletableFuture<List<LogEntry>> stage = CompletableFuture.completedFuture(List.of());

    private List<LogEntry> offered = List.of();
    private Optional<Throwable> failure = Optional.empty();
    private OptionalLong generation = OptionalLong.empty();
    private long next;
    private boolean reading;
    private boolean answeredBefore;
    private boolean hasRead;

    /** Entries that have arrived. They are confirmed to the node when the reader has taken them. */
    private record Block(Entries entries, CompletableFuture<Void> taken) {}

    private LogSubscription(Connection connection, long from, Optional<String> machine, Optional<String> wanted) {
        this.connection = connection;
        this.machine = machine;
        this.wanted = wanted;
        this.first = from;
        this.next = from;
    }

    /**
     * @param machine the named machine whose commands are wanted; empty for all entries
     */
    static LogSubscription open(Connection connection, long from, Optional<String> machine) {
        return open(connection, from, machine, machine);
    }

    /** Subscribes to all entries, but has a gap only for a dropped command of this state machine. */
    @InternalApi
    public static LogSubscription forCommandsOf(String machine, Connection connection, long from) {
        return open(connection, from, Optional.empty(), Optional.of(machine));
    }

    private static LogSubscription open(
            Connection connection, long from, Optional<String> machine, Optional<String> wanted) {
        if (from < 1) {
            throw new IllegalArgumentException("the log has no index " + from + ": its first entry has index 1");
        }
        LogSubscription subscription = new LogSubscription(connection, from, machine, wanted);
        connection.runtime().lifetime().addListener(subscription.onConnectionClosed);
        subscription.subscribe();
        return subscription;
    }

    /**
     * Returns the generation of the log, which each restore and each forced recovery changes. Save it with the index at
     * which you will continue, for {@link #inGeneration}.
     *
     * @return empty until a node has answered; present once {@link #next} has returned entries
     */
    public synchronized OptionalLong generation() {
        return generation;
    }

    /**
     * Says which generation the first index of this subscription is from. If the log has another one, {@link #next}
     * fails with a {@link LogGapException}. Call this before the first {@code next}.
     *
     * @param saved the {@link #generation} of an earlier subscription
     * @return this subscription
     */
    public synchronized LogSubscription inGeneration(long saved) {
        if (generation.isPresent() && generation.getAsLong() != saved) {
            received.clear();
            failure = Optional.empty();
            fail(LogGapException.otherGeneration(first, saved, generation.getAsLong()));
        }
        generation = OptionalLong.of(saved);
        return this;
    }

    /**
     * Returns the next entries as soon as there are any, or an empty list when the wait is over. If you stop waiting
     * for the stage earlier, cancel it: the next call then returns its entries.
     *
     * @return fails with a {@link LogGapException} when a snapshot has replaced the next command or the
     *     generation has changed, with a {@link
     *     RefusedException} when the nodes belong to another cluster or refuse this client, and with an {@link
     *     UnavailableException} when no node answers at the start, or the subscription or its client is closed. All
     *     later stages fail likewise
     * @throws IllegalStateException when the stage of the last call is still waiting for entries
     */
    public CompletionStage<List<LogEntry>> next(Duration wait) {
        Objects.requireNonNull(wait, "wait");
        if (connection.isClosed()) {
            end(connection.runtime().closedReason()); // one that has failed before no longer listens for this
        }
        CompletableFuture<List<LogEntry>> fresh = connection.callbacks().newStage();
        if (replaceStage(fresh)) {
            read();
        }
        connection.timers().unlessDone(fresh, wait, () -> fresh.complete(List.of()));
        return fresh;
    }

    /**
     * Makes this the current stage. Returns whether the caller must start a read, which it must unless a cancelled
     * stage has left its entries behind or a read is under way.
     */
    private synchronized boolean replaceStage(CompletableFuture<List<LogEntry>> fresh) {
        if (!stage.isDone()) {
            throw new IllegalStateException(
                    "the stage of an earlier next() is still waiting, and will get the next entries:"
                            + " wait for that stage, or cancel it");
        }
        boolean accepted = !stage.isCompletedExceptionally() && offered.equals(stage.getNow(List.of()));
        stage = fresh;
        if (!accepted && !offered.isEmpty()) {
            fresh.complete(offered);
            return false;
        }
        offered = List.of();
        boolean idle = !reading;
        reading = true;
        return idle;
    }

    /** Ends the subscription. A stage of {@link #next} that is still waiting fails. */
    @Override
    public void close() {
        end("the subscription is closed");
    }

    private void read() {
        connection.callbacks().completing(take()).whenComplete(this::onTaken);
    }

    /**
     * Decodes the entries and gives them to the reader. This runs on the thread for callbacks, because the client's own
     * thread must stay free to renew sessions.
     */
    private void onTaken(Entries block, Throwable why) {
        List<LogEntry> entries = why == null ? select(block) : List.of();
        if (why == null && entries.isEmpty()) {
            read();
            return;
        }
        CompletableFuture<List<LogEntry>> waiting;
        synchronized (this) {
            reading = false;
            offered = entries;
            waiting = stage;
        }
        boolean _ = why == null ? waiting.complete(entries) : waiting.completeExceptionally(why);
    }

    private List<LogEntry> select(Entries entries) {
        List<LogEntry> all = entries.toList();
        return machine.map(name -> all.stream()
                        .flatMap(entry -> entry.forMachine(name).stream())
                        .toList())
                .orElse(all);
    }

    private synchronized CompletionStage<Entries> take() {
        asked = new CompletableFuture<>();
        answer();
        return asked;
    }

    private synchronized void subscribe() {
        if (cancelled.isDone()) {
            return;
        }
        cancelled = new CompletableFuture<>();
        connection
                .runtime()
                .<Void>sendHarmless(ended -> connection
                        .runtime()
                        .transport()
                        .subscribe(new Subscriber(next, this::onDelivered, cancelled, ended)))
                .whenComplete((ended, why) -> onEnd(Waits.causeOf(why)));
    }

    private synchronized CompletionStage<Void> onDelivered(Delivered delivered) {
        Block block = new Block(delivered.entries(), new CompletableFuture<>());
        if (generation.isEmpty()) {
            generation = OptionalLong.of(delivered.generation());
        }
        if (generation.getAsLong() != delivered.generation()) {
            fail(LogGapException.otherGeneration(next, generation.getAsLong(), delivered.generation()));
        } else if (!cancelled.isDone() && !block.entries().isEmpty()) {
            next = block.entries().last().index() + 1;
            hasRead = true;
            received.add(block);
            answer();
        }
        return block.taken();
    }

    private void answer() {
        if (asked.isDone()) {
            return;
        }
        Block block = received.poll();
        if (block == null) {
            failure.ifPresent(asked::completeExceptionally);
        } else {
            block.taken().complete(null);
            asked.complete(block.entries());
        }
    }

    private synchronized void onEnd(Throwable cause) {
        if (cause instanceof RefusedException refused && refused.refusal() == Outcome.Refusal.OUT_OF_RANGE) {
            answeredBefore = true;
            statuses().thenAccept(this::onOutOfRange);
        } else if (cause instanceof UnavailableException && answeredBefore && !connection.isClosed()) {
            subscribe();
        } else {
            fail(cause == null ? new UnavailableException("the client is closed") : cause);
        }
    }

    /**
     * Finds out from the status of the servers why they refuse the index. They give the same refusal for an index that
     * is compacted and for one that they have not applied yet. A server that lags proves nothing: it may be removed.
     */
    private synchronized void onOutOfRange(Collection<Status> servers) {
        long oldestIndex = oldestIndex(servers, next);
        long newest = servers.stream()
                .flatMap(server -> server.replica().stream())
                .mapToLong(Replica::generation)
                .max()
                .orElse(0);
        if (generation.isPresent() && newest > generation.getAsLong()) {
            fail(LogGapException.otherGeneration(next, generation.getAsLong(), newest));
        } else if (oldestIndex > next) {
            onDropped(servers, oldestIndex);
        } else if (hasRead && isAheadOf(servers)) {
            fail(LogGapException.ahead(next, oldestIndex(servers, 0)));
        } else {
            subscribe();
        }
    }

    /** No server has the next entry. Each one that knows its dropped commands may prove that none is missing. */
    private void onDropped(Collection<Status> servers, long oldestIndex) {
        long lastCommand = servers.stream()
                .filter(server -> server.applied() >= next)
                .mapToLong(server -> server.lastDroppedCommand(wanted))
                .reduce(oldestIndex - 1, Math::min);
        if (lastCommand < next) {
            next = oldestIndex;
            subscribe();
        } else {
            fail(new LogGapException(next, oldestIndex, lastCommand));
        }
    }

    /** Returns the oldest entry of the servers that have applied an index; 0 if there is none. */
    private static long oldestIndex(Collection<Status> servers, long applied) {
        return servers.stream()
                .filter(server -> server.applied() >= applied)
                .mapToLong(Status::firstIndex)
                .min()
                .orElse(0);
    }

    /**
     * Whether the subscription has read entries that the cluster does not have. Only a leader that hears a majority
     * proves that, because it has every committed entry (§5.4), while a follower may lag.
     */
    private boolean isAheadOf(Collection<Status> servers) {
        return servers.stream().anyMatch(server -> server.quorum() && Survey.leads(server))
                && servers.stream().allMatch(server -> server.last().index() < next - 1);
    }

    /** Returns the status of each server that answers within the timeout of the client. */
    private CompletionStage<Collection<Status>> statuses() {
        return connection
                .runtime()
                .survey(new Survey.Timeouts(connection.timeout(), Duration.ZERO))
                .thenApply(Map::values)
                .exceptionally(silence -> List.of());
    }

    private synchronized void end(String why) {
        received.clear();
        offered = List.of();
        fail(new UnavailableException(why));
    }

    private synchronized void fail(Throwable cause) {
        connection.runtime().lifetime().removeListener(onConnectionClosed);
        failure = failure.or(() -> Optional.of(cause));
        cancelled.complete(null);
        answer();
    }
}
