package io.balsa.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.failure.Blocking.Interrupted;
import io.balsa.client.UnavailableException;
import io.balsa.config.ClientConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RemoteClusterTest {
    /** Like Ctrl-C while the first verb of a prompt is still opening its connection. */
    @Test
    void anInterruptKeepsTheConnectionForTheNextRequest() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String endpoint = "127.0.0.1:" + silent.getLocalPort();
            ClusterAddresses clusterAddresses = ClusterAddresses.parse(
                            endpoint, ClientConfig.of(Map.of(), warning -> {}))
                    .withTimeout(Duration.ofMillis(300));
            String address = clusterAddresses.addresses().firstKey();
            try (RemoteCluster cluster = new RemoteCluster(clusterAddresses)) {
                Thread.currentThread().interrupt();
                assertThatThrownBy(() -> cluster.nodes().status(address)).isInstanceOf(Interrupted.class);
                assertThat(Thread.interrupted()).isFalse();

                assertThat(cluster.nodes().status(address))
                        .failsWithin(Duration.ofSeconds(30))
                        .withThrowableThat()
                        .withCauseInstanceOf(UnavailableException.class);
            }
        }
    }
}
