package io.balsa.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.threads.QueuedLogger;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

final class ActorLogTest {
    private final ActorTestKit kit = ActorTestKit.create();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @ParameterizedTest
    @CsvSource({"shard:accounts-1, 'accounts-1: a line'", "main, a line"})
    void aStaticLoggerNamesTheShardOfTheActorThatUsesIt(String actor, String expected) {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger backend = (Logger) LoggerFactory.getLogger(ActorLogTest.class.getName() + "." + actor);
        backend.setLevel(Level.ERROR);
        backend.setAdditive(false);
        backend.addAppender(lines);
        TestProbe<String> done = kit.createTestProbe();
        Behavior<String> logging = Behaviors.receiveMessage(line -> {
            QueuedLogger.of(backend).error(line);
            done.ref().tell(line);
            return Behaviors.same();
        });

        kit.spawn(ActorLog.namingShard(String.class, logging), actor).tell("a line");

        done.receiveMessage(Duration.ofMinutes(1));
        assertThat(lines.list).map(ILoggingEvent::getFormattedMessage).containsExactly(expected);
    }
}
