package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.model.OwnKeys;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * The routing keys of one version of a {@link SchemaMachine}.
 *
 * @param keys by the names of all commands and queries
 * @param objection says why a shard refuses a command that this version can read; empty if it does not
 */
@InternalApi
public record Routing(SortedMap<String, Key> keys, BiFunction<byte[], OwnKeys, Optional<String>> objection) {
    /**
     * Where a request has its key. Components within a record have names such as {@code wallet.name}.
     *
     * @param path the components that lead to the key; none if the request has no key
     * @param beside the other components of the records on that path
     */
    public record Key(List<String> path, Set<String> beside) {
        /** A key that is only renamed, or wrapped in a record, has not moved. */
        private boolean hasMovedFrom(Key old) {
            return !Collections.disjoint(old.path, beside) || !Collections.disjoint(path, old.beside);
        }

        private String name() {
            return path.get(path.size() - 1);
        }
    }

    /** Returns a line for each request. Data folders keep them and nodes compare them, so they must not change. */
    public SortedSet<String> lines() {
        SortedSet<String> lines = new TreeSet<>();
        keys.forEach((request, key) ->
                lines.add(request + (key.path().isEmpty() ? "{}" : "{@RoutingKey " + key.name() + "}")));
        return lines;
    }

    /** Names the first request whose key was another component in an earlier version. */
    public Optional<String> movedFrom(Routing earlier) {
        return keys.keySet().stream()
                .filter(request ->
                        earlier.keys.containsKey(request) && keys.get(request).hasMovedFrom(earlier.keys.get(request)))
                .findFirst()
                .map(request -> "the routing key of " + request + " from "
                        + earlier.keys.get(request).name() + " to "
                        + keys.get(request).name());
    }
}
