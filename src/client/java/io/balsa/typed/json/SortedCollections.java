package io.balsa.typed.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Writes every map in the order of its keys' texts, and every set in that of its elements' texts. */
final class SortedCollections extends Serializers.Base {
    private final ObjectMapper mapper;

    /** A map that is sorted already, and that Jackson writes as it is. */
    private static final class InOrder<K, V> extends LinkedHashMap<K, V> {}

    private record Labelled(String text, Object key, Object value) {}

    SortedCollections(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    @Override
    public JsonSerializer<?> findCollectionSerializer(
            SerializationConfig config,
            CollectionType type,
            BeanDescription bean,
            TypeSerializer elementTypes,
            JsonSerializer<Object> elements) {
        if (!type.isTypeOrSubTypeOf(Set.class)) {
            return null;
        }
        JavaType list = config.getTypeFactory().constructCollectionType(ArrayList.class, RawValue.class);
        return new StdDelegatingSerializer(new Conversion(type, list, set -> sorted((Set<?>) set, type)));
    }

    @Override
    public JsonSerializer<?> findMapSerializer(
            SerializationConfig config,
            MapType type,
            BeanDescription bean,
            JsonSerializer<Object> keys,
            TypeSerializer valueTypes,
            JsonSerializer<Object> values) {
        if (type.hasRawClass(InOrder.class)) {
            return null;
        }
        JavaType inOrder =
                config.getTypeFactory().constructMapType(InOrder.class, type.getKeyType(), type.getContentType());
        return new StdDelegatingSerializer(new Conversion(type, inOrder, map -> sorted((Map<?, ?>) map, type)));
    }

    /** The texts are written as they are. Writing the elements again would double the time with each nested set. */
    private List<RawValue> sorted(Set<?> set, CollectionType type) {
        ObjectWriter writer = mapper.writerFor(type.getContentType());
        return set.stream()
                .map(element -> json(element, writer))
                .sorted()
                .map(RawValue::new)
                .toList();
    }

    private Map<Object, Object> sorted(Map<?, ?> map, MapType type) {
        ObjectWriter writer = mapper.writerFor(type.getKeyType());
        List<Labelled> entries = new ArrayList<>(map.size());
        map.forEach((key, value) -> entries.add(new Labelled(text(key, writer), key, value)));
        entries.sort(Comparator.comparing(Labelled::text));
        Map<Object, Object> inOrder = new InOrder<>();
        entries.forEach(entry -> inOrder.put(entry.key(), entry.value()));
        return inOrder;
    }

    /** The most frequent keys need no JSON. */
    private static String text(Object key, ObjectWriter writer) {
        return key instanceof String || key instanceof Long || key instanceof Integer
                ? key.toString()
                : json(key, writer);
    }

    /** The writer of bytes escapes halves of surrogate pairs, and that of characters does not. */
    private static String json(Object value, ObjectWriter writer) {
        try {
            return new String(writer.writeValueAsBytes(value), UTF_8);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}
