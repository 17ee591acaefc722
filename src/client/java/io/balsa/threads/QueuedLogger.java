package io.balsa.threads;

import io.balsa.InternalApi;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** Creates loggers that never wait: their lines reach the backend through the {@link LogQueue}, with their MDC. */
@InternalApi
public final class QueuedLogger {
    /** Begins the lines of loggers that have no prefix of their own. */
    public static final ThreadLocal<String> PREFIX_OF_THREAD = ThreadLocal.withInitial(() -> "");

    private QueuedLogger() {}

    public static Logger of(Class<?> owner) {
        return of(LoggerFactory.getLogger(owner));
    }

    public static Logger of(String name) {
        return of(LoggerFactory.getLogger(name));
    }

    public static Logger of(Logger backend) {
        return of(backend, "");
    }

    /** @param prefix begins each line */
    public static Logger of(Logger backend, String prefix) {
        try {
            return new Front(backend, prefix);
        } catch (NoClassDefFoundError beforeSlf4j2) {
            return backend; // an old Pekko brings it, and the program must get as far as the message about that
        }
    }

    /**
     * Queues a line for a logger of the backend.
     *
     * @param marker may be null, and so may the arguments and the cause
     */
    public static void add(
            Logger backend, Level level, Marker marker, String format, Object[] arguments, Throwable cause) {
        FormattingTuple line = cause == null
                ? MessageFormatter.arrayFormat(format, arguments)
                : MessageFormatter.arrayFormat(format, arguments, cause);
        // The formatter drops the cause of a line that has no arguments.
        Throwable thrown = cause == null ? line.getThrowable() : cause;
        Map<String, String> context = MDC.getCopyOfContextMap();
        LogQueue.shared()
                .add(LogLine.of(
                        backend.getName(),
                        line.getMessage(),
                        thrown != null,
                        text -> withContext(
                                context, () -> write(backend, level, marker, text, LogText.escaped(thrown)))));
    }

    /** @param context an MDC, which may be null */
    private static void withContext(Map<String, String> context, Runnable task) {
        Map<String, String> before = MDC.getCopyOfContextMap();
        MDC.setContextMap(context == null ? Map.of() : context);
        try {
            task.run();
        } finally {
            MDC.setContextMap(before == null ? Map.of() : before);
        }
    }

    private static void write(Logger backend, Level level, Marker marker, String text, Throwable cause) {
        switch (level) {
            case ERROR -> backend.error(marker, text, cause);
            case WARN -> backend.warn(marker, text, cause);
            case INFO -> backend.info(marker, text, cause);
            case DEBUG -> backend.debug(marker, text, cause);
            case TRACE -> backend.trace(marker, text, cause);
        }
    }

    private static final class Front extends LegacyAbstractLogger {
        private final transient Logger backend;
        private final String prefix;

        Front(Logger backend, String prefix) {
            this.prefix = prefix;
            this.backend = backend;
            this.name = backend.getName();
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level, Marker marker, String format, Object[] arguments, Throwable cause) {
            add(
                    backend,
                    level,
                    marker,
                    (prefix.isEmpty() ? PREFIX_OF_THREAD.get() : prefix) + format,
                    arguments,
                    cause);
        }

        @Override
        protected String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        public boolean isTraceEnabled() {
            return backend.isTraceEnabled();
        }

        @Override
        public boolean isDebugEnabled() {
            return backend.isDebugEnabled();
        }

        @Override
        public boolean isInfoEnabled() {
            return backend.isInfoEnabled();
        }

        @Override
        public boolean isWarnEnabled() {
            return backend.isWarnEnabled();
        }

        @Override
        public boolean isErrorEnabled() {
            return backend.isErrorEnabled();
        }
    }
}
