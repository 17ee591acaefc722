package io.balsa.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.balsa.platform.lookup.Addresses;
import java.net.Inet4Address;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The address at which servers answer a client. */
final class ReturnAddressTest {
    /** Pekko's default. */
    private static final String DEFAULT = "<getHostAddress>";

    /** An address that no machine has (RFC 5737). */
    private static final String NOWHERE = "198.51.100.7";

    @Test
    void serversOnLoopbackAnswerThere() {
        ReturnAddress loopback = new ReturnAddress("127.0.0.1", "127.0.0.1");

        assertThat(ReturnAddress.of(DEFAULT, List.of("127.0.0.1", "localhost"))).isEqualTo(loopback);
        assertThat(ReturnAddress.of(DEFAULT, List.of("127.0.0.2"))).isEqualTo(loopback);
    }

    @Test
    void anAddressThatThisMachineDoesNotHaveIsThatOfARouter() {
        assertThat(ReturnAddress.of(NOWHERE, List.of("127.0.0.1"))).isEqualTo(new ReturnAddress(NOWHERE, "0.0.0.0"));
    }

    /** Tests that need an address besides loopback, which a machine without a network does not have. */
    @Nested
    final class OnANetwork {
        private String own;

        @BeforeEach
        void findAddress() {
            assumeThat(Addresses.externalAddress()).containsInstanceOf(Inet4Address.class);
            own = Addresses.externalAddress().orElseThrow().getHostAddress();
        }

        @Test
        void serversOnTheNetworkAnswerWhereTheRouteToThemBegins() {
            assertThat(ReturnAddress.of(DEFAULT, List.of(own, "localhost"))).isEqualTo(new ReturnAddress(own, own));
        }

        @Test
        void whatIsGivenIsTaken() {
            assertThat(ReturnAddress.of(own, List.of("127.0.0.1"))).isEqualTo(new ReturnAddress(own, own));
        }

        /** The client may have the file of a node on another machine. */
        @Test
        void theAddressOfAServerElsewhereIsNotTaken() {
            assertThat(ReturnAddress.of("127.0.0.1", List.of(own))).isEqualTo(new ReturnAddress(own, own));
            assertThat(ReturnAddress.of(NOWHERE, List.of(own, NOWHERE))).isEqualTo(new ReturnAddress(own, own));
        }
    }
}
