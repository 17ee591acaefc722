package io.balsa.typed;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Reads the {@link RoutingKey} of a request. The client and each replica do that, so it allocates little. */
final class RoutingKeys {
    private static final Object[] NO_ARGUMENTS = {};

    /** The types whose text is the same in every program, for ever. */
    private static final Set<Class<?>> PLAIN =
            Set.of(String.class, int.class, Integer.class, long.class, Long.class, UUID.class);

    /** The accessors that lead from a request to its key; none if it has no key. */
    private static final ClassValue<List<Method>> PATHS = new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
            return marked(type).map(RoutingKeys::pathFrom).orElse(List.of());
        }
    };

    private RoutingKeys() {}

    /** @throws IllegalArgumentException when the record has several keys, or one of an unfit type */
    static boolean hasOne(Class<?> record) {
        return !PATHS.get(record).isEmpty();
    }

    /** @throws IllegalArgumentException when the request has no key, or that is null */
    static String of(Object request) {
        List<Method> path = PATHS.get(request.getClass());
        if (path.isEmpty()) {
            throw new IllegalArgumentException(missingIn(request.getClass(), "readAll"));
        }
        Object value = request;
        for (int step = 0; step < path.size(); step++) {
            value = read(path.get(step), value);
        }
        return value instanceof Enum<?> constant ? constant.name() : value.toString();
    }

    /** Returns the components that lead to the key of a record; none if it has no key. */
    static List<Method> pathIn(Class<?> record) {
        return PATHS.get(record);
    }

    /** @param askingAll how the user asks all shards */
    static String missingIn(Class<?> request, String askingAll) {
        return request.getSimpleName() + " names no shard: mark one of its components with @RoutingKey"
                + (Query.class.isAssignableFrom(request) ? ", or ask all shards with " + askingAll : "");
    }

    private static Object read(Method accessor, Object record) {
        try {
            Object value = accessor.invoke(record, NO_ARGUMENTS);
            if (value == null) {
                throw new IllegalArgumentException(
                        "the routing key " + accessor.getName() + " is null: give it a value");
            }
            return value;
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof Error error) { // no reason to refuse, because other nodes may not get it
                throw error;
            }
            throw new IllegalArgumentException("cannot call " + accessor + ": make its record public", e);
        }
    }

    private static Optional<RecordComponent> marked(Class<?> record) {
        return Stream.of(record.getRecordComponents())
                .filter(component -> component.isAnnotationPresent(RoutingKey.class))
                .reduce((one, other) -> {
                    throw new IllegalArgumentException(record.getName() + " has two routing keys, " + one.getName()
                            + " and " + other.getName() + ", but a request goes to one shard: mark only one");
                });
    }

    private static List<Method> pathFrom(RecordComponent key) {
        List<Method> path = new ArrayList<>(List.of(key.getAccessor()));
        for (Class<?> type = key.getType(); !PLAIN.contains(type) && !type.isEnum(); ) {
            Method next = inner(type)
                    .map(RecordComponent::getAccessor)
                    .filter(one -> !path.contains(one))
                    .orElseThrow(() -> new IllegalArgumentException(
                            key.getDeclaringRecord().getName() + "." + key.getName()
                                    + " cannot be a routing key: use a String, int, long, UUID or enum,"
                                    + " or a record around one"));
            path.add(next);
            type = next.getReturnType();
        }
        path.forEach(Method::trySetAccessible);
        return List.copyOf(path);
    }

    private static Optional<RecordComponent> inner(Class<?> type) {
        if (!type.isRecord()) {
            return Optional.empty();
        }
        return type.getRecordComponents().length == 1 ? Optional.of(type.getRecordComponents()[0]) : marked(type);
    }
}
