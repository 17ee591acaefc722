package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.balsa.InternalApi;
import io.balsa.config.system.IncompatibleLibrariesException;
import io.balsa.platform.JarVersions;
import io.balsa.platform.PekkoVersions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Where Balsa finds the defaults of its libraries, and the classes that settings name. Every start reads the defaults
 * first, so this is also where a class path that cannot work is refused.
 */
@InternalApi
public final class ClassPath {
    private static final String REFERENCE = "reference.conf";

    /** The libraries that every node and client needs, each with a key that only its {@code reference.conf} has. */
    private static final Map<String, String> LIBRARIES = Map.of(
            "balsa-core", "raft.serializer",
            "pekko-actor", "pekko.actor.provider",
            "pekko-actor-typed", "pekko.actor.typed.restart-stash-capacity",
            "pekko-remote", "pekko.remote.artery.transport",
            "pekko-serialization-jackson", "pekko.serialization.jackson.jackson-modules",
            "pekko-stream", "pekko.stream.materializer.dispatcher");

    private ClassPath() {}

    /**
     * Returns the context class loader of this thread if it finds this copy of Balsa, because it may find classes of
     * the program too. Otherwise returns the loader of Balsa.
     */
    public static ClassLoader loader() {
        // The loader is null if a program has put Balsa on the boot class path.
        ClassLoader own =
                Objects.requireNonNullElse(ClassPath.class.getClassLoader(), ClassLoader.getSystemClassLoader());
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        return context == null || context.equals(own) || !findsBalsa(context) ? own : context;
    }

    private static boolean findsBalsa(ClassLoader loader) {
        try {
            return Class.forName(ClassPath.class.getName(), false, loader).equals(ClassPath.class)
                    && loader.getResource(RequiredPekkoEntries.FILE) != null;
        } catch (ClassNotFoundException | LinkageError foreign) {
            return false;
        }
    }

    /** Checks the class path of an application, and starts something with it as the context class loader. */
    public static <T> T of(ClassLoader application, Supplier<T> start) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(application);
        try {
            unresolvedDefaults();
            return start.get();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /**
     * Adds every {@code reference.conf} to a configuration and resolves it.
     *
     * @throws BadConfigException when it cannot be resolved, or the defaults of a library are missing
     */
    public static Config withDefaults(Config config) {
        return ConfigFiles.withDefaults(config);
    }

    /** Returns the defaults of Balsa, Pekko and all other libraries. */
    public static Config defaults() {
        return ConfigFactory.defaultReference(loader());
    }

    /** Returns the same defaults without resolving references. The library caches them. */
    static Config unresolvedDefaults() {
        requireCompatible();
        ClassLoader loader = loader();
        try {
            return requireLibraries(ConfigFactory.defaultReferenceUnresolved(loader));
        } catch (ConfigException.UnresolvedSubstitution unresolved) {
            requireLibraries(ConfigFactory.parseResources(loader, REFERENCE)); // the files refer to each other
            throw unresolved;
        }
    }

    /** Refuses versions of libraries that would fail after the start. */
    static void requireCompatible() {
        JarVersions.requireEqual();
        requireModules();
        PekkoVersions.requireSupported(IncompatibleLibrariesException::new);
        requireSlf4j2();
    }

    /** Call it before any class is used that has a logger. */
    static void requireModules() {
        ModulePath.problemOfCore().ifPresent(problem -> {
            throw new IncompatibleLibrariesException(problem);
        });
    }

    /** With an older one, a node would start, and fail at some line of its log. */
    private static void requireSlf4j2() {
        try {
            Logger.class.getMethod("isEnabledForLevel", Level.class);
        } catch (NoSuchMethodException | NoClassDefFoundError before2) {
            throw new IncompatibleLibrariesException("Balsa needs SLF4J 2, and the class path has SLF4J 1. Upgrade"
                    + " slf4j-api and your logging backend; mvn dependency:tree shows which library brings them");
        }
    }

    private static Config requireLibraries(Config defaults) {
        List<String> missing = LIBRARIES.keySet().stream()
                .filter(library -> !has(defaults, LIBRARIES.get(library)))
                .sorted()
                .toList();
        if (!missing.isEmpty()) {
            throw new BadConfigException(List.of(new Problem(REFERENCE, 0, notMerged(String.join(", ", missing)))));
        }
        return defaults;
    }

    private static boolean has(Config defaults, String key) {
        try {
            return defaults.hasPath(key);
        } catch (ConfigException.NotResolved reference) {
            return true;
        }
    }

    private static String notMerged(String libraries) {
        return "the class path lacks the defaults of " + libraries + ". Each library has them in a file reference.conf."
                + " If the program is packed into a single jar, merge these files by appending them: with an"
                + " AppendingTransformer for reference.conf in the Maven Shade plugin, or append(\"reference.conf\") in"
                + " Gradle's Shadow plugin. Otherwise add the libraries";
    }
}
