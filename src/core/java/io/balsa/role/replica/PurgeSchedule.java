package io.balsa.role.replica;

import io.balsa.journal.Journal;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.protocol.Local;
import io.balsa.role.state.Node;
import io.balsa.role.time.Pace;
import io.balsa.storage.PurgeMark;
import io.balsa.storage.PurgeMark.Cut;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Knows how far this server's folder is purged, and when {@code raft.purge-within} demands the next {@link Purge}.
 *
 * <p>A log loses only whole segments. So some time after a deletion the log is <em>cut</em>: it continues in a new
 * segment. The purge is due when the cut is half the limit old, and drops only the entries before the cut.
 *
 * <pre>
 * deletion         cut                            purge    limit
 *    |-- 25 to 40 % --|------------ 50 % ------------|-- work --|
 * </pre>
 *
 * <p>The times in this class are those of the monotonic clock. The wall clock only carries them over restarts.
 */
final class PurgeSchedule {

    /** The number by which the journal's answer to a cut differs from the steps of a purge. */
    static final long CUT = 0;

    private static final double EARLIEST_CUT = 0.25;
    private static final double LATEST_CUT = 0.4;
    private static final double SPARED = 0.5;

    /** More cuts wait only if purges fail. Each takes a segment, so the next one is then postponed. */
    private static final int MOST_CUTS = 4;

    /** The purges that have become due while their servers were down are spread over at most this time. */
    private static final Duration AFTER_START = Duration.ofMinutes(1);

    /** Such a purge counts as overdue when so many times that span have passed. */
    private static final int GRACE = 5;

    private final Node node;
    private final AppliedIndex applied;
    private final BooleanSupplier isPossible;
    private final Duration limit;
    private final long startedAt;

    private final List<Cut> cuts = new ArrayList<>();
    private long purged;

    /** When this server saw the first deletion that no purge and no cut covers. */
    private OptionalLong deletedAt = OptionalLong.empty();

    /** The wall clock at the last change of the mark, or the latest time that the mark had at the start. */
    private long savedAt;

    private boolean isCutting;

    /** See {@link PurgeMark#cutWithin}. */
    private long savedCutWithin;

    /** For a cut that has become due while the server was down: no entry before it is younger than this. */
    private OptionalLong writtenBy = OptionalLong.empty();

    private Optional<String> cutObstacle = Optional.empty();
    private long cutEndedAt;

    /** @param isPossible whether a deadline may replace the log by a snapshot */
    PurgeSchedule(Node node, AppliedIndex applied, BooleanSupplier isPossible) {
        this.node = node;
        this.applied = applied;
        this.isPossible = isPossible;
        this.limit = node.settings().replica().purging().within();
        this.startedAt = node.clock().now();
        load(node.workers().storage().purgeMark());
        if (isOn() && deletedAt.isPresent() && untilCut() == 0 && cuts.size() < MOST_CUTS) {
            cutBeforeNewEntries();
        }
    }

    /** If the server had still run when it had to cut its log, it would have done so. No entry is younger than that. */
    private void cutBeforeNewEntries() {
        long latest =
                deletedAt.orElseThrow() + Duration.ofMillis(savedCutWithin).toNanos();
        writtenBy = savedCutWithin > 0 && latest - startedAt < 0 ? OptionalLong.of(latest) : OptionalLong.empty();
        isCutting = true;
        node.workers().journal().tell(new Journal.CutNow(CUT));
    }

    private void load(PurgeMark mark) {
        long wall = node.clock().wallMillis();
        LongUnaryOperator monotonic = millis -> startedAt
                - Duration.ofMillis(Math.clamp(wall - millis, 0, limit.toMillis()))
                        .toNanos();
        purged = mark.index();
        savedCutWithin = mark.cutWithin().orElse(cutWithin());
        mark.cuts().forEach(cut -> cuts.add(withTimes(cut, monotonic)));
        if (mark.deletedAt() != 0) {
            deletedAt = OptionalLong.of(monotonic.applyAsLong(mark.deletedAt()));
        }
        savedAt = mark.cuts().stream().mapToLong(Cut::writtenAt).reduce(mark.deletedAt(), Math::max);
    }

