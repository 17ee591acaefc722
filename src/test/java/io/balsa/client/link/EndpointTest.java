package io.balsa.client.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.dialer.ActorEndpoint;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Client;
import io.balsa.protocol.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class EndpointTest {
    private final ActorEndpoint endpoint =
            new ActorEndpoint("pekko://raft@127.0.0.1:7051/user/raft", message -> {}, new Client(null, null));
    private long now = Duration.ofDays(1).toNanos();

    /** A thousand clients without a leader must not slow down the servers that elect one. */
    @Test
    void whoDoesNotLeadIsAskedLessAndLessOften() {
        List<Long> pauses = pauses(16);

        assertThat(pauses.subList(0, 10)).allMatch(pause -> pause >= 10 && pause <= 20);
        assertThat(pauses.subList(13, 16)).allMatch(pause -> pause >= 80 && pause <= 160);
    }

    @Test
    void inALongSearchThePausesGrowToASecondAndDiffer() {
        List<Long> last = pauses(80).subList(70, 80);

        assertThat(last).allMatch(pause -> pause >= 500 && pause <= 1000);
        assertThat(Set.copyOf(last)).hasSizeGreaterThan(5);
    }

    @Test
    void afterAWhileItIsAskedOftenAgain() {
        pauses(80);
        now += Duration.ofSeconds(2).toNanos();

        assertThat(pauses(3)).allMatch(pause -> pause <= 20);
    }

    /** The client then waits only for this server. */
    @Test
    void aSilentServerIsProbedAtOnceWhenAnotherNamesItAsTheLeader() {
        assertThat(silence(3_000)).last().matches(pause -> pause >= 500 && pause <= 1000);

        now += Duration.ofMillis(200).toNanos();
        assertThat(endpoint.mayBeProbed(now)).isFalse();
        endpoint.onNamedAsLeader(now);
        assertThat(endpoint.mayBeProbed(now)).isTrue();
    }

    @Test
    void howeverOftenItIsNamedItIsLeftInPeaceNowAndThen() {
        silence(2_000);
        List<Long> pauses = new ArrayList<>();
        long last = now;
        for (long end = now + Duration.ofSeconds(20).toNanos();
                now < end;
                now += Duration.ofMillis(1).toNanos()) {
            endpoint.onNamedAsLeader(now);
            if (endpoint.mayBeProbed(now)) {
                pauses.add(Duration.ofNanos(now - last).toMillis());
                last = now;
                probe();
            }
        }

        assertThat(pauses).filteredOn(pause -> pause >= 500).hasSizeGreaterThanOrEqualTo(6);
        assertThat(pauses).hasSizeLessThan(50);
    }

    /** Probes a silent server as soon as allowed for some milliseconds, and returns the pauses. */
    private List<Long> silence(int millis) {
        List<Long> pauses = new ArrayList<>();
        long last = now;
        for (long end = now + Duration.ofMillis(millis).toNanos();
                now < end;
                now += Duration.ofMillis(1).toNanos()) {
            if (endpoint.mayBeProbed(now)) {
                pauses.add(Duration.ofNanos(now - last).toMillis());
                last = now;
                probe();
            }
        }
        now = last;
        return pauses;
    }

    /** Probes a server that answers as soon as allowed, and returns the pauses in milliseconds. */
    private List<Long> pauses(int count) {
        List<Long> pauses = new ArrayList<>();
        ask();
        for (long last = now; pauses.size() < count; now += Duration.ofMillis(1).toNanos()) {
            if (endpoint.mayBeProbed(now)) {
                pauses.add(Duration.ofNanos(now - last).toMillis());
                last = now;
                ask();
            }
        }
        return pauses;
    }

    private void ask() {
        endpoint.onHeard(now);
        probe();
        endpoint.onHeard(now);
    }

    private void probe() {
        endpoint.probe(new AdminRequest.GetStatus(new Target("test", "main"), 1, null), now);
    }
}
