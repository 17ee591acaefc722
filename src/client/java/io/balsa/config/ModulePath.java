package io.balsa.config;

import io.balsa.InternalApi;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the modules that a modular program has not required. Balsa's jars are automatic modules, as Pekko's are, and
 * such a module cannot require another one. The JVM then leaves out the libraries that have a descriptor.
 */
@InternalApi
public final class ModulePath {
    /** Each module with one of its classes, because its jar may be on the class path instead. */
    private static final Map<String, String> OF_CLIENT = Map.of(
            "com.fasterxml.jackson.databind",
            "com.fasterxml.jackson.databind.ObjectMapper",
            "org.slf4j",
            "org.slf4j.LoggerFactory");

    private static final Map<String, String> OF_CORE = Map.of(
            "com.fasterxml.jackson.databind", "com.fasterxml.jackson.databind.ObjectMapper",
            "com.fasterxml.jackson.dataformat.cbor", "com.fasterxml.jackson.dataformat.cbor.CBORFactory",
            "com.fasterxml.jackson.datatype.jdk8", "com.fasterxml.jackson.datatype.jdk8.Jdk8Module",
            "com.fasterxml.jackson.datatype.jsr310", "com.fasterxml.jackson.datatype.jsr310.JavaTimeModule",
            "jdk.management", "com.sun.management.OperatingSystemMXBean",
            "jdk.unsupported", "sun.misc.Unsafe",
            "org.slf4j", "org.slf4j.LoggerFactory");

    private ModulePath() {}

    /** @throws IllegalStateException naming the modules that {@code balsa-client} lacks */
    public static void requireForClient() {
        problem(OF_CLIENT).ifPresent(problem -> {
            throw new IllegalStateException(problem);
        });
    }

    /** Returns a message that names the modules that {@code balsa-core} lacks, if any. */
    static Optional<String> problemOfCore() {
        return problem(OF_CORE);
    }

    private static Optional<String> problem(Map<String, String> needed) {
        if (!ModulePath.class.getModule().isNamed()) {
            return Optional.empty();
        }
        String lines = needed.keySet().stream()
                .filter(module -> !isPresent(needed.get(module)))
                .sorted()
                .map(module -> "requires " + module + ";")
                .collect(Collectors.joining(" "));
        return lines.isEmpty()
                ? Optional.empty()
                : Optional.of("Balsa is on the module path, where it cannot require the modules that it needs."
                        + " Add to your module-info.java: " + lines);
    }

    private static boolean isPresent(String type) {
        try {
            Class.forName(type, false, ModulePath.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException | NoClassDefFoundError missing) {
            return false;
        }
    }
}
