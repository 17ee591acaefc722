package io.balsa.role.state;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.dispatch.ActorLog;
import io.balsa.measure.Measures;
import io.balsa.model.Advice;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Local;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import io.balsa.role.history.OtherHistories;
import io.balsa.role.history.OwnHistory;
import io.balsa.role.lease.StateAge;
import io.balsa.role.lease.VoterLease;
import io.balsa.role.log.CommitQueue;
import io.balsa.role.log.Pending;
import io.balsa.role.log.RaftLog;
import io.balsa.role.observer.Recorder;
import io.balsa.role.peer.Links;
import io.balsa.role.peer.PeerLink;
import io.balsa.role.peer.Peers;
import io.balsa.role.time.Clock;
import io.balsa.storage.HardState;
import io.balsa.storage.Storage;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;

/**
 * The state and the parts that a server keeps when its role changes: the persistent state of Figure 2, its log, clock
 * and links, and the actors that work for it.
 */
@InternalApi
public final class Node {
    private final ActorContext<RaftMessage> context;
    private final Settings settings;
    private final Storage storage;
    private final Workers workers;
    private final RaftLog log;
    private final LogCompaction logCompaction;
    private final CommitQueue commitQueue;
    private final OwnHistory history;
    private final OtherHistories otherHistories;
    private final Clock clock;
    private final Peers peers;
    private final Recorder recorder;
    private final StateAge stateAge = new StateAge();
    private final BackupSnapshots backupSnapshots = new BackupSnapshots(this);
    private Replica replica;
    private VoterLease voterLease;
    private boolean joined;
    private long logTime;
    private boolean storageFull;
    private boolean stateFull;

    /** Recovers the state and opens the links. {@link #start} completes the node. */
    public Node(
            ActorContext<RaftMessage> context,
            Settings settings,
            Clock clock,
            Workers workers,
            Links links,
            Function<Node, Recorder> recorderOf) {
        this.context = context;
        this.settings = settings;
        this.storage = workers.storage();
        this.workers = workers;
        this.clock = clock;
        this.recorder = recorderOf.apply(this);
        this.log = new RaftLog(storage, workers.journal(), settings);
        this.logCompaction = new LogCompaction(this);
        this.commitQueue = new CommitQueue(
                workers.applier(),
                workers.applierBriefly(),
                log,
                logCompaction.last().index());
        this.history = new OwnHistory(storage.historyStore(), log, commitIndex(), workers.journal(), clock);
        this.otherHistories =
                new OtherHistories(history, clock, peer -> folderOf(peer).isPresent());
        this.peers = new Peers(
                settings,
                clock,
                (peer, address) -> recorder.observe(peer, links.open(peer, address, context)),
                this::open,
                members -> links.expect(members, context));
        peers.openSeedLinks(
                settings.membership().join() ? settings.bootstrap().members() : Collections.emptySortedMap());
        peers.applyConfiguration(log.configuration());
    }

    /**
     * Takes the parts that are made from the recovered state. Call it once, before the first role begins.
     *
     * @param hasJoined see {@link MemberStatus#joined}
     */
    public void start(Replica ownReplica, boolean hasJoined) {
        replica = ownReplica;
        joined = hasJoined;
        voterLease = new VoterLease(clock.timing().electionMin(), hardState().promise(), storage.held(), clock.now());
        logTime = lastTime();
    }

    public ActorContext<RaftMessage> context() {
        return context;
    }

    public Settings settings() {
        return settings;
    }

    /** Returns the command line that runs a verb in this server's group, for advice to operators. */
    public String command(String verb) {
        return Advice.command(settings().group(), verb);
    }

    public NodeId id() {
        return settings.nodeId();
    }

    public Clock clock() {
        return clock;
    }

    public RaftLog log() {
        return log;
    }

    public CommitQueue commitQueue() {
        return commitQueue;
    }

    public LogCompaction logCompaction() {
        return logCompaction;
    }

    public BackupSnapshots backupSnapshots() {
        return backupSnapshots;
    }

    public OwnHistory history() {
        return history;
    }

    public OtherHistories otherHistories() {
        return otherHistories;
    }

    public Peers peers() {
        return peers;
    }

    public Workers workers() {
        return workers;
    }

