package io.balsa.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.host.MissingAddressException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The address at which a node listens. Addresses of other machines are from the range for documentation (RFC 5737). */
final class ListeningAddressTest {
    private static final String ELSEWHERE = "198.51.100.7";

    @Test
    void anOwnNameThatLeadsToLoopbackIsOfNoUseToPeersElsewhere() throws UnknownHostException {
        InetAddress debian = InetAddress.getByName("127.0.1.1");

        assertThat(at("db1").reachableBy(List.of("127.0.0.1", ELSEWHERE), debian))
                .isEqualTo("0.0.0.0");
    }

    @Test
    void aClusterOnLoopbackStaysThere() throws UnknownHostException {
        InetAddress debian = InetAddress.getByName("127.0.1.1");

        assertThat(at("db1").reachableBy(List.of("127.0.0.1", "127.0.0.2"), debian))
                .isEqualTo("db1");
        assertThat(at("db1").reachableBy(List.of(), debian)).isEqualTo("db1");
    }

    /** The user has written loopback, so the node listens at no other address. */
    @Test
    void loopbackByItsOwnNameStaysLoopback() throws UnknownHostException {
        for (String host : List.of("localhost", "127.0.0.1", "[::1]")) {
            assertThat(at(host).reachableBy(List.of(ELSEWHERE), InetAddress.getByName(host)))
                    .isEqualTo(host);
        }
    }

    @Test
    void anAddressOfTheNetworkIsListenedAtAlone() throws UnknownHostException {
        assertThat(at("db1").reachableBy(List.of("198.51.100.8"), InetAddress.getByName(ELSEWHERE)))
                .isEqualTo("db1");
    }

    @Test
    void anAddressThatStaysMissingIsReported() {
        assertThatThrownBy(() -> at(ELSEWHERE).await(Duration.ZERO))
                .isInstanceOf(MissingAddressException.class)
                .hasMessageContaining("raft.peers")
                .hasMessageContaining(ELSEWHERE)
                .hasMessageContaining("bind.hostname = 0.0.0.0");
    }

    @Test
    void everyAddressOfLoopbackIsHere() throws UnknownHostException {
        assertThat(at("127.0.0.2").await(Duration.ZERO)).isEqualTo(InetAddress.getByName("127.0.0.2"));
    }

    private static ListeningAddress at(String host) {
        return new ListeningAddress("raft.peers", host, "pekko.remote.artery.bind.hostname");
    }
}
