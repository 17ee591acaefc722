package io.balsa.client.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.HttpEndpoint;
import io.balsa.protocol.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Two groups on one connection. */
final class SharedSocketTest {
    private final Wire wire = new Wire();
    private final SharedSocket shared = new SharedSocket(listener -> wire, hasChannels -> {});
    private final Group main = new Group();
    private final Group shard = new Group();
    private final TunnelSocket first = shared.lend("", main, true).orElseThrow();
    private final TunnelSocket second = shared.lend("a-0", shard, true).orElseThrow();

    private static final class Wire extends TunnelSocket {
        private final List<Frame> sent = new ArrayList<>();
        private final CompletableFuture<Void> closed = new CompletableFuture<>();

        @Override
        void open() {}

        @Override
        HttpEndpoint endpoint() {
            return HttpEndpoint.parse("http://127.0.0.1:1");
        }

        @Override
        Optional<HostAddresses> dialled() {
            return Optional.empty();
        }

        @Override
        long heardAt() {
            return 0;
        }

        @Override
        void send(Frame frame) {
            sent.add(frame);
        }

        @Override
        void flush() {}

        @Override
        void requestWork() {}

        @Override
        void close() {
            closed.complete(null);
        }

        @Override
        CompletionStage<Void> ended() {
            return closed;
        }
    }

    private static final class Group implements TunnelSocket.Listener {
        private final List<Frame> received = new ArrayList<>();
        private boolean hasEnded;

        @Override
        public void onFrames(TunnelSocket socket, List<Frame> frames) {
            received.addAll(frames);
        }

        @Override
        public void onEnd(TunnelSocket socket, Throwable reason) {
            hasEnded = true;
        }

        @Override
        public void onWorkRequested() {}
    }

    private void greet(boolean hasChannels) {
        shared.onFrames(wire, List.of(new Frame.State(0, new Target("c", "main"), "", true, hasChannels)));
        main.received.clear();
    }

    @Test
    void aFrameReachesOnlyItsChannelEvenIfItComesInTheNextReadOrAfterTheEnd() {
        greet(true);

        shared.onFrames(wire, List.of(new Frame.AtWork(1), new Frame.OnChannel(1)));
        shared.onFrames(wire, List.of(new Frame.AtWork(2), new Frame.AtWork(3)));
        second.close();
        shared.onFrames(wire, List.of(new Frame.OnChannel(1), new Frame.AtWork(4)));

        assertThat(main.received).map(Frame::id).containsExactly(1L, 3L);
        assertThat(shard.received).map(Frame::id).containsExactly(2L);
    }

    @Test
    void theConnectionEndsWithItsLastChannel() {
        greet(true);
        first.close();
        assertThat(wire.sent).containsExactly(new Frame.OpenChannel(1, "a-0"), new Frame.CloseChannel(0));
        assertThat(wire.closed).isNotDone();

        second.close();

        assertThat(wire.closed).isDone();
    }

    /** It would apply the commands of a shard to the main group. */
    @Test
    void anOlderNodeGetsNoChannel() {
        greet(false);

        assertThat(List.of(main.hasEnded, shard.hasEnded)).containsExactly(false, true);
        assertThat(shared.lend("a-1", new Group(), true)).isEmpty();
        assertThat(wire.sent).isEmpty();
    }
}
