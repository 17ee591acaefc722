package io.balsa.show;

import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.MachineVersion;
import java.util.List;
import java.util.Optional;

/** The versions of the state machines for people: which one each member runs, and which ones its code supports. */
final class VersionTable {
    private VersionTable() {}

    /** Returns the table after an empty line; nothing when no state machine has versions. */
    static String of(ClusterView view) {
        List<Status> members = view.statuses();
        List<String> machines = members.stream()
                .flatMap(member -> member.versions().stream())
                .map(MachineVersion::machine)
                .distinct()
                .sorted()
                .toList();
        TextTable table = new TextTable("MACHINE", "NODE", "VERSION", "SUPPORTS");
        for (String machine : machines) {
            for (Status member : members) {
                Optional<MachineVersion> own = member.versions().stream()
                        .filter(version -> version.machine().equals(machine))
                        .findFirst();
                table.row(
                        machine,
                        member.node(),
                        own.map(MachineVersion::played).orElse(1),
                        own.map(VersionTable::range).orElse("1"));
            }
        }
        return machines.isEmpty() ? "" : "\n" + table.aligned();
    }

    private static String range(MachineVersion version) {
        return version.oldest() + (version.newest() > version.oldest() ? " to " + version.newest() : "");
    }
}
