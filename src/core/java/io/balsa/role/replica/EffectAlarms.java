package io.balsa.role.replica;

import io.balsa.model.EffectReport;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.Digests;
import io.balsa.role.state.Node;
import io.balsa.role.time.Pace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The alarms about the readers, the stash and the timers of typed state machines. */
final class EffectAlarms {
    private static final long OVERDUE_MILLIS = 60_000;

    /** Of one state machine. A status must fit into a message. */
    private static final int MOST_READERS = 10;

    private final Node node;

    EffectAlarms(Node node) {
        this.node = node;
    }

    List<Alarm> of(List<EffectReport> reports) {
        List<Alarm> alarms = new ArrayList<>();
        for (EffectReport report : reports) {
            report.events().readers().stream()
                    .filter(reader -> reader.stuckAt() > 0)
                    .limit(MOST_READERS)
                    .forEach(reader -> alarms.add(stuck(report, reader)));
            if (report.stash().isFull()) {
                alarms.add(new Alarm(
                        Alarm.STASH_FULL,
                        false,
                        "the stash of " + name(report) + " is full, so commands do not wait",
                        "let fewer clients wait, or make the replies smaller"));
            }
            ofTimers(report).ifPresent(alarms::add);
        }
        return alarms;
    }

    /** Returns the nanoseconds until a timer that does not fire raises its alarm. */
    static long untilOverdue(List<EffectReport> reports) {
        return reports.stream()
                .mapToLong(
                        report -> Math.min(report.timers().dueIn(), Long.MAX_VALUE - OVERDUE_MILLIS) + OVERDUE_MILLIS)
                .map(TimeUnit.MILLISECONDS::toNanos)
                .min()
                .orElse(Pace.NEVER);
    }

    private Alarm stuck(EffectReport report, EffectReport.OfReader reader) {
        String option = report.machine().equals(Digests.MAIN) ? "" : " --machine " + report.machine();
        return new Alarm(
                Alarm.READER_STUCK,
                false,
                "the reader " + reader.name() + " of " + name(report) + " does not get past the event at position "
                        + reader.stuckAt() + ": " + reader.problem(),
                "fix the cause, which the reader's log shows. To skip the event, move the bookmark that the"
                        + " reader stores, or"
                        + " if it stores none, run "
                        + node.command("readers confirm " + reader.name() + " " + reader.stuckAt() + option));
    }

    private static Optional<Alarm> ofTimers(EffectReport report) {
        List<String> setAside = report.timers().setAside();
        if (!setAside.isEmpty()) {
            return Optional.of(new Alarm(
                    Alarm.TIMERS_OVERDUE,
                    false,
                    "a skip has set aside " + setAside.get(0) + " of " + name(report)
                            + (setAside.size() > 1 ? ", and " + (setAside.size() - 1) + " more" : ""),
                    "declare a fixed handler in a new version of the state machine, which then runs it"));
        }
        return report.timers().overdue() < OVERDUE_MILLIS
                ? Optional.empty()
                : Optional.of(new Alarm(
                        Alarm.TIMERS_OVERDUE,
                        false,
                        "a timer of " + name(report) + " is more than a minute late",
                        "see the other findings: timers wait for a leader, and while unconfirmed events"
                                + " fill the quota"));
    }

    private static String name(EffectReport report) {
        return report.machine().equals(Digests.MAIN)
                ? "the main state machine"
                : "the state machine " + report.machine();
    }
}
