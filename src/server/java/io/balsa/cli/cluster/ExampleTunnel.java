package io.balsa.cli.cluster;

import io.balsa.client.Connection;
import io.balsa.config.HttpSettings;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.Target;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Connects to the {@link ExampleCluster} or a development node over HTTP, because that client starts in a fraction of
 * the time of an actor system.
 *
 * <p>The user has not asked for HTTP, so it must make no other difference. Whenever it might, the caller gets nothing
 * and starts the actor client: with TLS or tokens, with other ports, and while a node runs but is not ready, when it
 * matters to ask each node directly.
 */
final class ExampleTunnel {
    private static final int MOST_BYTES = 1 << 20;
    private static final int TIMEOUT_MILLIS = 1000;

    private ExampleTunnel() {}

    static Optional<Connection> open(ClusterAddresses example) {
        // A token may have fewer rights than the actor client.
        if (!example.mayTunnel() || example.hasCredentials() || example.config().speaksTls()) {
            return Optional.empty();
        }
        String wanted = example.target().cluster();
        List<String> endpoints =
                ExampleCluster.nodes(example).map(ExampleTunnel::endpoint).toList();
        return commonCluster(example)
                .filter(found -> wanted.isEmpty() ? ExampleCluster.isExample(found) : wanted.equals(found))
                .map(found -> new Target(found, example.target().group()))
                .map(target ->
                        Connection.open(endpoints, target, example.config().config()));
    }

    /** Stops at the first running node that does not serve, because a paused one costs a timeout. */
    private static Optional<String> commonCluster(ClusterAddresses example) {
        Optional<String> common = Optional.empty();
        for (PeerAddress node :
                ExampleCluster.nodes(example).filter(ExampleCluster::isOpen).toList()) {
            Optional<String> served = clusterServedBy(node);
            if (served.isEmpty() || (common.isPresent() && !common.equals(served))) {
                return Optional.empty();
            }
            common = served;
        }
        return common;
    }

    /** Returns the id of the node's cluster, if the node is ready and lets anybody write over HTTP. */
    private static Optional<String> clusterServedBy(PeerAddress node) {
        return get(node, "/ready")
                .flatMap(ready -> get(node, "/api/v1/config"))
                .filter(settings -> settings.contains("@" + node.hostAndPort() + "/"))
                .filter(settings -> valueOf("raft.http.token-file", settings).equals(Optional.of("")))
                .flatMap(settings -> valueOf("raft.cluster-id", settings));
    }

    /** Finds a text among a node's settings. Loading a JSON parser would take half a second. */
    private static Optional<String> valueOf(String key, String settings) {
        return Pattern.compile(Pattern.quote("\"" + key + "\",\"value\":\"\\\"") + "([^\\\\]*)\\\\\"\"")
                .matcher(settings)
                .results()
                .map(found -> found.group(1))
                .findFirst();
    }

    /** Returns the body of a successful answer. */
    private static Optional<String> get(PeerAddress node, String path) {
        try {
            URLConnection request = URI.create(endpoint(node) + path).toURL().openConnection(Proxy.NO_PROXY);
            request.setConnectTimeout(TIMEOUT_MILLIS);
            request.setReadTimeout(TIMEOUT_MILLIS);
            try (InputStream body = request.getInputStream()) {
                return Optional.of(new String(body.readNBytes(MOST_BYTES), StandardCharsets.UTF_8));
            }
        } catch (IOException refused) {
            return Optional.empty();
        }
    }

    private static String endpoint(PeerAddress node) {
        return "http://" + node.host() + ":" + HttpSettings.beside(node.port());
    }
}
