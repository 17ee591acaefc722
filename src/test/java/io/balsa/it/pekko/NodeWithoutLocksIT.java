package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.config.NodeConfig;
import io.balsa.coordination.EventReader;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.protocol.Target;
import io.balsa.released.TicketMachine;
import io.balsa.role.Environment;
import io.balsa.role.RaftNode;
import io.balsa.typed.TypedClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node in the actor system of a program has only the program's state machine, so it can hold no election. */
@Tag("light")
final class NodeWithoutLocksIT {
    private final String address = "127.0.0.1:" + Ports.free();
    private ActorSystem<Void> system;

    @BeforeEach
    void start(@TempDir Path folder) {
        NodeConfig node = NodeConfig.of(ConfigFactory.parseMap(Map.of(
                "raft.cluster-id",
                "shop",
                "raft.node-id",
                "n",
                "raft.data-dir",
                folder.toString(),
                "raft.peers.n",
                address)));
        Environment world = Environment.production(node.settings(), new TicketMachine());
        system = ActorSystem.create(
                Behaviors.setup(context -> {
                    context.spawn(RaftNode.create(world), RaftNode.NAME);
                    return Behaviors.empty();
                }),
                node.systemName(),
                node.actorSystemConfig());
    }

    @AfterEach
    void stop() {
        system.terminate();
        Waiting.join(system.getWhenTerminated());
    }

    @Test
    void aReaderGetsItsEvents() {
        try (Connection client = Connection.open(List.of(address), new Target("shop", "main"), Timeouts.client())) {
            TypedClient tickets = TypedClient.of(client);
            Waiting.join(tickets.submit(new TicketMachine.Issue()));
            CompletableFuture<Long> first = new CompletableFuture<>();

            try (var _ = EventReader.start(
                    tickets,
                    "printer",
                    TicketMachine.Issued.class,
                    event -> first.complete(event.value().number()))) {
                assertThat(Waiting.join(first)).isOne();
            }
        }
    }
}
