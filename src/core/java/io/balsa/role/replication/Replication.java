package io.balsa.role.replication;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Local;
import io.balsa.protocol.LogRead;
import io.balsa.role.lease.LeaderLease;
import io.balsa.role.state.Node;
import java.time.Duration;
import java.util.Optional;

/**
 * A leader's side of log replication (§5.3): decides which entries each follower is sent, and begins the rounds that
 * confirm the leadership.
 */
@InternalApi
public final class Replication {
    private static final byte[] NOTHING = {};
    private static final Optional<Boolean> NO_LEASE = Optional.of(true);

    private final Node node;
    private final long term;
    private final Followers followers;
    private final SnapshotSender snapshots;
    private final LeaderLease lease = new LeaderLease();

    private Batch lastBatch = Batch.of(Entries.EMPTY);

    /** The last index of the log when {@link #lastBatch} was made. */
    private long lastBatchEnd;

    private long round;
    private long heartbeatRound;

    /** The entries of one request, with the bytes they are sent as. */
    private record Batch(Entries entries, byte[] block) {
        static Batch of(Entries entries) {
            return new Batch(entries, entries.toByteArray());
        }
    }

    public Replication(Node node, Followers followers) {
        this.node = node;
        this.followers = followers;
        this.snapshots = new SnapshotSender(node, followers);
        this.term = node.currentTerm();
    }

    public long round() {
        return round;
    }

    /**
     * Sends every follower the entries, or the part of a snapshot, that it lacks, within the limits for requests in
     * flight.
     */
    void replicate() {
        followers.ids().forEach(this::replicate);
    }

    /** The lease that the answered rounds give this leader (thesis §6.4.1). */
    public LeaderLease lease() {
        return lease;
    }

    /** Whether the promises of a quorum still exclude another leader. */
    public boolean holdsLease(long now) {
        return lease.holds(followers.promisedUntil(), now);
    }

    /**
     * Begins a new confirmation round: sends an empty request to all followers at once. Quiet ones get the round with
     * the next heartbeat, because reads may begin thousands of rounds a second.
     */
    public void confirmLeadership() {
        beginRound();
        for (NodeId follower : followers.ids()) {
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
    public void heartbeat() {
        followers.ids().forEach(this::reportIfUnanswered);
        beginRound();
        followers.ids().forEach(this::sendEmpty);
        heartbeatRound = round;
    }

    /**
     * Updates what is known of the follower and sends what it needs next. The caller checks afterwards whether this
     * changes the commit index or confirms reads.
     */
    public void onResponse(AppendEntries.Response response) {
        Progress progress = followers.progressOf(response);
        if (progress == null) {
            return;
        }
        progress.onAnswered(response, node.clock().now());
        if (response.promise().isPresent()) {
            AppendEntries.Promise promise = response.promise().get();
            Duration span = node.clock().timing().lease(Duration.ofMillis(promise.millis()), promise.driftPercent());
            progress.onPromise(lease.after(response.round(), span));
        }
        if (response.success()) {
            progress.onAccepted(response, round);
            replicate(response.from());
        } else if (progress.isCurrentRefusal(response)) {
            progress.onRefused(response, node.log().lastNotAbove(response.hint()));
            sendEmpty(response.from());
        }
    }

    /** Updates the transfer of a snapshot with the answer to a chunk (Figure 13). */
    public void onResponse(InstallSnapshot.Response response) {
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

    /** Sends again the chunks that were missed or lost, and whatever else is due. Call it at every heartbeat. */
    public void resend() {
        snapshots.resendOverdueChunks();
        replicate();
    }

    /** Sends a chunk of a snapshot that has been read from disk for a follower, and what that one needs next. */
    public void onChunkRead(Local.ChunkRead chunk) {
        if (snapshots.onChunkRead(chunk)) {
            replicate(chunk.follower());
        }
    }

    /** Entries that were no longer in memory have been read from disk for a follower. */
    public void onFetched(Local.Fetched fetched) {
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

    /** The newest round that a quorum has answered. */
    public long confirmedRound() {
        long confirmed = followers.answeredRound(round);
        lease.confirm(confirmed);
        return confirmed;
    }

    private void reportIfUnanswered(NodeId follower) {
        Progress progress = followers.get(follower);
        if (progress.isNewlyUnanswered(heartbeatRound)) {
            Duration silence = Duration.ofMillis(node.clock().millisSince(progress.lastHeard()));
            node.recorder().heartbeatUnanswered(follower, silence);
        }
    }

    private void replicate(NodeId follower) {
        if (!node.replica().mayReplicateTo(follower)) {
            return;
        }
        Progress progress = followers.get(follower);
        boolean lost = progress.isBulkInFlight()
                && progress.isBulkOverdue(
                        followers.lostAfter(follower), node.clock().now());
        if (lost || node.peers().isQuiet(follower)) {
            progress.probe();
        }
        if (progress.nextIndex() < node.log().firstIndex()) {
            snapshots.send(follower, progress);
            return;
        }
        if (progress.wantsSnapshot(node.logCompaction().last())) {
            snapshots.send(follower, progress); // it lacks no compacted entry, so it gets entries too
        } else {
            progress.endSnapshot();
        }
        sendEntries(follower, progress);
    }

    private void sendEntries(NodeId follower, Progress progress) {
        Settings.Replication limits = node.settings().replication();
        while (progress.nextIndex() <= node.log().last().index()
                && progress.maySendEntries(limits, followers.isAtTotalLimit())) {
            Batch batch = batch(progress.nextIndex());
            if (batch.entries().isEmpty()) {
                progress.setFetching(true);
                fetch(follower, progress.nextIndex());
            } else {
                send(follower, progress, batch);
            }
        }
    }

    /** Reads older entries from disk for a follower. They arrive as {@link Local.Fetched}. */
    private void fetch(NodeId follower, long from) {
        long to = node.log().durable().index();
        int bytes = node.settings().replication().maxBatchBytes();
        node.workers()
                .reader()
                .tell(new LogRead.Fetch(
                        node.log().epoch(),
                        follower,
                        from,
                        to,
                        bytes,
                        node.context().getSelf()));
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

    private void send(NodeId follower, Progress progress, Batch batch) {
        EntryId previous = node.log().idAt(progress.nextIndex() - 1);
        byte[] block = batch.block();
        // Entries that follow a large message take the same connection. On the connection for small messages they would
        // arrive first, and the follower would refuse them.
        boolean bulk = block.length > Client.SMALL || progress.isBulkInFlight();
        node.peers()
                .sendData(
                        follower,
                        self -> new AppendEntries.Request(
                                self, term, previous, block, node.commitIndex(), round, noLease()),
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
        node.peers()
                .tell(
                        follower,
                        self -> new AppendEntries.Request(self, term, previous, NOTHING, commit, round, noLease()));
    }

    private Optional<Boolean> noLease() {
        return lease.needsPromises() ? Optional.empty() : NO_LEASE;
    }
}
