package io.balsa.role.replication;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import io.balsa.role.time.ElectionTimeout;
import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** The followers of a leader, each with its {@link Progress}, and what a quorum of them has reached. */
@InternalApi
public final class Followers {
    private final Node node;
    private final NavigableMap<NodeId, Progress> followers = new TreeMap<>();
    private final Consumer<NodeId> reportSetBack;
    private boolean anySetBack;

    /**
     * @param reportSetBack is called for each voter that lacks entries that it had acknowledged
     */
    public Followers(Node node, Consumer<NodeId> reportSetBack) {
        this.node = node;
        this.reportSetBack = reportSetBack;
        applyConfiguration();
    }

    public Set<NodeId> ids() {
        return followers.keySet();
    }

    /** Returns null for a server that is no follower. */
    public Progress get(NodeId follower) {
        return followers.get(follower);
    }

    /**
     * Returns the progress that the response is about; null if its sender is no follower. The progress begins anew when
     * the follower has another data folder, or lacks entries that it had acknowledged. The leader sends those again,
     * but no longer counts the follower as a voter.
     */
    Progress progressOf(AppendEntries.Response response) {
        NodeId follower = response.from();
        Progress progress = followers.get(follower);
        if (progress == null) {
            return null;
        }
        boolean anotherFolder = progress.isFromAnotherFolder(response);
        boolean setBack = !anotherFolder && progress.lacksAcknowledgedEntries(response);
        if (anotherFolder || setBack) {
            progress = newProgress();
            followers.put(follower, progress);
        }
        if (setBack && node.log().configuration().isVoter(follower)) {
            progress.markSetBack(true);
            anySetBack = true;
            reportSetBack.accept(follower);
        }
        return progress;
    }

    /**
     * Makes the members of the newest configuration, committed or not, the followers (§6). A removed member is still
     * sent entries until the configuration without it is committed and an election timeout has passed, so that it
     * learns of its removal.
     */
    public void applyConfiguration() {
        Configuration configuration = node.log().configuration();
        configuration.members().keySet().stream()
                .filter(member -> !member.equals(node.id()))
                .forEach(member -> followers.computeIfAbsent(member, absent -> newProgress()));
        long now = node.clock().now();
        followers.forEach((follower, progress) -> {
            progress.setRemoved(configuration.isMember(follower) ? Optional.empty() : Optional.of(now));
            progress.markSetBack(progress.isSetBack() && configuration.isVoter(follower));
        });
        if (node.log().configurationIndex() <= node.commitIndex()) {
            Duration keptFor = node.clock().electionTimeout().max();
            followers
                    .values()
                    .removeIf(progress -> progress.removedSince()
                            .filter(since -> !node.clock().isWithin(keptFor, since))
                            .isPresent());
        }
    }

    private Progress newProgress() {
        return new Progress(node.log().last().index() + 1, node.clock().now());
    }

    /**
     * Whether the acknowledgements and answers of this follower count toward a quorum: not when its disk was set back.
     */
    boolean isTrusted(NodeId follower) {
        Progress progress = followers.get(follower);
        return progress != null
                && !progress.isSetBack()
                && !node.log().configuration().isSetBack(follower);
    }

    /**
     * A voter whose disk was set back and that the configuration does not mark so yet. Empty while the other reachable
     * voters are no majority: marking it would then leave the cluster unable to commit anything.
     */
    public Optional<NodeId> newlySetBack() {
        if (!anySetBack) {
            return Optional.empty(); // the common case, and this runs for every response
        }
        Configuration configuration = node.log().configuration();
        return followers.keySet().stream()
                .filter(follower -> followers.get(follower).isSetBack() && !configuration.isSetBack(follower))
                .filter(follower -> configuration.isQuorum(reachableMembers()))
                .findFirst();
    }

    /** How long a follower's disk has recently taken for a sync. */
    public Duration syncTime(NodeId follower) {
        return Duration.ofNanos(
                Math.max(0, followers.get(follower).timeToStore() - node.peers().delayTo(follower)));
    }

    /** The highest index that is on the synced disks of a quorum, the leader's own disk included (§5.3, §5.4.2). */
    public long replicatedIndex() {
        return reachedByQuorum(Progress::matchIndex, node.log().durable().index());
    }

    /** The newest round that a quorum has answered, given the newest that the leader has begun. */
    long answeredRound(long newest) {
        return reachedByQuorum(Progress::answeredRound, newest);
    }