    private static Cut withTimes(Cut cut, LongUnaryOperator convert) {
        return new Cut(cut.index(), convert.applyAsLong(cut.writtenAt()), convert.applyAsLong(cut.deletedAt()));
    }

    private long cutWithin() {
        return isOn() && cutObstacle.isEmpty() ? share(LATEST_CUT).toMillis() : 0;
    }

    private boolean isOn() {
        return !limit.isZero() && isPossible.getAsBoolean();
    }

    /** Returns whether the files have nothing of the entries up to this index, nor of what they have deleted. */
    boolean isPurged(long index) {
        return applied.get() >= index && Math.min(index, applied.lastChange()) <= purged;
    }

    /** Returns whether the files may have deleted data. */
    boolean hasDeletedData() {
        return applied.lastDeletion() > purged;
    }

    private boolean hasUncutDeletion() {
        return applied.lastDeletion()
                > Math.max(purged, cuts.isEmpty() ? 0 : cuts.getLast().index());
    }

    void tick() {
        if (limit.isZero()) {
            forgetTimes();
            return;
        }
        dropLostCuts();
        if (deletedAt.isEmpty() && hasUncutDeletion() && isOn()) {
            deletedAt = OptionalLong.of(node.clock().now());
            save();
        } else if (deletedAt.isPresent() && untilCut() == 0 && isOn()) {
            cut();
        } else if (isMarkOutdated()) {
            save();
        }
    }

    private boolean isMarkOutdated() {
        boolean isClockSetBack = savedAt > node.clock().wallMillis() + limit.toMillis();
        return isClockSetBack || (deletedAt.isPresent() && savedCutWithin != cutWithin());
    }

    /** A deadline that is turned on later must not find old times, because it would spare no entry. */
    private void forgetTimes() {
        if (deletedAt.isPresent() || !cuts.isEmpty()) {
            deletedAt = OptionalLong.empty();
            cuts.clear();
            save();
        }
    }

    /** A truncation removes the cuts after it (§5.3). Their deletions then need a new one. */
    private void dropLostCuts() {
        if (!cuts.isEmpty() && !isInLog(cuts.getLast())) {
            deletedAt = OptionalLong.of(cuts.removeLast().deletedAt());
            dropLostCuts();
            save();
        }
    }

    private boolean isInLog(Cut cut) {
        long[] bounds = node.workers().storage().log().bounds();
        return cut.index() <= bounds[0] || Arrays.binarySearch(bounds, 0, bounds.length - 1, cut.index()) >= 0;
    }

    private void cut() {
        if (cuts.size() >= MOST_CUTS) {
            deletedAt = OptionalLong.of(node.clock().now());
            save();
        } else {
            isCutting = true;
            node.workers().journal().tell(new Journal.BeginSegment(Optional.of(CUT)));
        }
    }

    /** Takes the journal's answer. */
    void onCut(Local.PurgeStep answer) {
        long now = node.clock().now();
        isCutting = false;
        cutObstacle = answer.obstacle();
        cutEndedAt = now;
        if (cutObstacle.isEmpty() && deletedAt.isPresent()) {
            dropLostCuts();
            cuts.add(new Cut(answer.index(), writtenBy.orElse(now), deletedAt.getAsLong()));
            deletedAt = hasUncutDeletion() ? OptionalLong.of(now) : OptionalLong.empty();
            save();
        }
        writtenBy = OptionalLong.empty();
    }

    /** Returns why the cut that is due has failed, if it has. */
    Optional<String> cutObstacle() {
        return cutObstacle.filter(_ -> deletedAt.isPresent());
    }

    /** Returns the nanoseconds until {@link #tick} has something to do, or the alarm is due. */
    long untilTick() {
        if (!isOn()) {
            return Pace.NEVER;
        } else if (deletedAt.isEmpty()) {
            return hasUncutDeletion() ? node.clock().timing().hello().toNanos() : untilOverdue();
        }
        return Math.min(untilCut(), untilOverdue());
    }

