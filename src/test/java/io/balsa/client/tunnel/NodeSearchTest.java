package io.balsa.client.tunnel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.HttpClientSettings;
import io.balsa.it.fixture.Ports;
import io.balsa.threads.ClientEnvironment;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The only endpoint is a name for three nodes. The test is the name server and the nodes. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have only one loopback address")
final class NodeSearchTest implements TunnelSocket.Listener {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    /** So many clients leave out one of three nodes by chance once in ten billion runs. */
    private static final int CLIENTS = 60;

    private final int port = Ports.free();
    private final List<ServerSocket> nodes = new ArrayList<>();
    private final List<NodeSearch> searches = new ArrayList<>();
    private volatile List<ServerSocket> named = nodes;

    @BeforeEach
    void listen() throws IOException {
        for (byte last = 1; last <= 3; last++) {
            ServerSocket node = new ServerSocket(port, CLIENTS, InetAddress.getByAddress(new byte[] {127, 0, 0, last}));
            node.setSoTimeout((int) LIMIT.toMillis());
            nodes.add(node);
        }
    }

    @AfterEach
    void stop() throws IOException {
        searches.forEach(search -> search.stop(System.nanoTime()));
        for (ServerSocket node : nodes) {
            node.close();
        }
    }

    @Test
    void clientsSpreadOverTheAddresses() throws IOException {
        for (int count = 0; count < CLIENTS; count++) {
            search().proceed(System.nanoTime());
        }

        for (ServerSocket node : nodes) {
            assertAskedByName(node);
        }
    }

    @Test
    void aClientGoesOnFromSilentNodesAndLooksTheNameUpAgain() throws IOException {
        named = nodes.subList(0, 2);
        NodeSearch search = search();
        long now = System.nanoTime();
        search.proceed(now);
        search.proceed(now + LIMIT.toNanos());
        assertAskedByName(nodes.get(0));
        assertAskedByName(nodes.get(1));

        named = nodes.subList(2, 3);
        search.proceed(now + 2 * LIMIT.toNanos());

        assertAskedByName(nodes.get(2));
    }

    private NodeSearch search() {
        HttpClientSettings settings = HttpClientSettings.of(List.of("http://all.test:" + port), ConfigFactory.empty());
        NodeSearch search = new NodeSearch(
                settings,
                this,
                host -> named.stream().map(ServerSocket::getInetAddress).toArray(InetAddress[]::new),
                TunnelSockets.REAL,
                ClientEnvironment.REAL);
        searches.add(search);
        return search;
    }

    private void assertAskedByName(ServerSocket node) throws IOException {
        try (Socket line = node.accept()) {
            line.setSoTimeout((int) LIMIT.toMillis());
            BufferedReader in = new BufferedReader(new InputStreamReader(line.getInputStream(), ISO_8859_1));
            assertThat(in.lines().takeWhile(header -> !header.isEmpty())).contains("Host: all.test:" + port);
        }
    }

    @Override
    public void onFrames(TunnelSocket socket, List<Frame> frames) {}

    @Override
    public void onEnd(TunnelSocket socket, Throwable reason) {}

    @Override
    public void onWorkRequested() {}
}
