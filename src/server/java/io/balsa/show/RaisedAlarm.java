package io.balsa.show;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.Alarm;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An alarm, and where it is raised.
 *
 * @param where a member, or {@code cluster} when several members answer and all report it in the same words
 */
@InternalApi
public record RaisedAlarm(String where, Alarm alarm) {
    /** Returns the alarms of the members that answered, the critical ones first. */
    public static List<RaisedAlarm> in(ClusterView view) {
        Map<Alarm, List<String>> members = new LinkedHashMap<>();
        view.answering()
                .forEach(node -> node.status()
                        .orElseThrow()
                        .alarms()
                        .forEach(alarm -> members.computeIfAbsent(alarm, first -> new ArrayList<>())
                                .add(node.id())));
        List<RaisedAlarm> raised = new ArrayList<>();
        members.forEach((alarm, ids) -> {
            boolean everywhere =
                    ids.size() > 1 && ids.size() == view.answering().size();
            (everywhere ? List.of("cluster") : ids).forEach(where -> raised.add(new RaisedAlarm(where, alarm)));
        });
        raised.sort(Comparator.comparing(one -> !one.alarm().critical()));
        return raised;
    }

    /** Returns the alarms as a table for people, after an empty line; nothing when there are none. */
    static String table(List<RaisedAlarm> alarms) {
        TextTable table = new TextTable("ALARM", "WHERE", "WHAT", "NEXT");
        alarms.forEach(one -> table.row(one.alarm.name(), one.where, one.alarm.problem(), one.alarm.nextStep()));
        return alarms.isEmpty() ? "" : "\n" + table.aligned();
    }
}
