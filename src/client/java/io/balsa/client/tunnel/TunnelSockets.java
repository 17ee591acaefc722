package io.balsa.client.tunnel;

import io.balsa.InternalApi;
import io.balsa.config.HttpEndpoint;
import io.balsa.tls.keys.ClientCredentials;
import java.time.Duration;

/** Creates the sockets of a client on HTTP. A simulation has its own. */
@InternalApi
public class TunnelSockets {
    public static final TunnelSockets REAL = new TunnelSockets();

    private static final Duration GREETING_TIMEOUT = Duration.ofSeconds(15);

    TunnelSockets() {}

    /** Returns a socket that is not open yet. */
    TunnelSocket socket(
            HttpEndpoint endpoint,
            ClientCredentials credentials,
            TunnelSocket.Listener listener,
            TunnelSocket.LookUp<HostAddresses> choice) {
        return new TcpTunnelSocket(endpoint, credentials, listener, choice, GREETING_TIMEOUT);
    }

    /** Says that the search of this listener has ended. */
    void endSearch(TunnelSocket.Listener listener) {}

    /** Returns the same for one client, whose groups then share their connections. */
    public TunnelSockets sharingConnections() {
        return new SharedConnections(this);
    }
}
