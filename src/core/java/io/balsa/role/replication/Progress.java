package io.balsa.role.replication;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Rpc;
import io.balsa.role.lease.LeaderLease;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * What a leader knows of one follower: {@code nextIndex} and {@code matchIndex} (Figure 2), and the requests in flight.
 *
 * <p>Its {@link State} says what the leader may send to the follower. The transitions:
 *
 * <pre>
 *            accepts an empty request        stores new entries
 *   PROBE ----------------------------> SINGLE ---------------> REPLICATE <--- new follower
 *     ^                                 |    ^                      |
 *     '---------------------------------+----|----------------------'
 *       refuses, is silent, or a large       |
 *       request was lost                     | snapshot installed
 *                                            |
 *   any state --------------------------> SNAPSHOT
 *       needs entries that the leader's log no longer holds
 * </pre>
 *
 * <p>A silent follower ({@code PeerLink#isQuiet}) is in {@code PROBE} and is sent only heartbeats until it answers.
 */
@InternalApi
public final class Progress {
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private long bytesInFlight;
    private long entriesInFlight;
    private long nextIndex;
    private int timesAskedToLead;
    private long matchIndex;

    /** The leader's newest confirmation round when {@link #matchIndex} last rose. */
    private long matchRound;

    /**
     * The state as far as the follower's log decides it. It is never {@link State#SNAPSHOT}: {@link #state} returns
     * that while a snapshot is being sent.
     */
    private State logState = State.REPLICATE;

    private Optional<SnapshotTransfer> snapshotTransfer = Optional.empty();
    private boolean fetching;
    private boolean setBack;
    private long snapshotWantedAfter = -1;

    /** The last entry that was sent on the connection for large messages. */
    private long lastBulkIndex;

    /**
     * Since when the leader has been waiting for the next acknowledgement, and a decaying maximum of such waits. Both
     * are in nanoseconds.
     */
    private long waitingSince;

    private long timeToStore;
    private long bulkSince;
    private long answeredRound;
    private long promisedUntil = LeaderLease.NEVER;
    private long lastHeard;
    private boolean unanswered;

    /** Whether the last heartbeat was left out, so that the pulses of the follower's node stand for its answer. */
    private boolean spared;

    private long matchAtLastTick;
    private Optional<Long> storage = Optional.empty();
    private Optional<Long> removedSince = Optional.empty();

    /** What a leader may send to a follower. */
    public enum State {
        /** Only empty requests, until the follower accepts one: the leader looks for where the logs agree (§5.3). */
        PROBE,
        /**
         * One request with entries at a time, until the follower has stored one. The follower may have no room for that
         * request, and would then refuse all later ones.
         */
        SINGLE,
        /** Requests with entries one after another, without waiting for the answers, up to the configured limits. */
        REPLICATE,
        /**
         * Chunks of a snapshot: the leader's log no longer holds the next entry that the follower needs (§7). If the
         * follower turns out to need no snapshot, the transfer ends and the follower returns to its previous state.
         */
        SNAPSHOT
    }

    /** One request with entries that has not been acknowledged. */
    private record Sent(long last, long entries, long bytes) {}

    /** Begins in {@link State#REPLICATE}, because most followers' logs end where the leader's does. */
    Progress(long nextIndex, long now) {
        this.nextIndex = nextIndex;
        this.lastHeard = now;
    }

    public State state() {
        return snapshotTransfer.isPresent() ? State.SNAPSHOT : logState;
    }

    public long nextIndex() {
        return nextIndex;
    }

    public long matchIndex() {
        return matchIndex;
    }

    /** How often this leader has asked the follower to take over. */
    int timesAskedToLead() {
        return timesAskedToLead;
    }

    public void countAskedToLead() {
        timesAskedToLead++;
    }

    /** The newest confirmation round that the follower has answered. */
    long answeredRound() {
        return answeredRound;
    }

    /** The moment up to which the follower certainly votes for no other server. */
    long promisedUntil() {
        return promisedUntil;
    }

    void onPromise(long until) {
        promisedUntil = Math.max(promisedUntil, until);
    }

    long lastHeard() {
        return lastHeard;
    }

    /** The same, given the last pulse that has vouched for the follower. */
    long lastHeard(long lastPulse) {
        return spared ? Math.max(lastHeard, lastPulse) : lastHeard;
    }

    /** Whether entries are in flight, and others have been acknowledged since the last tick. */
    boolean isStreaming() {
        return !inFlight.isEmpty() && matchIndex > matchAtLastTick;
    }

    void onTick(boolean sparesHeartbeat, long lastPulse) {
        lastHeard = lastHeard(lastPulse);
        spared = sparesHeartbeat;
        matchAtLastTick = matchIndex;
    }

    public int inFlight() {
        return inFlight.size();
    }

    public long bytesInFlight() {
        return bytesInFlight;
    }

    /** Whether the leader does not know yet where the logs agree, with or without a snapshot in flight. */
    boolean isProbing() {
        return logState == State.PROBE;
    }

    /** Whether entries for the follower are being read from disk. */
    boolean isFetching() {
        return fetching;
    }

    void setFetching(boolean underWay) {
        fetching = underWay;
    }

    /**
     * Whether entries may be sent now. The request that exceeds a limit of bytes or entries is still sent.
     *
     * @param atTotalLimit whether the requests in flight to all followers together have reached their limit
     */
    boolean maySendEntries(Settings.Replication limits, boolean atTotalLimit) {
        if (isProbing() || fetching) {
            return false;
        }
        return inFlight.isEmpty()
                || (logState == State.REPLICATE
                        && !atTotalLimit
                        && inFlight.size() < limits.maxInFlight()
                        && entriesInFlight < limits.maxInFlightEntries()
                        && bytesInFlight < limits.maxInFlightBytes());
    }

    /** Whether entries are in flight on the connection for large messages, where small messages can overtake them. */
    boolean isBulkInFlight() {
        return lastBulkIndex > matchIndex;
    }

    /**
     * Whether entries on the connection for large messages have made no progress for so long that they count as lost.
     * Only this timeout reveals the loss. No refusal does, because the heartbeats in the meantime name only entries
     * that the follower has.
     */
    boolean isBulkOverdue(Duration timeout, long now) {
        return isBulkInFlight() && now - bulkSince > timeout.toNanos();
    }

    /** The snapshot that is being sent to the follower, if there is one (§7). */
    Optional<SnapshotTransfer> snapshotTransfer() {
        return snapshotTransfer;
    }

    /** The follower needs entries that the leader's log no longer holds. */
    void startSnapshot(SnapshotTransfer transfer) {
        snapshotTransfer = Optional.of(transfer);
    }

    /** The snapshot is installed, was deleted on the leader's disk, or the follower does not need it any more. */
    void endSnapshot() {
        snapshotTransfer = Optional.empty();
    }

    /** Whether the follower has asked for the leader's state, and this snapshot is new enough for that. */
    boolean wantsSnapshot(EntryId snapshot) {
        return snapshotWantedAfter >= 0 && snapshot.index() > snapshotWantedAfter;
    }

    /** @param index the index that a snapshot must exceed for the follower to take it; -1 when it wants none */
    public void setSnapshotWantedAfter(long index) {
        snapshotWantedAfter = index;
    }

    public void onChunkAnswered(InstallSnapshot.Response response, long now) {
        lastHeard = now;
        snapshotTransfer
                .filter(transfer -> transfer.snapshot().equals(response.snapshot()))
                .ifPresent(transfer -> transfer.answered(response, now));
    }

    /** The follower has everything up to the last entry of a snapshot on its disk. A late answer takes nothing back. */
    void onSnapshotInstalled(EntryId last, long newestRound) {
        if (last.index() >= nextIndex) {
            probe();
            logState = State.SINGLE;
            nextIndex = last.index() + 1;
        }
        raiseMatchIndex(last.index(), newestRound);
        snapshotWantedAfter = wantsSnapshot(last) ? -1 : snapshotWantedAfter;
        nextIndex = Math.max(nextIndex, matchIndex + 1);
    }

    /** How many nanoseconds the follower has recently needed to acknowledge entries. */
    long timeToStore() {
        return timeToStore;
    }

    /** Entries are about to be sent, and no others are in flight. */
    void beginWaiting(long now) {
        waitingSince = now;
    }

    void onSent(Entries batch) {
        nextIndex = batch.last().index() + 1;
        inFlight.addLast(new Sent(batch.last().index(), batch.count(), batch.bytes()));
        bytesInFlight += batch.bytes();
        entriesInFlight += batch.count();
    }

    /** Does the same as {@link #onSent} for entries that were sent on the connection for large messages. */
    void onSentInBulk(Entries batch, long now) {
        if (!isBulkInFlight()) {
            bulkSince = now;
        }
        lastBulkIndex = batch.last().index();
        onSent(batch);
    }

    /** Forgets the requests in flight and sends no entries until the follower has accepted an empty request. */
    public void probe() {
        logState = State.PROBE;
        inFlight.clear();
        bytesInFlight = 0;
        entriesInFlight = 0;
        lastBulkIndex = 0;
    }

    /** The id of the follower's data folder, once it has answered. */
    public Optional<Long> storage() {
        return storage;
    }

    /**
     * Whether a response comes from another data folder than those before; if so, this progress does not describe its
     * sender.
     */
    boolean isFromAnotherFolder(Rpc.Response response) {
        return storage.filter(known -> known != response.sender().storage()).isPresent();
    }

    /**
     * Notes whether the follower is still a member.
     *
     * @param now the present moment when it is no member, empty when it is one
     */
    void setRemoved(Optional<Long> now) {
        removedSince = now.map(moment -> removedSince.orElse(moment));
    }

    /** When the leader first saw a configuration without this follower; empty for a member. */
    Optional<Long> removedSince() {
        return removedSince;
    }

    /**
     * Notes that the follower was heard, and which round it has answered. This holds for a refusal as for an
     * acceptance.
     */
    void onAnswered(AppendEntries.Response response, long now) {
        storage = Optional.of(response.sender().storage());
        lastHeard = now;
        answeredRound = Math.max(answeredRound, response.round());
    }

    /** Whether the follower has not answered the last heartbeat, and had answered the one before. */
    boolean isNewlyUnanswered(long heartbeatRound) {
        boolean before = unanswered;
        unanswered = answeredRound < heartbeatRound;
        return unanswered && !before;
    }

    /** The follower's log contains the entry before the request's. A late response takes nothing back. */
    void onAccepted(AppendEntries.Response response, long newestRound) {
        boolean probed = isProbing();
        if (raiseMatchIndex(response.matchIndex(), newestRound)) {
            timeToStore = Math.max(inFlight.isEmpty() ? 0 : lastHeard - waitingSince, timeToStore / 16 * 15);
            waitingSince = lastHeard;
            bulkSince = lastHeard;
            logState = State.REPLICATE;
        }
        while (!inFlight.isEmpty() && inFlight.peekFirst().last() <= matchIndex) {
            Sent arrived = inFlight.removeFirst();
            bytesInFlight -= arrived.bytes();
            entriesInFlight -= arrived.entries();
        }
        if (probed) {
            logState = State.SINGLE;
            nextIndex = Math.max(matchIndex, response.previous().index()) + 1;
        }
        nextIndex = Math.max(nextIndex, matchIndex + 1);
    }

    private boolean raiseMatchIndex(long index, long newestRound) {
        boolean more = index > matchIndex;
        if (more) {
            matchIndex = index;
            matchRound = newestRound;
        }
        return more;
    }

    /**
     * Whether the follower lacks an entry that it has acknowledged as synced: its disk was set back to an older state.
     *
     * <p>In one term no follower drops what it has acknowledged to the leader of that term (§5.3). Only the order of
     * two messages could be misleading: a refusal that was sent before the acknowledgement and arrives after it. Such a
     * refusal cannot name a round that the leader began after the acknowledgement had arrived.
     */
    boolean lacksAcknowledgedEntries(AppendEntries.Response response) {
        boolean lacking =
                response.previous().index() <= matchIndex || response.hint().index() < matchIndex;
        return !response.success() && response.round() > matchRound && lacking;
    }

    /**
     * Whether this follower is a voter that lacked entries it had acknowledged. The leader still sends it entries, but
     * does not count its acknowledgements.
     */
    public boolean isSetBack() {
        return setBack;
    }

    void markSetBack(boolean found) {
        setBack = found;
    }

    /**
     * Whether a refusal still tells the leader something. A refusal of an older request does not, if the leader has
     * since learnt that the logs agree there, or is probing another index.
     */
    boolean isCurrentRefusal(AppendEntries.Response refusal) {
        long previous = refusal.previous().index();
        return previous > matchIndex && (isProbing() ? previous == nextIndex - 1 : previous < nextIndex);
    }

    /**
     * Probes again, further back in the log.
     *
     * @param agreeing the newest entry on which the two logs may still agree
     */
    void onRefused(AppendEntries.Response refusal, EntryId agreeing) {
        long below = Math.min(agreeing.index() + 1, refusal.previous().index());
        probe();
        nextIndex = Math.max(below, matchIndex + 1);
    }
}
