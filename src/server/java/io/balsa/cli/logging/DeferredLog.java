package io.balsa.cli.logging;

import ch.qos.logback.classic.spi.LogbackServiceProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * Starts logback at the first error. To read its configuration takes 7 % of the time of a verb, and nearly all
 * verbs log nothing. SLF4J creates this class by its name.
 */
public final class DeferredLog implements SLF4JServiceProvider {
    private static final String ROOT = "<root level=\"ERROR\">";

    /** The elements with which a file can let other levels through, and the attributes that make logback talk. */
    private static final Pattern MORE = Pattern.compile(
            "<(root|level|logger|include|if|turboFilter|properties|\\w*Listener|configuration\\s)",
            Pattern.CASE_INSENSITIVE);

    private final SLF4JServiceProvider logback = new LogbackServiceProvider();
    private boolean started;

    /**
     * Sets up the log of this process, deferred if its configuration has only errors. Call it before another thread
     * logs: otherwise SLF4J holds its lines back and prints a warning on standard error.
     */
    public static void start() {
        if (System.getProperty(LoggerFactory.PROVIDER_PROPERTY_KEY) == null
                && hasOnlyErrors(System.getProperty("logback.configurationFile", ""))) {
            System.setProperty("slf4j.internal.verbosity", "WARN");
            System.setProperty(LoggerFactory.PROVIDER_PROPERTY_KEY, DeferredLog.class.getName());
        }
        LoggerFactory.getILoggerFactory();
    }

    /** Returns false in case of doubt, so that logback reads the file and reports what is wrong with it. */
    private static boolean hasOnlyErrors(String file) {
        try {
            String text = Files.readString(Path.of(file)).replaceAll("(?s)<!--.*?-->", "");
            return text.contains(ROOT) && !MORE.matcher(text.replace(ROOT, "")).find();
        } catch (IOException | InvalidPathException unreadable) {
            return false;
        }
    }

    private synchronized Logger realLogger(String name) {
        if (!started) {
            started = true;
            logback.initialize();
        }
        return logback.getLoggerFactory().getLogger(name);
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> new ErrorLogger(name, this::realLogger);
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return logback.getMarkerFactory();
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return logback.getMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return logback.getRequestedApiVersion();
    }

    @Override
    public void initialize() {
        // The first error does it.
    }
}
