package io.balsa.role.replica;

import io.balsa.journal.Journal;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.role.state.Node;
import io.balsa.role.time.Pace;
import io.balsa.storage.PurgeMark;
import java.time.Duration;

/**
 * Knows how far this server's folder is purged, and when {@code raft.purge-within} demands the next {@link Purge}. The
 * time counts from the first change after the last purge. The wall clock only carries it over restarts.
 */
final class PurgeSchedule {

    /** A purge begins between these shares of the limit, which leaves the rest for the work. */
    private static final double EARLIEST = 0.5;

    private static final double LATEST = 0.9;

    /** The purges that have become overdue while their servers were down are spread over at most this time. */
    private static final Duration AFTER_START = Duration.ofMinutes(1);

    private final Node node;
    private final AppliedIndex applied;
    private final Duration limit;
    private final long startedAt;

    private PurgeMark mark;

    /** The time of the mark's change, by the monotonic clock. */
    private long changedAt;

    PurgeSchedule(Node node, AppliedIndex applied) {
        this.node = node;
        this.applied = applied;
        this.limit = node.settings().replica().purgeWithin();
        this.startedAt = node.clock().now();
        this.mark = node.workers().storage().purgeMark();
        long age = Math.max(0, Math.min(node.clock().wallMillis() - mark.changedAt(), limit.toMillis()));
        this.changedAt = startedAt - Duration.ofMillis(age).toNanos();
    }

    /** Returns whether the files have nothing that the entries up to this index have deleted. */
    boolean isPurged(long index) {
        return applied.get() >= index && Math.min(index, applied.lastChange()) <= mark.index();
    }

    /** Starts the time at the first change, and again if the wall clock has been set back since. */
    void tick() {
        boolean isUnset =
                mark.changedAt() == 0 || mark.changedAt() > node.clock().wallMillis() + limit.toMillis();
        if (isUnset && !limit.isZero() && applied.lastChange() > mark.index()) {
            save(mark.index(), mark.changedAt() == 0 ? node.clock().now() : changedAt);
        }
    }

    /** Returns the nanoseconds until a purge is due. */
    long untilDue() {
        if (limit.isZero() || applied.lastChange() <= mark.index()) {
            return Pace.NEVER;
        } else if (mark.changedAt() == 0) {
            return node.clock().timing().hello().toNanos();
        }
        double turn = turn();
        Duration wait = Duration.ofNanos((long) (limit.toNanos() * (EARLIEST + (LATEST - EARLIEST) * turn)));
        Duration first = Duration.ofNanos((long) (Math.min(AFTER_START.toNanos(), limit.toNanos() / 10) * turn));
        return Math.max(node.clock().until(wait, changedAt), node.clock().until(first, startedAt));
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

    /**
     * Records a purge.
     *
     * @param begunAt when this index was the last applied one
     * @param snapshot the index of the snapshot that is left
     */
    void onPurged(long index, long begunAt, long snapshot) {
        if (applied.lastChange() > index) {
            save(index, begunAt);
        } else {
            save(new PurgeMark(snapshot, 0));
        }
    }

    /** The files of a leader's snapshot may have anything that was ever deleted. */
    void onInstalled() {
        if (mark.index() > 0) {
            save(new PurgeMark(0, mark.changedAt()));
        }
    }

    private void save(long index, long firstChange) {
        changedAt = firstChange;
        save(new PurgeMark(
                index, Math.max(1, node.clock().wallMillis() - node.clock().millisSince(firstChange))));
    }

    private void save(PurgeMark next) {
        mark = next;
        node.workers().journal().tell(new Journal.SaveMark(node.workers().storage(), next));
    }
}