    /** The moment up to which a quorum certainly votes for no other server. The leader votes for none. */
    long promisedUntil() {
        return reachedByQuorum(Progress::promisedUntil, Long.MAX_VALUE);
    }

    /** The latest moment since which the leader has heard from a quorum. */
    public long quorumHeard() {
        long now = node.clock().now();
        return node.configuration()
                .quorumReached(member ->
                        member.equals(node.id()) ? now : isTrusted(member) ? lastHeard(member) : Long.MIN_VALUE);
    }

    private long lastHeard(NodeId follower) {
        return followers.get(follower).lastHeard(node.peers().vouchFor(follower).heardAt());
    }

    /**
     * Whether a heartbeat would tell no server anything: pulses vouch for a quorum, and each follower is absent, has
     * all that the leader has, or is being sent entries.
     *
     * @param needsRounds whether entries cannot replace heartbeats, because they begin no round
     */
    public boolean needNoHeartbeat(boolean needsRounds) {
        return node.configuration().quorumReached(member -> member.equals(node.id()) || isVouchedFor(member) ? 1 : 0)
                        > 0
                && followers.keySet().stream()
                        .allMatch(follower -> isVouchedFor(follower)
                                ? isUpToDate(follower)
                                        || (!needsRounds
                                                && followers.get(follower).isStreaming())
                                : node.peers().knows(follower)
                                        && node.peers().link(follower).isAbsent());
    }

    private boolean isVouchedFor(NodeId follower) {
        return isTrusted(follower) && node.peers().vouchFor(follower).followsIn(node.currentTerm());
    }

    private boolean isUpToDate(NodeId follower) {
        Progress progress = followers.get(follower);
        return !progress.isProbing()
                && progress.matchIndex() == node.log().last().index()
                && node.peers().vouchFor(follower).hasCommitted(node.commitIndex());
    }

    /** Notes whether this tick has a heartbeat. If it has, only real answers count from now on. */
    public void onTick(boolean hasHeartbeat) {
        followers.forEach((follower, progress) -> progress.onTick(
                !hasHeartbeat && isVouchedFor(follower),
                node.peers().vouchFor(follower).heardAt()));
    }

    /**
     * The members that have answered this leader within an election timeout, without those that are silent or whose
     * disk was set back. The leader itself is one of them.
     */
    public Set<NodeId> reachableMembers() {
        Set<NodeId> reachable = new TreeSet<>(followers.keySet());
        reachable.removeIf(follower -> !isReachable(follower));
        reachable.add(node.id());
        return reachable;
    }

    private boolean isReachable(NodeId follower) {
        return isTrusted(follower)
                && !node.peers().isQuiet(follower)
                && node.clock().isWithin(node.clock().electionTimeout().max(), lastHeard(follower));
    }

    /**
     * The voter that should lead next: reachable, as eligible as possible, and with the highest match index. Among
     * equal voters, the one that was asked least often goes first, because a voter whose disk is full or whose folder
     * is lost ignores the request.
     */
    public Optional<NodeId> successor() {
        Configuration configuration = node.log().configuration();
        return followers.keySet().stream()
                .filter(follower -> configuration.voters().contains(follower) && mayTakeOver(follower))
                .max(Comparator.comparing((NodeId follower) ->
                                node.replica().eligibility(follower) == Replica.Eligibility.ELIGIBLE)
                        .thenComparingLong(follower -> followers.get(follower).matchIndex())
                        .thenComparingInt(follower -> -followers.get(follower).timesAskedToLead()));
    }

    /** Whether the follower answers this leader, is trusted, and may lead. */
    public boolean mayTakeOver(NodeId follower) {
        return isReachable(follower) && node.replica().eligibility(follower).mayLead();
    }

    private long reachedByQuorum(ToLongFunction<Progress> value, long own) {
        return node.log()
                .configuration()
                .quorumReached(member -> member.equals(node.id())
                        ? own
                        : isTrusted(member) ? value.applyAsLong(followers.get(member)) : Long.MIN_VALUE);
    }

    /** Whether the bytes in flight to all followers together have reached their limit. */
    boolean isAtTotalLimit() {
        long bytes = 0;
        for (Progress progress : followers.values()) {
            bytes += progress.bytesInFlight();
        }
        return bytes >= node.settings().replication().maxInFlightTotal();
    }

    /** A large request or a snapshot chunk without an answer for this long counts as lost. */
    Duration lostAfter(NodeId follower) {
        return ElectionTimeout.forDelay(node.clock().timing(), node.peers().delayTo(follower))
                .max()
                .multipliedBy(2);
    }
}
