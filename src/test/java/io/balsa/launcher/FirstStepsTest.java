package io.balsa.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.NodeConfig;
import io.balsa.example.Wallets;
import io.balsa.http.HttpServer;
import io.balsa.model.NodeId;
import io.balsa.shard.NodeShards;
import io.balsa.trace.RaftEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a development node prints, and when. */
final class FirstStepsTest {
    private static final RaftEvent ELECTED = new RaftEvent.ElectionWon(NodeId.of("dev"), 1, "it is the only voter");

    @TempDir
    private Path home;

    private int printed;

    @Test
    void arePrintedOnceWhenTheNodeLeadsAndServesHttp() {
        for (Object[] order : new Object[][] {
            {ELECTED, new HttpServer.Started()}, {new HttpServer.Started(), ELECTED},
        }) {
            printed = 0;
            BehaviorTestKit<Object> actor =
                    BehaviorTestKit.create(FirstSteps.awaitingStart(() -> true, () -> printed++));
            actor.run(order[0]);
            actor.run(order[0]);
            assertThat(printed).isZero();
            assertThat(actor.isAlive()).isTrue();

            actor.run(order[1]);
            assertThat(printed).isEqualTo(1);
            assertThat(actor.isAlive()).isFalse();
        }
    }

    @Test
    void waitForTheShards() {
        AtomicBoolean usable = new AtomicBoolean();
        BehaviorTestKit<Object> actor = BehaviorTestKit.create(FirstSteps.awaitingStart(usable::get, () -> printed++));
        List.of(ELECTED, new HttpServer.Started(), ELECTED, FirstSteps.Check.SHARDS)
                .forEach(actor::run);
        assertThat(printed).isZero();
        assertThat(actor.getAllEffects()).as("one check at a time").hasSize(2);

        usable.set(true);
        actor.run(FirstSteps.Check.SHARDS);

        assertThat(printed).isEqualTo(1);
    }

    @Test
    void nameEachSetWithCommandsThatUseIt() {
        Map<String, DevelopmentSet> sets = Map.of(
                "accounts",
                DevelopmentSet.parse("12"),
                "wallets",
                DevelopmentSet.parse("4:" + Wallets.class.getName()));
        NodeConfig config = new DevelopmentNode(7061, true, sets, Map.of(), warning -> {}).config();

        String text = new FirstSteps(config, false, Path.of(""), Map.of())
                .text(NodeStarter.machines(config).shards().declared());

        assertThat(text.replace(" --endpoints 127.0.0.1:7061", "")).contains("""
                The set accounts has 12 shards of keys and values:
                  bin/client.sh --set accounts put greeting hello
                  bin/client.sh --set accounts get greeting
                  curl -X PUT --data-binary hello http://127.0.0.1:8061/sets/accounts/api/v1/kv/greeting
                The set wallets has 4 shards of io.balsa.example.Wallets:
                  bin/client.sh --set wallets send Deposit '{"cents":2,"wallet":"abb"}'
                  bin/client.sh --set wallets query Balance '{"wallet":"abb"}'
                """);
    }

    @Test
    void nameTheEndpointOnlyIfTheClientDoesNotFindIt() throws IOException {
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = node.getLocalPort();
            NodeConfig config = new DevelopmentNode(port, false, Map.of(), Map.of(), warning -> {}).config();
            FirstSteps steps = new FirstSteps(config, true, home, Map.of());
            assertThat(steps.text(NodeShards.NONE))
                    .contains("  " + home + "/bin/client.sh --endpoints 127.0.0.1:" + port + " put greeting hello\n")
                    .contains("http://127.0.0.1:" + config.http().port() + "/api/v1/kv/greeting\n")
                    .contains(Path.of("data/dev-" + port + "/main").toAbsolutePath() + ", kept");

            Files.createDirectory(home.resolve("conf"));
            Files.writeString(
                    home.resolve("conf/cluster.conf"),
                    "raft { cluster-id = demo, peers.node-1 = \"%s\" }"
                            .formatted(config.settings().address()));
            assertThat(steps.text(NodeShards.NONE)).contains("  " + home + "/bin/client.sh put greeting hello\n");
        }
    }

    @Test
    void canBeTypedWhateverTheFolderIsCalled() {
        NodeConfig config = new DevelopmentNode(7061, true, Map.of(), Map.of(), warning -> {}).config();

        assertThat(new FirstSteps(config, false, Path.of("/a folder"), Map.of()).text(NodeShards.NONE))
                .contains("  '/a folder/bin/client.sh' --endpoints")
                .contains(", deleted when the node stops");
        assertThat(new FirstSteps(config, false, Path.of(""), Map.of()).text(NodeShards.NONE))
                .contains("  bin/client.sh --endpoints");
    }
}
