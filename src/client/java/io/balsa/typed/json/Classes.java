package io.balsa.typed.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What reflection says about the class of a value. */
final class Classes {
    private Classes() {}

    static boolean isOfJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader == ClassLoader.getPlatformClassLoader();
    }

    /** Returns the constructor or factory that has a {@code @JsonCreator}. */
    static Optional<Executable> creatorOf(Class<?> type) {
        return Stream.<Executable>concat(
                        Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
                .filter(creator -> creator.isAnnotationPresent(JsonCreator.class))
                .min((one, other) -> one.toString().compareTo(other.toString()));
    }

    /** Returns the class and its superclasses, up to the first one of the JDK. */
    static Stream<Class<?>> ownAncestry(Class<?> type) {
        return Stream.<Class<?>>iterate(type, one -> one != null && !isOfJdk(one), Class::getSuperclass);
    }

    /** Returns the fields that hold the value of an object, without those that a class of the JDK declares. */
    static List<Field> fieldsOf(Class<?> type) {
        return ownAncestry(type)
                .flatMap(one -> Stream.of(one.getDeclaredFields()))
                .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                .filter(field -> !field.isSynthetic() && field.trySetAccessible())
                .toList();
    }

    static boolean hasEquals(Class<?> type) {
        try {
            return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
