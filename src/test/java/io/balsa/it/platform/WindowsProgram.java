package io.balsa.it.platform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.config.PekkoSettings;
import io.balsa.coordination.Coordination;
import io.balsa.example.Bank;
import io.balsa.example.Counter;
import io.balsa.example.SeenIds;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.StateMachine;
import io.balsa.testkit.Simulation;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;

/** What a developer's programs and tests do with Balsa. {@link WindowsIT} names the parts to run. */
final class WindowsProgram {
    private WindowsProgram() {}

    public static void main(String... arguments) {
        try {
            for (String part : arguments) {
                run(part);
            }
            System.out.println("all has passed on " + System.getProperty("os.name"));
            System.exit(0);
        } catch (RuntimeException | Error failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    private static void run(String part) {
        switch (part) {
            case "library" -> startTwice();
            case "own-system" -> startOwnActorSystem();
            case "cluster" ->
                assertThat(crashAndRestart(Counter::new)).asString(UTF_8).isEqualTo("40");
            case "disk" -> assertThat(crashAndRestart(SeenIds::new)).containsExactly(1);
            case "simulation" -> simulate();
            default -> throw new IllegalArgumentException(part);
        }
    }

    private static void startTwice() {
        Config config = ConfigFactory.parseMap(Map.of(
                "raft.cluster-id", "windows",
                "raft.node-id", "n",
                "raft.peers.n", "127.0.0.1:" + Ports.free(),
                "raft.data-dir", Path.of("my data").toAbsolutePath().toString(),
                "raft.membership.listen-before-founding", "off",
                "raft.client.timeout", "1 m",
                "raft.warmup", "off"));
        for (long run = 1; run <= 2; run++) {
            try (Raft raft = Raft.start(config, new KeyValueMachine());
                    Coordination shared = Coordination.of(raft)) {
                assertThat(shared.counter("starts").increment()).isEqualTo(run);
            }
        }
    }

    /** Such a system has Pekko's own scheduler, which checks its tick. */
    private static void startOwnActorSystem() {
        Config local = ConfigFactory.parseString("pekko { actor.provider = local, extensions = [] }");
        Config included = ConfigFactory.load(ConfigFactory.parseString("include \"balsa-pekko\""));
        for (Config config : List.of(included, PekkoSettings.complete(ConfigFactory.load()))) {
            ActorSystem system = ActorSystem.create("own", local.withFallback(config));
            system.terminate();
            Waiting.join(system.getWhenTerminated());
        }
    }

    /** The follower misses entries that the others compact, so it gets a snapshot. Returns a read at the end. */
    private static byte[] crashAndRestart(Supplier<StateMachine> machines) {
        Path folder;
        byte[] answer;
        try (TestCluster cluster = TestCluster.of(machines)
                .settings(ConfigFactory.parseString("""
                        raft.storage.segment-size = 64 KiB
                        raft.snapshot { max-log-entries = 10, retain-entries = 1, retain-size = 1 KiB }
                        raft.client.timeout = 2 m
                        # Each call of the system takes long under Wine.
                        raft { heartbeat-interval = 200 ms, election-timeout { min = 2 s, max = 4 s } }
                        """))
                .timeout(Waiting.LIMIT)
                .start()) {
            folder = Path.of(cluster.config().getString("raft.data-dir"));
            submit(cluster, 0, 12);
            TestNode follower = cluster.followers().get(0);
            follower.crash();
            submit(cluster, 12, 40);
            follower.restart();
            cluster.awaitApplied();
            cluster.nodes().forEach(TestNode::crash);
            cluster.nodes().forEach(TestNode::restart);
            answer = Waiting.join(cluster.client().read(command(20))).reply();
        }
        assertThat(folder).doesNotExist();
        return answer;
    }

    private static void submit(TestCluster cluster, int from, int to) {
        for (int id = from; id < to; id++) {
            Waiting.join(cluster.client().submit(command(id)));
        }
    }

    private static byte[] command(int id) {
        byte[] command = new byte[8 << 10];
        command[0] = (byte) id;
        return command;
    }

    private static void simulate() {
        Simulation.of(Bank::new)
                .commands(random -> new Bank.Transfer("ann", "bob", random.nextInt(50)))
                .invariant(bank -> bank.total() == 1000)
                .seeds(1)
                .run();
    }
}
