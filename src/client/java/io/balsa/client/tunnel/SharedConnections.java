package io.balsa.client.tunnel;

import io.balsa.config.HttpEndpoint;
import io.balsa.tls.keys.ClientCredentials;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The connections of one client. Each of its groups has its own {@link Failover}, whose search first tries the
 * connections that exist. So all groups use one, and a group opens another only if that node does not serve it.
 */
final class SharedConnections extends TunnelSockets {
    private final TunnelSockets real;
    private final List<SharedSocket> sockets = new ArrayList<>();

    /** Whether the last node that has greeted knew channels. If not, no group waits for the greeting of another. */
    private volatile boolean expectsChannels = true;

    SharedConnections(TunnelSockets real) {
        this.real = real;
    }

    @Override
    synchronized TunnelSocket socket(
            HttpEndpoint endpoint,
            ClientCredentials credentials,
            TunnelSocket.Listener listener,
            TunnelSocket.LookUp<HostAddresses> choice) {
        sockets.removeIf(SharedSocket::isClosed);
        for (SharedSocket socket : sockets) {
            Optional<TunnelSocket> channel = socket.lend(endpoint.shard(), listener, expectsChannels);
            if (channel.isPresent()) {
                return channel.get();
            }
        }
        SharedSocket socket = new SharedSocket(
                events -> real.socket(endpoint, credentials, events, choice), known -> expectsChannels = known);
        sockets.add(socket);
        return socket.lend(endpoint.shard(), listener, true).orElseThrow();
    }

    @Override
    synchronized void endSearch(TunnelSocket.Listener listener) {
        sockets.forEach(socket -> socket.endSearch(listener));
    }
}
