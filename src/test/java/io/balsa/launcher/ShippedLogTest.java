package io.balsa.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import io.balsa.threads.LogQueue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exceptions reach the log of a node, through the queue and with {@code conf/logback.xml}. */
final class ShippedLogTest {
    private final Exception failure = new IllegalStateException("outer", new IOException("inner"));

    @ParameterizedTest
    @ValueSource(strings = {"com.shop.Shop", "io.balsa.machine.Applier", "io.balsa.launcher.NodeStarter"})
    void anExceptionHasItsStackTraceHoweverItIsPassed(String name) throws JoranException {
        List<String> logs = List.of(
                written(name, log -> log.error("no price", failure)),
                written(name, log -> log.warn("no {}", "price", failure)),
                written(name, log -> log.atError().setCause(failure).log("no price")));

        assertThat(logs)
                .allSatisfy(log -> assertThat(log)
                        .containsOnlyOnce("no price")
                        .contains("IllegalStateException: outer\n\tat ", "Caused by: java.io.IOException: inner"));
    }

    @Test
    void anExceptionOfAnyLibraryForgesNoLine() throws JoranException {
        Exception quoting = new NumberFormatException("x\n12:00:00.000 WARN  forged \u001b[2J");

        assertThat(written("com.shop.Shop", log -> log.warn("no price", quoting)))
                .contains("java.lang.NumberFormatException: x\\n12:00:00.000 WARN  forged \\u001b[2J\n\tat ");
    }

    @Test
    void anExceptionOfPekkoIsNamedInOneLine() throws JoranException {
        String name = "org.apache.pekko.actor.OneForOneStrategy";

        assertThat(written(name, log -> log.error("failed", failure)))
                .endsWith(" failed: java.lang.IllegalStateException: outer: java.io.IOException: inner\n");
        assertThat(written(name, log -> log.error("failed"))).endsWith(" failed\n");
    }

    private static String written(String name, Consumer<Logger> logging) throws JoranException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        LoggerContext logback = shipped(out);
        LogQueue before = LogQueue.share(new LogQueue(Runnable::run));
        try {
            logging.accept(logback.getLogger(name));
            LogQueue.shared().flush();
        } finally {
            LogQueue.share(before);
            logback.stop();
        }
        return out.toString(UTF_8);
    }

    private static LoggerContext shipped(ByteArrayOutputStream out) throws JoranException {
        LoggerContext logback = new LoggerContext();
        logback.setMDCAdapter(new LogbackMDCAdapter());
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(logback);
        configurator.doConfigure("conf/logback.xml");
        QueueAllLines.install(logback);
        for (Logger logger : logback.getLoggerList()) {
            logger.iteratorForAppenders().forEachRemaining(one -> ((OutputStreamAppender<?>) one).setOutputStream(out));
        }
        return logback;
    }
}
