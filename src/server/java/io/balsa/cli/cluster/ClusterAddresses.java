package io.balsa.cli.cluster;

import io.balsa.InternalApi;
import io.balsa.cli.failure.Failure;
import io.balsa.config.ClientConfig;
import io.balsa.config.HttpClientSettings;
import io.balsa.config.HttpEndpoint;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.Target;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The addresses of a cluster, and its id.
 *
 * @param addresses of members, by their ids if a configuration names these, otherwise by the address itself
 * @param target the cluster and group; an empty part is taken from the first member that answers
 * @param config the client's own settings
 * @param mayTunnel whether the client may reach these members through their HTTP ports instead: see {@link
 *     ExampleTunnel}
 */
@InternalApi
public record ClusterAddresses(
        SortedMap<String, String> addresses, Target target, ClientConfig config, boolean mayTunnel) {
    private static final String DEFAULT_GROUP = "main";

    public ClusterAddresses {
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    }

    /**
     * Parses a list of endpoints.
     *
     * @param list {@code host:port}, whole addresses or HTTP addresses, separated by commas
     * @param config names the cluster, if it is known
     * @throws Failure when an endpoint is neither of both
     */
    public static ClusterAddresses parse(String list, ClientConfig config) {
        SortedMap<String, String> addresses = new TreeMap<>();
        for (String endpoint : list.split(",", -1)) {
            String address = HttpEndpoint.isMeant(endpoint) ? httpAddress(endpoint) : address(endpoint.strip());
            addresses.put(address, address);
        }
        if (addresses.values().stream().map(HttpEndpoint::isMeant).distinct().count() > 1) {
            throw Failure.usage(
                    "'" + list + "' has addresses of two kinds", "begin all with http:// or https://, or none");
        }
        return new ClusterAddresses(addresses, target(config), config, false);
    }

    /** Returns the HTTP endpoints that the configuration names, or else all its members. */
    public static ClusterAddresses of(ClientConfig config) {
        List<String> http = HttpClientSettings.addresses(config.config());
        if (!http.isEmpty()) {
            return parse(String.join(",", http), config);
        }
        SortedMap<String, String> addresses = new TreeMap<>();
        config.members().forEach((id, address) -> addresses.put(id.name(), address));
        return new ClusterAddresses(addresses, target(config), config, false);
    }

    /**
     * Returns true if these are endpoints of {@code --endpoints} or {@code RAFT_ENDPOINTS}, not members of a
     * configuration.
     */
    public boolean areEndpoints() {
        return addresses.values().containsAll(addresses.keySet());
    }

    /** Returns true if the client uses the HTTP port. The addresses are then not those of members. */
    public boolean areHttp() {
        return addresses.values().stream().anyMatch(HttpEndpoint::isMeant);
    }

    /** Returns whether the client has a secret, a certificate or a token. */
    public boolean hasCredentials() {
        return Stream.of(
                        "tls.secret-file", "tls.key-store", "tls.certificate-file", "client.token", "client.token-file")
                .anyMatch(key -> !config.config().getString("raft." + key).isEmpty());
    }

    /** Returns the hosts and ports to which the client connects, in the form of members' addresses. */
    public List<String> routes() {
        return addresses.values().stream()
                .map(address -> areHttp()
                        ? PeerAddress.expand(HttpEndpoint.parse(address).authority())
                        : address)
                .toList();
    }

    /** Returns the same addresses with this cluster id and group, as far as they are given. */
    public ClusterAddresses withNames(String cluster, String group) {
        String otherGroup = cluster == null || !target.group().isEmpty() ? target.group() : DEFAULT_GROUP;
        String name = cluster == null ? target.cluster() : cluster;
        return new ClusterAddresses(addresses, new Target(name, group == null ? otherGroup : group), config, mayTunnel);
    }

    /** Returns the same addresses for the cluster that answers there, whatever its id. */
    ClusterAddresses ofAnyCluster() {
        return new ClusterAddresses(addresses, new Target("", target.group()), config, mayTunnel);
    }

    /** Returns the same, with or without the permission to use the HTTP ports of the members. */
    public ClusterAddresses withTunnel(boolean allowed) {
        return new ClusterAddresses(addresses, target, config, allowed);
    }

    /** Returns the same with this timeout. */
    public ClusterAddresses withTimeout(Duration timeout) {
        return new ClusterAddresses(addresses, target, config.within(timeout), mayTunnel);
    }

    private static Target target(ClientConfig config) {
        return new Target(config.clusterId(), config.group());
    }

    private static String httpAddress(String endpoint) {
        try {
            return HttpEndpoint.parse(endpoint).toString();
        } catch (IllegalArgumentException malformed) {
            throw Failure.usage(
                    malformed.getMessage(), "write --endpoints http://127.0.0.1:8051,http://127.0.0.1:8052");
        }
    }

    private static String address(String endpoint) {
        String address = PeerAddress.expand(endpoint);
        try {
            PeerAddress.parse(address).undialable().ifPresent(why -> {
                throw Failure.usage("'" + endpoint + "' is no endpoint", "it " + why);
            });
        } catch (IllegalArgumentException malformed) {
            throw Failure.usage(
                    "'" + endpoint + "' is no endpoint",
                    "write --endpoints 127.0.0.1:7051,127.0.0.1:7052 or pekko://raft@127.0.0.1:7051/user/raft"
                            + "; for the HTTP port, http://127.0.0.1:8051");
        }
        return address;
    }
}
