package io.balsa.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.system.IncompatibleLibrariesException;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Test;

final class ConnectionStageTest {
    /** Loads the classes for HTTP again, with a Pekko HTTP that lacks its internal classes. */
    private static final class WithoutInternals extends URLClassLoader {
        private static final URL CLASSES =
                ConnectionStage.class.getProtectionDomain().getCodeSource().getLocation();

        WithoutInternals() {
            super(new URL[] {CLASSES}, ConnectionStage.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("org.apache.pekko.http.impl.")) {
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith("io.balsa.http.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Test
    void refusesAPekkoWithWhichItCannotCloseIdleConnections() throws IOException, ClassNotFoundException {
        try (WithoutInternals loader = new WithoutInternals()) {
            Constructor<?> stage =
                    loader.loadClass(ConnectionStage.class.getName()).getDeclaredConstructors()[0];
            stage.setAccessible(true);

            assertThatThrownBy(() -> stage.newInstance(new Object[stage.getParameterCount()]))
                    .cause()
                    .isInstanceOf(IncompatibleLibrariesException.class)
                    .hasMessageContaining("cannot close idle HTTP connections");
        }
    }
}
