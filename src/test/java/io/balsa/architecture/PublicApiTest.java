package io.balsa.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.balsa.InternalApi;
import io.balsa.released.Release;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/**
 * The public API: the classes that have Javadoc. The profile {@code api} of the POM compares their members with those
 * of the last release.
 */
@AnalyzeClasses(packages = "io.balsa", importOptions = Production.class)
@Tag("long")
final class PublicApiTest {
    /** The profile {@code release} of the POM takes the classes for the Javadoc from this list. */
    @ArchTest
    static void everyPublicClassHasJavadocOrIsMarkedAsInternal(JavaClasses balsa) throws IOException {
        List<String> documented = Files.readAllLines(Path.of("src/test/api/classes.txt"));

        assertThat(balsa.stream().filter(JavaClass::isTopLevelClass).filter(PublicApiTest::isPublic))
                .extracting(JavaClass::getName)
                .as("list a public class for programs in src/test/api/classes.txt, and mark any other @InternalApi")
                .containsExactlyInAnyOrderElementsOf(documented);
    }

    /** japicmp would excuse a method whose result has become an internal class. Records of settings have such. */
    @ArchTest
    static void aMethodThatReturnsAnInternalClassIsMarkedAsInternal(JavaClasses balsa) {
        assertThat(balsa.stream()
                        .filter(type -> isPublic(type) && !type.isRecord())
                        .flatMap(type -> type.getMethods().stream())
                        .filter(method -> isOpen(method.getModifiers()) && !method.isAnnotatedWith(InternalApi.class))
                        .filter(method -> isInternal(method.getRawReturnType().getBaseComponentType()))
                        .map(JavaMethod::getFullName))
                .isEmpty();
    }

    /** What the module needs, any program may need too. */
    @ArchTest
    static void persistenceUsesThePublicApiAlone(JavaClasses balsa) {
        assertThat(balsa.stream()
                        .filter(PublicApiTest::isOfPersistence)
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(access -> !isOfPersistence(access.getTargetOwner())))
                .isNotEmpty()
                .noneMatch(access -> isInternal(access.getTargetOwner())
                        || access.getTarget().isAnnotatedWith(InternalApi.class));
    }

    private static boolean isOfPersistence(JavaClass type) {
        return type.getPackageName().startsWith("io.balsa.persistence");
    }

    private static boolean isInternal(JavaClass type) {
        return type.getPackageName().startsWith("io.balsa") && !isPublic(type);
    }

    /** Programs may implement what was open, and japicmp does not notice a seal. */
    @ArchTest
    static void nothingHasBeenSealedSinceTheLastRelease(JavaClasses balsa) throws IOException {
        List<URL> jars = new ArrayList<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(Release.last().folder(), "*.jar")) {
            for (Path jar : files) {
                jars.add(jar.toUri().toURL());
            }
        }
        try (URLClassLoader released = new URLClassLoader(jars.toArray(URL[]::new), null)) {
            assertThat(balsa.stream()
                            .filter(type -> isPublic(type) && type.reflect().isSealed()))
                    .isNotEmpty()
                    .noneMatch(type -> wasOpen(type, released));
        }
    }

    private static boolean wasOpen(JavaClass type, ClassLoader released) {
        try {
            Class<?> before = Class.forName(type.getName(), false, released);
            return !before.isSealed() && !before.isEnum();
        } catch (ClassNotFoundException added) {
            return false;
        }
    }

    @ArchTest
    static void theTestKitHasAtMostTenTypes(JavaClasses balsa) {
        assertThat(balsa.stream()
                        .filter(type -> type.getPackageName().startsWith("io.balsa.testkit") && isPublic(type))
                        .map(JavaClass::getName))
                .as("public types of the test kit, with nested ones")
                .hasSizeBetween(1, 10);
    }

    static boolean isPublic(JavaClass type) {
        return isOpen(type.getModifiers())
                && !type.isAnnotatedWith(InternalApi.class)
                && type.getEnclosingClass().map(PublicApiTest::isPublic).orElse(true);
    }

    private static boolean isOpen(Set<JavaModifier> modifiers) {
        return !modifiers.contains(JavaModifier.SYNTHETIC)
                && (modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED));
    }
}
