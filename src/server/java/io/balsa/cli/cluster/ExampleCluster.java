package io.balsa.cli.cluster;

import io.balsa.InternalApi;
import io.balsa.client.Connection;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.BadConfigException;
import io.balsa.config.ClientConfig;
import io.balsa.model.HostName;
import io.balsa.model.PeerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * The cluster that {@code conf/cluster.conf} describes when it is delivered: three nodes on this machine.
 * {@code bin/client.sh} asks it when no other cluster is named.
 *
 * <p>A development node ({@code bin/node.sh --dev}) uses the address of the first of these nodes, but is a cluster of
 * its own with another id. So that the client finds it too, both ids are accepted while only one of the addresses is in
 * use. When several are in use, the client asks only the nodes of the example.
 */
@InternalApi
public final class ExampleCluster {
    /** {@code raft.cluster-id} in {@code conf/cluster.conf}. */
    static final String ID = "demo";

    /** Limit for connecting to this machine, where a connection is accepted or refused at once. */
    private static final int CONNECT_TIMEOUT_MILLIS = 200;

    private static final int STATUS_TIMEOUT_MILLIS = 2000;

    private ExampleCluster() {}

    /**
     * Returns whether {@code bin/client.sh} finds the development node that runs at this address without any option.
     *
     * @param home the folder of the installation
     */
    public static boolean leadsTo(String address, Path home, Map<String, String> environment) {
        Path file = home.resolve("conf").resolve("cluster.conf");
        if (environment.containsKey("RAFT_ENDPOINTS") || !Files.exists(file)) {
            return false;
        }
        try {
            ClusterAddresses configured = ClusterAddresses.of(ClientConfig.load(file, environment));
            return configured.addresses().containsValue(address) && hasOneOpenAddress(configured);
        } catch (BadConfigException unreadable) {
            return false;
        }
    }

    /**
     * Closes a client and fails if it was to use the example or a development node, and has found the node of another
     * cluster. Continues when no node answers in time, because the next request says why.
     */
    static void requireExample(Connection connection, ClusterAddresses found) {
        if (!mayBeDevelopmentNode(found)) {
            return;
        }
        for (String address : found.addresses().values()) {
            Optional<String> cluster =
                    isOpen(PeerAddress.parse(address)) ? clusterAt(address, connection) : Optional.empty();
            if (cluster.isPresent() && !isExample(cluster.get())) {
                connection.close();
                throw new RefusedException(
                        Outcome.Refusal.FOREIGN,
                        "the node at " + address + " belongs to cluster \"" + cluster.get()
                                + "\", which was not named");
            }
        }
    }

    private static boolean mayBeDevelopmentNode(ClusterAddresses found) {
        return !found.areHttp()
                && found.target().cluster().isEmpty()
                && ID.equals(found.config().clusterId());
    }

    /** Returns the addresses by the ids that the client expects. It expects none where a development node may run. */
    public static Map<String, String> expectedMembers(ClusterAddresses found) {
        Map<String, String> members = new TreeMap<>();
        found.addresses().forEach((id, address) -> {
            boolean isUnknown = mayBeDevelopmentNode(found) && isOpen(PeerAddress.parse(address));
            members.put(isUnknown ? address : id, address);
        });
        return members;
    }

    /** Returns whether a cluster is the delivered example or a development node. */
    static boolean isExample(String cluster) {
        return cluster.equals(ID) || cluster.equals("dev") || cluster.startsWith("dev-");
    }

    private static Optional<String> clusterAt(String address, Connection connection) {
        try {
            return Optional.of(connection
                    .admin()
                    .nodes()
                    .status(address)
                    .toCompletableFuture()
                    .get(STATUS_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .cluster());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException | TimeoutException silent) {
            return Optional.empty();
        }
    }

    /**
     * Accepts the cluster at these addresses if they are those of the example and only one of them is in use. {@link
     * #requireExample} then looks which cluster it is.
     */
    public static ClusterAddresses orDevelopmentNode(ClusterAddresses configured) {
        return (hasOneOpenAddress(configured) ? configured.ofAnyCluster() : configured)
                .withTunnel(describesExample(configured));
    }

    private static boolean describesExample(ClusterAddresses configured) {
        return !configured.areHttp()
                && configured.target().cluster().equals(ID)
                && nodes(configured).allMatch(node -> HostName.isLoopback(node.host()));
    }

    private static boolean hasOneOpenAddress(ClusterAddresses configured) {
        return describesExample(configured)
                && nodes(configured).filter(ExampleCluster::isOpen).count() == 1;
    }

    static Stream<PeerAddress> nodes(ClusterAddresses configured) {
        return configured.addresses().values().stream().map(PeerAddress::parse);
    }

    static boolean isOpen(PeerAddress node) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(node.host(), node.port()), CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }
}
