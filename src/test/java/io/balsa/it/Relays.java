package io.balsa.it;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A network on loopback that can lose what one host sends to another. Each port has a relay before it, which knows the
 * sender by its address. Artery uses a connection in one direction only.
 */
final class Relays implements AutoCloseable {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<ServerSocket> ports = new ArrayList<>();
    private final Set<Route> cut = ConcurrentHashMap.newKeySet();

    private record Route(String sender, int receiver) {}

    /** Returns the settings of Artery for a host that others reach at this port. */
    Config attach(int host, int port) throws IOException {
        ServerSocket relay = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        ports.add(relay);
        int behind = Ports.free();
        threads.execute(() -> accept(relay, host, behind));
        return ConfigFactory.parseMap(Map.of("canonical.port", port, "bind.port", behind))
                .atPath("pekko.remote.artery")
                .withFallback(sender(host));
    }

    /** Returns the setting by which relays know a host. */
    static Config sender(int host) {
        return ConfigFactory.parseMap(
                Map.of("pekko.remote.artery.advanced.tcp.outbound-client-hostname", address(host)));
    }

    void cut(int sender, int receiver) {
        cut.add(new Route(address(sender), receiver));
    }

    /** Ends all cuts. A connection that has lost bytes is closed, and its sender opens another one. */
    void mend() {
        cut.clear();
    }

    private static String address(int host) {
        return "127.0.0." + (host + 2);
    }

    private void accept(ServerSocket relay, int host, int behind) {
        try {
            while (true) {
                Socket from = relay.accept();
                threads.execute(
                        () -> forward(from, new Route(from.getInetAddress().getHostAddress(), host), behind));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void forward(Socket from, Route route, int behind) {
        try (from;
                Socket to = new Socket(InetAddress.getLoopbackAddress(), behind)) {
            to.setTcpNoDelay(true);
            byte[] bytes = new byte[8192];
            boolean hasLost = false;
            for (int count = 0;
                    count >= 0 && (!hasLost || cut.contains(route));
                    count = from.getInputStream().read(bytes)) {
                hasLost |= cut.contains(route);
                to.getOutputStream().write(bytes, 0, hasLost ? 0 : count);
            }
        } catch (IOException ended) {
            // The sender connects again if both hosts still run.
        }
    }

    /** Connections end with their senders. */
    @Override
    public void close() throws IOException {
        for (ServerSocket port : ports) {
            port.close();
        }
        threads.shutdown();
    }
}
