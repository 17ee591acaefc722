package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.balsa.typed.json.Mappers;
import io.balsa.typed.json.TypeCheck;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** What {@link Codecs#jackson} returns. */
final class JacksonCodecs implements Codecs {
    static final Codecs DEFAULT = new JacksonCodecs(List.of());

    private final ObjectMapper requests;
    private final ObjectMapper others;
    private final Map<Key, Json<?>> checked = new ConcurrentHashMap<>();

    private record Key(Type type, Use use) {}

    /** Reads characters, because Jackson's parser of bytes rejects some keys that its writer writes. */
    private record Json<T>(ObjectWriter writer, ObjectReader reader, Use use) implements Codec<T> {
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
                    ? reader.readValue(new InputStreamReader(in, UTF_8))
                    : reader.readValue(new String(in.readAllBytes(), UTF_8));
        }
    }

    JacksonCodecs(List<Module> modules) {
        this.requests = Mappers.forRequests(modules);
        this.others = Mappers.forStatesAndValues(modules);
    }

    @Override
    public <T> Codec<T> of(Type type, Use use) {
        Json<?> json = checked.computeIfAbsent(new Key(type, use), this::create);
        return new Json<>(json.writer(), json.reader(), use);
    }

    private Json<?> create(Key key) {
        ObjectMapper mapper = key.use() == Use.REQUEST ? requests : others;
        JavaType type = mapper.constructType(key.type());
        TypeCheck.require(type, mapper, key.use() != Use.VALUE);
        ObjectReader reader = mapper.readerFor(type);
        return new Json<>(
                mapper.writerFor(type),
                switch (key.use()) {
                    case REQUEST -> reader.with(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
                    case STATE -> reader.with(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
                    case VALUE -> reader.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
                },
                key.use());
    }
}