    public Measures measures() {
        return workers.measures();
    }

    /** Latest term this server has seen; persistent. */
    public long currentTerm() {
        return hardState().currentTerm();
    }

    /** The candidate that received this server's vote in the current term; persistent. */
    public Optional<NodeId> votedFor() {
        return hardState().votedFor();
    }

    public Recorder recorder() {
        return recorder;
    }

    /** Saves a newer term, without a vote in it; on disk when this returns. */
    public void adoptTerm(long term) {
        saveBallot(term, Optional.empty(), hardState().storageIds());
        recorder.ballotSaved();
    }

    /** Saves a vote; on disk when this returns. */
    public void vote(long term, NodeId candidate) {
        clock.countElection();
        saveBallot(term, Optional.of(candidate), hardState().storageIds());
        recorder.ballotSaved();
    }

    private void saveBallot(long term, Optional<NodeId> vote, SortedMap<NodeId, Long> storageIds) {
        Duration promise = voterLease.shortened(hardState().promise(), clock.now());
        storage.hardStateStore().save(new HardState(term, vote, storageIds, promise));
    }

    /** The ids of the data folders with which this server first saw the voters; persistent. */
    public Map<NodeId, Long> storageIds() {
        return hardState().storageIds();
    }

    /** The id of the data folder that this server knows a peer by; empty if it has never met that peer. */
    public Optional<Long> folderOf(NodeId peer) {
        return configuration()
                .storageOf(peer)
                .or(() -> Optional.ofNullable(storageIds().get(peer)));
    }

    /** The ids of {@link #storageIds} with this server's own, and only of those that are voters now. */
    public SortedMap<NodeId, Long> storageIdsOfVoters() {
        SortedMap<NodeId, Long> known = new TreeMap<>(storageIds());
        known.put(id(), storageId());
        known.keySet().removeIf(member -> !configuration().isVoter(member));
        return known;
    }

    /** Saves the id of a voter's data folder; on disk when this returns. */
    public void saveStorageId(NodeId voter, long storageId) {
        NavigableMap<NodeId, Long> storageIds = new TreeMap<>(storageIds());
        storageIds.put(voter, storageId);
        if (canSaveBallot()) {
            saveBallot(currentTerm(), votedFor(), storageIds);
        }
    }

    public long commitIndex() {
        return commitQueue.commitIndex();
    }

    /** The newest configuration in the log, committed or not (§6). */
    public Configuration configuration() {
        return log.configuration();
    }

    public Configuration committedConfiguration() {
        return log.configurationAt(commitIndex());
    }

    /**
     * Whether this server may grant a vote. It may not while a leader's lease that it helped to confirm can still be
     * valid, even if it did so before its last start. Nor may it while it may have forgotten earlier votes, or cannot
     * save this one. A server that is the only member has confirmed no other leader's lease.
     *
     * @param transfer whether the leader itself asked for the election
     */
    public boolean mayVote(boolean transfer) {
        boolean alone = memberStatus().isAlone();
        return memberStatus().mayGrant() && (alone || !voterLease.binds(clock.now(), transfer)) && canSaveBallot();
    }

    /** Promises the current leader to vote for no other server for the minimum election timeout. */
    public void renewVoterLease() {
        voterLease.renew(clock.now());
    }

    /**
     * Returns that promise as the leader may rely on it; empty if its length cannot be saved. Only the first promise,
     * and the first under a longer timeout, writes to the disk.
     */
    public Optional<AppendEntries.Promise> statePromise() {
        Duration stated = voterLease.stated();
        HardState saved = hardState();
        if (saved.promise().toMillis() < stated.toMillis()) {
            if (isStorageFull() || !canSaveBallot()) {
                return Optional.empty();
            }
            storage.hardStateStore().save(new HardState(currentTerm(), votedFor(), saved.storageIds(), stated));
        }
        return Optional.of(
                new AppendEntries.Promise(stated.toMillis(), clock.timing().clockDriftPercent()));
    }

    /** Returns for how long that promise, or one from before the start, still binds this server. */
    public Duration remainingPromise() {
        return memberStatus().isAlone() ? Duration.ZERO : voterLease.remaining(clock.now());
    }

