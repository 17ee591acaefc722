package io.balsa.show;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Writes answers as JSON. An object is a map or a record; the components of a record are its fields, in their order. An
 * empty {@code Optional} is null, a {@link NodeId} is its name, a {@link Duration} is in milliseconds, and a
 * {@link Configuration} has the names of its members.
 */
@InternalApi
public final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper()
            .registerModule(new Jdk8Module())
            .registerModule(new SimpleModule()
                    .addSerializer(NodeId.class, ToStringSerializer.instance)
                    .addSerializer(Duration.class, as(Duration::toMillis))
                    .addSerializer(Configuration.class, as(Members::new)));

    private Json() {}

    private record Members(Set<NodeId> members, Set<NodeId> voters, Set<NodeId> outgoing) {
        Members(Configuration configuration) {
            this(configuration.members().keySet(), configuration.voters(), configuration.outgoing());
        }
    }

    private static <T> JsonSerializer<T> as(Function<T, Object> shown) {
        return new JsonSerializer<>() {
            @Override
            public void serialize(T value, JsonGenerator json, SerializerProvider provider) throws IOException {
                provider.defaultSerializeValue(shown.apply(value), json);
            }
        };
    }

    /** Returns one line in UTF-8, without a line feed. */
    public static byte[] encode(Object document) {
        try {
            return MAPPER.writeValueAsBytes(document);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the fields of an object in a new map, to which the caller may add more. */
    public static Map<String, Object> fields(Object document) {
        return MAPPER.convertValue(document, new TypeReference<>() {});
    }
}
