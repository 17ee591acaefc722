package io.balsa.config;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The validated settings of a server. {@code reference.conf} explains each key.
 *
 * @param clusterId {@code raft.cluster-id}
 * @param group {@code raft.group}
 * @param nodeId {@code raft.node-id}
 * @param bootstrap {@code raft.peers}, all of them as voters. It is the first configuration of a cluster, and ignored
 *     unless the data folder is empty. With {@code raft.discovery}: the founders, and this server
 * @param dataDir {@code raft.data-dir}/node-id/group
 * @param tls {@code raft.tls.enabled}: whether the actor system's transport must use TLS
 */
public record Settings(
        String clusterId,
        String group,
        NodeId nodeId,
        Configuration bootstrap,
        Path dataDir,
        Timing timing,
        Storage storage,
        Replication replication,
        Limits limits,
        Sessions sessions,
        Snapshots snapshots,
        Subscriptions subscriptions,
        Membership membership,
        Tracing tracing,
        boolean tls,
        Replica replica,
        Store store) {

    /**
     * Returns the configuration of a server without a log: {@code raft.peers}, or {@link Configuration#NONE} if it
     * joins an existing cluster.
     */
    public Configuration first() {
        return membership.join() ? Configuration.NONE : bootstrap;
    }

    /** Returns the address at which peers reach this server. */
    public String address() {
        return bootstrap.members().get(nodeId);
    }

    /**
     * @param heartbeat {@code raft.heartbeat-interval}: how often an idle leader sends heartbeats
     * @param electionMin {@code raft.election-timeout.min}
     * @param electionMax {@code raft.election-timeout.max}, exclusive
     * @param hello {@code raft.link.hello-interval}: how often servers greet each other
     * @param probe {@code raft.link.probe-interval}: how often a message is sent on a quiet link
     * @param firstWord {@code raft.link.first-word-timeout}: how long after the start a peer that was never heard is
     *     not reported as silent
     * @param clockDriftPercent {@code raft.read.clock-drift-percent}: how much a clock may gain or lose
     */
    @InternalApi
    public record Timing(
            Duration heartbeat,
            Duration electionMin,
            Duration electionMax,
            Duration hello,
            Duration probe,
            Duration firstWord,
            int clockDriftPercent) {
        /** Returns the silence after which a heartbeat is reported as late, because an election was near. */
        public Duration lateAfter() {
            return Duration.ofNanos(electionMin.toNanos() / 5 * 4);
        }

        /** Returns the length of a lease among servers that all have these settings. */
        public Duration lease() {
            return lease(electionMin, clockDriftPercent);
        }

        /**
         * Returns how long a leader may rely on a voter's promise, from the beginning of its round (thesis §6.4.1).
         *
         * <p>The voter grants no vote for {@code promise} on its own clock, beginning after the leader's message was
         * sent. With clocks that run at rates from 1 − d to 1 + d, this lasts at least {@code promise / (1 + d)} of
         * real time, and a lease of length L lasts at most {@code L / (1 - d)}. So {@code L ≤ promise × (1 - d) / (1 +
         * d)}, where d is the larger of the drifts that the two servers allow for.
         */
        public Duration lease(Duration promise, int voterDriftPercent) {
            int drift = Math.max(clockDriftPercent, voterDriftPercent);
            return promise.multipliedBy(100L - drift).dividedBy(100L + drift);
        }

        /** Returns the time that the slowest allowed clock shows after this time span. */
        public Duration onSlowestClock(Duration span) {
            return span.multipliedBy(100L - clockDriftPercent).dividedBy(100);
        }

        /** Returns the time without a message after which a link is quiet. */
        public Duration quietAfter() {
            Duration fourHeartbeats = Duration.ofNanos(4 * heartbeat.toNanos());
            Duration twoHellos = Duration.ofNanos(2 * hello.toNanos());
            return fourHeartbeats.compareTo(twoHellos) > 0 ? fourHeartbeats : twoHellos;
        }
    }

    /**
     * @param sync {@code raft.storage.sync}: whether the log is synced; off only for measurements
     * @param segmentBytes {@code raft.storage.segment-size}
     * @param reuseBytes {@code raft.storage.reuse-size}
     * @param tailBytes {@code raft.storage.tail-size}: how many bytes of the newest entries stay in memory
     * @param maxUnsyncedBytes {@code raft.storage.max-unsynced}: how many bytes of entries may wait to be synced
     * @param fullRetry {@code raft.storage.full-retry-interval}: interval between attempts on a full disk
     */
    @InternalApi
    public record Storage(
            boolean sync,
            int segmentBytes,
            long reuseBytes,
            long tailBytes,
            long maxUnsyncedBytes,
            Duration fullRetry) {}

    /**
     * @param maxBatchBytes {@code raft.replication.max-batch-size}: size of one AppendEntries, unless a single entry is
     *     larger
     * @param maxInFlight {@code raft.replication.max-in-flight}: unanswered AppendEntries to one follower
     * @param maxInFlightEntries {@code raft.replication.max-in-flight-entries}: unanswered entries to one follower
     * @param maxInFlightBytes {@code raft.replication.max-in-flight-size}: unanswered bytes to one follower
     * @param maxInFlightTotal {@code raft.replication.max-in-flight-total}: unanswered bytes to all followers
     */
    @InternalApi
    public record Replication(
            int maxBatchBytes, int maxInFlight, int maxInFlightEntries, long maxInFlightBytes, long maxInFlightTotal) {}

    /**
     * @param maxCommandBytes {@code raft.max-command-size}
     * @param maxPendingBytes {@code raft.max-pending}: bytes of commands that a leader has accepted and not yet applied
     * @param maxPendingReads {@code raft.max-pending-reads}: query messages that a server has accepted and not yet
     *     answered
     */
    @InternalApi
    public record Limits(int maxCommandBytes, long maxPendingBytes, int maxPendingReads) {}

    /**
     * @param max {@code raft.session.max}: open sessions in the whole cluster
     * @param window {@code raft.session.window}: sequences that a session may use above its lowest open one
     * @param expireAfter {@code raft.session.expire-after}: longest log time between two commands of a session
     * @param maxReplyBytes {@code raft.session.max-replies}: bytes of replies that are kept for all sessions together
     */
    @InternalApi
    public record Sessions(int max, int window, Duration expireAfter, long maxReplyBytes) {}

    /**
     * @param minLogBytes {@code raft.snapshot.min-log-size}: least bytes to apply between two snapshots
     * @param expansionFactor {@code raft.snapshot.expansion-factor}: a snapshot is due when this many times the size of
     *     the last one was applied since then
     * @param maxLogBytes {@code raft.snapshot.max-log-size}: a snapshot is due in any case when this many bytes were
     *     applied
     * @param maxLogEntries {@code raft.snapshot.max-log-entries}: a snapshot is due in any case when this many entries
     *     were applied
     * @param retainBytes {@code raft.snapshot.retain-size}: bytes of the log that are kept for slow followers
     * @param retainEntries {@code raft.snapshot.retain-entries}: entries that the log keeps although a snapshot
     *     includes them
     * @param keep {@code raft.snapshot.keep}: number of snapshots to keep on disk
     * @param chunkBytes {@code raft.snapshot.chunk-size}: bytes in one InstallSnapshot
     * @param maxInFlight {@code raft.snapshot.max-in-flight}: unanswered InstallSnapshots to one follower
     * @param retry {@code raft.snapshot.retry-interval}: pause after a failed snapshot
     * @param writeRate {@code raft.snapshot.write-rate}: bytes a second when a snapshot is written while commands are
     *     applied
     */
    @InternalApi
    public record Snapshots(
            long minLogBytes,
            int expansionFactor,
            long maxLogBytes,
            long maxLogEntries,
            long retainBytes,
            long retainEntries,
            int keep,
            int chunkBytes,
            int maxInFlight,
            Duration retry,
            long writeRate) {}

    /**
     * @param max {@code raft.subscription.max}: subscribers of one server
     * @param windowBytes {@code raft.subscription.window}: unconfirmed bytes to one subscriber
     * @param timeout {@code raft.subscription.timeout}: a subscriber that confirms nothing for this long is dropped
     */
    @InternalApi
    public record Subscriptions(int max, int windowBytes, Duration timeout) {}

    /**
     * @param join {@code raft.join}: whether the server waits until an existing cluster adds it. Also true for a node
     *     of {@code raft.discovery} that is no founder
     * @param priority {@code raft.priority}: preference as a leader; a server with 0 never starts an election by itself
     * @param catchUpRounds {@code raft.membership.catch-up-rounds}: a new server that has not caught up after this many
     *     rounds is not promoted
     * @param catchUpTimeout {@code raft.membership.catch-up-timeout}: time limit for all rounds
     * @param maxUnknownNodes {@code raft.membership.max-unknown-nodes}: links to servers that are not members
     * @param formatLevel {@code raft.format-level}: the newest format level that the server accepts
     * @param discovery {@code raft.discovery}, if it names the members
     * @param listenBeforeFounding {@code raft.membership.listen-before-founding}: whether a server with an empty log
     *     waits for the greetings of an existing cluster before it founds one
     */
    @InternalApi
    public record Membership(
            boolean join,
            int priority,
            int catchUpRounds,
            Duration catchUpTimeout,
            int maxUnknownNodes,
            int formatLevel,
            Optional<Discovery> discovery,
            boolean listenBeforeFounding) {}

    /**
     * @param file {@code raft.trace.file}: the file for this server's events, if they are recorded
     * @param maxBytes {@code raft.trace.max-size}: largest size of that file
     * @param queueBytes {@code raft.trace.max-queue}: bytes of events that wait to be written
     */
    @InternalApi
    public record Tracing(Optional<Path> file, long maxBytes, long queueBytes) {}

    /**
     * @param quotaBytes {@code raft.quota}: how large this server lets the replicated state grow; 0 for no limit
     * @param verifyInterval {@code raft.verify.interval}: time between comparisons of the replicas; 0 for none
     * @param trustSnapshots {@code raft.verify.trust-snapshots}: whether snapshots that differ suspend a server
     */
    @InternalApi
    public record Replica(long quotaBytes, Duration verifyInterval, boolean trustSnapshots, Purging purging) {

        /** The settings of a server that purges only on request. */
        public Replica(long quotaBytes, Duration verifyInterval, boolean trustSnapshots) {
            this(quotaBytes, verifyInterval, trustSnapshots, new Purging(Duration.ZERO, false, false));
        }
    }

    /**
     * @param within {@code raft.purge-within}: how long deleted data may stay in files; 0 for no limit
     * @param isUndecided whether there is no limit only because the user has not chosen between one and a long log
     * @param snapshotsAreWhole {@code raft.snapshot.restores-whole-state}
     */
    @InternalApi
    public record Purging(Duration within, boolean isUndecided, boolean snapshotsAreWhole) {
        /** The ways out of {@link #isUndecided}. */
        public static final String CHOICE = "set raft.purge-within = 0 to keep the log with its deleted data, or a time"
                + " such as 24 h, after which both are removed";
    }

    /**
     * @param keyValuesOnDisk {@code raft.store.key-values}: whether this server has the key-value store on disk
     * @param memoryBytes {@code raft.store.memory}: for the engine
     * @param bufferBytes heap for the writes that the engine does not have yet
     * @param quotaBytes {@code raft.store.quota}: how large this server lets the state on disk grow; 0 for no limit
     * @param readers {@code raft.store.readers}: queries that may read the store at once
     * @param checkInterval {@code raft.store.check-interval}: pause between two checks of all files; 0 for no check
     * @param maxQueryTime {@code raft.store.max-query-time}: how long a query may read
     */
    @InternalApi
    public record Store(
            boolean keyValuesOnDisk,
            long memoryBytes,
            long bufferBytes,
            long quotaBytes,
            int readers,
            Duration checkInterval,
            Duration maxQueryTime) {}
}
