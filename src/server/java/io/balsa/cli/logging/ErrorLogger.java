package io.balsa.cli.logging;

import org.slf4j.ILoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** Passes errors to another logger, which it does not ask for before, and drops all other levels. */
final class ErrorLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;

    private final transient ILoggerFactory real;

    ErrorLogger(String name, ILoggerFactory real) {
        this.name = name;
        this.real = real;
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level, Marker marker, String pattern, Object[] arguments, Throwable cause) {
        real.getLogger(name).error(marker, MessageFormatter.basicArrayFormat(pattern, arguments), cause);
    }

    @Override
    protected String getFullyQualifiedCallerName() {
        return ErrorLogger.class.getName();
    }

    @Override
    public boolean isErrorEnabled() {
        return true;
    }

    @Override
    public boolean isWarnEnabled() {
        return false;
    }

    @Override
    public boolean isInfoEnabled() {
        return false;
    }

    @Override
    public boolean isDebugEnabled() {
        return false;
    }

    @Override
    public boolean isTraceEnabled() {
        return false;
    }
}
