package io.balsa.monitor;

import io.balsa.InternalApi;
import io.balsa.config.NodeConfig;
import io.balsa.measure.StallTimer;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.trace.RaftEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Decides whether a node is ready, and whether all is well with it, from its status and its events.
 *
 * <p>A ready node serves requests, and has caught up so far that a rolling restart may go on to the next one. It stays
 * ready during an election, which would otherwise make a load balancer drop all nodes at once.
 */
@InternalApi
public final class Health {
    /**
     * The alarms with which a node answers no reads. The others reach all nodes at once while reads and deletes still
     * work, so they must not make a load balancer drop the node.
     */
    private static final Set<String> NOT_SERVING = Set.of(Alarm.REPLICA_SUSPENDED, Alarm.POISON_COMMAND);

    private final Duration maxSilence;
    private final long maxLag;
    private final LongSupplier clock;
    private final CatchUpCheck catchUp;
    private final StallTimer progress = new StallTimer();
    private volatile boolean full;
    private boolean knowsLeader;

    /** When the node last ceased to know a leader, ns. */
    private long leaderLostAt;

    /**
     * @param maxSilence how long a leader may be silent before it counts as lost, and how long an election may take
     * @param maxLag how many committed entries may be waiting to be applied
     * @param clock ns
     */
    public Health(Duration maxSilence, long maxLag, LongSupplier clock) {
        this.maxSilence = maxSilence;
        this.maxLag = maxLag;
        this.clock = clock;
        this.catchUp = new CatchUpCheck(maxLag, clock);
        this.leaderLostAt = clock.getAsLong() - maxSilence.toNanos();
    }

    /** Returns the checks for a node with this configuration. */
    public static Health of(NodeConfig config) {
        return new Health(
                config.settings().timing().electionMax().multipliedBy(2),
                config.http().readyMaxLag(),
                System::nanoTime);
    }

    /**
     * One condition for readiness or health.
     *
     * @param name leader, applied, storage, replica, admitted or member for readiness; alarms, progress or cluster
     * @param detail the reason for the result
     */
    public record Check(String name, boolean ok, String detail) {}

    /**
     * What readiness needs besides the node's status.
     *
     * @param refusal why the other members refuse this node, if they do
     * @param applied the last index that this node has applied, at any time
     * @param status asks the member at an address
     */
    public record Sources(
            Optional<String> refusal, LongSupplier applied, Function<String, CompletionStage<Status>> status) {}

    /** Remembers whether the disk is full, and when the leader was lost. The node's status has neither. */
    public synchronized void hear(RaftEvent event) {
        if (event instanceof RaftEvent.StorageFull storage) {
            full = storage.full();
        } else if (event instanceof RaftEvent.LeaderChanged change) {
            if (!isElecting()) {
                catchUp.reset();
            }
            knowsLeader = change.leader().isPresent();
            leaderLostAt = clock.getAsLong();
        }
    }

    /** Returns true if the disk has no room for more of the log. */
    public boolean isFull() {
        return full;
    }

    /** Returns the result of each condition for readiness within a second. The stage does not fail. */
    public CompletionStage<List<Check>> readiness(Status status, Sources sources) {
        Check leader = leader(status);
        if (!leader.ok()) {
            catchUp.reset();
        }
        CompletionStage<Optional<String>> behind =
                leader.ok() ? catchUp.ask(status, sources) : CompletableFuture.completedFuture(Optional.empty());
        return behind.thenApply(why -> Stream.of(
                        Stream.of(leader, applied(status, why), storage(status), replica(status)),
                        sources.refusal().stream().map(reason -> GroupCheck.ADMITTED.result(false, reason)),
                        membership(status).stream().map(reason -> GroupCheck.MEMBER.result(false, reason)))
                .flatMap(checks -> checks)
                .toList());
    }

