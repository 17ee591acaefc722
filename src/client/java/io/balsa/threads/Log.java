package io.balsa.threads;

import io.balsa.InternalApi;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * The log of the classes in {@code balsa-client}, where SLF4J is optional. It writes to SLF4J if the program has it,
 * and otherwise to the JDK's logger. Neither is started before the first line. Lines pass the {@link LogQueue},
 * so no caller waits.
 *
 * @param owner gives the logger its name
 */
@InternalApi
public record Log(Class<?> owner) {
    private static final String PLACEHOLDER = "{}";

    /** Logs a warning. Each <code>{}</code> stands for an argument, and an exception may follow the last one. */
    public void warn(String format, Object... arguments) {
        log(System.Logger.Level.WARNING, format, arguments);
    }

    /** Logs an error, with arguments as for {@link #warn}. */
    public void error(String format, Object... arguments) {
        log(System.Logger.Level.ERROR, format, arguments);
    }

    private void log(System.Logger.Level level, String format, Object[] arguments) {
        Throwable cause = Arrays.stream(arguments)
                .filter(Throwable.class::isInstance)
                .map(Throwable.class::cast)
                .findFirst()
                .orElse(null);
        String name = owner.getName();
        LogQueue.shared().add(LogLine.of(name, fill(format, arguments), cause != null, backend(name, level, cause)));
    }

    /** Returns what writes a warning or an error at once, with the MDC that this thread has now. */
    static Consumer<String> backend(String name, System.Logger.Level level, Throwable cause) {
        return hasSlf4j()
                ? Slf4j.backend(name, level, cause)
                : line -> System.getLogger(name).log(level, line, LogText.escaped(cause));
    }

    private static String fill(String format, Object[] arguments) {
        StringBuilder line = new StringBuilder();
        int from = 0;
        for (Object argument : arguments) {
            int at = format.indexOf(PLACEHOLDER, from);
            if (at >= 0) {
                line.append(format, from, at).append(argument);
                from = at + PLACEHOLDER.length();
            }
        }
        return line.append(format, from, format.length()).toString();
    }

    private static boolean hasSlf4j() {
        try {
            Class.forName("org.slf4j.LoggerFactory", false, Log.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException absent) {
            return false;
        }
    }

    /** A class of its own, so that it is loaded only with SLF4J. It uses only what SLF4J 1.7 has too. */
    static final class Slf4j {
        private Slf4j() {}

        static Consumer<String> backend(String name, System.Logger.Level level, Throwable cause) {
            Map<String, String> context = MDC.getCopyOfContextMap();
            return line -> withContext(context, () -> log(name, level, line, LogText.escaped(cause)));
        }

        /** Runs a task with an MDC of SLF4J, which may be null. */
        static void withContext(Map<String, String> context, Runnable task) {
            Map<String, String> before = MDC.getCopyOfContextMap();
            MDC.setContextMap(context == null ? Map.of() : context);
            try {
                task.run();
            } finally {
                MDC.setContextMap(before == null ? Map.of() : before);
            }
        }

        private static void log(String name, System.Logger.Level level, String line, Throwable cause) {
            if (level == System.Logger.Level.ERROR) {
                LoggerFactory.getLogger(name).error(line, cause);
            } else {
                LoggerFactory.getLogger(name).warn(line, cause);
            }
        }
    }
}
