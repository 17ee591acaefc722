package io.balsa.shard;

import io.balsa.protocol.Edition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A table with a row for each shard, of which a peer is sent only the rows that it lacks. {@link ReceivedTable} is the
 * peer's side.
 */
final class SentTable<R> {

    private final Map<String, Numbered<R>> rows = new TreeMap<>();
    private Edition edition;

    /** A peer with an older edition gets the whole table, because no message names the rows that have gone. */
    private long lastRemoval;

    private record Numbered<R>(R row, long number) {}

    SentTable(long random) {
        this.edition = Edition.first(random).next();
    }

    void put(String group, R row) {
        Numbered<R> before = rows.get(group);
        if (before == null || !Objects.equals(before.row(), row)) {
            edition = edition.next();
            rows.put(group, new Numbered<>(row, edition.number()));
        }
    }

    void removeIf(Predicate<String> groups) {
        if (rows.keySet().removeIf(groups)) {
            edition = edition.next();
            lastRemoval = edition.number();
        }
    }

    /**
     * @param confirmed the edition of this table that the peer has named last
     * @param held the edition of the peer's table that this node has
     */
    Edition.Changes changesAfter(Edition confirmed, Edition held) {
        boolean continues = confirmed.start() == edition.start() && confirmed.number() >= lastRemoval;
        return new Edition.Changes(edition, continues ? confirmed.number() : 0, held);
    }

    List<R> rowsOf(Edition.Changes changes) {
        return changes.since() == edition.number()
                ? List.of()
                : rows.values().stream()
                        .filter(one -> one.number() > changes.since())
                        .map(Numbered::row)
                        .toList();
    }
}
