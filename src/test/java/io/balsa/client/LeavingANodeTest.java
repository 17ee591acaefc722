package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.tunnel.Failover;
import io.balsa.client.tunnel.Frame;
import io.balsa.client.tunnel.TunnelEnvironment;
import io.balsa.client.tunnel.TunnelSocket;
import io.balsa.config.HttpClientSettings;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * When the client on HTTP leaves its node. The tunnels are real, but the test sets the time.
 *
 * <p>A leader is cut off. The client's node notices that first, so the client moves, and it may move to that
 * very leader. It must get away from there within its timeout of five seconds.
 */
final class LeavingANodeTest implements TunnelSocket.Listener {
    private static final Target TARGET = new Target("c", "main");
    private static final Duration LEADERLESS = Duration.ofMillis(500);
    private static final Duration STUCK = Duration.ofSeconds(2);

    private final Set<TunnelSocket> known = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<TunnelSocket> opened = new LinkedBlockingQueue<>();

    @AutoClose
    private ScriptedNode nodes;

    @AutoClose
    private Failover failover;

    private TunnelSocket current;
    private long now;

    @BeforeEach
    void connect() throws Exception {
        nodes = new ScriptedNode();
        failover = new Failover(
                HttpClientSettings.of(List.of(nodes.url()), ConfigFactory.empty()),
                TARGET,
                this,
                () -> {},
                TunnelEnvironment.REAL);
        now = System.nanoTime();
        assertMovesAfter(Duration.ZERO);
    }

    @Test
    void aNodeWithoutALeaderMakesTheClientNoMorePatientWithAStuckOne() throws Exception {
        hearState(false);
        assertMovesAfter(LEADERLESS);

        sendRequest();
        assertMovesAfter(STUCK);
    }

    @Test
    void aStuckNodeMakesTheClientNoMorePatientWithOneWithoutALeader() throws Exception {
        sendRequest();
        assertMovesAfter(STUCK);

        hearState(false);
        assertMovesAfter(LEADERLESS);
    }

    private void sendRequest() {
        failover.send(TARGET, 1, new Request.CloseSession(1), 1, STUCK.toNanos());
        now = System.nanoTime(); // the time of a request is always the real one
    }

    private void hearState(boolean hasLeader) {
        failover.onFrame(current, new Frame.State(0, TARGET, ScriptedNode.ADDRESS, hasLeader), now);
    }

    private void assertMovesAfter(Duration wait) throws InterruptedException {
        now += wait.toNanos();
        failover.check(true, now);
        current = opened.poll(30, TimeUnit.SECONDS);
        assertThat(current).as("a new tunnel after %s", wait).isNotNull();
        hearState(true);
    }

    @Override
    public void onFrames(TunnelSocket socket, List<Frame> frames) {
        if (known.add(socket)) {
            opened.add(socket);
        }
    }

    @Override
    public void onEnd(TunnelSocket socket, Throwable reason) {}

    @Override
    public void onWorkRequested() {}
}
