package io.balsa.http.tunnel;

import io.balsa.client.tunnel.Frame;
import io.balsa.config.Settings;
import io.balsa.protocol.Target;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * Tells the clients of tunnels whether this node knows a leader. Those that have heard that it does not are told when
 * it does again, so that thousands of them need not ask during an election. Thread-safe.
 */
final class TunnelStates {
    private static final Duration POLL = Duration.ofMillis(10);

    private final Target target;
    private final String address;
    private final BooleanSupplier hasLeader;
    private final Set<FrameSink> waiting = new HashSet<>();
    private boolean polling;

    TunnelStates(Settings settings, String group, BooleanSupplier hasLeader) {
        this.target = new Target(settings.clusterId(), group);
        this.address = settings.address();
        this.hasLeader = hasLeader;
    }

    synchronized void tell(FrameSink outbox) {
        boolean known = hasLeader.getAsBoolean();
        outbox.send(new Frame.State(0, target, address, known, true));
        if (!known) {
            waiting.add(outbox);
            pollLater();
        }
    }

    synchronized void forget(FrameSink outbox) {
        waiting.remove(outbox);
    }

    private void pollLater() {
        if (!polling && !waiting.isEmpty()) {
            polling = true;
            Future<?> _ = TimerThread.after(POLL, this::poll);
        }
    }

    private synchronized void poll() {
        polling = false;
        if (hasLeader.getAsBoolean()) {
            waiting.forEach(outbox -> outbox.send(new Frame.State(0, target, address, true, true)));
            waiting.clear();
        }
        pollLater();
    }
}
