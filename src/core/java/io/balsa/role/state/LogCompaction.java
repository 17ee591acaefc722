package io.balsa.role.state;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.journal.Journal;
import io.balsa.machine.apply.Applier;
import io.balsa.machine.snapshot.SnapshotWriter;
import io.balsa.model.EntryId;
import io.balsa.model.Invariant;
import io.balsa.model.Snapshot;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Local;
import io.balsa.protocol.reply.AdminReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Decides when a snapshot becomes valid and which part of the log it replaces (§7). A snapshot of this server's own
 * state becomes valid only when all entries that it includes are on this server's disk. Log entries are deleted only
 * after that.
 */
@InternalApi
public final class LogCompaction {
    private static final int MAX_WAITING = 100;

    private final Node node;
    private final Workers workers;
    private final Settings.Snapshots limits;
    private final List<AdminRequest.TriggerSnapshot> awaitingSegment = new ArrayList<>();
    private final List<AdminRequest.TriggerSnapshot> waiting = new ArrayList<>();
    private final List<Consumer<Optional<String>>> listeners = new ArrayList<>();
    private Optional<Snapshot> newest;
    private Optional<Snapshot> written = Optional.empty();
    private boolean damagedLogAwaitsSegment;

    /** The log is damaged, and is dropped with the first snapshot after this index; -1 if it is not. */
    private long damagedLogEnd = -1;

    LogCompaction(Node node) {
        this.node = node;
        this.workers = node.workers();
        this.limits = node.settings().snapshots();
        this.newest = workers.storage().snapshot().map(file -> file.snapshot());
    }

    /** The last entry that the newest snapshot includes; {@link EntryId#NONE} when there is none. */
    public EntryId last() {
        return newest.map(Snapshot::last).orElse(EntryId.NONE);
    }

    /** The log time of the last entry that the newest snapshot includes, ms; 0 when there is none. */
    public long time() {
        return newest.map(Snapshot::time).orElse(0L);
    }

    /** Takes a snapshot now. The operator is answered when it is valid, or with the reason why there is none. */
    public void trigger(AdminRequest.TriggerSnapshot request) {
        node.recorder().adminRequested(request, "snapshot");
        if (awaitingSegment.contains(request)) {
            return; // a repeated request
        }
        if (waiting.contains(request)) {
            workers.applier().tell(new Applier.TakeSnapshot());
        } else if (awaitingSegment.size() + waiting.size() >= MAX_WAITING) {
            answer(request, Optional.of("too many requests are waiting"));
        } else if (node.settings().replica().purging().within().isZero() || node.hasLostFolder()) {
            waiting.add(request);
            workers.applier().tell(new Applier.TakeSnapshot());
        } else {
            awaitingSegment.add(request);
            dropCoveredLog();
        }
    }

    /** The snapshot comes after the new segment, or later entries would keep the old one, which it covers. */
    public void onSegmentBegun() {
        if (damagedLogAwaitsSegment) {
            damagedLogAwaitsSegment = false;
            damagedLogEnd = node.log().last().index();
        }
        if (!awaitingSegment.isEmpty()) {
            waiting.addAll(awaitingSegment);
            awaitingSegment.clear();
            workers.applier().tell(new Applier.TakeSnapshot());
        }
    }

    /**
     * Lets the log begin at the snapshot before the one that an operator asks for, however short it then is. That much
     * stays for followers and subscribers that lag, and in case the new snapshot is damaged.
     */
    private void dropCoveredLog() {
        long retained = limits.retainEntries() > 1 ? limits.retainEntries() : 0; // 1 leaves it to the size
        workers.journal()
                .tell(compaction(Math.min(last().index(), node.log().last().index() - retained), 0));
        workers.journal().tell(new Journal.BeginSegment(Optional.empty()));
    }

    /**
     * Takes a snapshot, unless one is in progress or nothing is new. It costs no follower or subscriber an entry,
     * because the log keeps as much as it could have had without this snapshot.
     *
     * @param isAsked whether an operator has asked for it, so that it may replace the log without a check
     * @param then gets the reason if the snapshot has failed
     */
    public void take(boolean isAsked, Consumer<Optional<String>> then) {
        listeners.add(then);
        boolean isTrusted = isAsked || node.settings().replica().purging().snapshotsAreWhole();
        workers.applier().tell(isTrusted ? new Applier.TakeSnapshot() : new Applier.TakeCheckedSnapshot());
    }

    /** A snapshot file is written. It is published when the log is on disk up to the snapshot's last entry. */
    public void onSnapshotWritten(Snapshot snapshot) {
        written = Optional.of(snapshot);
        onPersisted();
    }

