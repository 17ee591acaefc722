package io.balsa.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.PekkoSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class DialledConnectionsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir
    private Path folder;

    private final CertificateAuthority ours = new CertificateAuthority("ours");

    /**
     * When Pekko stops the inbound control stream of Artery first, the outbound one completes instead of failing, and
     * TLS keeps its connection open. That happens sometimes; here the test stops the inbound stream itself.
     */
    @Test
    void anActorSystemEndsWhileTheOtherSideLivesOn() throws Exception {
        ours.trust(folder.resolve("trust"));
        CertificateAuthority.password(folder.resolve("password"));
        ActorSystem node = system("raft", "urn:balsa:node:node-1");
        ActorSystem client = system("client", "urn:balsa:admin:alice");
        try {
            node.actorOf(Props.empty(), "raft");
            Address address = provider(node).getDefaultAddress();
            connect(client, address + "/user/raft");
            ArteryTransport transport = (ArteryTransport) provider(client).transport();
            ((GraphStageLogic) transport.association(address).controlSubject()).postStop();

            client.terminate();

            assertThat(client.getWhenTerminated().toCompletableFuture()).succeedsWithin(LIMIT);
        } finally {
            node.terminate(); // closes its connections to the client, which lets the client end in any case
            assertThat(node.getWhenTerminated().toCompletableFuture()).succeedsWithin(LIMIT);
        }
    }

    /**
     * Repeats a message until there is an answer, because Pekko drops messages when opening a connection takes too
     * long.
     */
    private static void connect(ActorSystem client, String path) throws Exception {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!answers(client, path)) {
            assertThat(System.nanoTime()).as("the time of an answer").isLessThan(deadline);
        }
    }

    private static boolean answers(ActorSystem client, String path) throws Exception {
        try {
            client.actorSelection(path)
                    .resolveOne(Duration.ofSeconds(2))
                    .toCompletableFuture()
                    .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException unanswered) {
            return false;
        }
    }

    private static RemoteActorRefProvider provider(ActorSystem system) {
        return (RemoteActorRefProvider) ((ExtendedActorSystem) system).provider();
    }

    private ActorSystem system(String name, String identity) throws IOException {
        Config keys = ConfigFactory.parseMap(Map.of(
                "raft.tls.enabled", "on",
                "raft.tls.key-store", ours.issue(folder.resolve(name), identity).toString(),
                "raft.tls.trust-store", folder.resolve("trust").toString(),
                "raft.tls.password-file", folder.resolve("password").toString()));
        Config config =
                PekkoSettings.complete(keys.withFallback(ConfigFactory.load()).resolve());
        return ActorSystem.create(name, PekkoSettings.at(config, "127.0.0.1", 0));
    }
}
