package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Connection;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which pairs of jars are refused. {@code BothJarsIT} runs programs with the real ones. */
final class JarVersionsTest {

    @TempDir
    private Path folder;

    @Test
    void equalVersionsAreAccepted() throws IOException {
        assertAccepted(jar("Balsa client", "1.0.0"), jar("Balsa core", "1.0.0"));
    }

    @Test
    void differentVersionsAreRefusedWithBothJarsAndTheNextStep() throws IOException {
        Path client = jar("Balsa client", "1.0.0");
        Path core = jar("Balsa core", "1.1.0");

        assertRefused(client, core, "1.0.0 in " + client + ", and 1.1.0 in " + core + ". ");
        assertRefused(core, client, "1.1.0 in " + core + ", and 1.0.0 in " + client + ". ");
    }

    @Test
    void theVersionOfAProgramThatContainsBalsaIsNotThatOfBalsa() throws IOException {
        assertAccepted(jar("Shop", "7.0.0"), jar("Balsa client", "1.0.0"));
    }

    @Test
    void aJarWithoutAVersionHidesNoMixOfTwoOthers() throws IOException {
        assertThatThrownBy(() -> check(jar("Shop", "7.0.0"), jar("Balsa client", "1.0.0"), jar("Balsa core", "1.1.0")))
                .hasMessageContainingAll("1.0.0 in", "1.1.0 in");
    }

    @Test
    void anApplicationMayHideTheVersionOfItsServer() throws IOException {
        try (URLClassLoader server = loader(ClassLoader.getPlatformClassLoader(), jar("Balsa core", "0.9.0"));
                URLClassLoader application = new OwnJarsFirst(server, jar("Balsa client", "1.1.0"))) {
            assertThatCode(() -> JarVersions.requireEqual(application)).doesNotThrowAnyException();
        }
    }

    @Test
    void anApplicationThatHidesItsServerMayNotMixItsOwnJars() throws IOException {
        try (URLClassLoader server = loader(ClassLoader.getPlatformClassLoader(), jar("Balsa core", "0.9.0"));
                URLClassLoader application =
                        new OwnJarsFirst(server, jar("Balsa client", "1.0.0"), jar("Balsa core", "1.1.0"))) {
            assertThatThrownBy(() -> JarVersions.requireEqual(application))
                    .hasMessageContainingAll("1.0.0 in", "1.1.0 in");
        }
    }

    @Test
    void aParentThatIsAskedFirstBelongsToTheClassPath() throws IOException {
        try (URLClassLoader parent = loader(ClassLoader.getPlatformClassLoader(), jar("Balsa core", "0.9.0"));
                URLClassLoader child = loader(parent, jar("Balsa core", "1.1.0"))) {
            assertThatThrownBy(() -> JarVersions.requireEqual(child)).hasMessageContainingAll("0.9.0 in", "1.1.0 in");
        }
    }

    /** Looks for a file as the loader of a web application or a plug-in does. */
    private static final class OwnJarsFirst extends URLClassLoader {
        OwnJarsFirst(ClassLoader parent, Path... jars) throws IOException {
            super(urls(jars), parent);
        }

        @Override
        public URL getResource(String name) {
            URL own = findResource(name);
            return own == null ? super.getResource(name) : own;
        }
    }

    private static void assertAccepted(Path one, Path other) {
        assertThatCode(() -> check(one, other)).doesNotThrowAnyException();
        assertThatCode(() -> check(other, one)).doesNotThrowAnyException();
    }

    private static void assertRefused(Path first, Path second, String jars) {
        assertThatThrownBy(() -> check(first, second))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("two versions of Balsa: " + jars, "importing io.balsa:balsa-bom");
    }

    private static void check(Path... jars) throws IOException {
        try (URLClassLoader loader = loader(ClassLoader.getPlatformClassLoader(), jars)) {
            JarVersions.requireEqual(loader);
        }
    }

    private static URLClassLoader loader(ClassLoader parent, Path... jars) throws IOException {
        return new URLClassLoader(urls(jars), parent);
    }

    private static URL[] urls(Path... jars) throws IOException {
        URL[] classPath = new URL[jars.length];
        for (int i = 0; i < jars.length; i++) {
            classPath[i] = jars[i].toUri().toURL();
        }
        return classPath;
    }

    private Path jar(String title, String version) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_TITLE, title);
        manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, version);
        Path jar = folder.resolve(title.replace(' ', '-') + version + ".jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(entry(Connection.class));
        }
        return jar;
    }

    private static JarEntry entry(Class<?> type) {
        return new JarEntry(type.getName().replace('.', '/') + ".class");
    }
}
