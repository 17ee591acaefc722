package io.balsa.example;

import static io.balsa.example.DoorMachine.bytes;
import static io.balsa.example.DoorMachine.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.config.NodeConfig;
import io.balsa.it.fixture.Ports;
import io.balsa.role.Environment;
import io.balsa.role.NodeView;
import io.balsa.role.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes, each in a TestKit of its own. An owner and two leaders stop suddenly. */
@Timeout(120)
final class DoorCrashTest {
    @TempDir
    private Path folder;

    private final List<String> addresses = new ArrayList<>();

    // begin nodes
    /** A node in a system of its own, as in a process of its own. */
    private record Running(ActorTestKit kit, NodeView view) {}

    private final Map<Integer, Running> running = new TreeMap<>();
    private Connection client;

    private void start(int number) {
        NodeConfig config = NodeConfig.of(settings(number));
        Environment world = Environment.production(config.settings(), new DoorMachine());
        ActorTestKit kit = ActorTestKit.create(config.systemName(), config.actorSystemConfig());
        kit.spawn(RaftNode.create(world), RaftNode.NAME, DispatcherSelector.fromConfig(RaftNode.DISPATCHER));
        running.put(number, new Running(kit, world.view()));
    }

    /** Stops a node without a transfer of leadership and without a message to others. */
    private void crash(int number) {
        running.remove(number).kit().shutdownTestKit();
    }

    private int leader() {
        return running.entrySet().stream()
                .filter(node -> node.getValue().view().isLeader())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow();
    }

    private static KeptSession open(Connection client, int seconds) throws Exception {
        return KeptSession.open(client, Duration.ofSeconds(seconds))
                .toCompletableFuture()
                .get();
    }

    private static String say(KeptSession session, String command) throws Exception {
        Applied applied = session.submit(bytes(command)).toCompletableFuture().get();
        return text(applied.reply());
    }
    // end nodes

    @BeforeEach
    void startAll() {
        for (int port : Ports.free(3)) {
            addresses.add("127.0.0.1:" + port);
        }
        List.of(1, 2, 3).forEach(this::start);
        client = connect();
    }

    @AfterEach
    void stopAll() {
        client.close();
        List.copyOf(running.keySet()).forEach(this::crash);
    }

    // begin crash
    @Test
    void aLockOutlivesNodesButNotItsOwner() throws Exception {
        KeptSession bob = open(client, 30);
        Connection programOfAnn = connect();
        KeptSession ann = open(programOfAnn, 5);
        assertThat(say(ann, "acquire door ann")).startsWith("granted ");
        assertThat(say(bob, "acquire door bob")).isEqualTo("held by ann");

        programOfAnn.close();
        Applied free = client.await(bytes("door"), Duration.ofMinutes(1))
                .toCompletableFuture()
                .get();
        assertThat(text(free.reply())).isEqualTo("free");
        assertThat(say(bob, "acquire door bob")).startsWith("granted ");

        int first = leader();
        crash(first);
        KeptSession carl = open(client, 30);
        assertThat(say(carl, "acquire door carl")).isEqualTo("held by bob");
        start(first);
        crash(leader());
        assertThat(say(carl, "acquire door carl")).isEqualTo("held by bob");
    }
    // end crash

    private Connection connect() {
        return Connection.open(
                ConfigFactory.parseString("raft.client.timeout = 30 s").withFallback(settings(1)));
    }

    private Config settings(int number) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("raft.cluster-id", "locks");
        settings.put("raft.node-id", "node-" + number);
        settings.put("raft.data-dir", folder.toString());
        for (int peer = 1; peer <= addresses.size(); peer++) {
            settings.put("raft.peers.node-" + peer, addresses.get(peer - 1));
        }
        return ConfigFactory.parseMap(settings);
    }
}
