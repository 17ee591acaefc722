package io.balsa.sim.replay;

import io.balsa.Applied;
import io.balsa.machine.StateMachine;
import java.security.CodeSource;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Whose code a class is. That decides whether its reads are those of the user's machine. */
enum Author {
    /** Reads for its caller, except when it sets itself up. */
    JDK,

    /** The runtimes of languages, and common libraries. They read for their caller, except in static initializers. */
    LIBRARY,

    /** Balsa, Jackson and the libraries for metrics read only for themselves, but may call the user's code. */
    HARMLESS,

    /** All that is read during a call of a logger is read for the log, even by the user's {@code toString}. */
    LOGGING,

    /** Any other code, also from a jar. */
    USER;

    private static final Pattern LOGGERS = packages(
            "org.slf4j",
            "ch.qos.logback",
            "org.apache.logging",
            "org.apache.log4j",
            "org.apache.commons.logging",
            "org.apache.pekko.event",
            "org.jboss.logging",
            "org.tinylog",
            "com.google.common.flogger",
            "java.util.logging",
            "jdk.internal.logger");

    private static final Pattern HARMLESS_LIBRARIES = packages(
            "com.fasterxml.jackson",
            "tools.jackson",
            "io.micrometer",
            "io.opentelemetry",
            "io.prometheus",
            "com.codahale.metrics");

    private static final Pattern LIBRARIES = packages(
            "scala",
            "kotlin",
            "org.pcollections",
            "io.vavr",
            "org.eclipse.collections",
            "org.apache.commons",
            "org.apache.pekko",
            "com.typesafe.config",
            "com.thoughtworks.paranamer",
            "com.google.common",
            "com.google.gson",
            "com.google.protobuf");

    private static final List<CodeSource> BALSA = Stream.of(Applied.class, StateMachine.class, Author.class)
            .map(type -> type.getProtectionDomain().getCodeSource())
            .filter(Objects::nonNull)
            .toList();

    private static final ClassValue<Author> OF_CLASS = new ClassValue<>() {
        @Override
        protected Author computeValue(Class<?> type) {
            return find(type);
        }
    };

    private static Pattern packages(String... names) {
        return Pattern.compile("(" + String.join("|", names).replace(".", "\\.") + ")\\.");
    }

    static Author of(Class<?> type) {
        return OF_CLASS.get(type);
    }

    private static Author find(Class<?> type) {
        String name = type.getName();
        if (LOGGERS.matcher(name).lookingAt()) {
            return LOGGING;
        }
        if (type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader()) {
            return JDK;
        }
        if (HARMLESS_LIBRARIES.matcher(name).lookingAt() || isOfBalsa(type)) {
            return HARMLESS;
        }
        return LIBRARIES.matcher(name).lookingAt() ? LIBRARY : USER;
    }

    /** The name alone would include Balsa's own tests, and the place alone a program that is one jar with Balsa. */
    private static boolean isOfBalsa(Class<?> type) {
        return type.getName().startsWith("io.balsa.")
                && BALSA.contains(type.getProtectionDomain().getCodeSource());
    }
}
