package io.balsa.pekko;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.client.ConnectionSource;
import io.balsa.client.Timers;
import io.balsa.coordination.AsyncLocks;
import io.balsa.coordination.Held;
import io.balsa.threads.ClientEnvironment;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.coordination.lease.TimeoutSettings;

/** What the leases of one actor system share: their session, their timers, and the fences of those that are held. */
final class Leases {
    /** How long a shutdown waits for releases that are under way. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);

    private final ExtendedActorSystem system;
    private final ConnectionSource cluster;
    private final Map<Timing, AsyncLocks> sessions = new HashMap<>();
    private final Map<String, Held> held = new ConcurrentHashMap<>();
    private final Map<Object, CompletableFuture<?>> releases = new ConcurrentHashMap<>();

    /** They end with the actor system and not with the connection, because a loss is repeated after that is closed. */
    private final Timers timers = new Timers(ClientEnvironment.REAL);

    private boolean closed;

    /** Leases with the same times share a session. */
    private record Timing(Duration timeToLive, Duration renewalInterval) {}

    Leases(ExtendedActorSystem system, ConnectionSource cluster) {
        this.system = system;
        this.cluster = cluster;
    }

    /**
     * Returns the locks for leases with these settings. The first call begins their trial.
     *
     * @throws io.balsa.config.BadConfigException when the leases would not exclude other hosts
     */
    synchronized AsyncLocks locks(TimeoutSettings settings) {
        Timing timing = new Timing(settings.getHeartbeatTimeout(), settings.getHeartbeatInterval());
        AsyncLocks locks = sessions.get(timing);
        if (locks == null) {
            LeaseChecks.requireSharedNodes(
                    system.settings().config(),
                    system.provider().getDefaultAddress().getHost());
            locks = new AsyncLocks(cluster, timing.timeToLive(), timing.renewalInterval());
            sessions.put(timing, locks);
            if (closed) {
                locks.abandon();
            }
            new LeaseTrial(system, this, settings).begin();
        }
        return locks;
    }

    Timers timers() {
        return timers;
    }

    LeaseCaller callerOf(String leaseName) {
        return new LeaseCaller(system, leaseName);
    }

    CompletionStage<Done> tryOnce() {
        return new LeaseTrial(
                        system, this, LeaseChecks.timeouts(system.settings().config(), "raft.lease"))
                .once();
    }

    void granted(String name, Held lock) {
        held.put(name, lock);
    }

    void ended(String name, Held lock) {
        held.remove(name, lock);
    }

    /** Lets {@link #close} wait for a release. */
    CompletionStage<Boolean> releasing(CompletionStage<Boolean> release) {
        Object key = new Object();
        releases.put(key, release.toCompletableFuture());
        release.whenComplete((released, failure) -> releases.remove(key));
        return release;
    }

    /** Looks for a singleton manager or a shard above an actor, by the names that Pekko gives to their leases. */
    OptionalLong fence(ActorPath actor) {
        for (ActorPath path = actor; !path.equals(path.root()); path = path.parent()) {
            String ofSingleton = LeaseCaller.singletonPrefix(system) + path;
            Held lock = held.get(isShard(path) ? leaseOfShard(path) : ofSingleton);
            if (lock != null) {
                return fence(lock);
            }
        }
        return OptionalLong.empty();
    }

    static OptionalLong fence(Held lock) {
        return lock.isHeld() ? OptionalLong.of(lock.fence()) : OptionalLong.empty();
    }

    /** A shard is {@code /system/GUARDIAN/TYPE/SHARD}. */
    private static boolean isShard(ActorPath path) {
        return path.elements().size() == 4 && path.elements().head().equals("system");
    }

    private String leaseOfShard(ActorPath shard) {
        return system.name() + "-shard-" + URLDecoder.decode(shard.parent().name() + "-" + shard.name(), UTF_8);
    }

    /**
     * Waits a moment for releases, then stops renewing. Leases that were not released expire. Closing the session would
     * free them at once, but their holders may still run, and the split brain resolver relies on its lease staying
     * taken until the other half has given up.
     */
    CompletionStage<?> close() {
        CompletableFuture<Void> released =
                CompletableFuture.allOf(releases.values().toArray(CompletableFuture<?>[]::new));
        return timers.completeAfter(released, null, RELEASE_TIMEOUT)
                .exceptionally(unconfirmed -> null)
                .thenRun(() -> {
                    closeForNewSessions().forEach(AsyncLocks::abandon);
                    timers.close("the leases are closed with their actor system");
                });
    }

    private synchronized List<AsyncLocks> closeForNewSessions() {
        closed = true;
        return List.copyOf(sessions.values());
    }
}
