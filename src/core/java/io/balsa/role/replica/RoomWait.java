package io.balsa.role.replica;

import io.balsa.role.state.Node;
import java.time.Duration;
import java.util.OptionalLong;

/** For how long the commands of a group have waited in vain for a higher limit of a {@link SharedQuota}. */
final class RoomWait {
    /** How long commands wait before the replicas may refuse them. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    /** A wait of this length is a stall. The other half of the patience is left for raising the limit. */
    private static final Duration STALL = PATIENCE.dividedBy(2);

    private final Node node;
    private long lastLimit = -1;
    private long lastTerm;
    private long lastSeenAt;
    private long begunAt;

    /** The room below the limit when the wait began. */
    private long firstRoom;

    private OptionalLong stalledAt = OptionalLong.empty();

    RoomWait(Node node) {
        this.node = node;
    }

    /**
     * Notes that the limit is too small now, and returns whether commands should still wait.
     *
     * @param mayRise whether the nodes have room for a higher limit
     */
    boolean goesOn(boolean mayRise, long limit, long used) {
        long now = node.clock().now();
        long room = Math.max(0, limit - used);
        if (!mayRise || beginsAnew(limit, room)) {
            begunAt = now;
            firstRoom = room;
        }
        lastLimit = limit;
        lastTerm = node.currentTerm();
        lastSeenAt = now;
        if (!node.clock().isWithin(STALL, begunAt)) {
            stalledAt = OptionalLong.of(now);
        }
        return mayRise && node.clock().isWithin(PATIENCE, begunAt);
    }

    /**
     * A wait was not in vain if the limit has risen, or if the commands that got through have taken half of the room.
     * It does not go on into another term, because no limit can rise without a leader.
     */
    private boolean beginsAnew(long limit, long room) {
        return limit > lastLimit
                || 2 * room < firstRoom
                || node.currentTerm() != lastTerm
                || !node.clock().isWithin(PATIENCE, lastSeenAt);
    }

    /** Whether commands have recently waited for longer than current offers take to arrive. */
    boolean hasStalled() {
        return stalledAt.isPresent() && node.clock().isWithin(PATIENCE, stalledAt.getAsLong());
    }
}
