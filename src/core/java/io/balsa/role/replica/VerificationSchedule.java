package io.balsa.role.replica;

import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.role.state.Node;
import io.balsa.role.time.Pace;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;

/** Decides on a leader when all members digest their state: at intervals, after a refill, and on demand. */
final class VerificationSchedule {
    /**
     * For each time this many bytes were hashed while commands had to wait, the next comparison comes one second later.
     */
    private static final long BLOCKING_BYTES_PER_SECOND = 100_000;

    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
    private static final int MOST_DOUBLINGS = 6;

    private final Node node;
    private final DigestCheck digestCheck;
    private final Predicate<Payload> propose;

    /** The last entry of this term that asked for digests; 0 before the first. */
    private long verifyIndex;

    private long verifiedAt;
    private boolean anyRefilled;
    private boolean isRequired;
    private int retries;

    /** When this server was last seen at work on its digests. */
    private long busyAt;

    /**
     * The first comparison comes after half an interval, because a new leader often follows a restart.
     *
     * @param propose appends an entry, and returns false when the leader accepts none now
     */
    VerificationSchedule(Node node, DigestCheck digestCheck, Predicate<Payload> propose) {
        this.node = node;
        this.digestCheck = digestCheck;
        this.propose = propose;
        this.verifiedAt =
                node.clock().now() - node.settings().replica().verifyInterval().toNanos() / 2;
    }

    /** A member is being refilled, so the next comparison does not wait for the interval. */
    void onRefill() {
        if (isRequired && mayCompare()) {
            compare(); // a learner does not wait for the refill, which may never end
        }
        anyRefilled = true;
    }

    /** @param others the members that are heard */
    void tick(Map<NodeId, Hello.Replica> others) {
        if (!mayCompare()) {
            busyAt = node.clock().now();
        } else if (isRequired || untilComparison(others) == 0) {
            compare();
        }
    }

    /**
     * A learner needs a comparison after this index. It is repeated with growing pauses, because a member makes no
     * digests for an entry that it gets within a snapshot, or had before a restart.
     */
    void requireAfter(long index, long appliedByLearner) {
        Duration pause = FIRST_RETRY
                .multipliedBy(1L << Math.min(retries, MOST_DOUBLINGS))
                .plusNanos(busyAt - verifiedAt);
        if (verifyIndex <= index) {
            isRequired = true;
            retries = 0;
        } else if (!isRequired
                && appliedByLearner >= verifyIndex
                && !node.clock().isWithin(pause, busyAt)) {
            isRequired = true;
            retries++;
        }
    }

    /** An operator asks for a comparison now. */
    Begun verify(AdminRequest request, long poisonIndex) {
        if (poisonIndex != 0) {
            return Answers.refused(
                    request, "the state machine fails at index " + poisonIndex + "; run client.sh diagnose");
        }
        return mayCompare() && compare() ? Answers.begun(request, verifyIndex) : Answers.notReady(request);
    }

    /**
     * Returns the nanoseconds until the next comparison. An idle cluster is compared only once, and again when a member
     * has lost its digests through a restart or a refill.
     */
    long untilComparison(Map<NodeId, Hello.Replica> others) {
        Duration interval = node.settings().replica().verifyInterval();
        Duration pause = interval.plusSeconds(digestCheck.digested().blockingBytes() / BLOCKING_BYTES_PER_SECOND);
        boolean hasChanged = node.log().last().index() > verifyIndex
                || others.values().stream()
                        .anyMatch(other -> other.appliedIndex() >= verifyIndex
                                && other.digests().index() < verifyIndex);
        if (others.isEmpty() || interval.isZero() || !hasChanged) {
            return Pace.NEVER;
        }
        return anyRefilled ? 0 : node.clock().until(pause, verifiedAt);
    }

    private boolean mayCompare() {
        return digestCheck.digested().digests().index() >= verifyIndex;
    }

    private boolean compare() {
        boolean appended = propose.test(new Payload.Verify());
        if (appended) {
            verifyIndex = node.log().last().index();
            verifiedAt = node.clock().now();
            busyAt = verifiedAt;
            anyRefilled = false;
            isRequired = false;
        }
        return appended;
    }
}
