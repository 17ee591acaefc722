package io.balsa.client;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.config.ClientSettings;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/** The connections to shards that a client has opened. Each has a session of its own. Thread-safe. */
final class ShardConnections {
    private static final Survey.Timeouts BRIEFLY = new Survey.Timeouts(Duration.ofMillis(200), Duration.ZERO);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration SESSION_TIMEOUT = Duration.ofMillis(500);
    private static final long BETWEEN_CHECKS = Duration.ofSeconds(1).toNanos();

    private final ConnectionRuntime client;
    private final Map<String, Shards> sets = new ConcurrentHashMap<>();

    /** The set of each client of a shard. */
    private final Map<Outages, String> clients = new ConcurrentHashMap<>();

    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile long checkedAt;
    private volatile CompletableFuture<Void> nextCheck = new CompletableFuture<>();

    ShardConnections(ConnectionRuntime client) {
        this.client = client;
        this.checkedAt = client.environment().nanos();
    }

    /**
     * Takes the count from the log of a node and never from settings, so that all clients agree on a key's shard.
     * Any node may answer, even without a majority.
     *
     * @param asking the client, or a share of it, whose end ends the wait
     * @param deadline until when to wait for a set that is not placed yet, ns
     */
    CompletionStage<Shards> open(ConnectionRuntime asking, String name, long deadline) {
        if (sets.containsKey(name)) {
            return CompletableFuture.completedFuture(sets.get(name));
        }
        return asking.timers()
                .repeat(
                        PAUSE,
                        () -> asking.survey(BRIEFLY).thenApply(answers -> find(name, answers.values())),
                        last -> last.failure() instanceof UnavailableException unavailable
                                && unavailable.lacksSet()
                                && !asking.timers().hasPassed(deadline));
    }

    private Shards find(String name, Collection<AdminReply.Status> answers) {
        if (isRemoved(name, answers)) {
            throw new RefusedException(Refusal.SET_REMOVED, removal(name));
        }
        AdminReply.Status newest = Survey.newest(answers);
        for (ShardSet set : newest.shards()) {
            if (set.name().equals(name)) {
                return sets.computeIfAbsent(name, first -> connect(newest.cluster(), set));
            }
        }
        UnavailableException missing = UnavailableException.noSuchSet(name);
        client.reportOutage(missing.getMessage());
        throw missing;
    }

    /**
     * Lets the client of a shard end its requests if its set was removed. The nodes answer for such a shard as for one
     * that is down or foreign, so the main group is asked while a shard does not serve: once a second for all shards
     * together, and at once after a refusal.
     */
    void endIfRemoved(String set, Outages ofShard) {
        endIfRemoved(client, set, ofShard);
    }

    private void endIfRemoved(ConnectionRuntime main, String set, Outages ofShard) {
        clients.put(ofShard, set);
        ofShard.checkRemovalWith(isAwaited -> checkIfDue(main, isAwaited));
    }

    /**
     * Does {@link #endIfRemoved} if a program has opened its client on a shard. The first outage opens a client of the
     * main group, which is the one that a node takes a target without a group for.
     */
    void endIfOwnSetIsRemoved() {
        RequestQueue queue = client.requestQueue();
        AtomicBoolean isOpen = new AtomicBoolean();
        queue.outages().checkRemovalWith(isAwaited -> {
            if (client.shard().isEmpty()) {
                return Outages.NO_CHECK;
            } else if (isOpen.getAndSet(true)) {
                return nextCheck;
            }
            String group = client.shard().get();
            ConnectionRuntime main = client.ofGroup(new Target(queue.target().cluster(), ""), queue.settings());
            endIfRemoved(main, group.substring(0, group.lastIndexOf('-')), queue.outages());
            return checkIfDue(main, isAwaited);
        });
    }

    /** Returns the end of the check that begins now, or else of the next one. */
    private Future<?> checkIfDue(ConnectionRuntime main, boolean isAwaited) {
        boolean isDue = isAwaited || main.timers().nanos() - checkedAt >= BETWEEN_CHECKS;
        if (!isDue || isChecking.getAndSet(true)) {
            return nextCheck;
        }
        CompletableFuture<Void> check = nextCheck;
        nextCheck = new CompletableFuture<>();
        main.survey(BRIEFLY).thenAccept(answers -> endRemoved(answers.values())).whenComplete((done, silence) -> {
            checkedAt = main.timers().nanos();
            isChecking.set(false);
            check.complete(null);
        });
        return check;
    }

    private void endRemoved(Collection<AdminReply.Status> answers) {
        clients.forEach((ofShard, set) -> {
            if (isRemoved(set, answers)) {
                ofShard.endWithRemoval(removal(set));
            }
        });
    }

    private static boolean isRemoved(String set, Collection<AdminReply.Status> answers) {
        return answers.stream().anyMatch(status -> status.removedSets().contains(set));
    }

    private static String removal(String set) {
        return "the set of shards \"" + set + "\" was removed, and cannot come back: use another set";
    }

    private Shards connect(String cluster, ShardSet set) {
        return new Shards(
                set,
                set.groups().stream()
                        .map(group ->
                                client.ofShard(new Target(cluster, group), set).forProgram())
                        .toList());
    }

    /** Returns the settings for one of several shards, so that one without a leader cannot take all the room. */
    static ClientSettings dividedBy(ClientSettings all, int count) {
        long least = Math.min(all.maxPendingBytes(), 2L * all.maxCommandBytes());
        return new ClientSettings(
                all.timeout(),
                all.maxInFlight(),
                Math.max(least, all.maxPendingBytes() / count),
                all.maxCommandBytes(),
                all.window(),
                all.readsFromAny(),
                all.clockDriftPercent());
    }

    List<Connection> all() {
        return sets.values().stream()
                .flatMap(set -> set.all().stream())
                .map(BalsaClient::connection)
                .toList();
    }

    CompletableFuture<Void> releaseSessions() {
        return CompletableFuture.allOf(all().stream()
                .map(shard -> shard.runtime().releaseSessions().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Waits up to half a second for outstanding answers, closes the sessions, and ends the connections. */
    void close() {
        List<ConnectionRuntime> shards = all().stream().map(Connection::runtime).toList();
        shards.forEach(shard -> shard.requestQueue().beginOrderlyClose());
        client.environment().await(releaseSessions(), SESSION_TIMEOUT);
        shards.forEach(shard -> shard.abort(shard.closedReason()));
    }
}
