package io.balsa.role;

import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Local;
import io.balsa.protocol.LogRead;
import io.balsa.role.read.LeaderLease;
import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * A leader's side of log replication (§5.3): decides which entries each follower is sent, and which index, round and
 * moment a quorum of voters has reached.
 */
final class Replication {
    private static final byte[] NOTHING = {};

    private final Node node;
    private final long term;
    private final NavigableMap<NodeId, Progress> followers = new TreeMap<>();
    private final LeaderLease lease;

    private Batch lastBatch = Batch.of(Entries.EMPTY);

    /** The last index of the log when {@link #lastBatch} was made. */
    private long lastBatchEnd;

    private long round;
    private long heartbeatRound;
    private boolean anySetBack;

    /** The entries of one request, with the bytes they are sent as. */
    private record Batch(Entries entries, byte[] block) {
        static Batch of(Entries entries) {
            return new Batch(entries, entries.toByteArray());
        }
    }

    Replication(Node node) {
        this.node = node;
        this.lease = new LeaderLease(node.clock().timing().lease());
        this.term = node.currentTerm();
        applyConfiguration();
    }

    /**
     * Makes the members of the newest configuration, committed or not, the followers (§6). A removed member is still
     * sent entries until the configuration without it is committed and an election timeout has passed, so that it
     * learns of its removal.
     */
    void applyConfiguration() {
        Configuration configuration = node.log().configuration();
        configuration.members().keySet().stream()
                .filter(member -> !member.equals(node.id()))
                .forEach(member -> followers.computeIfAbsent(member, absent -> newProgress()));
        long now = node.clock().now();
        followers.forEach((follower, progress) -> {
            progress.setRemoved(configuration.isMember(follower) ? Optional.empty() : Optional.of(now));
            progress.setBack(progress.isSetBack() && configuration.isVoter(follower));
        });
        if (node.log().configurationIndex() <= node.commitIndex()) {
            Duration keptFor = node.clock().electionTimeout().max();
            followers.values().removeIf(progress -> progress.removedSince()
                    .filter(since -> !node.clock().isWithin(keptFor, since))
                    .isPresent());
        }
    }

    private Progress newProgress() {
        return new Progress(node.log().last().index() + 1, node.clock().now());
    }

    NavigableMap<NodeId, Progress> followers() {
        return followers;
    }

    long round() {
        return round;
    }

    /**
     * Sends every follower the entries, or the part of a snapshot, that it lacks, within the limits for requests in
     * flight.
     */
    void replicate() {
        followers.keySet().forEach(this::replicate);
    }

    /** The lease that the answered rounds give this leader (thesis §6.4.1). */
    LeaderLease lease() {
        return lease;
    }

    /**
     * Begins a new confirmation round: sends an empty request to all followers at once. Quiet ones get the round with
     * the next heartbeat, because reads may begin thousands of rounds a second.
     */
    void confirmLeadership() {
        beginRound();
        for (NodeId follower : followers.keySet()) {
            if (!node.peers().isQuiet(follower)) {
                sendEmpty(follower);
            }
        }
    }

    private void beginRound() {
        round++;
        lease.begin(round, node.clock().now());
    }

    /** Begins the round of a heartbeat, after reporting the followers that have not answered the heartbeat before. */
    void heartbeat() {
        followers.forEach(this::reportIfUnanswered);
        beginRound();
        followers.keySet().forEach(this::sendEmpty);
        heartbeatRound = round;
    }

    /**
     * Updates what is known of the follower and sends what it needs next. The caller checks afterwards whether this
     * changes the commit index or confirms reads.
     */
    void onResponse(AppendEntries.Response response) {
        Progress progress = followers.get(response.from());
        if (progress == null) {
            return;
        }
        boolean anotherFolder = progress.isFromAnotherFolder(response);
        boolean setBack = !anotherFolder && progress.lacksAcknowledgedEntries(response);
        if (anotherFolder || setBack) {
            progress = newProgress();
            followers.put(response.from(), progress);
        }
        if (setBack) {
            onSetBack(response, progress);
        }
        progress.onAnswered(response, node.clock().now());
        if (response.success()) {
            progress.onAccepted(response, round);
            replicate(response.from());
        } else if (progress.isCurrentRefusal(response)) {
            progress.onRefused(response, node.log().lastNotAbove(response.hint()));
            sendEmpty(response.from());
        }
    }

