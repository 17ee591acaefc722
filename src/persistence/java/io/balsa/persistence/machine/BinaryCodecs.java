package io.balsa.persistence.machine;

import io.balsa.typed.Codec;
import io.balsa.typed.Codecs;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import scala.reflect.ClassTag;

/**
 * Writes a record as its components in a row, so that the bytes of an event are stored as they are. Only the records of
 * {@link Inspection} are JSON, because operators write and read them.
 *
 * <p>This is not Jackson's CBOR, because CBOR has several encodings of one value. Replicas compare their bytes, and an
 * application may upgrade its Jackson on one node at a time.
 */
final class BinaryCodecs implements Codecs {
    /** The first byte of each value. No JSON begins with it. */
    private static final int FORMAT = 1;

    private static final Part LONG =
            part(Long.class, (out, number) -> out.room(Long.BYTES).putLong(number), ByteBuffer::getLong);
    private static final Part INT =
            part(Integer.class, (out, number) -> out.room(Integer.BYTES).putInt(number), ByteBuffer::getInt);
    private static final Part FLAG =
            part(Boolean.class, (out, flag) -> writeByte(out, flag ? 1 : 0), in -> in.get() != 0);
    private static final Map<Type, Part> PLAIN = Map.of(
            long.class, LONG,
            Long.class, LONG,
            int.class, INT,
            Integer.class, INT,
            boolean.class, FLAG,
            Boolean.class, FLAG,
            String.class, part(String.class, Components::writeText, Components::readText),
            byte[].class, part(byte[].class, Components::writeBytes, Components::readBytes));

    private final Map<Type, Part> known = new ConcurrentHashMap<>();

    private interface Writer<T> {
        void write(Components out, T value) throws IOException;
    }

    private interface Reader {
        Object read(ByteBuffer in) throws IOException;
    }

    /** A value or one of its components. */
    private record Part(Writer<Object> writer, Reader reader) {}

    /** @param type casts to {@code T}, for which a {@link Type} has no method */
    private record Whole<T>(Part part, ClassTag<T> type) implements Codec<T> {
        @Override
        public void write(T value, OutputStream out) throws IOException {
            Components components = new Components();
            writeByte(components, FORMAT);
            part.writer().write(components, value);
            components.copyTo(out);
        }

        @Override
        public T read(InputStream in) throws IOException {
            ByteBuffer bytes = ByteBuffer.wrap(in.readAllBytes());
            if (!bytes.hasRemaining() || bytes.get() != FORMAT) {
                throw new IOException(
                        "only the plug-ins send this request; use ListIds, ShowEvents, ShowSnapshots or Erase");
            }
            try {
                Object value = part.reader().read(bytes);
                if (bytes.hasRemaining()) {
                    throw new IOException("bytes are left after the value");
                }
                return type.unapply(value).get();
            } catch (BufferUnderflowException e) {
                throw new IOException("the value ends too early", e);
            }
        }
    }

    @Override
    public <T> Codec<T> of(Type type, Use use) {
        Class<?> raw = (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
        return raw.getNestHost() == Inspection.class
                ? Codecs.jackson().of(type, use)
                : new Whole<>(known.computeIfAbsent(type, BinaryCodecs::partOf), ClassTag.<T>apply(raw));
    }

    private static <T> Part part(Class<T> type, Writer<T> writer, Reader reader) {
        return new Part((out, value) -> writer.write(out, type.cast(value)), reader);
    }

    private static Part partOf(Type type) {
        if (PLAIN.containsKey(type)) {
            return PLAIN.get(type);
        } else if (type instanceof ParameterizedType generic && generic.getRawType() == List.class) {
            return listOf(partOf(generic.getActualTypeArguments()[0]));
        } else if (type instanceof ParameterizedType generic && generic.getRawType() == Optional.class) {
            return optionalOf(partOf(generic.getActualTypeArguments()[0]));
        } else if (type instanceof Class<?> plain && plain.isEnum()) {
            List<?> constants = List.of(plain.getEnumConstants());
            return new Part((out, value) -> writeByte(out, constants.indexOf(value)), in -> constants.get(in.get()));
        } else if (type instanceof Class<?> plain && plain.isRecord()) {
            return recordOf(plain);
        }
        throw new IllegalArgumentException("the journal has no format for " + type.getTypeName());
    }

    private static void writeByte(Components out, int value) {
        out.room(1).put((byte) value);
    }

    private static Part listOf(Part element) {
        Writer<Object> writer = (out, value) -> {
            List<?> list = (List<?>) value;
            INT.writer().write(out, list.size());
            for (Object one : list) {
                element.writer().write(out, one);
            }
        };
        return new Part(writer, in -> {
            List<Object> list = new ArrayList<>();
            for (int left = Components.readCount(in); left > 0; left--) {
                list.add(element.reader().read(in));
            }
            return List.copyOf(list);
        });
    }

    private static Part optionalOf(Part element) {
        Writer<Object> writer = (out, value) -> {
            Optional<?> optional = (Optional<?>) value;
            writeByte(out, optional.isPresent() ? 1 : 0);
            if (optional.isPresent()) {
                element.writer().write(out, optional.get());
            }
        };
        return new Part(
                writer, in -> in.get() != 0 ? Optional.of(element.reader().read(in)) : Optional.empty());
    }

    private static Part recordOf(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        List<Part> parts =
                Stream.of(components).map(one -> partOf(one.getGenericType())).toList();
        List<Method> accessors =
                Stream.of(components).map(RecordComponent::getAccessor).toList();
        Constructor<?> constructor = canonicalConstructor(type);
        constructor.setAccessible(true); // spares each call the check of its caller
        accessors.forEach(accessor -> accessor.setAccessible(true));
        Writer<Object> writer = (out, value) -> {
            for (int at = 0; at < parts.size(); at++) {
                Method accessor = accessors.get(at);
                parts.get(at).writer().write(out, reflect(() -> accessor.invoke(value)));
            }
        };
        return new Part(writer, in -> {
            Object[] values = new Object[parts.size()];
            for (int at = 0; at < values.length; at++) {
                values[at] = parts.get(at).reader().read(in);
            }
            return reflect(() -> constructor.newInstance(values));
        });
    }

    private static Constructor<?> canonicalConstructor(Class<?> type) {
        try {
            return type.getDeclaredConstructor(Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("a record has its constructor", e);
        }
    }

    private interface Reflection {
        Object call() throws ReflectiveOperationException;
    }

    private static Object reflect(Reflection code) throws IOException {
        try {
            return code.call();
        } catch (InvocationTargetException refused) {
            throw new IOException(refused.getCause().getMessage(), refused.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the records of the journal are in this package", e);
        }
    }
}