    /**
     * The journal has synced more of the log. Publishes the snapshot that waited for it, or discards it when a newer
     * one is valid already.
     */
    public void onPersisted() {
        boolean isDue = written.isPresent()
                && written.get().last().index() <= node.log().durable().index();
        if (isDue) {
            Snapshot snapshot = written.get();
            written = Optional.empty();
            boolean isNew = snapshot.last().index() > last().index();
            workers.writer()
                    .tell(isNew ? new SnapshotWriter.Publish(snapshot) : new SnapshotWriter.Discard(snapshot.last()));
        }
    }

    /** A snapshot of this server's own state is valid and durable. */
    public void onSnapshotSaved(Local.SnapshotSaved saved) {
        workers.applier().tell(new Applier.SnapshotEnded(OptionalLong.of(saved.bytes())));
        boolean isEarly = !listeners.isEmpty() && waiting.isEmpty();
        becameDurable(saved.snapshot(), isEarly ? mostBytesBeforeSnapshot() : limits.retainBytes());
        answerAll(Optional.empty());
        node.recorder().snapshotTaken(saved.snapshot().last(), saved.bytes());
    }

    private long mostBytesBeforeSnapshot() {
        return limits.retainBytes() + Math.min(limits.maxLogBytes(), Long.MAX_VALUE - limits.retainBytes());
    }

    /** A snapshot of this server's own state could not be written. */
    public void onSnapshotFailed(String reason) {
        node.logger().warn("{}: no snapshot this time: {}", node.id(), reason);
        workers.applier().tell(new Applier.SnapshotEnded(OptionalLong.empty()));
        answerAll(Optional.of(reason));
    }

    /** No snapshot was started, for instance because it would include nothing new. */
    public void onSnapshotRefused(Local.SnapshotRefused refusal) {
        boolean usable = node.replica().eligibility(node.id()) != Replica.Eligibility.ONLY_TO_HAND_OVER;
        boolean isCurrent = newest.isPresent() && usable && !refusal.lacksMachine();
        answerAll(isCurrent ? Optional.empty() : Optional.of(refusal.reason()));
    }

    /**
     * Continues from a leader's snapshot, which is durable. One that reaches no further than the entries that the
     * applier has been given changes nothing (Figure 13, receiver, steps 6 to 8).
     */
    public void install(Snapshot snapshot) {
        if (snapshot.last().index() > node.commitQueue().sentIndex()) {
            node.commitQueue().install(snapshot);
            node.log().install(snapshot);
            node.history().onCommit(snapshot.last().index());
            node.recorder().snapshotInstalled(snapshot.last());
            node.applyNewestConfiguration();
            node.replica().onInstalled(snapshot.last().index());
        }
        becameDurable(snapshot, limits.retainBytes());
    }

    private void becameDurable(Snapshot snapshot, long keepBytes) {
        if (snapshot.last().index() > last().index()) {
            newest = Optional.of(snapshot);
        }
        compact(keepBytes);
        if (damagedLogEnd >= 0 && last().index() > damagedLogEnd) {
            damagedLogEnd = -1;
            dropDamaged();
        }
    }

    /** Begins a segment, so that a snapshot can replace all present ones. A start would refuse the damaged one. */
    public void replaceDamagedLog() {
        if (damagedLogEnd < 0) {
            damagedLogAwaitsSegment = true;
            workers.journal().tell(new Journal.BeginSegment(Optional.empty()));
        }
    }

    /** The index after which a snapshot must replace a damaged log; -1 if the log is sound. */
    public long damagedLogEnd() {
        return damagedLogEnd;
    }

    /** Drops the entries that the newest snapshot covers, except those that the replica wants kept. */
    public void compact() {
        compact(limits.retainBytes());
    }

    private void compact(long keepBytes) {
        long covered = last().index() - limits.retainEntries();
        if (covered >= node.log().firstIndex()) {
            Invariant.check(covered <= last().index(), "%s would be dropped, the snapshot ends at %s", covered, last());
            workers.journal().tell(compaction(covered, keepBytes));
        }
    }

    /**
     * Drops the entries that the snapshot covers, because a segment among them is damaged. The follower that needed
     * that segment then gets the snapshot.
     */
    public void dropDamaged() {
        node.logger().warn("{} drops old entries, because some are damaged; check its disk", node.id());
        workers.journal().tell(new Journal.Compact(last().index(), 0));
    }

    private Journal.Compact compaction(long covered, long keepBytes) {
        return node.replica()
                .retention()
                .map(kept -> new Journal.Compact(covered, keepBytes, kept.fromIndex(), kept.maxBytes()))
                .orElseGet(() -> new Journal.Compact(covered, keepBytes));
    }

    private void answerAll(Optional<String> refusal) {
        waiting.forEach(request -> answer(request, refusal));
        waiting.clear();
        List<Consumer<Optional<String>>> told = List.copyOf(listeners);
        listeners.clear();
        told.forEach(listener -> listener.accept(refusal));
    }

    private void answer(AdminRequest.TriggerSnapshot request, Optional<String> refusal) {
        request.replyTo().tell(new AdminReply.SnapshotTaken(request.request(), last(), refusal));
    }
}
