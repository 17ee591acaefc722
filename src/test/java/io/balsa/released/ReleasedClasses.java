package io.balsa.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Loads Balsa's classes and all resources as a release has them, so that its nodes run in the JVM of a test. The
 * classes of libraries are those that the test has already loaded and compiled.
 */
public final class ReleasedClasses extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    /** @param libraries the jars whose resources the nodes need, such as Pekko's default settings */
    public ReleasedClasses(Release release, List<String> libraries) throws MalformedURLException {
        super(release.toString(), new URL[0], getPlatformClassLoader());
        for (Path jar : Stream.concat(
                        release.jars().stream(), libraries.stream().map(Path::of))
                .toList()) {
            addURL(jar.toUri().toURL());
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (name.startsWith(TicketMachine.class.getName())) {
            return defineTestClass(name);
        }
        return name.startsWith("io.balsa.")
                ? super.findClass(name)
                : Release.class.getClassLoader().loadClass(name);
    }

    /** Defines a class of the tests again, so that it links with the released classes. */
    private Class<?> defineTestClass(String name) throws ClassNotFoundException {
        try (InputStream file = Release.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = file.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /** Starts a node with the key-value machine. The caller must close it. */
    public AutoCloseable startNode(Config config) throws ReflectiveOperationException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(this);
        try {
            Object machine =
                    loadClass("io.balsa.kv.KeyValueMachine").getConstructor().newInstance();
            return (AutoCloseable) loadClass("io.balsa.Raft")
                    .getMethod("start", Config.class, loadClass("io.balsa.machine.StateMachine"))
                    .invoke(null, config, machine);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** Closes a node, and fails if it had ended by itself or does not end. The first release tells neither. */
    public static void stop(AutoCloseable node) throws Exception {
        node.close();
        for (Method method : node.getClass().getMethods()) {
            if (method.getName().equals("whenStopped")) {
                assertThat((CompletionStage<?>) method.invoke(node))
                        .succeedsWithin(Waiting.LIMIT)
                        .isEqualTo(true);
            }
        }
    }
}
