package io.balsa.show.diagnosis;

import io.balsa.show.diagnosis.Finding.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks whether each member is reached at the address under which others know it. */
final class AddressChecks {
    private static final String THIS_CLIENT = "the configuration of this client";

    private AddressChecks() {}

    /** A member and its address, as a configuration names them. */
    private record Entry(String id, String address) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            return (id + " " + address).compareTo(other.id + " " + other.address);
        }
    }

    static List<Finding> check(Map<String, String> asked, Map<String, ProbeResult> probeResults) {
        SortedMap<Entry, Set<String>> entries = new TreeMap<>();
        asked.forEach((id, address) -> note(entries, new Entry(id, address), THIS_CLIENT));
        probeResults
                .values()
                .forEach(one -> one.status()
                        .ifPresent(status -> status.peers()
                                .forEach(
                                        peer -> note(entries, new Entry(peer.node(), peer.address()), status.node()))));
        List<Finding> findings = new ArrayList<>();
        entries.forEach((entry, sources) -> {
            ProbeResult there = probeResults.get(entry.address());
            if (there != null && isWrong(entry, there)) {
                findings.add(finding(entry, there, String.join(", ", sources)));
            }
        });
        return findings;
    }

    private static void note(Map<Entry, Set<String>> entries, Entry entry, String source) {
        entries.computeIfAbsent(entry, fresh -> new TreeSet<>()).add(source);
    }

    /**
     * Returns true if another node answers at the address. An address from the command line names no member, so any
     * node may answer there.
     */
    private static boolean isWrong(Entry entry, ProbeResult there) {
        boolean typed = entry.id().equals(entry.address());
        boolean another = there.answers() && !there.id().equals(entry.id()) && !typed;
        return another || there.refusal().isPresent();
    }

    private static Finding finding(Entry entry, ProbeResult there, String sources) {
        String who = there.refusal().orElse(there.id() + " answers there");
        return Finding.of(
                Kind.WRONG_ENTRY,
                entry.id(),
                "according to " + sources + " it is at " + entry.address() + ", but: " + who,
                "correct raft.peers." + entry.id() + " there; see client.sh member list, and bin/node.sh CONF --check");
    }
}
