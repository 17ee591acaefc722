package io.balsa.role.replica;

import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.role.state.Node;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Chooses the generation after a restore or a forced recovery. The log cannot know what the lost history granted, nor
 * whether the same backup was restored before. Only time orders these histories, so a generation is the wall clock of
 * the first leader, in microseconds since 1970.
 *
 * <p>Fences continue above the generation, by one for each grant. So they are above those of all earlier histories as
 * long as a cluster grants fewer than a million locks in a second, on average. They stay below 2^53 until the year
 * 2255.
 */
final class NextGeneration {
    /**
     * A wall clock outside these bounds is taken to be wrong. The upper bound leaves room for 10^15 fences below 2^53.
     */
    private static final long EARLIEST_MILLIS =
            Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();

    private static final long LATEST_MILLIS =
            Instant.parse("2220-01-01T00:00:00Z").toEpochMilli();

    /**
     * The generation grows by this step if the clock is wrong. That leaves room for four billion grants of the lost
     * history, and a correct clock is ahead of it again after 72 minutes.
     */
    static final long STEP_WITHOUT_CLOCK = 1L << 32;

    private NextGeneration() {}

    /** Whether the server must not lead yet, because it would take a generation from a clock that was never set. */
    static boolean awaitsClock(Node node) {
        return node.configuration().decisions().restored()
                && !isSet(node.clock().wallMillis());
    }

    /** Tells the operator of a starting server why it does not lead. */
    static void reportClock(Node node) {
        if (awaitsClock(node)) {
            node.logger()
                    .warn(
                            "{} does not lead its restored log while its clock says {}, because fences would repeat;"
                                    + " set the clock",
                            node.id(),
                            Instant.ofEpochMilli(node.clock().wallMillis()));
        }
    }

    /**
     * Returns the configuration that begins a generation, if the log of a new leader needs one. It comes before any
     * command. If it is lost with this leader, it has had no effect, and the next leader chooses again. It changes no
     * member, so it need not wait until the configuration before it is committed.
     */
    static Optional<Configuration> begin(Node node, Configuration now) {
        if (!now.decisions().restored()) {
            return Optional.empty();
        }
        long millis = node.clock().wallMillis();
        long before = now.decisions().generation();
        long next = after(before, millis);
        node.logger().info("{} begins generation {}, because its log was restored or recovered", node.id(), next);
        if (!isPlausible(before, millis)) {
            node.logger()
                    .warn(
                            "{}: the clock says {}, which is wrong or before generation {}, so fences may repeat;"
                                    + " set the clocks, and restore or recover again",
                            node.id(),
                            Instant.ofEpochMilli(millis),
                            before);
        }
        return Optional.of(now.with(now.decisions().inGeneration(next)));
    }

    /**
     * Returns whether the server's log has its generation, and the server has applied it. Until then it would tell a
     * subscriber the generation before, and the subscriber would take the difference for a gap.
     */
    static boolean isApplied(Node node, long appliedIndex) {
        Decisions newest = node.log().configuration().decisions();
        long applied = Math.max(appliedIndex, node.log().base().index());
        return !newest.restored()
                && node.log().configurationAt(applied).decisions().generation() == newest.generation();
    }

    /** Returns the generation that follows another at this wall clock time, in ms since 1970. */
    static long after(long before, long millis) {
        return isPlausible(before, millis) ? TimeUnit.MILLISECONDS.toMicros(millis) : before + STEP_WITHOUT_CLOCK;
    }

    private static boolean isPlausible(long before, long millis) {
        return isSet(millis) && TimeUnit.MILLISECONDS.toMicros(millis) > before;
    }

    private static boolean isSet(long millis) {
        return millis >= EARLIEST_MILLIS && millis <= LATEST_MILLIS;
    }
}
