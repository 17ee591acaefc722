package io.balsa.role.replica;

import io.balsa.protocol.reply.Alarm;
import io.balsa.role.state.Node;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.event.Level;

/** Logs once when an alarm is raised, and once when it has ended. */
final class AlarmLog {
    private final Node node;
    private final Set<String> loggedAlarms = new TreeSet<>();

    AlarmLog(Node node) {
        this.node = node;
    }

    /** @param alarms all that are raised now */
    void update(List<Alarm> alarms) {
        Set<String> ended = new TreeSet<>(loggedAlarms);
        for (Alarm alarm : alarms) {
            ended.remove(alarm.name());
            if (loggedAlarms.add(alarm.name())) {
                node.logger()
                        .atLevel(alarm.critical() ? Level.ERROR : Level.WARN)
                        .log(
                                "{} raises the alarm {}: {}; {}",
                                node.id(),
                                alarm.name(),
                                alarm.problem(),
                                alarm.nextStep());
            }
        }
        loggedAlarms.removeAll(ended);
        ended.forEach(name -> node.logger().info("{} ends the alarm {}", node.id(), name));
    }

    /** The alarm of a purge does not count: it may stand for good, and a purge has its own times. */
    boolean isAnyRaised() {
        return loggedAlarms.stream().anyMatch(name -> !name.equals(Alarm.PURGE_OVERDUE));
    }
}
