package io.balsa.show.diagnosis;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.Alarm;
import io.balsa.show.RaisedAlarm;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One problem.
 *
 * @param where a member, an address, or the cluster
 * @param since how long the problem has existed, if this is known
 * @param what the problem in one line, without a full stop
 * @param next what to do about it
 */
@InternalApi
public record Finding(Kind kind, String where, Optional<Duration> since, String what, String next) {
    /** The kinds of problems, the worst first. */
    public enum Kind {
        OTHER_HISTORY,
        EMPTY_FOLDER,
        FOLDER_LOST,
        NO_QUORUM,
        NO_LEADER,
        POISON_COMMAND,
        REPLICA_SUSPENDED,
        REPLICAS_DIFFER,
        MACHINES_DIFFER,
        QUOTA_EXCEEDED,
        SESSIONS_FULL,
        CERTIFICATE_EXPIRED,
        /** An alarm that only a later version knows by its name. */
        ALARM,
        ADDRESS_DIFFERS,
        NODE_DOWN,
        SHORT_OF_CPU,
        NO_ANSWER,
        WRONG_ENTRY,
        REFUSED,
        CUT_OFF,
        DISK_FULL,
        STORE_FULL,
        STALLED,
        CERTIFICATE_EXPIRING,
        RELOAD_REFUSED,
        QUOTA_WARNING,
        READER_BEHIND,
        SNAPSHOT_REFUSED,
        SLOW_DISK,
        LAGGING,
        APPLY_LAG,
        COMPACTION_LAG,
        NOT_PROMOTED,
        NOT_A_MEMBER,
        CLOCK_DRIFT,
        VERSION_MIX,
        STORE_MIX;

        /** Returns the name for people and scripts, such as {@code no-quorum}. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    static Finding of(Kind kind, String where, String what, String next) {
        return new Finding(kind, where, Optional.empty(), what, next);
    }

    /** Returns the finding for an alarm, in the words of the node that has raised it. */
    static Finding of(RaisedAlarm raised) {
        Alarm alarm = raised.alarm();
        return Stream.of(Kind.values())
                .filter(kind -> kind.toString().equals(alarm.name()))
                .findFirst()
                .map(kind -> of(kind, raised.where(), alarm.problem(), alarm.nextStep()))
                .orElseGet(
                        () -> of(Kind.ALARM, raised.where(), alarm.name() + ": " + alarm.problem(), alarm.nextStep()));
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
