package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.balsa.typed.json.Mappers;
import io.balsa.typed.json.NameLookup;
import io.balsa.typed.json.SurrogateEscapes;
import io.balsa.typed.json.TypeCheck;
import io.balsa.typed.json.TypeTrial;
import io.balsa.typed.json.ValueReader;
import io.balsa.typed.json.Verdict;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** What {@link Codecs#jackson} returns. */
final class JacksonCodecs implements Codecs {
    static final Codecs DEFAULT = new JacksonCodecs(List.of());

    private final ObjectMapper requests;
    private final ObjectMapper others;
    private final Supplier<ObjectMapper> foreignRequests;
    private final Supplier<ObjectMapper> values;
    private final Supplier<ObjectMapper> missingPrimitives;
    private final Map<Key, Json<?>> checked = new ConcurrentHashMap<>();

    private record Key(Type type, Use use) {}

    /** The other readers of a request, and the one with which a client reads a value. */
    record Variants(
            Map<NameLookup, ObjectReader> byLookup, Supplier<ObjectReader> foreign, Supplier<ValueReader> values) {}

    /** Reads characters, because Jackson's parser of bytes rejects some keys that its writer writes. */
    record Json<T>(ObjectWriter writer, ObjectReader reader, Use use, Supplier<Verdict> verdict, Variants variants)
            implements Codec<T> {
        /** Returns the codec of a request that treats names in this way. */
        Codec<T> with(NameLookup lookup) {
            return new Json<>(writer, variants.byLookup().get(lookup), use, verdict, variants);
        }

        /** Returns the codec of a request for JSON that another language has written. */
        Codec<T> forForeignJson() {
            return new Json<>(writer, variants.foreign().get(), use, verdict, variants);
        }

        @Override
        public void write(T value, OutputStream out) throws IOException {
            if (value instanceof Boolean || value instanceof Long || value instanceof Integer) {
                out.write(value.toString().getBytes(UTF_8)); // the most frequent replies, which every node writes
            } else {
                writer.writeValue(out, value);
            }
        }

        /** A snapshot is streamed. A table's value is not, because a reader's buffer is larger than most values. */
        @Override
        public T read(InputStream in) throws IOException {
            return use == Use.STATE && !(in instanceof ByteArrayInputStream)
                    ? reader.readValue(SurrogateEscapes.decode(new InputStreamReader(in, UTF_8)))
                    : reader.readValue(SurrogateEscapes.decode(new String(in.readAllBytes(), UTF_8)));
        }
    }

    JacksonCodecs(List<Module> modules) {
        this.requests = Mappers.forRequests(modules);
        this.others = Mappers.forStatesAndValues(modules);
        this.foreignRequests = once(() -> Mappers.forForeignRequests(modules));
        this.values = once(() -> Mappers.forValues(modules));
        this.missingPrimitives = once(() -> Mappers.forMissingPrimitives(modules));
    }

    @Override
    public <T> Codec<T> of(Type type, Use use) {
        Json<?> json = checked.computeIfAbsent(new Key(type, use), this::create);
        return new Json<>(json.writer(), json.reader(), use, json.verdict(), json.variants());
    }

    private Json<?> create(Key key) {
        ObjectMapper mapper = key.use() == Use.REQUEST ? requests : others;
        JavaType type = mapper.constructType(key.type());
        TypeCheck.require(type, mapper, key.use() != Use.VALUE);
        ObjectReader plain = mapper.readerFor(type);
        ObjectReader reader = switch (key.use()) {
            case REQUEST -> plain.with(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
            case STATE -> plain.with(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
            case VALUE -> plain.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
        };
        return new Json<>(
                mapper.writerFor(type),
                reader,
                key.use(),
                once(() -> TypeTrial.of(mapper, reader, key.use() == Use.REQUEST)),
                variantsOf(reader));
    }

    private Variants variantsOf(ObjectReader reader) {
        Map<NameLookup, ObjectReader> byLookup = new EnumMap<>(NameLookup.class);
        for (NameLookup lookup : NameLookup.values()) {
            byLookup.put(lookup, reader.withAttribute(NameLookup.class, lookup));
        }
        JavaType type = reader.getValueType();
        return new Variants(
                byLookup,
                once(() ->
                        foreignRequests.get().readerFor(type).with(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)),
                once(() -> new ValueReader(
                        values.get().readerFor(type),
                        once(() -> missingPrimitives.get().readerFor(type)))));
    }

    /** A trial calls the program's constructors, so it holds no lock. Two threads may both run it. */
    private static <T> Supplier<T> once(Supplier<T> trial) {
        AtomicReference<T> known = new AtomicReference<>();
        return () -> {
            if (known.get() == null) {
                known.compareAndSet(null, trial.get());
            }
            return known.get();
        };
    }
}
