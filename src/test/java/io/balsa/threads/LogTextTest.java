package io.balsa.threads;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.event.LogMarker;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.event.MarkerLoggingAdapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** A client's text reaches no backend with a control character, whichever logger of Balsa it passes. */
final class LogTextTest {
    private static final String FORGED = "x\r\n12:00:00.000 WARN forged $1 \u001b[2J\u0085\u2028";
    private static final String ESCAPED = "x\\r\\n12:00:00.000 WARN forged $1 \\u001b[2J\\u0085\\u2028";

    private final Logger backend = (Logger) LoggerFactory.getLogger(LogTextTest.class);
    private final BlockingQueue<ILoggingEvent> events = new LinkedBlockingQueue<>();

    @BeforeEach
    void listen() {
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                events.add(event);
            }
        };
        appender.start();
        backend.setAdditive(false);
        backend.setLevel(Level.INFO);
        backend.addAppender(appender);
    }

    @AfterEach
    void stopListening() {
        backend.detachAndStopAllAppenders();
    }

    @Test
    void theLoggerOfANodeEscapes() throws InterruptedException {
        QueuedLogger.of(LogTextTest.class).error("of {}", FORGED, failure());

        assertEscaped();
    }

    @Test
    void theLoggerOfAClientEscapes() throws InterruptedException {
        new Log(LogTextTest.class).error("of {}", FORGED, failure());

        assertEscaped();
    }

    @Test
    void theLoggerOfPekkoEscapes() throws InterruptedException {
        ActorTestKit kit = withSystemLogger();
        try {
            LoggingAdapter log = Logging.getLogger(kit.system().classicSystem(), LogTextTest.class);
            log.error(failure(), "of {}", FORGED);
            assertEscaped();
            log.warning(failure(), "of {}", FORGED);
            assertEscaped();
        } finally {
            kit.shutdownTestKit();
        }
    }

    /** An operator's filter finds Pekko's lines about security by their marker. */
    @Test
    void anEscapedLineOfPekkoKeepsItsMarker() throws InterruptedException {
        ActorTestKit kit = withSystemLogger();
        try {
            MarkerLoggingAdapter log =
                    new MarkerLoggingAdapter(kit.system().classicSystem().eventStream(), "test", LogTextTest.class);
            LogMarker security = LogMarker.create("SECURITY");
            log.error(security, FORGED);
            log.warning(security, FORGED);
            log.info(security, FORGED);

            for (Level level : List.of(Level.ERROR, Level.WARN, Level.INFO)) {
                ILoggingEvent event = events.poll(1, TimeUnit.MINUTES);
                assertThat(event.getLevel()).isEqualTo(level);
                assertThat(event.getFormattedMessage()).isEqualTo(ESCAPED);
                assertThat(event.getMarkerList()).map(Marker::getName).containsExactly("SECURITY");
            }
        } finally {
            kit.shutdownTestKit();
        }
    }

    private static ActorTestKit withSystemLogger() {
        return ActorTestKit.create(ConfigFactory.parseString(
                "pekko { use-slf4j = off, loglevel = INFO, loggers = [io.balsa.transport.SystemLogger] }"));
    }

    @Test
    void anOrdinaryExceptionIsLoggedAsItIs() {
        Exception ordinary = new IllegalStateException("Grüße", new IOException());

        assertThat(LogText.escaped(ordinary)).isSameAs(ordinary);
    }

    /** Only the cause and the suppressed exception have the text, and they lead back to the first. */
    private static Exception failure() {
        Exception cause = new NumberFormatException(FORGED);
        Exception first = new IllegalStateException("outer", cause);
        cause.addSuppressed(new IOException(FORGED, first));
        return first;
    }

    private void assertEscaped() throws InterruptedException {
        ILoggingEvent event = events.poll(1, TimeUnit.MINUTES);
        assertThat(event.getFormattedMessage()).isEqualTo("of " + ESCAPED);
        assertThat(ThrowableProxyUtil.asString(event.getThrowableProxy()))
                .containsSubsequence(
                        "java.lang.IllegalStateException: outer",
                        "LogTextTest.failure(",
                        "Caused by: ",
                        "java.lang.NumberFormatException: " + ESCAPED,
                        "Suppressed: ",
                        "java.io.IOException: " + ESCAPED)
                .doesNotContain("\n12:00", "\u001b");
    }
}
