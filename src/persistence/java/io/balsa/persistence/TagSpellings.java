package io.balsa.persistence;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The tags in a table, and which of them its collation treats as equal. By default, MariaDB ignores case, accents and
 * trailing blanks, so its query for {@code red} also delivers the events with {@code Red}. Balsa compares exactly. An
 * entry therefore gets each spelling of its tag, and every projection finds what it has found before.
 */
final class TagSpellings {
    private final Map<String, Set<String>> equalTags = new HashMap<>();

    /** Reads every row, because {@code distinct} would return only one of the spellings. */
    TagSpellings(JdbcTable table) {
        String tag = table.columns("tag");
        String sql = "select " + tag + ", dense_rank() over (order by " + tag + ") from " + table.name() + " where "
                + tag + " is not null";
        Map<Long, Set<String>> byRank = new HashMap<>();
        table.query(sql, List.of(), row -> {
            Set<String> spellings = byRank.computeIfAbsent(row.getLong(2), _ -> new TreeSet<>());
            spellings.add(row.getString(1));
            equalTags.put(row.getString(1), spellings);
        });
    }

    /** Returns all spellings of all tags, sorted. */
    List<String> all() {
        return equalTags.keySet().stream().sorted().toList();
    }

    /** Returns the spellings of a tag, sorted; none for null. */
    List<String> of(String tag) {
        return tag == null ? List.of() : List.copyOf(equalTags.getOrDefault(tag, Set.of(tag)));
    }
}
