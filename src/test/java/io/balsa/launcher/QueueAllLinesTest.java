package io.balsa.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.threads.LogQueue;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** In a node's process no library reaches an appender on its own thread, whatever Logback's file says. */
final class QueueAllLinesTest {
    @Test
    void theLineOfAnyLibraryWaitsInTheQueueAlsoAfterLogbackHasReadItsFileAgain() {
        LoggerContext logback = new LoggerContext();
        logback.setMDCAdapter(new LogbackMDCAdapter());
        QueueAllLines.install(logback);
        logback.reset();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger library = logback.getLogger("library");
        library.setLevel(Level.INFO);
        library.addAppender(lines);
        List<Runnable> writers = new ArrayList<>();
        LogQueue before = LogQueue.share(new LogQueue(writers::add));
        try {
            library.debug("below the level");
            library.info("{} and {}", 1, 2);

            assertThat(library.isInfoEnabled()).isTrue();
            assertThat(lines.list).isEmpty();
            writers.forEach(Runnable::run);
            assertThat(lines.list).singleElement().asString().contains("1 and 2");
        } finally {
            LogQueue.share(before);
        }
    }
}
