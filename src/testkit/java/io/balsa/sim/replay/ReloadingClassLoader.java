package io.balsa.sim.replay;

import io.balsa.Applied;
import io.balsa.machine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.security.CodeSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Loads the classes in the folders of the class path again, so that their enums have other hash codes and their static
 * fields are new. Jars are shared: loading them is slow, and their native libraries can be loaded only once.
 */
final class ReloadingClassLoader extends ClassLoader {
    /** The folders of Balsa itself, in its own build. */
    private static final List<String> SHARED = Stream.of(Applied.class, StateMachine.class, ReloadingClassLoader.class)
            .map(type -> type.getProtectionDomain().getCodeSource())
            .filter(Objects::nonNull)
            .map(CodeSource::getLocation)
            .map(URL::getPath)
            .toList();

    private final Map<String, byte[]> files = new HashMap<>();

    ReloadingClassLoader() {
        super(getSystemClassLoader());
    }

    /** Returns the classes that this loader has loaded again so far, by their names. */
    synchronized Map<String, byte[]> files() {
        return Map.copyOf(files);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        boolean ofBootLoader = name.startsWith("java.") || name.equals(ClockAndSalt.class.getName());
        URL file = ofBootLoader ? null : getResource(name.replace('.', '/') + ".class");
        if (file == null
                || !file.getProtocol().equals("file")
                || SHARED.stream().anyMatch(file.getPath()::startsWith)) {
            return super.loadClass(name, resolve);
        }
        try (InputStream in = file.openStream()) {
            byte[] bytes = in.readAllBytes();
            files.put(name, bytes);
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
