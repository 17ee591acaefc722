package io.balsa.typed;

import io.balsa.machine.Routing;
import io.balsa.model.OwnKeys;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Compares the {@link RoutingKey} of a request with the keys of the shard that has got it. */
final class ShardCheck {
    private ShardCheck() {}

    /** Returns whether a group may handle a request. Any shard may handle one whose record has no key. */
    static boolean accepts(Optional<OwnKeys> own, Object request) {
        return own.isEmpty() || objection(own.get(), request).isEmpty();
    }

    /** Says why a shard refuses a request. The text does not quote the key, which a client has chosen. */
    static Optional<String> objection(OwnKeys own, Object request) {
        if (!RoutingKeys.hasOne(request.getClass())) {
            return Optional.empty();
        }
        try {
            String key = RoutingKeys.of(request);
            return own.has(key)
                    ? Optional.empty()
                    : Optional.of(subject(request.getClass()) + " belongs to "
                            + own.set().group(own.set().shardOf(key)) + ", not to " + own.group());
        } catch (IllegalArgumentException missing) {
            return Optional.of(subject(request.getClass()) + " has no value");
        }
    }

    private static String subject(Class<?> request) {
        List<String> path = keyOf(request).path();
        return "the routing key " + path.get(path.size() - 1) + " of this " + request.getSimpleName();
    }

    /** Returns where a record has its key. */
    static Routing.Key keyOf(Class<?> request) {
        List<String> path = new ArrayList<>();
        Set<String> beside = new HashSet<>();
        for (Method accessor : RoutingKeys.pathIn(request)) {
            String within = path.isEmpty() ? "" : path.get(path.size() - 1) + ".";
            Stream.of(accessor.getDeclaringClass().getRecordComponents())
                    .map(RecordComponent::getName)
                    .filter(name -> !name.equals(accessor.getName()))
                    .forEach(name -> beside.add(within + name));
            path.add(within + accessor.getName());
        }
        return new Routing.Key(path, beside);
    }
}
