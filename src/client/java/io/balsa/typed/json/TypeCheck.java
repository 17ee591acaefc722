package io.balsa.typed.json;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import io.balsa.InternalApi;
import java.io.File;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Rejects the types and annotations that no version has accepted. Add nothing here, because a data folder with such a
 * type could no longer be opened. {@link TypeTrial} judges all other types.
 */
@InternalApi
public final class TypeCheck {
    private static final String LOSES_TYPE = "would come back as another class: declare a record or a sealed interface";
    static final String LOSES_ORDER = "would lose its order: declare a List, or a Map or Set without an order";
    private static final String ASKS_OUTSIDE = "would be looked up by its name: declare a String";

    private static final Map<Class<?>, String> REJECTED = Map.ofEntries(
            Map.entry(Object.class, LOSES_TYPE),
            Map.entry(Serializable.class, LOSES_TYPE),
            Map.entry(Number.class, LOSES_TYPE),
            Map.entry(Map.Entry.class, LOSES_TYPE),
            Map.entry(Queue.class, LOSES_ORDER),
            Map.entry(Path.class, ASKS_OUTSIDE),
            Map.entry(File.class, ASKS_OUTSIDE),
            Map.entry(Collection.class, LOSES_ORDER),
            Map.entry(Iterable.class, LOSES_ORDER),
            Map.entry(LinkedHashMap.class, LOSES_ORDER),
            Map.entry(LinkedHashSet.class, LOSES_ORDER),
            Map.entry(Class.class, ASKS_OUTSIDE),
            Map.entry(JavaType.class, ASKS_OUTSIDE),
            Map.entry(InetAddress.class, ASKS_OUTSIDE),
            Map.entry(InetSocketAddress.class, ASKS_OUTSIDE),
            Map.entry(URL.class, ASKS_OUTSIDE));

    /** Other annotations of Jackson can make what is written differ from what is read. */
    private static final Set<Class<?>> HARMLESS =
            Set.of(JsonProperty.class, JsonAlias.class, JsonCreator.class, JsonValue.class);

    private final ObjectMapper mapper;
    private final boolean exact;
    private final DefaultDeserializationContext context;
    private final Set<JavaType> seen = new HashSet<>();

    private TypeCheck(ObjectMapper mapper, boolean exact) {
        this.exact = exact;
        this.mapper = mapper;
        this.context = ((DefaultDeserializationContext) mapper.getDeserializationContext())
                .createDummyInstance(mapper.getDeserializationConfig());
    }

    /**
     * @param exact whether a value must come back with all its fields
     * @throws IllegalArgumentException naming the field and the next step
     */
    public static void require(JavaType type, ObjectMapper mapper, boolean exact) {
        new TypeCheck(mapper, exact).check(type, type.getRawClass().getSimpleName());
    }

    /** Returns whether a type has none of the annotations that only a reply may have. */
    static boolean isExact(JavaType type, ObjectMapper mapper) {
        try {
            require(type, mapper, true);
            return true;
        } catch (IllegalArgumentException annotated) {
            return false;
        }
    }

    /** Says why a class is rejected. {@link #require} does not ask that for the fields of a class with a creator. */
    static Optional<String> objectionTo(Class<?> type) {
        return Optional.ofNullable(REJECTED.get(type));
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
        if (exact) {
            checkAnnotations(type, path);
        }
        if (isGuessed(type, path) && !raw.isRecord() && !SealedTypes.isSealedInterface(raw) && !canCreate(raw)) {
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
        if (type.isMapLikeType() && SealedTypes.isSealedInterface(ordered.getRawClass())) {
            throw rejected(type, path, "has a sealed interface as its key: put that into a record");
        }
        if (type.isReferenceType() && type.getContentType().isReferenceType()) {
            throw rejected(type, path, "has two ways to be empty: put the inner one into a record");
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

    private static void checkAnnotations(JavaType type, String path) {
        Class<?> raw = type.getRawClass();
        Stream.of(new AnnotatedElement[] {raw}, raw.getInterfaces(), raw.getDeclaredFields(), raw.getDeclaredMethods())
                .<AnnotatedElement>flatMap(Stream::of)
                .flatMap(element -> Stream.of(element.getAnnotations())
                        .filter(annotation -> isHarmful(annotation, element))
                        .map(annotation -> adviceOn(annotation, element)))
                .findFirst()
                .ifPresent(advice -> {
                    throw rejected(type, path, "might not come back as it was with its " + advice);
                });
    }

    /** Without its {@code @JsonIgnore}, a helper such as {@code isZero} is written as a field. */
    private static String adviceOn(Annotation annotation, AnnotatedElement element) {
        String advice = "@" + annotation.annotationType().getSimpleName() + ": remove that";
        return annotation instanceof JsonIgnore
                        && element instanceof Method method
                        && method.getName().matches("(is|get).+")
                ? advice + ", and give " + method.getName()
                        + " a name that does not begin with is or get, if it is only a helper"
                : advice;
    }

    private static boolean isHarmful(Annotation annotation, AnnotatedElement element) {
        boolean computed = annotation instanceof JsonProperty
                && element instanceof Method method
                && method.getDeclaringClass().isRecord()
                && Stream.of(method.getDeclaringClass().getRecordComponents())
                        .noneMatch(component -> component.getAccessor().equals(method));
        Class<?> kind = annotation.annotationType();
        return computed || (kind.isAnnotationPresent(JacksonAnnotation.class) && !HARMLESS.contains(kind));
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

    private static boolean canCreate(Class<?> type) {
        return Classes.creatorOf(type).isPresent() || Singletons.isSingleton(type);
    }

    private static IllegalArgumentException rejected(JavaType type, String path, String why) {
        return new IllegalArgumentException(path + " has the type " + type.toCanonical() + ", which " + why);
    }
}
