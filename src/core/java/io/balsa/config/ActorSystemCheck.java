package io.balsa.config;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import io.balsa.config.system.IncompatibleLibrariesException;
import io.balsa.model.PeerAddress;
import io.balsa.platform.PekkoVersions;
import io.balsa.threads.QueuedLogger;
import io.balsa.tls.keys.TlsSettings;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Checks whether an actor system has the settings that a node or a client in it needs. An application creates that
 * system, and may use another configuration than the one it gives to the node.
 */
@InternalApi
public final class ActorSystemCheck {
    private static final String NEXT =
            "give ActorSystem.create NodeConfig.of(config).actorSystemConfig(), which has all that a node needs";
    private static final String NEXT_FOR_CLIENTS =
            "give ActorSystem.create PekkoSettings.complete(config), which has all that a client needs";
    private static final String SOURCE = "actor system";
    private static final String TLS = "raft.tls.enabled";
    private static final String PROVIDER = "pekko.actor.provider";
    private static final Set<String> CLUSTER = Set.of("cluster", "org.apache.pekko.cluster.ClusterActorRefProvider");
    private static final String ARTERY = "pekko.remote.artery.";
    private static final String TRANSPORT = ARTERY + "transport";
    private static final String ENGINE = ARTERY + "ssl.ssl-engine-provider";

    /** The class that provides TLS with the settings of {@code raft.tls}. Pekko creates it by name. */
    static final String TLS_ENGINE = "io.balsa.tls.ArteryTls";

    private static final String UNTRUSTED = ARTERY + "untrusted-mode";
    private static final Logger LOG = QueuedLogger.of(ActorSystemCheck.class);

    private final ConfigReader configReader;
    private final Config system;

    private ActorSystemCheck(Config system) {
        this.configReader = ConfigFiles.reader(system, SOURCE);
        this.system = system;
    }

    /**
     * Checks the actor system that a node was spawned in.
     *
     * @param system the whole configuration of the actor system
     * @param self the address of the node's actor, with host and port if the actor system has any
     * @param bound the address at which its port is open, if that is known
     * @throws BadConfigException naming every setting that would cut the node off from others, open it to anyone, or
     *     lose messages
     */
    public static void requireNode(Settings settings, Config system, String self, Optional<InetAddress> bound) {
        PekkoVersions.requireSupported(IncompatibleLibrariesException::new);
        ActorSystemCheck check = new ActorSystemCheck(system);
        check.address(settings, self);
        check.tls(settings.tls());
        check.holder(settings);
        RequiredPekkoEntries.check(check.configReader);
        CrossChecks.check(check.configReader, settings);
        check.cluster();
        check.throwIfInvalid(NEXT);
        String given = system.getString(ARTERY + "bind.hostname");
        String host = given.isEmpty() ? PeerAddress.parse(self).host() : given;
        Protection.require(system, bound.map(InetAddress::getHostAddress).orElse(host));
    }

    /**
     * Checks the actor system that a client was spawned in. Its use of TLS must match {@code raft.tls.enabled}.
     *
     * @param system the whole configuration of the actor system
     * @throws BadConfigException when it does not
     */
    public static void requireClient(Config system) {
        ClassPath.requireCompatible();
        ActorSystemCheck check = new ActorSystemCheck(system);
        check.tls(PekkoSettings.isTls(system));
        check.throwIfInvalid(NEXT_FOR_CLIENTS);
    }

    private void throwIfInvalid(String next) {
        try {
            configReader.throwIfInvalid();
        } catch (BadConfigException wrong) {
            List<Problem> problems = new ArrayList<>(wrong.problems());
            problems.add(new Problem(SOURCE, 0, next));
            throw new BadConfigException(problems);
        }
    }

    private void address(Settings settings, String self) {
        String expected = settings.address();
        if (!self.contains("@")) {
            configReader.reject(
                    PROVIDER,
                    "has no port, so the node could not communicate with others; it must be remote or cluster");
        } else if (!PeerAddress.isFull(self) || !PeerAddress.parse(self).equals(PeerAddress.parse(expected))) {
            configReader.add(
                    Optional.empty(),
                    "the node is at %s, and others look for it at raft.peers.%s = %s."
                                    .formatted(self, settings.nodeId(), expected)
                            + " The name of the actor system, " + ARTERY + "canonical and the path must agree with it");
        }
    }

    /**
     * @param wanted the setting of the node or client, which may come from another configuration than this one
     */
    private void tls(boolean wanted) {
        if (wanted != PekkoSettings.isTls(system)) {
            configReader.reject(
                    TLS, "differs from the setting of the node, which is %s".formatted(wanted ? "on" : "off"));
        }
        boolean spoken = system.getString(TRANSPORT).equals("tls-tcp");
        boolean ours = system.getString(ENGINE).equals(TLS_ENGINE);
        if (wanted && !spoken) {
            configReader.reject(TRANSPORT, "speaks plain text, and raft.tls.enabled is on; it must be tls-tcp");
        } else if (wanted && !ours) {
            configReader.reject(ENGINE, "does not use raft.tls, which is enabled; it must be " + TLS_ENGINE);
        } else if (spoken && ours && !wanted) {
            configReader.reject(
                    TLS, "leaves nodes without authentication although the transport uses raft.tls; set it to on");
        } else if (spoken && !wanted) {
            LOG.warn(
                    "{} = tls-tcp without raft.tls.enabled: every process with a certificate can act as any node",
                    TRANSPORT);
        }
    }

    /** The actor system has issued its certificate from the secret before any node was spawned in it. */
    private void holder(Settings settings) {
        String key = "raft.node-id";
        String node = settings.nodeId().name();
        if (TlsSettings.hasSecret(system)
                && !(system.hasPath(key) && system.getString(key).equals(node))) {
            configReader.addProblem(key, key + "  must be " + node + " here too, for the certificate from the secret");
        }
    }

    /** Returns whether the actor system is a member of a Pekko Cluster. */
    static boolean isCluster(Config system) {
        return ConfigReader.find(system, PROVIDER)
                .filter(provider -> CLUSTER.contains(String.valueOf(provider.unwrapped())))
                .isPresent();
    }

    private void cluster() {
        if (isCluster(system) && system.getBoolean(UNTRUSTED)) {
            LOG.warn(
                    "{} = on drops messages between members of a Pekko Cluster, so none can join. {}", UNTRUSTED, NEXT);
        }
    }
}
