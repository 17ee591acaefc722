package io.balsa.client.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.delivery.Outcome.Refusal;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One name stands for several nodes. No test here opens a connection. */
final class HostAddressesTest {
    private static final String A = "127.0.0.1";
    private static final String B = "127.0.0.2";
    private static final String C = "127.0.0.3";
    private static final String SIX = "0:0:0:0:0:0:0:1";

    private final EndpointFailures failures = new EndpointFailures();
    private final ConnectFailure foreign = new ConnectFailure("another cluster", Optional.of(Refusal.FOREIGN));

    @Test
    void clientsBeginAtDifferentAddressesOfThePreferredVersion() {
        assertThat(IntStream.range(0, 6).mapToObj(client -> dialled(client, 0, A, B, C, SIX)))
                .containsExactlyInAnyOrder(A, A, B, B, C, C);
    }

    @Test
    void roundsReachEveryAddressAlthoughTheNameServerRotatesThem() {
        assertThat(List.of(
                        dialled(7, 0, A, B, C, SIX),
                        dialled(7, 1, C, A, B, SIX),
                        dialled(7, 2, B, C, A, SIX),
                        dialled(7, 3, A, B, C, SIX)))
                .containsExactlyInAnyOrder(A, B, C, SIX);
    }

    @Test
    void oneAddressDoesNotRefuseForTheOthers() {
        failures.add(Optional.of(choose(0, 0, A, B)), foreign);
        assertThat(failures.refusal()).isEmpty();

        failures.add(Optional.of(choose(0, 1, A, B)), new ConnectFailure("down"));

        assertThat(failures.refusal()).contains(Refusal.FOREIGN);
        assertThat(failures).hasToString("at 127.0.0.1: another cluster; at 127.0.0.2: down");
    }

    @Test
    void aHostWithAnAddressOfEachVersionRefusesAtOnce() {
        failures.add(Optional.of(choose(0, 0, A, SIX)), foreign);

        assertThat(failures.refusal()).contains(Refusal.FOREIGN);
        assertThat(failures).hasToString("another cluster");
    }

    @Test
    void anAddressThatTheNameHasLostNoLongerCounts() {
        failures.add(Optional.of(choose(0, 0, A, B)), foreign);

        failures.add(Optional.of(choose(0, 0, B, C)), new ConnectFailure("down"));

        assertThat(failures.refusal()).isEmpty();
        assertThat(failures).hasToString("at 127.0.0.2: down");
    }

    private static String dialled(int client, int round, String... answer) {
        return choose(client, round, answer).chosen().getHostAddress();
    }

    private static HostAddresses choose(int client, int round, String... answer) {
        List<InetAddress> found = new ArrayList<>();
        try {
            for (String literal : answer) {
                found.addAll(List.of(InetAddress.getAllByName(literal)));
            }
        } catch (UnknownHostException noLiteral) {
            throw new AssertionError(noLiteral);
        }
        return HostAddresses.choose(found.toArray(InetAddress[]::new), client, round);
    }
}
