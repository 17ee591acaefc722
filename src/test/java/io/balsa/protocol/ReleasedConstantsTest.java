package io.balsa.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.released.Release;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.jar.JarFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Messages contain enum constants by name, and nodes and clients of a released version keep sending them. */
final class ReleasedConstantsTest {
    private static final String MESSAGES = "io/balsa/protocol/";

    static List<Release> releases() throws IOException {
        return List.of(Release.last());
    }

    @ParameterizedTest
    @MethodSource("releases")
    void keepTheirNames(Release release) throws Exception {
        List<Enum<?>> constants = constants(release.jars().get(0));

        assertThat(constants).hasSizeGreaterThan(20).allSatisfy(constant -> {
            Class<?> today = Class.forName(constant.getDeclaringClass().getName());
            assertThat(today.getEnumConstants())
                    .as("%s is sent by name: nodes and clients of %s know no other", constant, release)
                    .extracting(each -> ((Enum<?>) each).name())
                    .contains(constant.name());
        });
    }

    private static List<Enum<?>> constants(Path jar) throws IOException, ClassNotFoundException {
        List<Enum<?>> constants = new ArrayList<>();
        try (JarFile file = new JarFile(jar.toFile());
                URLClassLoader released = loader(jar)) {
            List<String> names = file.stream()
                    .map(entry -> entry.getName())
                    .filter(name -> name.startsWith(MESSAGES) && name.endsWith(".class"))
                    .map(name -> name.replace(".class", "").replace('/', '.'))
                    .toList();
            for (String name : names) {
                Object[] ofOne = released.loadClass(name).getEnumConstants();
                Arrays.stream(ofOne == null ? new Object[0] : ofOne).forEach(one -> constants.add((Enum<?>) one));
            }
        }
        return constants;
    }

    /** Loads the released classes, and libraries from the class path. */
    private static URLClassLoader loader(Path jar) throws IOException {
        List<URL> urls = new ArrayList<>(List.of(jar.toUri().toURL()));
        for (String part : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(part).toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
}
