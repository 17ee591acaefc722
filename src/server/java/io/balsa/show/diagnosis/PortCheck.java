package io.balsa.show.diagnosis;

import io.balsa.InternalApi;
import io.balsa.model.PeerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;

/** Finds out whether the port of a silent node accepts connections. A check blocks for up to a second. */
@InternalApi
public final class PortCheck {
    private static final int TIMEOUT_MILLIS = 1000;

    private PortCheck() {}

    /** Checks the port at which a member takes the messages of its peers. */
    public static boolean accepts(String address) {
        try {
            PeerAddress peer = PeerAddress.parse(address);
            return accepts(peer.bareHost(), peer.port());
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    public static boolean accepts(String host, int port) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
            return true;
        } catch (IOException | IllegalArgumentException closed) {
            return false;
        }
    }
}
