package io.balsa.role.lease;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How long a leader may answer reads without another confirmation round (thesis §6.4.1): for a fixed time from the
 * moment at which it <em>began</em> a round that a quorum has answered.
 *
 * <p>A promise delays the election after a crash, so the leader asks for promises only while clients use lease reads.
 * Every voter that answers such a round promises to vote for no other server for {@code election-timeout.min} from when
 * it heard the leader ({@link VoterLease}), which was after the round had begun. {@link
 * io.balsa.config.Settings.Timing#lease()} explains why the lease is shorter than that. All moments are nanoseconds on
 * the leader's own monotonic clock.
 */
@InternalApi
public final class LeaderLease {
    private static final long NEVER = Long.MIN_VALUE;

    /** The leader asks for promises for this long after a lease read. */
    private static final long IN_USE_FOR = Duration.ofMinutes(1).toNanos();

    private static final long NO_ROUND = Long.MAX_VALUE;

    private final long span;
    private final Deque<Round> open = new ArrayDeque<>();
    private long since = NEVER;
    private boolean ended;
    private long usedAt = NEVER;
    private long confirmed;

    /**
     * This round and all later ones have asked for promises. An answer confirms all earlier rounds, even those that its
     * sender has never received, so a single round without promises voids the earlier ones.
     */
    private long promisedFrom = NO_ROUND;

    /** A round and the moment before its first message was sent. */
    private record Round(long number, long startedAt) {}

    public LeaderLease(Duration span) {
        this.span = span.toNanos();
    }

    /** Notes the beginning of a round. Must be called before its first message is sent. */
    public void begin(long round, long now) {
        open.addLast(new Round(round, now));
        promisedFrom = usedAt != NEVER && now - usedAt < IN_USE_FOR ? Math.min(promisedFrom, round) : NO_ROUND;
    }

    /** A client has asked for a lease read. */
    public void use(long now) {
        usedAt = now;
    }

    /** Whether the requests of the newest round must ask for promises. */
    public boolean needsPromises() {
        return promisedFrom != NO_ROUND;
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

    /** Whether no other server can have been elected yet. */
    public boolean holds(long now) {
        return !ended && confirmed >= promisedFrom && isWithin(span, now);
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
