package io.balsa.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts that are written differently and are the same. */
final class HostNameTest {
    @ParameterizedTest
    @CsvSource({
        "Node-A.Example, node-a.example",
        "node-a.example., node-a.example",
        "LOCALHOST, localhost",
        "127.0.0.1, 127.0.0.1",
        "[::1], [::1]",
        "::1, [::1]",
        "[0:0:0:0:0:0:0:1], [::1]",
        "[FE80::0:1:0:0:1], [fe80::1:0:0:1]",
        "[2001:DB8:0:1:1:1:1:1], [2001:db8:0:1:1:1:1:1]",
        "[::], [::]",
        "[::ffff:127.0.0.1], 127.0.0.1",
        "[1:2], [1:2]",
    })
    void areWrittenInOneWay(String host, String canonical) {
        assertThat(HostName.canonical(host)).isEqualTo(canonical);
    }

    @ParameterizedTest
    @CsvSource({"Node-A:80, node-a:80", "Node-A, node-a", "[0:0::1]:80, [::1]:80", "[0:0::1], [::1]"})
    void withAPort(String authority, String canonical) {
        assertThat(HostName.canonicalAuthority(authority)).isEqualTo(canonical);
    }

    @ParameterizedTest
    @CsvSource({
        "pekko://Raft@Node-A:7051/user/raft, pekko://Raft@node-a:7051/user/raft",
        "pekko://raft@[0::1]:7051/user/raft, pekko://raft@[::1]:7051/user/raft",
        "Somewhere, Somewhere",
    })
    void withinTheAddressOfAServer(String address, String canonical) {
        assertThat(HostName.canonicalIn(address)).isEqualTo(canonical);
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "LocalHost.", "127.0.1.1", "::1", "[::1]", "[0:0::1]", "0:0:0:0:0:0:0:1"})
    void loopbackInAllItsForms(String host) {
        assertThat(HostName.isLoopback(host)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"node-1", "localhost.test", "128.0.0.1", "0.0.0.0", "::", "[::2]", ""})
    void anyOtherHostIsNotLoopback(String host) {
        assertThat(HostName.isLoopback(host)).isFalse();
    }
}
