package io.balsa.show.diagnosis;

import io.balsa.model.ShardSummary;
import io.balsa.show.diagnosis.Finding.Kind;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Merges the findings of the shards, so that neither their number nor their length grows with the shards. */
final class ShardFindings {
    private static final Set<Kind> UNREACHABLE =
            EnumSet.of(Kind.NODE_DOWN, Kind.NO_ANSWER, Kind.CUT_OFF, Kind.WRONG_ENTRY, Kind.SECRETS_DIFFER);

    private static final String OTHERS = "; for each other shard, see client.sh --group SHARD diagnose";

    private ShardFindings() {}

    private record Found(String shard, Finding finding) {
        /** Is the same for findings whose next steps differ only in the shard and in numbers, such as an index. */
        String pattern() {
            return finding.kind() + " " + finding.where() + " "
                    + finding.next().replace(shard, "").replaceAll("[0-9]+", "");
        }
    }

    /**
     * Shards share a line if one next step helps them all. A command that names a shard keeps its own line, unless many
     * shards need such a command.
     */
    static Stream<Finding> merged(Map<String, List<Finding>> byShard, List<Finding> ofMain) {
        Stream<Found> news = byShard.entrySet().stream()
                .flatMap(shard -> shard.getValue().stream().map(finding -> new Found(shard.getKey(), finding)))
                .filter(one -> isNews(one.finding(), ofMain));
        return grouped(news, Found::pattern)
                .flatMap(similar -> shardsOf(similar).size() > ShardSummary.FEW
                        ? Stream.of(similar)
                        : grouped(similar.stream(), one -> one.finding().next()))
                .map(ShardFindings::once);
    }

    private static Stream<List<Found>> grouped(Stream<Found> all, Function<Found, String> key) {
        return all.collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList())).values().stream();
    }

    private static List<String> shardsOf(List<Found> all) {
        return all.stream().map(Found::shard).distinct().toList();
    }

    private static boolean isNews(Finding ofShard, List<Finding> ofMain) {
        return switch (ofShard.kind().scope()) {
            case GROUP, SET -> true;
            case CLUSTER -> false;
            case NODE ->
                ofMain.stream()
                        .filter(known -> known.where().equals(ofShard.where()))
                        .noneMatch(known -> known.kind() == ofShard.kind() || UNREACHABLE.contains(known.kind()));
        };
    }

    private static Finding once(List<Found> alike) {
        Finding first = alike.get(0).finding();
        List<String> shards = shardsOf(alike);
        boolean areEqual = alike.stream().allMatch(one -> one.finding().what().equals(first.what()));
        boolean helpsAll = alike.stream().allMatch(one -> one.finding().next().equals(first.next()));
        return new Finding(
                first.kind(),
                (first.where().equals("cluster") ? "" : first.where() + " in ") + ShardSummary.names(shards),
                first.since(),
                (areEqual ? "" : "in " + shards.get(0) + ", ") + first.what(),
                first.next() + (helpsAll ? "" : OTHERS),
                shards);
    }
}
