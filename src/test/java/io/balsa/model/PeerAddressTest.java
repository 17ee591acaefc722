package io.balsa.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PeerAddressTest {
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:7051", "[::1]:7051", "Node-1.example.org:7051", "pekko:7051"})
    void hostAndPortMeanTheSystemRaft(String address) {
        String full = "pekko://raft@" + address + "/user/raft";

        assertThat(PeerAddress.parse(address).fullForm()).isEqualTo(full);
        assertThat(PeerAddress.expand(address)).isEqualTo(full);
        assertThat(PeerAddress.isFull(full)).isTrue();
        assertThat(PeerAddress.isFull(address)).isFalse();
    }

    @Test
    void theFullFormKeepsItsSystem() {
        String full = "pekko://shop@[::1]:7051/user/raft";

        assertThat(PeerAddress.parse(full).fullForm()).isEqualTo(full);
        assertThat(PeerAddress.expand(full)).isEqualTo(full);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "host", "host:", ":7051", "::1:7051", "raft@host:7051", "host:7051/user/raft"})
    void theErrorNamesBothForms(String address) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PeerAddress.parse(address))
                .withMessage("is not an address of the form HOST:PORT or pekko://SYSTEM@HOST:PORT/user/raft");
    }
}