    /**
     * Returns whether the cluster goes on without this node. It was removed, or another node leads a majority while
     * this one is refused, suspended, or far behind what that leader has applied. So an outage does not count, and a
     * leader is never left behind by its followers. The stage does not fail.
     */
    public CompletionStage<Boolean> isLeftBehind(Status status, Sources sources) {
        if (membership(status).isPresent() || leads(status)) {
            return CompletableFuture.completedFuture(membership(status).isPresent());
        }
        return CatchUpCheck.leaderOf(status, sources)
                .map(answer -> answer.handle((leader, silent) ->
                        silent == null && leads(leader) && leader.quorum() && cannotFollow(status, leader, sources)))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    private boolean cannotFollow(Status own, Status leader, Sources sources) {
        return sources.refusal().isPresent()
                || own.alarms().stream().anyMatch(alarm -> alarm.name().equals(Alarm.REPLICA_SUSPENDED))
                || CatchUpCheck.installs(own, leader)
                || leader.applied() - sources.applied().getAsLong() > maxLag;
    }

    /** Returns the check that fails with any critical alarm, although the node may be ready. */
    public static Check alarms(Status status) {
        List<String> critical = status.alarms().stream()
                .filter(Alarm::critical)
                .map(Alarm::name)
                .toList();
        return GroupCheck.ALARMS.result(
                critical.isEmpty(),
                critical.isEmpty() ? "no critical alarm is raised" : "raised: " + String.join(", ", critical));
    }

    /**
     * Returns the check that fails when this node's disk hangs. It also fails when entries have waited since an earlier
     * call and none was applied: the state machine is blocked, or the disks of a majority hang.
     *
     * @param now ns
     */
    public synchronized Check progress(Status status, StallTimer disk, long now) {
        progress.update(status.last().index(), status.applied(), now);
        return progress.stall()
                .map(stall -> GroupCheck.PROGRESS.result(
                        false, "entry " + (status.applied() + 1) + " has waited for " + stall.toSeconds() + " s"))
                .or(() -> disk.stall()
                        .map(stall -> GroupCheck.PROGRESS.result(
                                false, "its disk has synced nothing for " + stall.toSeconds() + " s")))
                .orElse(GroupCheck.PROGRESS.result(true, "it applies its entries"));
    }

    /** Returns the alarms for readers without a token. The exception of a state machine may quote a command. */
    public static List<Alarm> forAnybody(Status status) {
        String blocked = "the state machine fails at index "
                + status.replica().map(Replica::poisonIndex).orElse(0L) + "; client.sh diagnose shows the exception";
        return status.alarms().stream()
                .map(alarm -> alarm.name().equals(Alarm.POISON_COMMAND)
                        ? new Alarm(alarm.name(), alarm.critical(), blocked, alarm.nextStep())
                        : alarm)
                .toList();
    }

    /** Returns the alarms without their texts, which may quote an event or name a timer. */
    public static List<Alarm> namesOnly(Status status) {
        return status.alarms().stream()
                .map(alarm -> new Alarm(
                        alarm.name(), alarm.critical(), "the details need credentials", "run client.sh diagnose"))
                .toList();
    }

    private static Check replica(Status status) {
        return status.alarms().stream()
                .filter(alarm -> NOT_SERVING.contains(alarm.name()))
                .findFirst()
                .map(alarm -> GroupCheck.REPLICA.result(false, "it has the alarm " + alarm.name()))
                .orElse(GroupCheck.REPLICA.result(true, "its state machine is neither suspended nor blocked"));
    }

    private static Optional<String> membership(Status status) {
        return peer(status, status.node()).isEmpty() ? Optional.of("it is no member") : Optional.empty();
    }

    private Check leader(Status status) {
        if (leads(status)) {
            return GroupCheck.LEADER.result(
                    status.quorum(), "it leads, and hears " + (status.quorum() ? "a" : "no") + " majority");
        }
        if (status.leader().isEmpty()) {
            boolean electing = isElecting();
            return GroupCheck.LEADER.result(electing, electing ? "an election has just begun" : "no leader is known");
        }
        String id = status.leader().get();
        long contact = peer(status, id).map(Peer::lastContactMs).orElse(-1L);
        boolean heard = contact >= 0 && contact <= maxSilence.toMillis();
        String when = contact < 0 ? "not been heard yet" : "been heard " + contact + " ms ago";
        return GroupCheck.LEADER.result(heard, "the leader " + id + " has " + when);
    }

    /** Whether the node had a leader a moment ago. The event of the loss may come after the status that shows it. */
    private synchronized boolean isElecting() {
        return knowsLeader || clock.getAsLong() - leaderLostAt < maxSilence.toNanos();
    }

    /** A leader that hands over names no leader. */
    static boolean leads(Status status) {
        return status.role().equals("Leader");
    }

    static Optional<Peer> peer(Status status, String id) {
        return status.peers().stream().filter(peer -> peer.node().equals(id)).findFirst();
    }

    private Check applied(Status status, Optional<String> behind) {
        long lag = Math.max(0, status.commitIndex() - status.applied());
        return GroupCheck.APPLIED.result(
                behind.isEmpty() && lag <= maxLag,
                behind.orElse(lag + " entries are committed and not applied, of at most " + maxLag));
    }

    /** Returns whether a node takes no entries, because its disk has too little room for the state on disk. */
    public static boolean isStoreFull(Status status) {
        return status.alarms().stream().anyMatch(alarm -> alarm.name().equals(Alarm.STORE_FULL));
    }

    private Check storage(Status status) {
        if (status.alarms().stream().anyMatch(alarm -> alarm.name().equals(Alarm.FOLDER_LOST))) {
            return GroupCheck.STORAGE.result(false, "the data folder is lost");
        }
        if (isStoreFull(status)) {
            return GroupCheck.STORAGE.result(false, "the disk has too little room for the state on disk");
        }
        return GroupCheck.STORAGE.result(
                !full, full ? "the disk has no room for more of the log" : "the disk has room");
    }
}
