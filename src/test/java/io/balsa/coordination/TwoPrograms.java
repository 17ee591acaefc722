package io.balsa.coordination;

import io.balsa.client.Connection;
import io.balsa.client.InMemoryMachines;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Gives each test a cluster in memory, and two programs that use it. */
abstract class TwoPrograms {
    static final Duration LONG = Duration.ofSeconds(30);

    private static ActorTestKit kit;

    final InMemoryMachines cluster = new InMemoryMachines(kit);
    final Connection client = cluster.forProgram();
    final Coordination one = Coordination.of(client, Duration.ofMinutes(1));
    final Coordination other = Coordination.of(client, Duration.ofMinutes(1));

    @BeforeAll
    static void startKit() {
        kit = ActorTestKit.create();
    }

    @AfterAll
    static void stopKit() {
        kit.shutdownTestKit();
    }

    @AfterEach
    void closePrograms() {
        Thread.interrupted();
        one.close();
        other.close();
    }
}
