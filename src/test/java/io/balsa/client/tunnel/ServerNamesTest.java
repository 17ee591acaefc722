package io.balsa.client.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The hosts that a client names in the greeting of TLS. */
final class ServerNamesTest {
    @ParameterizedTest
    @CsvSource({"db1, 1", "db1.example, 1", "my_node, 0", "10.0.0.1, 0", "::1, 0"})
    void onlyAValidNameIsSentAndNoOtherHostIsAnError(String host, int names) {
        assertThat(TcpTunnelSocket.serverNames(host)).hasSize(names);
    }
}
