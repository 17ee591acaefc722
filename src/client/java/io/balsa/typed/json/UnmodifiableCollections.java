package io.balsa.typed.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Reads a collection that is declared by its interface as an unmodifiable one. A map or set keeps the order of the
 * JSON, so the sets in a command have the same order on every node.
 */
final class UnmodifiableCollections extends Deserializers.Base {
    private static final Kind SORTED_SET =
            new Kind(TreeSet.class, set -> Collections.unmodifiableNavigableSet((NavigableSet<?>) set));
    private static final Kind SORTED_MAP =
            new Kind(TreeMap.class, map -> Collections.unmodifiableNavigableMap((NavigableMap<?, ?>) map));

    private static final Map<Class<?>, Kind> KINDS = Map.of(
            List.class, new Kind(ArrayList.class, list -> Collections.unmodifiableList((List<?>) list)),
            Set.class, new Kind(LinkedHashSet.class, set -> Collections.unmodifiableSet((Set<?>) set)),
            Map.class, new Kind(LinkedHashMap.class, map -> Collections.unmodifiableMap((Map<?, ?>) map)),
            SortedSet.class, SORTED_SET,
            NavigableSet.class, SORTED_SET,
            SortedMap.class, SORTED_MAP,
            NavigableMap.class, SORTED_MAP);

    private record Kind(Class<?> filled, UnaryOperator<Object> wrap) {}

    @Override
    public JsonDeserializer<?> findCollectionDeserializer(
            CollectionType type,
            DeserializationConfig config,
            BeanDescription bean,
            TypeDeserializer elementTypes,
            JsonDeserializer<?> elements) {
        return find(type, config);
    }

    @Override
    public JsonDeserializer<?> findMapDeserializer(
            MapType type,
            DeserializationConfig config,
            BeanDescription bean,
            KeyDeserializer keys,
            TypeDeserializer valueTypes,
            JsonDeserializer<?> values) {
        return find(type, config);
    }

    private static JsonDeserializer<?> find(JavaType declared, DeserializationConfig config) {
        Kind kind = KINDS.get(declared.getRawClass());
        if (kind == null) {
            return null;
        }
        JavaType filled = config.getTypeFactory().constructSpecializedType(declared, kind.filled(), true);
        return new StdDelegatingDeserializer<>(new Conversion(filled, declared, kind.wrap()));
    }
}
