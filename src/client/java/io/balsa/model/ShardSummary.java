package io.balsa.model;

import io.balsa.InternalApi;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps a message for operators short, however many shards it is about. An outage often hits all of them alike. */
@InternalApi
public final class ShardSummary {
    /** So many shards with the same problem are still reported one by one. */
    public static final int FEW = 3;

    private static final int MOST_CHARACTERS = 48;

    private ShardSummary() {}

    /** @param text says what is wrong, and names the shard */
    public record Problem(String shard, String text) {
        /** Returns the problem whose text is the name of the shard, followed by these words. */
        public static Problem of(String shard, String words) {
            return new Problem(shard, shard + " " + words);
        }
    }

    /** Returns the names of the shards if they are short enough, and otherwise such as {@code 48 shards of lots}. */
    public static String names(List<String> shards) {
        String all = String.join(",", shards);
        if (shards.size() == 1 || all.length() <= MOST_CHARACTERS) {
            return all;
        }
        List<String> sets = shards.stream()
                .map(shard -> shard.replaceFirst("-[0-9]+$", ""))
                .distinct()
                .toList();
        String ofSets = String.join(",", sets);
        return shards.size() + " shards of "
                + (sets.size() == 1 || ofSets.length() <= MOST_CHARACTERS ? ofSets : sets.size() + " sets");
    }

    /** Returns the texts of the problems. One text stands for all that differ only in their shard, if they are many. */
    public static List<String> of(Stream<Problem> problems) {
        return problems
                .distinct()
                .collect(Collectors.groupingBy(
                        problem -> problem.text().replace(problem.shard(), ""),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .flatMap(ShardSummary::texts)
                .toList();
    }

    private static Stream<String> texts(List<Problem> alike) {
        if (alike.size() <= FEW) {
            return alike.stream().map(Problem::text);
        }
        String all = names(alike.stream().map(Problem::shard).toList());
        return Stream.of(alike.get(0).text() + " (this applies to " + all + ")");
    }
}
