package io.balsa.typed.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import java.io.Serializable;
import java.lang.reflect.RecordComponent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;

/**
 * Rejects a type whose values could be written, but not be read back as they were. Without it a program would learn
 * that at the first restart after a snapshot, when the log is gone.
 */
@InternalApi
public final class TypeCheck {
    private static final String LOSES_TYPE = "would come back as another class: declare a record or a sealed interface";
    private static final String LOSES_ORDER = "would lose its order: declare a List, or a Map or Set without an order";
    private static final String ASKS_OUTSIDE = "would be looked up by its name: declare a String";

    private static final Map<Class<?>, String> REJECTED = Map.ofEntries(
            Map.entry(Object.class, LOSES_TYPE),
            Map.entry(Serializable.class, LOSES_TYPE),
            Map.entry(Number.class, LOSES_TYPE),
            Map.entry(Collection.class, LOSES_ORDER),
            Map.entry(Iterable.class, LOSES_ORDER),
            Map.entry(LinkedHashMap.class, LOSES_ORDER),
            Map.entry(LinkedHashSet.class, LOSES_ORDER),
            Map.entry(Class.class, ASKS_OUTSIDE),
            Map.entry(JavaType.class, ASKS_OUTSIDE),
            Map.entry(InetAddress.class, ASKS_OUTSIDE),
            Map.entry(InetSocketAddress.class, ASKS_OUTSIDE),
            Map.entry(URL.class, ASKS_OUTSIDE));

    private final ObjectMapper mapper;
    private final DefaultDeserializationContext context;
    private final Set<JavaType> seen = new HashSet<>();

    private TypeCheck(ObjectMapper mapper) {
        this.mapper = mapper;
        this.context = ((DefaultDeserializationContext) mapper.getDeserializationContext())
                .createDummyInstance(mapper.getDeserializationConfig());
    }

    /** @throws IllegalArgumentException naming the field and the next step */
    public static void require(JavaType type, ObjectMapper mapper) {
        new TypeCheck(mapper).check(type, type.getRawClass().getSimpleName());
    }

    private void check(JavaType type, String path) {
        if (!seen.add(type)) {
            return;
        }
        Class<?> raw = type.getRawClass();
        if (REJECTED.containsKey(raw)) {
            throw rejected(type, path, REJECTED.get(raw));
        } else if (type.isContainerType() || type.isReferenceType()) {
            checkContents(type, path);
        } else if (raw.isRecord()) {
            checkComponents(type, path);
        } else if (SealedTypes.isSealedInterface(raw)) {
            checkLeaves(type, path);
        }
        if (isGuessed(type, path) && !raw.isRecord() && !SealedTypes.isSealedInterface(raw) && !hasCreator(raw)) {
            throw rejected(
                    type, path, "is unknown: declare a record or a sealed interface, or give Codecs.jackson a module");
        }
    }

    private void checkContents(JavaType type, String path) {
        JavaType ordered = type.isMapLikeType() ? type.getKeyType() : type.getContentType();
        boolean sorts = type.isTypeOrSubTypeOf(SortedMap.class) || type.isTypeOrSubTypeOf(SortedSet.class);
        if (sorts && !ordered.isTypeOrSubTypeOf(Comparable.class)) {
            throw rejected(type, path, "would lose its comparator: sort by a class that is Comparable");
        }
        check(ordered, path + "[]");
        check(type.getContentType(), path + "[]");
    }

    private void checkComponents(JavaType type, String path) {
        for (RecordComponent component : type.getRawClass().getRecordComponents()) {
            JavaType declared =
                    mapper.getTypeFactory().resolveMemberType(component.getGenericType(), type.getBindings());
            check(declared, path + "." + component.getName());
        }
    }

    private void checkLeaves(JavaType type, String path) {
        List<Class<?>> leaves = SealedTypes.leavesOf(type.getRawClass());
        if (leaves.stream().map(Class::getSimpleName).distinct().count() < leaves.size()) {
            throw rejected(type, path, "has two classes of one simple name: rename one");
        }
        leaves.forEach(leaf ->
                check(mapper.getTypeFactory().constructSpecializedType(type, leaf), path + "." + leaf.getSimpleName()));
    }

    /** Returns whether Jackson has no code for the type, and would go by its fields and methods. */
    private boolean isGuessed(JavaType type, String path) {
        try {
            context.findRootValueDeserializer(type);
            JsonDeserializer<Object> reader = context.findNonContextualValueDeserializer(type);
            return reader instanceof BeanDeserializerBase || reader instanceof AbstractDeserializer;
        } catch (JsonMappingException | IllegalArgumentException e) {
            IllegalArgumentException rejected = rejected(type, path, "cannot be read by Jackson: " + e.getMessage());
            rejected.initCause(e);
            throw rejected;
        }
    }

    private static boolean hasCreator(Class<?> type) {
        return Stream.concat(Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
                .anyMatch(creator -> creator.isAnnotationPresent(JsonCreator.class));
    }

    private static IllegalArgumentException rejected(JavaType type, String path, String why) {
        return new IllegalArgumentException(path + " has the type " + type.toCanonical() + ", which " + why);
    }
}
