package io.balsa.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.RaftClient;
import io.balsa.config.ActorSystemCheck;
import io.balsa.config.BadConfigException;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.it.fixture.Ports;
import io.balsa.kv.KeyValueMachine;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.tls.CertificateAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A node refuses to start in an application's actor system in which it could receive no messages, or would accept
 * messages of unknown nodes.
 */
@Tag("long")
final class ActorSystemTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String INCLUDE = "include \"balsa-pekko\"";

    @TempDir
    private Path folder;

    private final int port = Ports.free();

    @Test
    void oneThatSpeaksPlainTextWhereTlsIsOn() throws Exception {
        Config config = config(INCLUDE, "raft.tls.enabled = on");

        String wrong = refusal(config, config);

        assertThat(wrong)
                .contains("pekko.remote.artery.transport = \"tcp\" speaks plain text, and raft.tls.enabled is on")
                .contains("NodeConfig.of(config).actorSystemConfig()");
        assertThat(folder.resolve("node-1")).doesNotExist();
    }

    /** The node's configuration and that of the actor system may come from different places. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "pekko.actor.provider = local | pekko.actor.provider = \"local\" has no port",
                "pekko.remote.artery.canonical.port = 0 | others look for it at raft.peers.node-1",
                "pekko.remote.artery.trusted-selection-paths = [\"/user/mine\"] | -paths lacks /user/raft",
                "pekko.remote.artery.large-message-destinations = [\"/user/mine\"] | does not cover /user/raft/bulk",
                "pekko.remote.artery.large-message-destinations += \"/user/raft/x\" | does not cover /user/raft/bulk",
                "pekko.actor.serialization-bindings.\"io.balsa.protocol.Rpc\" = none | lacks io.balsa.protocol.Rpc",
                "pekko.serialization.jackson.jackson-modules = [] | jackson-modules lacks org.apache.pekko",
                "pekko.actor.serializers.jackson-cbor = org.apache.pekko.serialization.jackson.JacksonCborSerializer"
                        + " | jackson-cbor must be io.balsa.platform.MessageSerializer",
            })
    void oneInWhichItCouldNotReceiveOrWouldBeOpenToUnknownNodes(String setting, String told) throws Exception {
        assertThat(refusal(INCLUDE, setting)).contains(told.strip());
    }

    /**
     * Without {@code raft.tls} in the node's configuration, any process with a certificate of the cluster could send
     * messages in the name of any node.
     */
    @Test
    void oneThatSpeaksTlsWhereItIsOff() throws Exception {
        CertificateAuthority certificateAuthority = new CertificateAuthority("ours");
        String settings = """
                raft.tls { key-store = "%s", trust-store = "%s", password-file = "%s" }
                pekko.remote.artery { transport = tls-tcp, ssl.ssl-engine-provider = io.balsa.tls.ArteryTls }
                """.formatted(
                        certificateAuthority.issue(folder.resolve("key"), "urn:balsa:node:node-1"),
                        certificateAuthority.trust(folder.resolve("trust")),
                        CertificateAuthority.password(folder.resolve("password")));

        assertThat(refusal(INCLUDE, settings)).contains("raft.tls.enabled").contains("set it to on");
    }

    @Test
    void oneThatWasNotToldOfTls() throws Exception {
        Config node = config("", "raft.tls.enabled = on");

        assertThat(refusal(node, config(INCLUDE, "")))
                .contains("raft.tls.enabled = \"off\" differs from the setting of the node, which is on")
                .contains("speaks plain text");
    }

    /** The test opens no port beyond loopback; {@code ClosedByDefaultIT} does that in a network of its own. */
    @Test
    void oneThatServesOtherHostsWithoutProtection() throws Exception {
        Config config = config(INCLUDE, "");
        Settings node = NodeConfig.of(config).settings();
        Config atAll = config(INCLUDE, "pekko.remote.artery.bind.hostname = 0.0.0.0");
        Optional<InetAddress> bound = Optional.of(InetAddress.getByName("192.0.2.1"));

        assertThatThrownBy(() -> ActorSystemCheck.requireNode(node, config, node.address(), bound))
                .hasMessageContainingAll("192.0.2.1 without mutual TLS", "raft.tls.secret-file");
        assertThatThrownBy(() -> ActorSystemCheck.requireNode(node, atAll, node.address(), Optional.empty()))
                .hasMessageContaining("0.0.0.0 without mutual TLS");
        for (String enough : List.of(
                "pekko.remote.artery.transport = tls-tcp", "raft.anybody-on-the-network-may-do-anything = on")) {
            ActorSystemCheck.requireNode(node, config(INCLUDE, enough), node.address(), bound);
        }
    }

    /** Including a missing file is not reported. */
    @Test
    void oneThatLacksEverything() throws Exception {
        assertThat(refusal("include \"balsa-peko\"", "")).contains("pekko.actor.provider = \"local\"");
    }

    @Test
    void aClientNeedsTheSameTransport() throws Exception {
        Config config = config(INCLUDE, "raft.tls.enabled = on");
        Target target = new Target("shop", "main");
        List<String> servers = List.of("pekko://shop@127.0.0.1:" + port + "/user/raft");

        String wrong = failure(
                config,
                RaftClient.NAME,
                RaftClient.create(RaftClient.Setup.remote(
                        target, servers, NodeConfig.of(config).client())));

        assertThat(wrong).contains("pekko.remote.artery.transport = \"tcp\"", "PekkoSettings.complete(config)");
    }

    /** Programs written for the first version include the file and pass their configuration unchanged. */
    @Test
    void oneThatIncludesTheFileWillDo() throws Exception {
        Config config = config(INCLUDE, "");
        Environment environment = Environment.production(NodeConfig.of(config).settings(), new KeyValueMachine());
        CompletableFuture<AdminReply> answer = new CompletableFuture<>();
        Behavior<AdminReply> guardian = Behaviors.setup(context -> {
            ActorRef<RaftMessage> node = context.spawn(RaftNode.create(environment), RaftNode.NAME);
            node.tell(new AdminRequest.GetStatus(new Target("shop", "main"), 1, context.getSelf()));
            return Behaviors.receiveMessage(reply -> {
                answer.complete(reply);
                return Behaviors.same();
            });
        });
        ActorSystem<AdminReply> system = ActorSystem.create(guardian, "shop", config);
        try {
            assertThat(answer.get(LIMIT.toSeconds(), TimeUnit.SECONDS)).isInstanceOf(AdminReply.Status.class);
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** The reason why a node does not start in an actor system with these settings. */
    private String refusal(String first, String settings) throws Exception {
        return refusal(config("", ""), config(first, settings));
    }

    private static String refusal(Config node, Config system) throws Exception {
        Environment environment = Environment.production(NodeConfig.of(node).settings(), new KeyValueMachine());
        return failure(system, RaftNode.NAME, RaftNode.create(environment));
    }

    private static String failure(Config config, String name, Behavior<?> actor) throws Exception {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        ActorSystem<Void> system = ActorSystem.create(guardian(name, actor, failure), "shop", config);
        try {
            Throwable cause = failure.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(cause).hasRootCauseInstanceOf(BadConfigException.class);
            return cause.getCause().getMessage();
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static Behavior<Void> guardian(String name, Behavior<?> actor, CompletableFuture<Throwable> failure) {
        return Behaviors.setup(context -> {
            context.watch(context.spawn(actor, name));
            return Behaviors.receive(Void.class)
                    .onSignal(ChildFailed.class, failed -> {
                        failure.complete(failed.cause());
                        return Behaviors.same();
                    })
                    .build();
        });
    }

    /** A typical {@code application.conf}, in which these settings come after those of the node. */
    private Config config(String first, String settings) throws IOException {
        String node = String.format(Locale.ROOT, """

                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
                raft {
                  cluster-id = "shop"
                  node-id = "node-1"
                  data-dir = "%s"
                  peers { node-1 = "pekko://shop@127.0.0.1:%d/user/raft" }
                }
                """, port, folder, port);
        Files.writeString(folder.resolve("application.conf"), first + node + settings);
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            return ConfigFactory.load(loader);
        }
    }
}
