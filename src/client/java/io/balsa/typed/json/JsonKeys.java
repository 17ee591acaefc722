package io.balsa.typed.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.KeyDeserializers;
import com.fasterxml.jackson.databind.ser.Serializers;
import java.io.IOException;
import java.util.Set;
import java.util.UUID;

/**
 * Lets any value be the key of a map: the name of its field is its JSON. Jackson's own names do not exist for records,
 * and are not read back exactly for times and floating-point numbers.
 */
final class JsonKeys extends Serializers.Base implements KeyDeserializers {
    private static final Set<Class<?>> PLAIN = Set.of(String.class, Long.class, Integer.class, UUID.class);

    private final ObjectMapper mapper;

    JsonKeys(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    private static boolean isPlain(JavaType type) {
        return type.isEnumImplType() || type.isEnumType() || PLAIN.contains(type.getRawClass());
    }

    @Override
    public JsonSerializer<?> findSerializer(SerializationConfig config, JavaType type, BeanDescription bean) {
        if (isPlain(type)) {
            return null;
        }
        return new JsonSerializer<Object>() {
            @Override
            public void serialize(Object key, JsonGenerator out, SerializerProvider provider) throws IOException {
                out.writeFieldName(mapper.writerFor(type).writeValueAsString(key));
            }
        };
    }

    @Override
    public KeyDeserializer findKeyDeserializer(JavaType type, DeserializationConfig config, BeanDescription bean) {
        if (isPlain(type)) {
            return null;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String name, DeserializationContext context) throws IOException {
                Object key = mapper.readerFor(type).with(context.getConfig()).readValue(SurrogateEscapes.decode(name));
                return key != null ? key : context.handleWeirdKey(type.getRawClass(), name, "a key cannot be null");
            }
        };
    }
}
