package io.balsa.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import io.balsa.model.NodeId;
import io.balsa.protocol.Edition;
import io.balsa.protocol.Pulse;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import io.balsa.role.Environment;
import io.balsa.role.NodeView;
import io.balsa.role.peer.Presence;
import io.balsa.sim.cost.NoState;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.SimSettings;
import io.balsa.sim.server.Tuning;
import io.balsa.store.Engine;
import io.balsa.trace.Trace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two nodes with TLS, whose links have passes. */
final class PulseLinkTest {

    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final Duration HEARTBEAT = Duration.ofMillis(100);

    private final Deque<Pulse> wire = new ArrayDeque<>();
    private final Map<NodeId, PulseLink> nodes = new HashMap<>(Map.of(N1, link(N1, N2, 11), N2, link(N2, N1, 22)));
    private boolean isProven = true;
    private long now;

    @Test
    void bothSidesExchangeTheirPassesAlsoAfterARestart() {
        exchange();
        nodes.put(N2, link(N2, N1, 33));
        nodes.get(N1).silence();
        exchange();

        assertThat(nodes.values()).allMatch(PulseLink::isHeard);
    }

    @Test
    void anotherProcessCannotVouchInTheNameOfANode() {
        PulseLink impostor = link(N2, N1, 99);
        impostor.show("a-0", Optional.of(new Presence.State(1, 1, 1, true, Optional.empty(), Map.of())));

        impostor.send(true, 0, HEARTBEAT);

        assertThat(nodes.get(N1).onPulse(wire.remove(), 0)).isEmpty();
        assertThat(nodes.get(N1).isHeard()).isFalse();
    }

    @Test
    void noPassGoesOverALinkThatAnotherProcessCouldRead() {
        exchange();
        isProven = false;

        nodes.get(N1).send(true, 0, HEARTBEAT);

        assertThat(wire).singleElement().returns(0L, Pulse::pass).returns(0L, Pulse::offer);
    }

    /** A node that took a late peer for a dead one would start all its shards at once, and overload the others. */
    @Test
    void onlyALongSilenceMeansThatAShardLacksItsMajority() {
        Environment node = environment(N1, 11);
        long heartbeat = node.settings().timing().heartbeat().toNanos();
        Pulses pulses = pulsesToSecond(node);
        pulses.tick();

        now = 30 * heartbeat;
        pulses.tick();
        assertThat(pulses.lacksMajority("a-0")).isFalse();

        now = 101 * heartbeat;
        pulses.tick();
        assertThat(pulses.lacksMajority("a-0")).isTrue();
    }

    /** The pulses of n2 come at every fifth tick, and so are late. */
    @ParameterizedTest
    @CsvSource({"true, 5, 4", "true, 1, 1", "false, 5, 1"})
    void aNodeThatIsShortOfCpuSendsFewerPulsesWhileThoseOfItsPeersAreLate(
            boolean isShortOfCpu, int ticksOfPeer, int ticksBetweenPulses) {
        Environment node = environment(N1, 0);
        Duration heartbeat = node.settings().timing().heartbeat();
        IntStream.range(0, 25).forEach(i -> node.view().measures().timers().fired(0, isShortOfCpu ? 50_000_000 : 0));
        Pulses pulses = pulsesToSecond(node);
        PulseLink peer = link(N2, N1, 0);
        for (int tick = 0; tick < 48; tick++) {
            now += heartbeat.toNanos();
            if (tick % ticksOfPeer == 0) {
                peer.send(true, 0, heartbeat);
                pulses.onPulse(wire.removeLast());
            }
            pulses.tick();
            if (tick == 23) {
                wire.clear();
            }
        }

        assertThat(wire)
                .hasSize(24 / ticksBetweenPulses)
                .allSatisfy(
                        pulse -> assertThat(pulse.stamp().next()).isEqualTo(ticksBetweenPulses * heartbeat.toMillis()));
    }

    private static Pulses pulsesToSecond(Environment node) {
        Pulses pulses = new Pulses(node, null, (group, row) -> {});
        Presence.Peer peer = new Presence.Peer(SimEnvironment.address(N2), Edition.NONE);
        pulses.show("a-0", Optional.of(new Presence.State(1, 1, 1, false, Optional.empty(), Map.of(N2, peer))));
        return pulses;
    }

    private void exchange() {
        nodes.values().forEach(link -> link.send(true, 0, HEARTBEAT));
        for (int left = 4; left > 0 && !wire.isEmpty(); left--) {
            Pulse pulse = wire.remove();
            nodes.get(pulse.to()).onPulse(pulse, 0);
        }
        assertThat(wire).isEmpty();
    }

    private PulseLink link(NodeId self, NodeId peer, long pass) {
        Environment node = environment(self, pass);
        return new PulseLink(
                node, peer, SimEnvironment.address(peer), to -> node.links().open(peer, to, null));
    }

    private Environment environment(NodeId self, long pass) {
        Settings settings = SimSettings.usual(Tuning.ORDINARY).of(self, SimEnvironment.configuration(List.of(N1, N2)));
        Link link = new Link() {
            @Override
            public void tell(RaftMessage message) {
                wire.add((Pulse) message);
            }

            @Override
            public long pass() {
                return pass;
            }

            @Override
            public boolean isProven() {
                return isProven;
            }
        };
        return new Environment(
                settings,
                new SimDisk(),
                (to, address, context) -> link,
                () -> now,
                new SplittableRandom(pass),
                new NoState(),
                new NodeView(),
                inspection -> {},
                Trace.NONE,
                () -> 0,
                Engine.Provider.onClassPath());
    }
}
