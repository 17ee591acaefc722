package io.balsa.it.pekko;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares what classes need of Pekko and Scala with what another build of these libraries has.
 *
 * @param other loads the same classes, with the other build
 */
record PekkoLinks(JavaClasses classes, ClassLoader other) {
    /** Returns each use of a method, constructor or field of Pekko or Scala. */
    List<JavaAccess<?>> uses() {
        return classes.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(use -> use.getTarget()
                        .resolveMember()
                        .filter(member -> isOfPekko(member.getOwner()))
                        .isPresent())
                .toList();
    }

    /** Returns the uses that would throw a {@link LinkageError}. */
    List<String> missing() {
        return uses().stream()
                .filter(use -> !links(use))
                .map(JavaAccess::getDescription)
                .toList();
    }

    /** Returns the calls from Pekko that would throw an {@link AbstractMethodError}. */
    List<String> unimplemented() {
        return classes.stream()
                .filter(type -> !type.getModifiers().contains(JavaModifier.ABSTRACT))
                .filter(type -> type.getAllClassesSelfIsAssignableTo().stream().anyMatch(PekkoLinks::isOfPekko))
                .flatMap(type -> Stream.of(load(type).getMethods())
                        .filter(method -> Modifier.isAbstract(method.getModifiers()))
                        .map(method -> type.getName() + ": " + method))
                .toList();
    }

    private boolean links(JavaAccess<?> use) {
        JavaMember used = use.getTarget().resolveMember().orElseThrow();
        Class<?> owner = load(use.getTargetOwner());
        Stream<Member> inherited = Stream.concat(
                Stream.of(owner.getMethods()),
                Stream.<Class<?>>iterate(owner, type -> type != null, Class::getSuperclass)
                        .flatMap(type ->
                                Stream.concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getFields()))));
        return Stream.concat(Stream.of(owner.getDeclaredConstructors()), inherited)
                .map(PekkoLinks::signature)
                .anyMatch(signature(used.reflect())::equals);
    }

    private static String signature(Member member) {
        String kind = Modifier.isStatic(member.getModifiers()) ? "static " : "";
        if (member instanceof Constructor<?> constructor) {
            return MethodType.methodType(void.class, constructor.getParameterTypes())
                    .descriptorString();
        }
        String type = member instanceof Method method
                ? MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                        .descriptorString()
                : ((Field) member).getType().descriptorString();
        return kind + member.getName() + type;
    }

    private Class<?> load(JavaClass type) {
        try {
            return other.loadClass(type.getName());
        } catch (ClassNotFoundException missing) {
            throw new AssertionError("the other build lacks " + type.getName(), missing);
        }
    }

    private static boolean isOfPekko(JavaClass type) {
        return type.getName().startsWith("org.apache.pekko.") || type.getName().startsWith("scala.");
    }
}
