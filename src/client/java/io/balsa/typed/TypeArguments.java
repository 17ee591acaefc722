package io.balsa.typed;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds out what a class gives to the one type parameter of a supertype: the {@code R} of a command, for example. */
final class TypeArguments {
    private TypeArguments() {}

    /** @throws IllegalArgumentException when the class leaves it open */
    static Type of(Class<?> type, Class<?> generic) {
        return find(type, generic)
                .filter(TypeArguments::isKnown)
                .orElseThrow(() -> new IllegalArgumentException(type.getName() + " must name the type argument of "
                        + generic.getSimpleName() + ", as in " + generic.getSimpleName() + "<String>"));
    }

    private static Optional<Type> find(Type type, Class<?> generic) {
        Class<?> raw = (Class<?>) (type instanceof ParameterizedType bound ? bound.getRawType() : type);
        Optional<Type> found = raw == generic
                ? Optional.of(raw.getTypeParameters()[0])
                : Stream.concat(Stream.of(raw.getGenericInterfaces()), Stream.of(raw.getGenericSuperclass()))
                        .filter(Objects::nonNull)
                        .flatMap(above -> find(above, generic).stream())
                        .findFirst();
        return found.map(argument -> {
            int position = List.of(raw.getTypeParameters()).indexOf(argument);
            return position >= 0 && type instanceof ParameterizedType bound
                    ? bound.getActualTypeArguments()[position]
                    : argument;
        });
    }

    private static boolean isKnown(Type type) {
        return type instanceof ParameterizedType bound
                ? Stream.of(bound.getActualTypeArguments()).allMatch(TypeArguments::isKnown)
                : !(type instanceof TypeVariable<?>);
    }
}
