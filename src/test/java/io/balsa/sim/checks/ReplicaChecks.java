package io.balsa.sim.checks;

import io.balsa.model.NodeId;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.Digests;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The replicas of a sound cluster have equal digests, and no server says otherwise: none raises the alarm that they
 * differ, and none is suspended, except while an operator has it refilled.
 */
public final class ReplicaChecks {
    private final Map<Long, Digests> firstDigests = new HashMap<>();
    private final Map<NodeId, AdminReply.Replica> before = new TreeMap<>();
    private boolean sound = true;
    private boolean oneHistory = true;
    private long equalDigests;
    private long agreements;
    private long refills;

    /** The test makes replicas differ, and checks the alarms itself. */
    public void expectDifferences() {
        sound = false;
    }

    /** The test writes the messages of peers, which may then have any history. */
    void expectOtherHistories() {
        oneHistory = false;
    }

    /** Checks a server after an event. */
    public void check(Inspection server) {
        AdminReply.Replica now = server.replicaStatus();
        AdminReply.Replica last = before.put(server.id(), now);
        now.alarms().stream()
                .filter(alarm -> alarm.name().equals(Alarm.OTHER_HISTORY) && oneHistory)
                .forEach(alarm -> {
                    throw new Violation("No false alarm", server.id() + ": " + alarm.problem());
                });
        if (!sound || last == null) {
            return;
        }
        for (Alarm alarm : now.alarms()) {
            boolean suspended = alarm.name().equals(Alarm.REPLICA_SUSPENDED) && !now.refilling();
            if (suspended || alarm.name().equals(Alarm.REPLICAS_DIFFER)) {
                throw new Violation("No false alarm", alarm.problem());
            }
        }
        if (now.digests().index() > last.digests().index()) {
            compare(server.id(), now.digests());
        }
        agreements += now.agreedIndex() > last.agreedIndex() ? 1 : 0;
        boolean replaced = last.digests().index() > 0 && now.digests().index() == 0;
        refills += last.refilling() && !now.refilling() && replaced && now.agreedIndex() > 0 ? 1 : 0;
    }

    /** Also compares the digests that never meet in a server, because one of the two is cut off or late. */
    private void compare(NodeId server, Digests digests) {
        if (!digests.parts().stream().allMatch(Digests.Part::exact)) {
            return;
        }
        Digests first = firstDigests.putIfAbsent(digests.index(), digests);
        if (first != null && !first.equals(digests)) {
            throw new Violation("Equal digests", server + " has " + digests + ", another server " + first);
        }
        equalDigests += first == null ? 0 : 1;
    }

    public void count(EventCounts counts) {
        counts.add("equalDigests", equalDigests);
        counts.add("agreements", agreements);
        counts.add("refills", refills);
    }
}
