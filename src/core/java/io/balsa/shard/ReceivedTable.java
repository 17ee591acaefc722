package io.balsa.shard;

import io.balsa.model.ShardSet;
import io.balsa.protocol.Edition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** The copy of a peer's {@link SentTable}. Messages may be lost, repeated or out of order. */
final class ReceivedTable<R> {

    private final Function<R, String> groupOf;
    private final Map<String, R> rows = new TreeMap<>();
    private Edition edition = Edition.NONE;

    ReceivedTable(Function<R, String> groupOf) {
        this.groupOf = groupOf;
    }

    Edition edition() {
        return edition;
    }

    Map<String, R> rows() {
        return Collections.unmodifiableMap(rows);
    }

    /**
     * Returns the groups whose rows have changed. Changes that do not fit empty the copy, so that the peer sends all
     * rows.
     */
    Set<String> merge(Edition.Changes changes, List<R> changed) {
        boolean isOfSameStart = changes.edition().start() == edition.start();
        if (isOfSameStart && changes.edition().number() <= edition.number()) {
            return Set.of();
        }
        boolean continues = changes.since() > 0
                && isOfSameStart
                && changes.since() <= edition.number()
                && rows.size() <= ShardSet.MAX_SHARDS;
        Map<String, R> dropped = new TreeMap<>(continues ? Map.of() : rows);
        rows.keySet().removeAll(dropped.keySet());
        edition = continues || changes.since() == 0 ? changes.edition() : Edition.NONE;
        Set<String> differing = new TreeSet<>();
        for (R row : edition.equals(Edition.NONE) ? List.<R>of() : changed) {
            String group = groupOf.apply(row);
            if (!row.equals(rows.put(group, row)) && !row.equals(dropped.remove(group))) {
                differing.add(group);
            }
        }
        differing.addAll(dropped.keySet());
        return differing;
    }
}
