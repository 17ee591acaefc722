package io.balsa.typed.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import java.util.List;
import java.util.stream.Stream;

/** Writes a value whose declared type is a sealed interface under the simple name of its record: {@code {"Ok":{}}}. */
final class SealedTypes extends NopAnnotationIntrospector {

    static boolean isSealedInterface(Class<?> type) {
        return type.isSealed() && type.isInterface();
    }

    /** Returns the classes that implement a sealed interface, also through other ones. */
    static List<Class<?>> leavesOf(Class<?> type) {
        return isSealedInterface(type)
                ? Stream.of(type.getPermittedSubclasses())
                        .flatMap(below -> leavesOf(below).stream())
                        .distinct()
                        .toList()
                : List.of(type);
    }

    @Override
    public TypeResolverBuilder<?> findTypeResolver(MapperConfig<?> config, AnnotatedClass annotated, JavaType base) {
        return isSealedInterface(annotated.getRawType())
                ? new StdTypeResolverBuilder()
                        .init(JsonTypeInfo.Id.NAME, null)
                        .inclusion(JsonTypeInfo.As.WRAPPER_OBJECT)
                : null;
    }

    @Override
    public List<NamedType> findSubtypes(Annotated annotated) {
        return annotated instanceof AnnotatedClass && isSealedInterface(annotated.getRawType())
                ? leavesOf(annotated.getRawType()).stream()
                        .map(leaf -> new NamedType(leaf, leaf.getSimpleName()))
                        .toList()
                : null;
    }
}
