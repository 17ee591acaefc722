package io.balsa.typed;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.machine.Measurable.Growth;
import io.balsa.machine.Sized;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * An estimate of the heap that a typed state takes. It is the same for a state and for what a snapshot restores of it,
 * on any JVM: the class and the order of a collection do not count. Replicas refuse commands by it, so it must not
 * change.
 *
 * <p>Records, collections and the values of the JDK are visited. Only the codec knows what belongs to any other class,
 * so a state that contains one, or has custom codecs, is judged by the length of its snapshot.
 */
final class StateSize {
    private static final int OBJECT = 24;
    private static final int FIELD = 8;
    private static final int ELEMENT = 24;
    private static final int ENTRY = 48;
    private static final int HEAP_PER_WRITTEN_BYTE = 4;

    /** Custom codecs hide the elements, so a command that adds more written bytes is assumed to add one. */
    private static final int WRITTEN_IN_PLACE = 256;

    /** Values that are nested more deeply do not count, so that the stack suffices. */
    private static final int DEEPEST = 500;

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return Shape.of(type);
        }
    };

    private long bytes;
    private long values;

    /** The number of elements in all collections that were visited. */
    private long elements;

    private final boolean hasCustomCodec;
    private boolean hasOpaqueValue;

    private enum Kind {
        RECORD,
        MAP,
        COLLECTION,
        OBJECTS,
        PRIMITIVES,
        OPTIONAL,
        /** A null may come back as one of these, and a constant takes no heap. */
        FREE,
        SMALL,
        OPAQUE
    }

    /** @param fields those of a record that refer to other values */
    private record Shape(Kind kind, int bytes, List<Field> fields) {
        static Shape of(Class<?> type) {
            Kind kind = kindOf(type);
            if (kind != Kind.RECORD) {
                return new Shape(kind, OBJECT, List.of());
            }
            List<Field> fields = Stream.of(type.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers())
                            && !field.getType().isPrimitive())
                    .toList();
            return fields.stream().allMatch(Field::trySetAccessible)
                    ? new Shape(kind, OBJECT + FIELD * type.getRecordComponents().length, fields)
                    : new Shape(Kind.OPAQUE, OBJECT, List.of());
        }
    }

    private StateSize(Codec<?> codec) {
        this.hasCustomCodec = !(codec instanceof JacksonCodecs.Json<?>);
    }

    static <S> StateSize of(S state, Codec<S> codec) {
        StateSize size = new StateSize(codec);
        if (!size.hasCustomCodec) {
            size.add(state, 0);
            if (!size.hasOpaqueValue) {
                return size;
            }
        }
        size.values = writtenBytes(state, codec);
        size.bytes = HEAP_PER_WRITTEN_BYTE * size.values;
        return size;
    }

    /** Returns the number of elements in the collections that only records contain; 0 with custom codecs. */
    static long outerElements(Object state, Codec<?> codec) {
        return codec instanceof JacksonCodecs.Json<?> ? outerElements(state, 0) : 0;
    }

    private static long outerElements(Object value, int depth) {
        if (value instanceof Collection<?> all) {
            return all.size();
        } else if (value instanceof Map<?, ?> map) {
            return map.size();
        } else if (value == null || depth > DEEPEST) {
            return 0;
        }
        long sum = 0;
        for (Field field : SHAPES.get(value.getClass()).fields()) {
            sum += outerElements(valueOf(field, value), depth + 1);
        }
        return sum;
    }

    long bytes() {
        return bytes;
    }

    /** Returns how many values were visited, or how many bytes were written. */
    long values() {
        return values;
    }

    Growth growthTo(StateSize next) {
        if (next.bytes <= bytes) {
            return Growth.NONE;
        }
        boolean addsElements = hasCustomCodec ? next.values - values > WRITTEN_IN_PLACE : next.elements > elements;
        return addsElements ? Growth.ELEMENTS : Growth.IN_PLACE;
    }

    private static Kind kindOf(Class<?> type) {
        if (Map.class.isAssignableFrom(type)) {
            return Kind.MAP;
        } else if (Collection.class.isAssignableFrom(type)) {
            return Kind.COLLECTION;
        } else if (type.isRecord()) {
            return Kind.RECORD;
        } else if (type.isArray()) {
            return type.getComponentType().isPrimitive() ? Kind.PRIMITIVES : Kind.OBJECTS;
        } else if (Enum.class.isAssignableFrom(type)
                || Stream.of(OptionalInt.class, OptionalLong.class, OptionalDouble.class)
                        .anyMatch(type::equals)) {
            return Kind.FREE;
        }
        return type == Optional.class ? Kind.OPTIONAL : kindOfOther(type);
    }

    private static Kind kindOfOther(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        boolean isOfJdk = loader == null || loader == ClassLoader.getPlatformClassLoader();
        return isOfJdk && !Map.Entry.class.isAssignableFrom(type) ? Kind.SMALL : Kind.OPAQUE;
    }

    private void add(Object value, int depth) {
        values++;
        if (value instanceof String text) {
            bytes += OBJECT + Sized.ofArray(text.length());
        } else if (value instanceof Long) {
            bytes += OBJECT;
        } else if (value != null && depth <= DEEPEST) {
            add(value, SHAPES.get(value.getClass()), depth + 1);
        }
    }

    private void add(Object value, Shape shape, int depth) {
        switch (shape.kind()) {
            case RECORD -> addRecord(value, shape, depth);
            case MAP -> addEntries((Map<?, ?>) value, depth);
            case COLLECTION -> addElements((Collection<?>) value, depth);
            case OBJECTS -> addElements(Arrays.asList((Object[]) value), depth);
            case PRIMITIVES -> addPrimitives(value);
            case OPTIONAL -> ((Optional<?>) value).ifPresent(content -> add(content, depth));
            case SMALL -> bytes += OBJECT;
            case OPAQUE -> hasOpaqueValue |= !(value instanceof JsonNode tree && tree.isNull());
            case FREE -> {}
        }
    }

    private void addRecord(Object record, Shape shape, int depth) {
        bytes += shape.bytes();
        for (Field field : shape.fields()) {
            add(valueOf(field, record), depth);
        }
    }

    private void addEntries(Map<?, ?> map, int depth) {
        elements += map.size();
        bytes += ENTRY * (map.size() + 1L);
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            add(entry.getKey(), depth);
            add(entry.getValue(), depth);
        }
    }

    private void addElements(Collection<?> all, int depth) {
        elements += all.size();
        bytes += ENTRY + (long) ELEMENT * all.size();
        for (Object element : all) {
            add(element, depth);
        }
    }

    private void addPrimitives(Object array) {
        bytes += array instanceof byte[] octets
                ? Sized.ofArray(octets.length)
                : OBJECT + (long) Long.BYTES * Array.getLength(array);
    }

    private static Object valueOf(Field field, Object record) {
        try {
            return field.get(record);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** A state that cannot be written counts as empty. Its next snapshot raises an alarm. */
    private static <S> long writtenBytes(S state, Codec<S> codec) {
        ByteCount count = new ByteCount();
        try {
            codec.write(state, count);
            return count.bytes;
        } catch (IOException | RuntimeException | StackOverflowError unwritable) {
            return 0;
        }
    }

    private static final class ByteCount extends OutputStream {
        private long bytes;

        @Override
        public void write(int octet) {
            bytes++;
        }

        @Override
        public void write(byte[] octets, int from, int length) {
            bytes += length;
        }
    }
}
