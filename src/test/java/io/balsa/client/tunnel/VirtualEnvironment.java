package io.balsa.client.tunnel;

import io.balsa.config.HttpEndpoint;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.threads.ClientEnvironment;
import io.balsa.tls.keys.ClientCredentials;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;

/** Connects a client to a {@link ModelCluster} in virtual time. Frames are delayed, and keep their order. */
public final class VirtualEnvironment extends TunnelSockets implements ClientEnvironment {
    private final SimRuntime runtime = SimRuntime.current();
    private final ModelCluster cluster;
    private final Random random;

    public VirtualEnvironment(ModelCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    @Override
    public long nanos() {
        return runtime.nanos();
    }

    @Override
    public Future<?> after(Duration delay, Runnable task) {
        CompletableFuture<Void> timer = new CompletableFuture<>();
        runtime.after(delay.toNanos(), () -> {
            if (timer.complete(null)) {
                task.run();
            }
        });
        return timer;
    }

    @Override
    public Random random() {
        return random;
    }

    @Override
    TunnelSocket socket(
            HttpEndpoint endpoint,
            ClientCredentials credentials,
            TunnelSocket.Listener listener,
            TunnelSocket.LookUp<HostAddresses> choice) {
        return new VirtualSocket(endpoint, listener);
    }

    /** One direction of a connection. */
    private final class Direction {
        private long lastArrival;

        void carry(Runnable arrival) {
            lastArrival = Math.max(
                    lastArrival, nanos() + cluster.vary(cluster.conditions().latency()));
            runtime.after(lastArrival - nanos(), arrival);
        }
    }

    private final class VirtualSocket extends TunnelSocket implements ModelNode.Client {
        private final HttpEndpoint endpoint;
        private final Listener listener;
        private final ModelNode node;
        private final Direction toNode = new Direction();
        private final Direction toClient = new Direction();
        private final List<Frame> outbox = new ArrayList<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private long heardAt;

        VirtualSocket(HttpEndpoint endpoint, Listener listener) {
            this.endpoint = endpoint;
            this.listener = listener;
            this.node = cluster.dial(endpoint.host());
        }

        @Override
        void open() {
            long connect = cluster.vary(cluster.conditions().connect());
            toNode.lastArrival = nanos() + connect;
            toNode.carry(() -> node.accept(this));
        }

        @Override
        HttpEndpoint endpoint() {
            return endpoint;
        }

        @Override
        Optional<HostAddresses> dialled() {
            return Optional.empty();
        }

        @Override
        long heardAt() {
            return heardAt;
        }

        @Override
        void send(Frame frame) {
            outbox.add(frame);
        }

        @Override
        void flush() {
            outbox.forEach(frame -> toNode.carry(() -> node.receive(this, frame)));
            outbox.clear();
        }

        @Override
        void requestWork() {
            runtime.after(0, () -> {
                if (!ended.isDone()) {
                    listener.onWorkRequested();
                }
            });
        }

        @Override
        void close() {
            cluster.note("the client closes a tunnel to " + node);
            toNode.carry(() -> node.forget(this));
            runtime.after(0, this::end);
        }

        @Override
        CompletionStage<Void> ended() {
            return ended;
        }

        @Override
        public void tell(Frame frame) {
            toClient.carry(() -> {
                if (!ended.isDone()) {
                    heardAt = nanos();
                    listener.onFrames(this, List.of(frame));
                }
            });
        }

        @Override
        public void reset() {
            toClient.carry(this::end);
        }

        private void end() {
            if (ended.complete(null)) {
                listener.onEnd(this, new IOException("the connection has ended"));
            }
        }
    }
}
