package io.balsa.transport;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Artery's warnings are filtered, but a link that will never work again must not go unnoticed. */
final class SystemLoggerTest {
    @AutoClose("shutdownTestKit")
    private final ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("""
            pekko.use-slf4j = off
            pekko.loggers = [io.balsa.transport.SystemLogger]
            """));

    @Test
    void aQuarantineIsReportedWithTheNextStep() {
        QuarantinedEvent event = new QuarantinedEvent(new UniqueAddress(new Address("pekko", "raft", "db3", 7051), 1));

        LoggingTestKit.warn("quarantined a process: pekko://raft@db3:7051")
                .withMessageRegex("restart")
                .expect(kit.system(), () -> {
                    kit.system().eventStream().tell(new EventStream.Publish<>(event));
                    return event;
                });
    }
}
