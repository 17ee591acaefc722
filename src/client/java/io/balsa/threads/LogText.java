package io.balsa.threads;

import io.balsa.InternalApi;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Escapes the control characters of a log line and of its exception. Both may quote a client, whose text could
 * otherwise forge a line or control a terminal. This happens before the backend, so it holds with any configuration of
 * the log.
 */
@InternalApi
public final class LogText {
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

    private LogText() {}

    /** Returns the text on one line, with escapes as in Java. */
    public static String escaped(String text) {
        return CONTROL.matcher(text).replaceAll(found -> Matcher.quoteReplacement(escape(text.charAt(found.start()))));
    }

    private static String escape(char control) {
        return switch (control) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\u" + Integer.toHexString(0x10000 | control).substring(1);
        };
    }

    /**
     * Returns the exception itself, unless its message, or that of a cause or a suppressed exception, has a control
     * character. Then it returns a copy with the same stack traces, whose messages begin with the original classes.
     *
     * @param failure may be null
     */
    public static Throwable escaped(Throwable failure) {
        Set<Throwable> all = withRelated(failure);
        if (all.stream().noneMatch(LogText::hasControl)) {
            return failure;
        }
        IdentityHashMap<Throwable, Throwable> copies = new IdentityHashMap<>();
        all.forEach(one -> copies.put(one, new Escaped(one)));
        copies.forEach((one, copy) -> {
            Stream.ofNullable(copies.get(one.getCause()))
                    .filter(cause -> !cause.equals(copy))
                    .forEach(copy::initCause);
            Stream.of(one.getSuppressed())
                    .flatMap(other -> Stream.ofNullable(copies.get(other)))
                    .forEach(copy::addSuppressed);
        });
        return copies.get(failure);
    }

    /** Backends differ in which of the three texts they print. */
    private static boolean hasControl(Throwable one) {
        return CONTROL.matcher(one + " " + one.getMessage() + " " + one.getLocalizedMessage())
                .find();
    }

    /** Exceptions may form a cycle. */
    private static Set<Throwable> withRelated(Throwable failure) {
        Set<Throwable> all = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Throwable> left = new ArrayDeque<>(Stream.ofNullable(failure).toList());
        while (!left.isEmpty()) {
            Throwable one = left.remove();
            if (all.add(one)) {
                Stream.ofNullable(one.getCause()).forEach(left::add);
                left.addAll(List.of(one.getSuppressed()));
            }
        }
        return all;
    }

    /** Stands for an exception in the log, because the message of an exception cannot be changed. */
    private static final class Escaped extends Exception {
        private static final long serialVersionUID = 1;

        Escaped(Throwable original) {
            super(escaped(String.valueOf(original.toString())));
            setStackTrace(original.getStackTrace());
        }
    }
}