    /** How recent the committed state of this server is. */
    public StateAge stateAge() {
        return stateAge;
    }

    /** The status of this server as a member, given its data folder and the newest configuration in its log. */
    public MemberStatus memberStatus() {
        return new MemberStatus(log.configuration(), log.undecidedAfter(commitIndex()), id(), storageId(), joined);
    }

    /** Whether this server takes no entries, for lack of room or of its data folder. */
    public boolean isStorageFull() {
        return storageFull || stateFull || hasLostFolder();
    }

    /** Whether files of the data folder are known to be gone. Nothing that this server writes would be durable. */
    public boolean hasLostFolder() {
        return storage.loss().isPresent();
    }

    /** Whether a new term or a vote would survive a restart. Ask just before saving one: this looks at the disk. */
    public boolean canSaveBallot() {
        return storage.takesBallot();
    }

    /** Notes whether the state machine lacks room. The server then takes no entries, as with a full log. */
    public void setStateFull(boolean full) {
        stateFull = full;
    }

    public void setStorageFull(boolean full) {
        if (hasLostFolder()) {
            return; // a lost folder refuses files like a full disk, and has an alarm of its own
        }
        storageFull = full;
        recorder.storageFull(full);
        String what = full
                ? "{}: the disk is full: no more entries are taken; free space in {}"
                : "{}: the disk has room again in {}";
        logger().warn(what, id(), settings.dataDir());
    }

    /** Deletes the entry at {@code index} and all that follow it, because they conflict with the leader's (§5.3). */
    public void truncateFrom(long index) {
        log.truncateFrom(index, Math.max(commitIndex(), history.committed()));
        recorder.truncated(index);
        applyNewestConfiguration();
    }

    /** Appends entries to the log in memory; the journal writes them to disk. */
    public void append(Entries entries) {
        log.append(entries);
        recorder.appended(entries);
        applyNewestConfiguration();
        logTime = entries.timeAt(entries.last().index());
    }

    /** Uses the newest configuration in the log, committed or not (§6). */
    void applyNewestConfiguration() {
        peers.applyConfiguration(log.configuration());
        recorder.configurationChanged(log.configuration());
    }

    /**
     * Notes how far the journal has synced the log. A sync in a lost folder does not count.
     *
     * @return whether the durable part of the log grew
     */
    public boolean onPersisted(Local.Persisted persisted) {
        boolean grew = !hasLostFolder() && log.onPersisted(persisted);
        if (grew) {
            recorder.persisted();
            logCompaction.onPersisted();
        }
        return grew;
    }

    /**
     * Commits all entries up to {@code index}.
     *
     * @param clients the waiting requests whose first entry is now committed
     */
    public void commit(long index, List<Pending.Batch> clients) {
        boolean more = index > commitIndex();
        history.onCommit(index);
        replica.onCommit(index);
        commitQueue.commit(index, clients);
        if (more) {
            recorder.committed();
        }
    }

    /** The state machine has applied everything up to {@code index}. */
    public void onApplied(long index) {
        recorder.applied(index);
        commitQueue.onApplied(index);
    }

    /**
     * The log time of the newest entry, in milliseconds. Log time continues from there when this server leads. Entries
     * that were removed from the log do not count: they may be ahead of the time by which the cluster went on without
     * them.
     */
    public long logTime() {
        return log.last().equals(logCompaction.last()) ? logCompaction.time() : logTime;
    }

    public Replica replica() {
        return replica;
    }

    public Logger logger() {
        return ActorLog.unlessOff(context.getLog(), context);
    }

    public Sender sender(NodeId to) {
        return new Sender(settings.clusterId(), settings.group(), id(), to, storageId(), 0);
    }

    /** The id of this server's data folder, which its messages to peers carry. */
    public long storageId() {
        return storage.identity().storageId();
    }

    private PeerLink open(NodeId peer, Link link) {
        return new PeerLink(peer, sender(peer), link, clock, history::tag);
    }

    private HardState hardState() {
        return storage.hardStateStore().current();
    }

    private long lastTime() {
        long last = log.last().index();
        Entries entries = last == 0 ? Entries.EMPTY : storage.log().read(last, last, 1);
        return entries.isEmpty() ? 0 : entries.timeAt(last);
    }
}
