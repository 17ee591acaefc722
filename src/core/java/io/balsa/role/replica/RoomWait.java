package io.balsa.role.replica;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * For how long the commands of a group have waited in vain for a higher limit of a {@link SharedQuota}. All times are
 * nanoseconds.
 */
final class RoomWait {
    /** How long commands wait before the replicas may refuse them. */
    private static final long PATIENCE = Duration.ofSeconds(3).toNanos();

    /** A wait of this length is a stall. The other half of the patience is left for raising the limit. */
    private static final long STALL = PATIENCE / 2;

    private long lastLimit = -1;
    private long lastTerm;
    private long lastSeenAt;
    private long begunAt;

    /** The room below the limit when the wait began. */
    private long firstRoom;

    private OptionalLong stalledAt = OptionalLong.empty();

    /**
     * Notes that the limit is too small now, and returns whether commands should still wait.
     *
     * @param mayRise whether the nodes have room for a higher limit
     */
    boolean goesOn(boolean mayRise, long limit, long used, long term, long now) {
        long room = Math.max(0, limit - used);
        if (!mayRise || beginsAnew(limit, room, term, now)) {
            begunAt = now;
            firstRoom = room;
        }
        lastLimit = limit;
        lastTerm = term;
        lastSeenAt = now;
        if (now - begunAt >= STALL) {
            stalledAt = OptionalLong.of(now);
        }
        return mayRise && now - begunAt < PATIENCE;
    }

    /**
     * A wait was not in vain if the limit has risen, or if the commands that got through have taken half of the room.
     * It does not go on into another term, because no limit can rise without a leader.
     */
    private boolean beginsAnew(long limit, long room, long term, long now) {
        return limit > lastLimit || 2 * room < firstRoom || term != lastTerm || now - lastSeenAt >= PATIENCE;
    }

    /** Whether commands have recently waited for longer than current offers take to arrive. */
    boolean hasStalled(long now) {
        return stalledAt.isPresent() && now - stalledAt.getAsLong() < PATIENCE;
    }
}