    private long untilCut() {
        if (isCutting) {
            return node.clock().timing().hello().toNanos();
        }
        long due =
                node.clock().until(share(EARLIEST_CUT + (LATEST_CUT - EARLIEST_CUT) * turn()), deletedAt.orElseThrow());
        return cutObstacle.isEmpty()
                ? due
                : Math.max(due, node.clock().until(node.settings().snapshots().retry(), cutEndedAt));
    }

    /** Returns the nanoseconds until a purge is due. */
    long untilDue() {
        if (cuts.isEmpty() || !isOn()) {
            return Pace.NEVER;
        } else if (applied.get() < cuts.getFirst().index()) {
            return node.clock().timing().hello().toNanos();
        }
        Duration spread = Duration.ofNanos((long) (afterStart().toNanos() * turn()));
        return Math.max(untilRipe(cuts.getFirst()), node.clock().until(spread, startedAt));
    }

    /** Returns the last entry that the purge must drop which is due now. */
    long dueIndex() {
        return cuts.stream()
                .filter(cut -> untilRipe(cut) == 0 && cut.index() <= applied.get())
                .mapToLong(Cut::index)
                .max()
                .orElseThrow();
    }

    private long untilRipe(Cut cut) {
        return node.clock().until(share(SPARED), cut.writtenAt());
    }

    boolean isOverdue() {
        return isOn() && untilOverdue() == 0;
    }

    private long untilOverdue() {
        if (cuts.isEmpty() && deletedAt.isEmpty()) {
            return Pace.NEVER;
        }
        long oldest = cuts.isEmpty() ? deletedAt.getAsLong() : cuts.getFirst().deletedAt();
        return Math.max(
                node.clock().until(limit, oldest),
                node.clock().until(afterStart().multipliedBy(GRACE), startedAt));
    }

    private Duration afterStart() {
        return Duration.ofNanos(Math.min(AFTER_START.toNanos(), limit.toNanos() / 10));
    }

    private Duration share(double ofLimit) {
        return Duration.ofNanos((long) (limit.toNanos() * ofLimit));
    }

    /** Returns a number from 0 to 1. Those of a group's members are evenly spaced, and each group has its own. */
    private double turn() {
        var members = node.configuration().members();
        long before = members.keySet().stream()
                .filter(id -> id.compareTo(node.id()) < 0)
                .count();
        double ofGroup = Integer.toUnsignedLong(node.settings().group().hashCode() * 0x9E3779B9) / 0x1p32;
        return (ofGroup + (double) before / Math.max(1, members.size())) % 1;
    }

    /** Records that no file has the entries up to this index, or what they have deleted. */
    void onPurged(long index) {
        purged = Math.max(purged, index);
        cuts.removeIf(cut -> cut.index() <= index);
        save();
    }

    /**
     * Records an operator's purge, which may have overtaken a deletion whose time counts already.
     *
     * @param begunAt when this index was the last applied one
     */
    void onPurgedEarly(long index, long begunAt) {
        if (cuts.isEmpty() || cuts.getLast().index() <= index) {
            boolean hasMore = isOn() && applied.lastDeletion() > index;
            deletedAt = hasMore ? OptionalLong.of(begunAt) : OptionalLong.empty();
        }
        onPurged(index);
    }

    /** The files of a leader's snapshot may have anything that was ever deleted. */
    void onInstalled() {
        if (purged > 0) {
            purged = 0;
            save();
        }
    }

    private void save() {
        savedAt = node.clock().wallMillis();
        savedCutWithin = cutWithin();
        LongUnaryOperator wall = time -> Math.max(1, savedAt - node.clock().millisSince(time));
        PurgeMark mark = new PurgeMark(
                purged,
                deletedAt.stream().map(wall).findAny().orElse(0),
                OptionalLong.of(savedCutWithin),
                cuts.stream().map(cut -> withTimes(cut, wall)).toList());
        node.workers().journal().tell(new Journal.SaveMark(node.workers().storage(), mark));
    }
}
