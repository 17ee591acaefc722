package io.balsa.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KeyValueMachine;
import io.balsa.pekko.KeyValueActor;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OrdersTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @RegisterExtension
    final TestClusterExtension nodes = TestClusterExtension.of(KeyValueMachine::new);

    final ActorTestKit kit = ActorTestKit.create();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void eachOrderArrivesOnceAlthoughTheLeaderCrashes(TestCluster cluster) {
        ActorRef<KeyValueActor.Request> store = kit.spawn(KeyValueActor.create(cluster.client()));
        TestProbe<String> screen = kit.createTestProbe();
        kit.spawn(Orders.subscriber(store, screen.getRef()::tell));
        kit.spawn(Orders.writer(store, 1));
        assertThat(screen.receiveMessage(LIMIT)).endsWith("Put[key=order-1, value=tea]");

        cluster.leader().crash();

        assertThat(screen.receiveMessage(LIMIT)).endsWith("Put[key=order-2, value=tea]");
        assertThat(screen.receiveMessage(LIMIT)).endsWith("Put[key=order-3, value=tea]");
    }
}
