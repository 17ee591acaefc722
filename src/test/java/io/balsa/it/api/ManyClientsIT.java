package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.RaftClient;
import io.balsa.client.RequestQueue;
import io.balsa.config.ClientSettings;
import io.balsa.config.PekkoSettings;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.protocol.Target;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Many client actors in one actor system, each with a session of its own. */
final class ManyClientsIT {
    private static final int CLIENTS = 50;
    private static final int ROUNDS = 10;
    private static final Config CONFIG = PekkoSettings.at(PekkoSettings.complete(Timeouts.client()), "127.0.0.1", 0);

    @AutoClose("shutdownTestKit")
    private final ActorTestKit kit = ActorTestKit.create("clients", CONFIG);

    @Test
    void eachCommandIsAppliedOnceWhileTheLeaderStops() {
        try (TestCluster cluster = TestCluster.start(CountingMachine::new)) {
            List<RequestQueue> clients =
                    Stream.generate(() -> client(cluster)).limit(CLIENTS).toList();
            clients.forEach(client -> Waiting.served(() -> client.read(new byte[1], Consistency.LINEARIZABLE)));
            IntStream.range(0, ROUNDS).forEach(round -> submitWhile(clients, () -> {}));
            submitWhile(clients, cluster.leader()::stop);
            IntStream.range(0, ROUNDS).forEach(round -> submitWhile(clients, () -> {}));

            byte[] count = clients.get(0)
                    .read(new byte[1], Consistency.LINEARIZABLE)
                    .thenApply(Applied::reply)
                    .toCompletableFuture()
                    .join();
            assertThat(CountingMachine.number(count)).isEqualTo(CLIENTS * (2 * ROUNDS + 1));
        }
    }

    /** Sends a command through each client, and checks that each gets the reply to its own. */
    private static void submitWhile(List<RequestQueue> clients, Runnable meanwhile) {
        List<CompletableFuture<Applied>> open = IntStream.range(0, CLIENTS)
                .mapToObj(i -> clients.get(i).submit(new byte[] {'e', (byte) i}).toCompletableFuture())
                .toList();
        meanwhile.run();
        for (int i = 0; i < CLIENTS; i++) {
            assertThat(open.get(i).join().reply()).containsExactly('e', i);
        }
    }

    private RequestQueue client(TestCluster cluster) {
        ClientSettings settings = ClientSettings.of(CONFIG);
        RequestQueue queue = new RequestQueue(settings, System::nanoTime);
        List<String> addresses = cluster.nodes().stream().map(TestNode::address).toList();
        kit.spawn(RaftClient.create(RaftClient.Setup.remote(new Target("", ""), addresses, settings), queue));
        return queue;
    }
}
