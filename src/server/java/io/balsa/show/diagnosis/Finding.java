package io.balsa.show.diagnosis;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.InternalApi;
import io.balsa.model.Scope;
import io.balsa.protocol.reply.Alarm;
import io.balsa.show.RaisedAlarm;
import java.time.Duration;
import java.util.List;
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
 * @param shards those that have the problem; none if the main group has it
 */
@InternalApi
public record Finding(
        Kind kind, String where, Optional<Duration> since, String what, String next, List<String> shards) {
    /** The kinds of problems, the worst first. */
    public enum Kind {
        OTHER_HISTORY(Scope.GROUP),
        EMPTY_FOLDER(Scope.GROUP),
        FOLDER_LOST(Scope.GROUP),
        NO_QUORUM(Scope.GROUP),
        NO_LEADER(Scope.GROUP),
        POISON_COMMAND(Scope.GROUP),
        REPLICA_SUSPENDED(Scope.GROUP),
        REPLICAS_DIFFER(Scope.GROUP),
        MACHINES_DIFFER(Scope.GROUP),
        QUOTA_EXCEEDED(Scope.GROUP),
        SESSIONS_FULL(Scope.GROUP),
        CERTIFICATE_EXPIRED(Scope.NODE),
        /** An alarm that only a later version knows by its name. */
        ALARM(Scope.GROUP),
        ADDRESS_DIFFERS(Scope.GROUP),
        NODE_DOWN(Scope.NODE),
        SHORT_OF_CPU(Scope.NODE),
        NO_ANSWER(Scope.NODE),
        WRONG_ENTRY(Scope.NODE),
        REFUSED(Scope.GROUP),
        CUT_OFF(Scope.NODE),
        DISK_FULL(Scope.GROUP),
        STORE_FULL(Scope.GROUP),
        STALLED(Scope.GROUP),
        CERTIFICATE_EXPIRING(Scope.NODE),
        RELOAD_REFUSED(Scope.NODE),
        QUOTA_WARNING(Scope.GROUP),
        SHARD_PLACEMENT(Scope.CLUSTER),
        CLOCK_DIFFERS(Scope.GROUP),
        TIMERS_OVERDUE(Scope.GROUP),
        STASH_FULL(Scope.GROUP),
        READER_STUCK(Scope.GROUP),
        READER_BEHIND(Scope.GROUP),
        SNAPSHOT_REFUSED(Scope.GROUP),
        SLOW_DISK(Scope.GROUP),
        LAGGING(Scope.GROUP),
        APPLY_LAG(Scope.GROUP),
        COMPACTION_LAG(Scope.GROUP),
        NOT_PROMOTED(Scope.CLUSTER),
        NOT_A_MEMBER(Scope.CLUSTER),
        CLOCK_DRIFT(Scope.NODE),
        VERSION_MIX(Scope.GROUP),
        STORE_MIX(Scope.GROUP),
        FOLDER_KEPT(Scope.NODE);

        private final Scope scope;

        Kind(Scope scope) {
            this.scope = scope;
        }

        /** All groups of a node repeat a finding about that node. One about the cluster means nothing in a shard. */
        Scope scope() {
            return scope;
        }

        /** Returns the name for people and scripts, such as {@code no-quorum}. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    static Finding of(Kind kind, String where, String what, String next) {
        return new Finding(kind, where, Optional.empty(), what, next, List.of());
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
        return new Finding(kind, where, Optional.of(Duration.ofMillis(millis)), what, next, shards);
    }

    /** A finding in JSON. */
    record Fields(
            String kind,
            String where,
            Optional<Long> sinceMs,
            String what,
            String next,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> shards) {}

    Fields fields() {
        return new Fields(kind.toString(), where, since.map(Duration::toMillis), what, next, shards);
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
