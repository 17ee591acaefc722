package io.balsa.typed.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.ValueInstantiators;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads a Kotlin {@code object} as its one instance. It is written like a record without fields. A creator of the class
 * takes precedence.
 */
final class Singletons implements ValueInstantiators {

    /** Returns whether a class has only the instance in its field {@code INSTANCE}, and nothing that could change. */
    static boolean isSingleton(Class<?> type) {
        return instanceField(type).isPresent();
    }

    /** Kotlin keeps the properties of an object in static fields. */
    private static Optional<Field> instanceField(Class<?> type) {
        boolean isConstant = Modifier.isFinal(type.getModifiers())
                && type.getSuperclass() == Object.class
                && !Classes.isOfJdk(type)
                && Stream.of(type.getDeclaredConstructors())
                        .allMatch(one -> Modifier.isPrivate(one.getModifiers()) || one.isSynthetic())
                && Stream.of(type.getDeclaredFields()).allMatch(field -> field.isSynthetic() || isConstant(field))
                && Classes.creatorOf(type).isEmpty();
        return Stream.of(type.getDeclaredFields())
                .filter(field -> isConstant && field.getName().equals("INSTANCE") && field.getType() == type)
                .filter(Field::trySetAccessible)
                .findFirst();
    }

    private static boolean isConstant(Field field) {
        return Modifier.isStatic(field.getModifiers()) && Modifier.isFinal(field.getModifiers());
    }

    /** Returns nothing for any other class. */
    static Optional<Object> instanceOf(Class<?> type) {
        return instanceField(type).map(field -> {
            try {
                return field.get(null);
            } catch (IllegalAccessException impossible) {
                throw new IllegalStateException(impossible);
            }
        });
    }

    @Override
    public ValueInstantiator findValueInstantiator(
            DeserializationConfig config, BeanDescription bean, ValueInstantiator ofJackson) {
        return instanceOf(bean.getBeanClass())
                .<ValueInstantiator>map(Instance::new)
                .orElse(ofJackson);
    }

    private static final class Instance extends ValueInstantiator.Base {
        private static final long serialVersionUID = 1L;

        private final transient Object instance;

        Instance(Object instance) {
            super(instance.getClass());
            this.instance = instance;
        }

        @Override
        public boolean canCreateUsingDefault() {
            return true;
        }

        @Override
        public Object createUsingDefault(DeserializationContext context) {
            return instance;
        }
    }
}
