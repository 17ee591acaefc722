package io.balsa.client.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.dialer.ActorEndpoint;
import io.balsa.protocol.Client;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A client that lives long hears of more servers than it can remember. */
final class EndpointsTest {
    private final Endpoints<ActorEndpoint> endpoints =
            new Endpoints<>(address -> new ActorEndpoint(address, message -> {}, new Client(null, null)));

    @Test
    void aLeaderAtAFurtherAddressIsAmongTheServersThatAreAsked() {
        learn(0, Endpoints.MOST);

        endpoints.leadershipDenied(endpoints.at("s0"), Optional.of("leader"), 0);

        assertThat(endpoints.all())
                .hasSize(Endpoints.MOST)
                .map(Endpoint::address)
                .contains("leader", "s0");
    }

    @Test
    void newMembersDoNotDisplaceEachOther() {
        learn(0, Endpoints.MOST + 3);

        assertThat(endpoints.all())
                .map(Endpoint::address)
                .contains("s64", "s65", "s66")
                .doesNotContain("s2");
    }

    @Test
    void theLeaderAndTheConfiguredServersStay() {
        endpoints.configure(List.of("configured"));
        endpoints.leadershipClaimed(endpoints.at("leader"), 1, true);

        learn(0, 3 * Endpoints.MOST);

        assertThat(endpoints.all())
                .hasSize(Endpoints.MOST)
                .map(Endpoint::address)
                .contains("configured", "leader");
    }

    @Test
    void aFurtherNodeGetsNoQueryForAShardThatItMayLack() {
        endpoints.searchReplicas();
        endpoints.at("replica").onHeard(0);

        endpoints.addNode("replica");
        endpoints.addNode("other");

        assertThat(endpoints.all()).map(Endpoint::isAbsent).containsExactly(false, true);
    }

    private void learn(int from, int to) {
        IntStream.range(from, to).forEach(number -> endpoints.at("s" + number));
    }
}
