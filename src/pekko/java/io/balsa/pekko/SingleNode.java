package io.balsa.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * The node of an application that names no cluster. Two instances of such an application would each have their own
 * journal and leases, and run the same entities unnoticed. So it does not start where a cluster seems to be meant, and
 * it serves no Pekko Cluster of several members. Its port is for tools, and serves only those that can read the secret
 * in its folder.
 */
final class SingleNode {
    static final String NEXT_STEP = "set raft.cluster-id with raft.peers or raft.discovery";

    private static final String ALLOWED = "raft.extension.single-node";
    private static final String NAME = "local";
    private static final String HOST = "127.0.0.1";

    /** An application with any of these settings means a cluster. The extension says what else that needs. */
    private static final List<String> OF_A_CLUSTER = List.of(
            "raft.cluster-id",
            "raft.node-id",
            "raft.peers",
            "raft.join",
            "raft.discovery.address",
            "raft.tls.enabled",
            "raft.tls.secret-file",
            "raft.client.endpoints",
            "raft.client.token",
            "raft.client.token-file");

    private static final Set<Object> UNSET = Set.of("", "off", "no", "false", false, List.of(), Map.of());

    /** Places where a list of peers has no effect. */
    private static final List<String> MISPLACED = List.of(
            "peers", "Raft", "balsa.peers", "pekko.raft", "pekko.persistence.raft", "pekko.persistence.balsa.peers");

    /** Variables of Balsa's scripts, and of platforms that may run several instances, if only during an update. */
    private static final List<String> VARIABLES = List.of(
            "RAFT_CLUSTER_ID",
            "RAFT_NODE_ID",
            "RAFT_DISCOVERY_ADDRESS",
            "RAFT_CLIENT_ENDPOINTS",
            "KUBERNETES_SERVICE_HOST",
            "ECS_CONTAINER_METADATA_URI_V4",
            "AWS_LAMBDA_FUNCTION_NAME",
            "K_SERVICE",
            "CLOUD_RUN_JOB",
            "GAE_INSTANCE",
            "CONTAINER_APP_NAME",
            "WEBSITE_INSTANCE_ID",
            "FLY_MACHINE_ID",
            "NOMAD_ALLOC_ID",
            "VCAP_APPLICATION",
            "DYNO");

    private SingleNode() {}

    /** Returns whether an application with this configuration runs a single node. */
    static boolean isMeant(Config config) {
        return config.getBoolean(ALLOWED) && !namesACluster(config);
    }

    /** @param start starts a node from its section {@code raft} */
    static Raft start(ExtendedActorSystem system, Function<Config, Raft> start) {
        Config config = system.settings().config();
        requireAlone(config, System.getenv());
        Path folder = folderIn(config);
        LocalPort port = LocalPort.choose(HOST, folder.resolveSibling(NAME + ".port"));
        String address = HOST + ":" + port.number();
        Path secret = secretIn(folder);
        Raft node = start.apply(settings(config, address, secret));
        try {
            port.remember();
            if (system.settings().HasCluster()) {
                OnlyMember.watch(system, node.connection());
            }
        } catch (RuntimeException failed) {
            node.close();
            throw failed;
        }
        system.log()
                .warning(
                        "Balsa keeps the journal on a single node in {}. It is not replicated, and no other instance"
                                + " sees it. Tools reach it with --endpoints {} --secret-file {}. For a cluster, {}",
                        folder,
                        address,
                        secret,
                        NEXT_STEP);
        return node;
    }

    private static Path folderIn(Config config) {
        return Path.of(config.getString("raft.data-dir"), NAME).toAbsolutePath();
    }

    private static Path secretIn(Path folder) {
        Path file = folder.resolve("tools.secret");
        try {
            Raft.createSecretIfMissing(file);
            return file;
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot write " + file + "; make raft.data-dir writable", failed);
        }
    }

    private static boolean namesACluster(Config config) {
        return OF_A_CLUSTER.stream()
                .anyMatch(key -> config.hasPath(key)
                        && !UNSET.contains(config.getValue(key).unwrapped()));
    }

    /**
     * Checks an application that names a cluster, whose entities would recover as empty there.
     *
     * @throws IllegalStateException when it has run a single node before
     */
    static void requireNothingLeftBehind(Config config) {
        Path folder = folderIn(config);
        boolean isInUse = config.hasPath("raft.node-id")
                && config.getString("raft.node-id").equals(NAME);
        if (config.getBoolean(ALLOWED) && !isInUse && hasNode(folder.toFile(), config)) {
            throw new IllegalStateException("The application names a Balsa cluster, but " + folder + " has the journal"
                    + " of its single node, which that cluster does not see. Restore a backup of it into the cluster,"
                    + " as \"From the single node\" in the manual describes. When that is done, or if you do not need"
                    + " the journal, move the folder out of raft.data-dir");
        }
    }

    /** @throws IllegalStateException when the application seems to be one of several instances */
    static void requireAlone(Config config, Map<String, String> environment) {
        Optional<String> sign = Stream.concat(
                        MISPLACED.stream()
                                .filter(config::hasPath)
                                .map(key -> "it sets " + key + ", which Balsa ignores"),
                        VARIABLES.stream()
                                .filter(environment::containsKey)
                                .map(name -> "the environment variable " + name + " is set"))
                .findFirst()
                .or(() -> folderOfMember(config).map(folder -> folder + " has the data of a cluster's node"));
        if (sign.isPresent() && !config.getBoolean("raft.development")) {
            throw new IllegalStateException("The application names no Balsa cluster, but seems to be meant for one: "
                    + sign.get() + ". Each instance would have its own journal. In its configuration, " + NEXT_STEP
                    + "; or set raft.development = on for a single instance");
        }
    }

    private static Optional<File> folderOfMember(Config config) {
        return Stream.ofNullable(new File(config.getString("raft.data-dir")).listFiles())
                .flatMap(Stream::of)
                .filter(folder -> !folder.getName().equals(NAME) && hasNode(folder, config))
                .findFirst();
    }

    private static boolean hasNode(File folder, Config config) {
        return new File(folder, config.getString("raft.group") + "/identity.json").exists();
    }

    private static Config settings(Config application, String address, Path secret) {
        Map<String, String> own = Map.of(
                "raft.cluster-id",
                NAME,
                "raft.node-id",
                NAME,
                "raft.peers." + NAME,
                address,
                "raft.tls.secret-file",
                secret.toString(),
                "raft.membership.listen-before-founding",
                "off",
                "raft.warmup",
                "off");
        return ConfigFactory.parseMap(own, "the single node")
                .withFallback(application.withOnlyPath("raft").withoutPath("raft.tls"));
    }
}
