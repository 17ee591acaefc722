package io.balsa.role.lease;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How long a leader may answer reads without another confirmation round (thesis §6.4.1): while a quorum is bound by its
 * promises to vote for no other server ({@link VoterLease}).
 *
 * <p>A promise delays the election after a crash, so the leader asks for promises only while clients use lease reads.
 * Each voter states the length of its promise, because its settings may differ from the leader's. The leader counts
 * that length from the moment at which it <em>began</em> the round, which was before the voter heard of it. An answer
 * that states no promise gives no lease. All moments are nanoseconds on the leader's own monotonic clock.
 */
@InternalApi
public final class LeaderLease {
    /** A moment before all others. */
    public static final long NEVER = Long.MIN_VALUE;

    /** The leader asks for promises for this long after a lease read. */
    private static final long IN_USE_FOR = Duration.ofMinutes(1).toNanos();

    private final Deque<Round> open = new ArrayDeque<>();
    private long since = NEVER;
    private boolean ended;
    private long usedAt = NEVER;
    private long confirmed;
    private boolean needsPromises;

    /** A round and the moment before its first message was sent. */
    private record Round(long number, long startedAt) {}

    /** Notes the beginning of a round. Must be called before its first message is sent. */
    public void begin(long round, long now) {
        open.addLast(new Round(round, now));
        needsPromises = usedAt != NEVER && now - usedAt < IN_USE_FOR;
    }

    /** A client has asked for a lease read. */
    public void use(long now) {
        usedAt = now;
    }

    /** Whether the requests of the newest round must ask for promises. */
    public boolean needsPromises() {
        return needsPromises;
    }

    /** Returns the moment {@code span} after a round began; {@link #NEVER} if a quorum has answered a later round. */
    public long after(long round, Duration span) {
        for (Round begun : open) {
            if (begun.number() == round) {
                return begun.startedAt() + span.toNanos();
            }
        }
        return round == confirmed && since != NEVER ? since + span.toNanos() : NEVER;
    }

    /** A quorum has answered {@code round} or a later one. */
    public void confirm(long round) {
        while (!open.isEmpty() && open.peekFirst().number() <= round) {
            confirmed = open.peekFirst().number();
            since = open.removeFirst().startedAt();
        }
    }

    /**
     * Ends the lease for good, because another server is asked to take over. Voters may then vote for that server
     * despite their promises.
     */
    public void end() {
        ended = true;
    }

    /**
     * Whether no other server can have been elected yet.
     *
     * @param promisedUntil the moment up to which the promises of a quorum certainly last
     */
    public boolean holds(long promisedUntil, long now) {
        return !ended && now < promisedUntil;
    }

    /** Whether this server was certainly the leader at some moment less than {@code nanos} ago. */
    public boolean isWithin(long nanos, long now) {
        return since != NEVER && now - since < nanos;
    }

    /**
     * Records in {@code stateAge} what the lease proves: at the last moment at which this server was certainly the
     * leader, every committed entry was at or below {@code commitIndex}.
     */
    public void prove(StateAge stateAge, long commitIndex) {
        if (since != NEVER) {
            stateAge.prove(since, commitIndex);
        }
    }
}
