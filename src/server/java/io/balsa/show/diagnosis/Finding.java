package io.balsa.show.diagnosis;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * One problem.
 *
 * @param where a member, an address, or the cluster
 * @param since how long the problem has existed, if this is known
 * @param what the problem in one line, without a full stop
 * @param next what to do about it
 */
public record Finding(Kind kind, String where, Optional<Duration> since, String what, String next) {
    /** The kinds of problems, the worst first. */
    public enum Kind {
        NO_QUORUM,
        NO_LEADER,
        NODE_DOWN,
        WRONG_ENTRY,
        REFUSED,
        CUT_OFF,
        DISK_FULL,
        SLOW_DISK,
        LAGGING,
        APPLY_LAG,
        NOT_PROMOTED,
        NOT_A_MEMBER,
        CLOCK_DRIFT,
        VERSION_MIX;

        /** Returns the name for people and scripts, such as {@code no-quorum}. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    static Finding of(Kind kind, String where, String what, String next) {
        return new Finding(kind, where, Optional.empty(), what, next);
    }

    /** Returns the same finding with its age. */
    Finding since(long millis) {
        return new Finding(kind, where, Optional.of(Duration.ofMillis(millis)), what, next);
    }

    /** A finding in JSON. */
    record Fields(String kind, String where, Optional<Long> sinceMs, String what, String next) {}

    Fields fields() {
        return new Fields(kind.toString(), where, since.map(Duration::toMillis), what, next);
    }

    /** Returns the age, such as {@code 12 s}; null when it is unknown. */
    String age() {
        return since.map(Finding::rounded).orElse(null);
    }

    private static String rounded(Duration age) {
        long seconds = age.toSeconds();
        if (seconds < 120) {
            return seconds + " s";
        }
        return seconds < 7200 ? age.toMinutes() + " min" : age.toHours() + " h";
    }
}
