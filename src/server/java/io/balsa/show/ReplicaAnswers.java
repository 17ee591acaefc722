package io.balsa.show;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.balsa.InternalApi;
import io.balsa.client.PurgeReport;
import io.balsa.client.Verification;
import io.balsa.model.ShardSummary;
import io.balsa.protocol.reply.Digests;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The answers to {@code verify}, {@code purge}, {@code refill} and {@code log skip}. */
@InternalApi
public final class ReplicaAnswers {
    private ReplicaAnswers() {}

    /**
     * @param exact whether a difference proves that the states differ
     * @param digests by member, in hexadecimal digits: not every reader of JSON keeps 64 bits of a number
     */
    private record Machine(String name, boolean same, boolean exact, SortedMap<String, String> digests) {
        String result(Verification all) {
            if (!same && !all.differing().contains(name)) {
                return "not-compared";
            }
            return same ? "same" : exact ? "differs" : "snapshots-differ";
        }
    }

    private record Report(
            boolean ok,
            long index,
            Optional<Long> agreedIndex,
            List<Machine> machines,
            List<String> suspended,
            Map<String, String> notCompared,
            Map<String, List<String>> leftOut,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Report> shards,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> unverified) {}

    public static Answer verified(Verification result) {
        Report json = report(result);
        return Answer.of(json, title(result, json.agreedIndex()), table(json.machines(), result))
                .followedBy(remarks(result));
    }

    private static Report report(Verification result) {
        List<Machine> machines = Stream.concat(
                        result.leftOut().keySet().stream(),
                        result.digests().values().stream()
                                .flatMap(digests -> digests.parts().stream())
                                .map(Digests.Part::name))
                .distinct()
                .sorted()
                .map(name -> machine(name, result))
                .toList();
        Map<String, Report> shards = new LinkedHashMap<>();
        result.shards().forEach((group, own) -> shards.put(group, report(own)));
        return new Report(
                result.isSound(),
                result.index(),
                Optional.of(result.agreedIndex()).filter(index -> index > 0),
                machines,
                result.suspended(),
                omitted(result),
                result.leftOut(),
                shards,
                result.unverified().stream().map(Throwable::getMessage).toList());
    }

    private static Machine machine(String name, Verification result) {
        SortedMap<String, Digests.Part> parts = new TreeMap<>();
        result.digests()
                .forEach((id, digests) -> digests.parts().stream()
                        .filter(part -> part.name().equals(name))
                        .forEach(part -> parts.put(id, part)));
        SortedMap<String, String> digests = new TreeMap<>();
        parts.forEach((id, part) -> digests.put(id, HexFormat.of().toHexDigits(part.value())));
        boolean exact = parts.values().stream().allMatch(Digests.Part::exact);
        boolean same = !result.differing().contains(name) && !result.leftOut().containsKey(name);
        return new Machine(name, same, exact, digests);
    }

    private static String title(Verification result, Optional<Long> agreed) {
        int compared = result.digests().size();
        String agreement = result.leftOut().isEmpty() ? "agree" : "were not compared in all machines";
        String verdict = compared + " of " + (compared + result.omitted().size()) + " replicas compared at index "
                + result.index() + ": they " + (result.differing().isEmpty() ? agreement : "differ");
        return result.isGroupSound()
                ? verdict
                : verdict
                        + agreed.map(index -> "; all last agreed at index " + index)
                                .orElse("; no index is known at which all agreed");
    }

    private static TextTable table(List<Machine> machines, Verification result) {
        List<String> headings = new ArrayList<>(List.of("MACHINE", "RESULT"));
        headings.addAll(result.digests().keySet());
        TextTable table = new TextTable(headings.toArray(String[]::new));
        for (Machine machine : machines) {
            List<String> cells = new ArrayList<>(List.of(machine.name(), machine.result(result)));
            result.digests().keySet().forEach(id -> cells.add(machine.digests().get(id)));
            table.row(cells.toArray());
        }
        return table;
    }

    private static String remarks(Verification result) {
        return result.suspended().stream().map(id -> "suspended: " + id + "\n").collect(Collectors.joining())
                + notCompared(result).map(line -> line + "\n").orElse("");
    }

    /** Returns a line that names the members that were not compared, if there are any. */
    public static Optional<String> notCompared(Verification result) {
        return omitted(result).entrySet().stream()
                .map(member -> member.getKey() + " (" + member.getValue() + ")")
                .reduce((first, next) -> first + ", " + next)
                .map(members -> "not compared: " + members);
    }

    /** Returns why shards could not be compared, with one line for many that have the same reason. */
    public static List<String> unverified(Verification result) {
        return ShardSummary.of(result.unverified().stream()
                .map(Throwable::getMessage)
                .map(message -> new ShardSummary.Problem(message.split(":", 2)[0], message)));
    }

    private static Map<String, String> omitted(Verification result) {
        Map<String, String> reasons = new TreeMap<>();
        result.omitted().forEach((id, why) -> reasons.put(id, why.name().toLowerCase(Locale.ROOT)));
        return reasons;
    }

    /**
     * @param applied the last entry that the member has applied to its new state
     */
    public static Answer refilled(String node, long applied) {
        record Refilled(String node, long applied) {}
        return Answer.of(
                new Refilled(node, applied),
                Long.toString(applied),
                "OK  " + node + " has the leader's state, and has applied index " + applied);
    }

    /**
     * @param index of the entry that records the decision
     */
    public static Answer skipped(long skipped, long index) {
        record Skipped(long skipped, long index) {}
        return Answer.of(
                new Skipped(skipped, index),
                Long.toString(index),
                "OK  command " + skipped + " is skipped; entry " + index + " records it");
    }

    public static Answer purged(PurgeReport report) {
        record Node(String node, boolean purged, int groups, List<String> obstacles) {}
        record Purged(List<Node> nodes, String stays) {}
        String stays = "replies that a session has not acknowledged, unconfirmed events, and backups";
        List<Node> nodes = new ArrayList<>();
        TextTable table = new TextTable("NODE", "GROUPS", "RESULT");
        report.byNode().forEach((id, replicas) -> {
            List<String> obstacles = Stream.concat(
                            PurgeReport.obstacles(replicas).stream(),
                            report.unreached().stream().limit(1).map(any -> "a shard was not reached"))
                    .toList();
            nodes.add(new Node(id, obstacles.isEmpty(), replicas.size(), obstacles));
            table.row(
                    id,
                    replicas.size(),
                    obstacles.isEmpty() ? "purged" : "not purged: " + String.join("; ", obstacles));
        });
        return Answer.of(new Purged(nodes, stays), table).followedBy("No purge removes " + stays + ".\n");
    }
}