    /**
     * The follower lacks entries that it had acknowledged. The leader sends them again, but no longer counts the
     * follower as a voter.
     */
    private void onSetBack(AppendEntries.Response response, Progress progress) {
        NodeId follower = response.from();
        if (node.log().configuration().isVoter(follower)) {
            progress.setBack(true);
            anySetBack = true;
            node.admission().reportSetBack(follower);
        }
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
    Optional<NodeId> newlySetBack() {
        if (!anySetBack) {
            return Optional.empty(); // the common case, and this runs for every response
        }
        Configuration configuration = node.log().configuration();
        return followers.keySet().stream()
                .filter(follower -> followers.get(follower).isSetBack() && !configuration.isSetBack(follower))
                .filter(follower -> configuration.isQuorum(reachableMembers()))
                .findFirst();
    }

    /** Updates the transfer of a snapshot with the answer to a chunk (Figure 13). */
    void onResponse(InstallSnapshot.Response response) {
        Progress progress = followers.get(response.from());
        if (progress == null) {
            return;
        }
        if (progress.isFromAnotherFolder(response)) {
            return; // the answer is about a data folder that the follower no longer has
        }
        progress.onChunkAnswered(response, node.clock().now());
        if (response.state() == InstallSnapshot.State.INSTALLED) {
            progress.onSnapshotInstalled(response.snapshot(), round);
            progress.endSnapshot(); // if it needs more that is compacted by now, replicate starts a newer one
        }
        replicate(response.from());
    }

    /**
     * Allows chunks that were missed, or that have had no answer for too long, to be sent again. Call it at every
     * heartbeat.
     */
    void resendOverdueChunks() {
        long now = node.clock().now();
        for (NodeId follower : followers.keySet()) {
            Progress progress = followers.get(follower);
            progress.snapshotTransfer().ifPresent(transfer -> transfer.tick(lostAfter(follower), now));
            if (progress.snapshotTransfer()
                    .filter(SnapshotTransfer::isUnreadable)
                    .isPresent()) {
                progress.endSnapshot(); // not sooner, or each answer to an earlier chunk would begin a transfer
            }
        }
    }

    /** A large request or a snapshot chunk without an answer for this long counts as lost. */
    private Duration lostAfter(NodeId follower) {
        return ElectionTimeout.forDelay(node.clock().timing(), node.peers().delayTo(follower))
                .max()
                .multipliedBy(2);
    }

    /** How long a follower's disk has recently taken for a sync. */
    Duration syncTime(NodeId follower) {
        return Duration.ofNanos(
                Math.max(0, followers.get(follower).timeToStore() - node.peers().delayTo(follower)));
    }

    /** A chunk of a snapshot has been read from disk for a follower. */
    void onChunkRead(Local.ChunkRead chunk) {
        Progress progress = followers.get(chunk.follower());
        boolean wanted = progress != null
                && progress.snapshotTransfer()
                        .filter(transfer -> transfer.snapshot().equals(chunk.snapshot()))
                        .isPresent();
        if (!wanted) {
            return;
        }
        SnapshotTransfer transfer = progress.snapshotTransfer().get();
        if (chunk.data().isEmpty()) {
            transfer.markUnreadable(); // it was replaced or is damaged; the next heartbeat starts with the newest
            return;
        }
        if (transfer.send(chunk.offset(), chunk.data().get().length, chunk.done())) {
            sendChunk(chunk, chunk.data().get());
        }
        replicate(chunk.follower());
    }

    private void sendChunk(Local.ChunkRead chunk, byte[] data) {
        int checksum = InstallSnapshot.checksum(data);
        boolean bulk = data.length > Client.SMALL;
        node.peers()
                .sendData(
                        chunk.follower(),
                        self -> new InstallSnapshot.Request(
                                self, term, chunk.snapshot(), chunk.offset(), data, checksum, chunk.done()),
                        bulk);
    }

    /** Entries that were no longer in memory have been read from disk for a follower. */
    void onFetched(Local.Fetched fetched) {
        Progress progress = followers.get(fetched.follower());
        if (progress == null || !progress.isFetching()) {
            return;
        }
        progress.setFetching(false);
        if (fetched.damaged()) {
            node.logCompaction().dropDamaged();
        }
        boolean wanted = !fetched.entries().isEmpty()
                && !progress.isProbing()
                && fetched.epoch() == node.log().epoch()
                && progress.nextIndex() >= node.log().firstIndex()
                && fetched.entries().first().index() == progress.nextIndex();
        if (wanted) {
            send(fetched.follower(), progress, Batch.of(fetched.entries()));
            replicate(fetched.follower());
        }
    }

    /** The highest index that is on the synced disks of a quorum, the leader's own disk included (§5.3, §5.4.2). */
    long replicatedIndex() {
        return reachedByQuorum(Progress::matchIndex, node.log().durable().index());
    }

    /** The newest round that a quorum has answered. */
    long confirmedRound() {
        long confirmed = reachedByQuorum(Progress::answeredRound, round);
        lease.confirm(confirmed);
        return confirmed;
    }

    /** The latest moment since which the leader has heard from a quorum. */
    long quorumHeard() {
        return reachedByQuorum(Progress::lastHeard, node.clock().now());
    }

    /**
     * The members that have answered this leader within an election timeout, without those that are silent or whose
     * disk was set back. The leader itself is one of them.
     */
    Set<NodeId> reachableMembers() {
        Set<NodeId> reachable = new TreeSet<>(followers.keySet());
        Duration recently = node.clock().electionTimeout().max();
        reachable.removeIf(follower -> !isTrusted(follower)
                || node.peers().isQuiet(follower)
                || !node.clock().isWithin(recently, followers.get(follower).lastHeard()));
        reachable.add(node.id());
        return reachable;
    }

    /**
     * The voter that should lead next: reachable, not suspended, if possible not held, and with the highest match
     * index.
     */
    Optional<NodeId> successor() {
        Configuration configuration = node.log().configuration();
        return followers.keySet().stream()
                .filter(follower -> configuration.voters().contains(follower))
                .filter(follower -> isTrusted(follower) && !node.peers().isQuiet(follower))
                .filter(follower -> !node.peers().isSuspended(follower))
                .max(Comparator.comparing((NodeId follower) -> !node.peers().isHeld(follower))
                        .thenComparingLong(follower -> followers.get(follower).matchIndex()));
    }

    private void reportIfUnanswered(NodeId follower, Progress progress) {
        if (progress.isNewlyUnanswered(heartbeatRound)) {
            Duration silence = Duration.ofMillis(node.clock().millisSince(progress.lastHeard()));
            node.recorder().heartbeatUnanswered(follower, silence);
        }
    }

    private long reachedByQuorum(ToLongFunction<Progress> value, long own) {
        return node.log()
                .configuration()
                .quorumReached(member -> member.equals(node.id())
                        ? own
                        : isTrusted(member) ? value.applyAsLong(followers.get(member)) : Long.MIN_VALUE);
    }

    private void replicate(NodeId follower) {
        Progress progress = followers.get(follower);
        boolean lost = progress.isBulkInFlight()
                && progress.isBulkOverdue(lostAfter(follower), node.clock().now());
        if (lost || node.peers().isQuiet(follower)) {
            progress.probe();
        }
        if (progress.nextIndex() < node.log().firstIndex()) {
            sendSnapshot(follower, progress);
            return;
        }
        if (progress.wantsRefillFrom(node.logCompaction().last())) {
            sendSnapshot(follower, progress); // its log is sound, so it gets entries too
        } else {
            progress.endSnapshot();
        }
        Settings.Replication limits = node.settings().replication();
        while (progress.nextIndex() <= node.log().last().index() && progress.maySendEntries(limits, isAtTotalLimit())) {
            Batch batch = batch(progress.nextIndex());
            if (batch.entries().isEmpty()) {
                progress.setFetching(true);
                node.fetch(follower, progress.nextIndex());
            } else {
                send(follower, progress, batch);
            }
        }
    }

    /**
     * The next entries from {@code from} on. Followers with the same next index are sent the same bytes, encoded once.
     */
    private Batch batch(long from) {
        long end = node.log().last().index();
        if (lastBatch.entries().first().index() != from || lastBatchEnd != end) {
            lastBatch = Batch.of(
                    node.log().batch(from, node.settings().replication().maxBatchBytes()));
            lastBatchEnd = end;
        }
        return lastBatch;
    }

    /** Whether the bytes in flight to all followers together have reached their limit. */
    private boolean isAtTotalLimit() {
        long bytes = 0;
        for (Progress progress : followers.values()) {
            bytes += progress.bytesInFlight();
        }
        return bytes >= node.settings().replication().maxInFlightTotal();
    }

    /**
     * Reads the next chunk of the newest snapshot for a follower that needs compacted entries (§7) or a refill. The
     * chunk is sent when it has been read.
     */
    private void sendSnapshot(NodeId follower, Progress progress) {
        if (node.peers().isQuiet(follower)) {
            return;
        }
        if (progress.snapshotTransfer().isEmpty()) {
            EntryId newest = node.logCompaction().last();
            node.logger().info("{} sends {} its snapshot up to {}", node.id(), follower, newest);
            progress.startSnapshot(new SnapshotTransfer(newest, node.clock().now()));
        }
        SnapshotTransfer transfer = progress.snapshotTransfer().orElseThrow();
        transfer.next(node.settings().snapshots().maxInFlight()).ifPresent(offset -> {
            transfer.read();
            int bytes = node.settings().snapshots().chunkBytes();
            EntryId snapshot = transfer.snapshot();
            node.parts()
                    .reader()
                    .tell(new LogRead.Chunk(
                            follower, snapshot, offset, bytes, node.context().getSelf()));
        });
    }

    private void send(NodeId follower, Progress progress, Batch batch) {
        EntryId previous = node.log().idAt(progress.nextIndex() - 1);
        byte[] block = batch.block();
        // What follows a large message takes the same connection: on the other one it would arrive first and be
        // refused.
        boolean bulk = block.length > Client.SMALL || progress.isBulkInFlight();
        node.peers()
                .sendData(
                        follower,
                        self -> new AppendEntries.Request(self, term, previous, block, node.commitIndex(), round),
                        bulk);
        if (progress.inFlight() == 0) {
            progress.beginWaiting(node.clock().now());
        }
        if (bulk) {
            progress.onSentInBulk(batch.entries(), node.clock().now());
        } else {
            progress.onSent(batch.entries());
        }
    }

    /**
     * Sends an empty request, which serves as heartbeat, as probe and as confirmation round. While large entries are in
     * flight it names only entries that the follower has, so that it is not refused if it overtakes them.
     */
    private void sendEmpty(NodeId follower) {
        Progress progress = followers.get(follower);
        long wanted = progress.isBulkInFlight() ? progress.matchIndex() : progress.nextIndex() - 1;
        long index = Math.max(wanted, node.log().base().index());
        EntryId previous = node.log().idAt(index);
        long commit = Math.min(node.commitIndex(), index);
        node.peers().tell(follower, self -> new AppendEntries.Request(self, term, previous, NOTHING, commit, round));
    }
}
