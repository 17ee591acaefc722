package io.balsa.role.replica;

import io.balsa.machine.context.AppliedIndex;
import io.balsa.model.DateStamp;
import io.balsa.model.Payload;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import io.balsa.role.time.Pace;
import java.time.Duration;
import java.util.Optional;

/**
 * When a leader writes the date into the log: before the first command of its term, after each configuration, and when
 * the clocks have moved away from log time. A configuration may begin a version or a format level that keeps the date.
 */
final class DateStamps {
    /** So a leader whose monotonic clock leaps moves the date by this many milliseconds at most. */
    private static final long VALID_FOR = 3_600_000;

    /** By how many milliseconds the date may differ from the clocks before it is corrected. */
    private static final long PRECISION = 250;

    private final Node node;
    private final VoterClocks clocks;
    private final AppliedIndex applied;
    private final Replica.Proposer leader;

    /** The last stamp of this term, its index, and its moment by the monotonic clock. */
    private DateStamp last = new DateStamp(0, 0, 0, 0);

    private long lastIndex = -1;
    private long lastAt;

    /** The own wall clock minus the monotonic one, when the clocks were last compared. */
    private long ownOffset;

    DateStamps(Node node, VoterClocks clocks, AppliedIndex applied, Replica.Proposer leader) {
        this.node = node;
        this.clocks = clocks;
        this.applied = applied;
        this.leader = leader;
    }

    /** Appends a stamp if the next command needs one. Returns false if that command must wait for the clocks. */
    boolean prepare() {
        if (!clocks.isNeeded()) {
            return true;
        } else if (!isCurrent() || Math.abs(ownOffset() - ownOffset) > PRECISION) { // the host may have been suspended
            tick();
        }
        return (isCurrent() && !lacksFirstDate()) || !clocks.areAllTold();
    }

    private long ownOffset() {
        return node.clock().wallMillis() - node.clock().millisSince(0);
    }

    /** An ambiguous stamp is enough only for the handlers of state machines that are known to have a date already. */
    private boolean lacksFirstDate() {
        return last.isAmbiguous()
                && clocks.isReadByHandlers()
                && (applied.effects().index() < node.log().configurationIndex() || anyLacksDate());
    }

    private boolean anyLacksDate() {
        return applied.effects().reports().stream()
                .anyMatch(report -> report.timers().lackDate());
    }

    void tick() {
        if (clocks.isNeeded()) {
            ownOffset = ownOffset();
            clocks.bounds()
                    .filter(now -> !isCurrent() || isOutdatedBy(now) || isAwaited())
                    .ifPresent(this::append);
        }
    }

    /** Returns the nanoseconds until the next stamp. The node wakes the server when a clock has moved. */
    long untilWork() {
        if (!clocks.isNeeded()) {
            return Pace.NEVER;
        }
        return isCurrent() ? node.clock().until(Duration.ofMillis(VALID_FOR / 2), lastAt) : 0;
    }

    private boolean isCurrent() {
        return lastIndex > node.log().configurationIndex();
    }

    private boolean isOutdatedBy(VoterClocks.Bounds now) {
        long passed = node.clock().millisSince(lastAt);
        return passed >= VALID_FOR / 2
                || Math.abs(now.earliest() - last.earliest() - passed) > PRECISION
                || Math.abs(now.latest() - last.latest() - passed) > PRECISION;
    }

    /** Below format level 6 a state machine may have ignored the stamps until its first timer for a date. */
    private boolean isAwaited() {
        return applied.effects().index() > lastIndex && !last.isAmbiguous() && anyLacksDate();
    }

    private void append(VoterClocks.Bounds now) {
        long moment = node.clock().now();
        long nonce = (moment ^ now.earliest()) + ((long) node.settings().group().hashCode() << Integer.SIZE);
        DateStamp stamp = new DateStamp(now.earliest(), now.latest(), VALID_FOR, nonce);
        if (leader.proposeUrgently(new Payload.NoOp(Optional.of(stamp)))) {
            last = stamp;
            lastIndex = node.log().last().index();
            lastAt = moment;
        }
    }
}
