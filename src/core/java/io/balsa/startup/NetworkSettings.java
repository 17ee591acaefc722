package io.balsa.startup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.InternalApi;
import io.balsa.config.NodeConfig;
import io.balsa.config.PekkoSettings;
import io.balsa.config.Problem;
import io.balsa.config.Protection;
import io.balsa.model.PeerAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Completes the configuration of an actor system by its listening address, which depends on the machine. */
@InternalApi
public final class NetworkSettings {
    private static final String CANONICAL_HOST = "pekko.remote.artery.canonical.hostname";
    private static final String HTTP_HOST = "raft.http.host";
    private static final String BIND_HOST = "pekko.remote.artery.bind.hostname";

    private NetworkSettings() {}

    /**
     * Checks that a node would not serve other hosts without protection. It does not wait for an address.
     *
     * @param http whether the node serves HTTP
     * @param warnings gets what the opt-out permits
     * @throws io.balsa.config.BadConfigException when it would
     */
    public static void requireProtection(NodeConfig node, boolean http, Consumer<Problem> warnings) {
        String given = node.actorSystemConfig().getString(BIND_HOST);
        Protection.require(node, () -> given.isEmpty() ? own(node).expected(peers(node)) : given, http, warnings);
    }

    /**
     * Returns the configuration of a node's actor system. Waits until this machine has the configured addresses.
     *
     * @param http whether the node serves HTTP
     * @param timeout how long to wait for them
     * @throws MissingAddressException when this machine does not have them by then
     */
    public static Config ofNode(NodeConfig node, boolean http, Duration timeout) {
        if (http) {
            ListeningAddress serving =
                    new ListeningAddress(HTTP_HOST, node.http().host(), HTTP_HOST);
            serving.warnIfLocal(serving.await(timeout));
        }
        Config config = node.actorSystemConfig();
        String given = config.getString(BIND_HOST);
        if (given.isEmpty()) {
            ListeningAddress listening = own(node);
            return listeningAt(config, listening.reachableBy(peers(node), listening.await(timeout)));
        }
        new ListeningAddress(BIND_HOST, given, BIND_HOST).await(timeout);
        return config;
    }

    /**
     * Returns the configuration of a client's actor system, which listens on any free port for the answers of servers.
     * A client often gets the configuration of a node or an application, but must not join a Pekko Cluster or end the
     * process.
     *
     * @param config a configuration with every {@code reference.conf}
     * @param endpoints addresses of servers
     */
    public static Config ofClient(Config config, Collection<String> endpoints) {
        ReturnAddress address = returnAddress(config, endpoints);
        Config complete = PekkoSettings.OUTSIDE_CLUSTER.withFallback(PekkoSettings.complete(config));
        return listeningAt(PekkoSettings.at(complete, address.host(), 0), address.listen());
    }

    /** Returns the address at which these servers reach a client with this configuration. */
    public static ReturnAddress returnAddress(Config config, Collection<String> endpoints) {
        return ReturnAddress.of(config.getString(CANONICAL_HOST), hosts(endpoints));
    }

    private static ListeningAddress own(NodeConfig node) {
        String key = node.settings().membership().discovery().isPresent() ? "raft.discovery.address" : "raft.peers";
        return new ListeningAddress(
                key, PeerAddress.parse(node.settings().address()).host(), BIND_HOST);
    }

    private static Collection<String> peers(NodeConfig node) {
        return hosts(node.settings().bootstrap().members().values());
    }

    private static Config listeningAt(Config config, String host) {
        return config.withValue(BIND_HOST, ConfigValueFactory.fromAnyRef(host, "this machine"));
    }

    private static Collection<String> hosts(Collection<String> addresses) {
        Collection<String> hosts = new TreeSet<>();
        addresses.forEach(address -> hosts.add(PeerAddress.parse(address).host()));
        return hosts;
    }
}
