package io.balsa.launcher;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.HttpSettings;
import io.balsa.config.NodeConfig;
import io.balsa.config.Problem;
import io.balsa.platform.lookup.Addresses;
import io.balsa.protocol.RaftMessage;
import io.balsa.storage.Folders;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The node of {@code bin/node.sh --dev}: a cluster of one at loopback addresses, which needs no configuration file.
 *
 * <p>The name of the node, and so its data folder, depends on its port. The reason is that the log contains the address
 * of the node, and that two development nodes may run at the same time.
 */
final class DevelopmentNode {
    /** The port of {@code conf/node-1.conf}, which {@code bin/client.sh} asks without options. */
    static final int DEFAULT_PORT = 7051;

    private static final String HOST = "127.0.0.1";

    /** Which ports to propose when one is in use: they begin above those of the nodes in {@code conf}. */
    private static final int FIRST_PROPOSAL = 7061;

    private static final int LAST_PROPOSAL = 7999;

    private final int port;
    private final Optional<Path> temporaryFolder;
    private final NodeConfig config;

    /**
     * @param port the node's own port; that of HTTP is 1000 above it
     * @param temporary whether the data is deleted when the node stops
     * @param shards the sets of shards by their names
     * @param environment variables for the settings that are not made here
     * @throws io.balsa.config.BadConfigException when one of them is invalid
     */
    DevelopmentNode(
            int port,
            boolean temporary,
            Map<String, DevelopmentSet> shards,
            Map<String, String> environment,
            Consumer<Problem> warnings) {
        this.port = port;
        this.temporaryFolder = temporary ? Optional.of(unusedFolder()) : Optional.empty();
        String name = port == DEFAULT_PORT ? "dev" : "dev-" + port;
        Map<String, Object> settings = new HashMap<>(Map.of(
                "raft.cluster-id",
                name,
                "raft.node-id",
                name,
                "raft.peers." + name,
                "pekko://raft@" + HOST + ":" + port + "/user/raft",
                "raft.membership.listen-before-founding",
                "off",
                "raft.development",
                "on",
                "raft.http.enabled",
                "on",
                "raft.http.host",
                HOST));
        temporaryFolder.ifPresent(folder -> settings.put("raft.data-dir", folder.toString()));
        shards.forEach((set, declared) -> settings.putAll(declared.settings(set)));
        this.config = NodeConfig.ofOptions(ConfigFactory.parseMap(settings, "--dev"), environment, warnings);
    }

    /** Returns a folder that does not exist. The node creates it when it starts. */
    private static Path unusedFolder() {
        String suffix = Long.toHexString(new SecureRandom().nextLong());
        return Path.of(System.getProperty("java.io.tmpdir"), "balsa-dev-" + suffix);
    }

    NodeConfig config() {
        return config;
    }

    /** Returns whether the data is deleted when the node stops. */
    boolean isTemporary() {
        return temporaryFolder.isPresent();
    }

    /** Returns why the node cannot start, and what to do instead; empty when its ports are free. */
    Optional<String> refusal() {
        return Stream.of(port, config.http().port())
                .filter(own -> !isFree(own))
                .findFirst()
                .map(taken -> HOST + ":" + taken + " is in use. If a node runs there, you can use that one. To start"
                        + " another one, with data of its own: node.sh --dev --port " + freePort());
    }

    private static String freePort() {
        return IntStream.rangeClosed(FIRST_PROPOSAL, LAST_PROPOSAL)
                .filter(other -> isFree(other) && isFree(HttpSettings.beside(other)))
                .mapToObj(Integer::toString)
                .findFirst()
                .orElse("PORT");
    }

    private static boolean isFree(int port) {
        return Addresses.freePort(InetAddress.getLoopbackAddress(), port).isPresent();
    }

    /**
     * Returns the behavior of the raft actor, with two additions: the first steps are printed when the node can be
     * used, and temporary data is deleted when the node has stopped.
     */
    Behavior<RaftMessage> around(Behavior<RaftMessage> raft, Behavior<Object> firstSteps) {
        return Behaviors.setup(context -> {
            context.spawn(firstSteps, "first-steps", DispatcherSelector.blocking());
            temporaryFolder.ifPresent(folder -> CoordinatedShutdown.get(context.getSystem())
                    .addTask(
                            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
                            "delete temporary data",
                            () -> delete(folder)));
            return raft;
        });
    }

    private static CompletionStage<Done> delete(Path folder) {
        try {
            Folders.delete(folder);
            return CompletableFuture.completedFuture(Done.getInstance());
        } catch (IOException unreadable) {
            return CompletableFuture.failedFuture(unreadable);
        }
    }
}
