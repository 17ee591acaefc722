package io.balsa.client.tunnel;

import static io.balsa.client.tunnel.ModelCluster.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.tunnel.ModelNode.State;
import io.balsa.config.HttpClientSettings;
import io.balsa.protocol.Request;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.runtime.SimSystem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * When the client on HTTP leaves its node, in virtual time.
 *
 * <p>A leader is cut off. The client's node notices that first, so the client moves, and it may move to that
 * very leader. It must get away from there within its timeout of five seconds.
 */
final class LeavingANodeTest implements TunnelSocket.Listener {
    private final SimRuntime runtime = SimRuntime.current();
    private ModelCluster cluster;
    private Failover failover;

    @BeforeEach
    void connect() {
        SimSystem.fresh(1);
        Random random = new Random(1);
        cluster = new ModelCluster(new ModelCluster.Conditions(3, false, 1, 1, 1, 1), random);
        HttpClientSettings settings = HttpClientSettings.of(cluster.urls(), ConfigFactory.empty());
        VirtualEnvironment environment = new VirtualEnvironment(cluster, random);
        failover = new Failover(settings, TARGET, this, () -> {}, environment, environment);
        passMillis(10);
    }

    @Test
    void aNodeWithoutALeaderMakesTheClientNoMorePatientWithAStuckOne() {
        assertLeavesWithin(State.LEADERLESS, 650);
        assertLeavesWithin(State.STUCK, 2050);
    }

    @Test
    void aStuckNodeMakesTheClientNoMorePatientWithOneWithoutALeader() {
        assertLeavesWithin(State.STUCK, 2050);
        assertLeavesWithin(State.LEADERLESS, 650);
    }

    @Test
    void aStuckNodeGetsNoMoreTimeWhenItLosesItsLeader() {
        ModelNode node = cluster.node(failover.nodeAddress());
        cluster.after(1800, () -> node.become(State.LEADERLESS));

        assertLeavesWithin(State.STUCK, 2050);
    }

    /** After two stuck nodes the limit is eight seconds, which no single request waits. */
    @Test
    void theWaitsOfRequestsThatTimeOutAddUp() {
        assertLeavesWithin(State.STUCK, 2050);
        assertLeavesWithin(State.STUCK, 4050);
        sendAndWait(State.STUCK, 5000);
        assertLeavesWithin(State.STUCK, 3250);
    }

    private void assertLeavesWithin(State state, int millis) {
        String node = failover.nodeAddress();
        sendAndWait(state, millis);
        assertThat(failover.nodeAddress()).as(cluster.story()).isNotEqualTo(node);
    }

    private void sendAndWait(State state, int millis) {
        cluster.node(failover.nodeAddress()).become(state);
        long timeout = Duration.ofSeconds(5).toNanos();
        failover.send(TARGET, 1, new Request.OpenSession(Optional.empty()), 1, timeout);
        passMillis(millis);
    }

    private void passMillis(int millis) {
        for (int i = 0; i < millis; i++) {
            failover.check(true, runtime.nanos());
            failover.flush();
            runtime.runFor(Duration.ofMillis(1));
        }
    }

    @Override
    public void onFrames(TunnelSocket socket, List<Frame> frames) {
        frames.forEach(frame -> failover.onFrame(socket, frame, runtime.nanos()));
    }

    @Override
    public void onEnd(TunnelSocket socket, Throwable reason) {}

    @Override
    public void onWorkRequested() {}
}
