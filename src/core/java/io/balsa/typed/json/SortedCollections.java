package io.balsa.typed.json;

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
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Writes every map in the order of its keys' texts, and every set in that of its elements' texts. */
final class SortedCollections extends Serializers.Base {
    private final ObjectMapper mapper;

    /** A map that is sorted already, and that Jackson writes as it is. */
    private static final class InOrder<K, V> extends LinkedHashMap<K, V> {}

    private record Labelled<T>(String text, T value) {}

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
        JavaType list = config.getTypeFactory().constructCollectionType(ArrayList.class, type.getContentType());
        return new StdDelegatingSerializer(
                new Conversion(type, list, set -> sorted((Set<?>) set, element -> element, type.getContentType())));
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

    private Map<Object, Object> sorted(Map<?, ?> map, MapType type) {
        Map<Object, Object> inOrder = new InOrder<>();
        sorted(map.entrySet(), Map.Entry::getKey, type.getKeyType())
                .forEach(entry -> inOrder.put(entry.getKey(), entry.getValue()));
        return inOrder;
    }

    private <T> List<T> sorted(Collection<? extends T> all, Function<T, Object> key, JavaType keyType) {
        ObjectWriter writer = mapper.writerFor(keyType);
        List<Labelled<T>> labelled = new ArrayList<>(all.size());
        all.forEach(value -> labelled.add(new Labelled<>(text(key.apply(value), writer), value)));
        labelled.sort(Comparator.comparing(Labelled::text));
        List<T> sorted = new ArrayList<>(all.size());
        labelled.forEach(one -> sorted.add(one.value()));
        return sorted;
    }

    /** A null comes first, and the most frequent keys need no JSON. */
    private static String text(Object value, ObjectWriter writer) {
        if (value instanceof String || value instanceof Long || value instanceof Integer) {
            return value.toString();
        }
        try {
            return value == null ? "" : writer.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}
