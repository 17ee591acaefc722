package io.balsa.client.tunnel;

import io.balsa.config.HttpEndpoint;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One connection with a channel for each group that uses it. It is closed with its last channel. It calls no listener
 * under its lock, because listeners call it under theirs.
 */
final class SharedSocket implements TunnelSocket.Listener {
    private final TunnelSocket socket;
    private final Consumer<Boolean> onGreeted;
    private final Map<Long, Channel> channels = new ConcurrentHashMap<>();
    private final Queue<Channel> awaitingWork = new ConcurrentLinkedQueue<>();

    /** The listeners whose present search has tried this connection. */
    private final Set<TunnelSocket.Listener> tried = new HashSet<>();

    private volatile Phase phase = Phase.CONNECTING;
    private long nextChannel;

    /** The channel of the next frame. Only the reader's thread uses it. */
    private long receiving;

    private enum Phase {
        CONNECTING,
        WITH_CHANNELS,
        WITHOUT_CHANNELS,
        CLOSED
    }

    /** @param onGreeted learns whether the node knows channels */
    SharedSocket(Function<TunnelSocket.Listener, TunnelSocket> dial, Consumer<Boolean> onGreeted) {
        this.onGreeted = onGreeted;
        this.socket = dial.apply(this);
    }

    boolean isClosed() {
        return phase == Phase.CLOSED;
    }

    /** Returns a new channel, unless this connection cannot have one for the group, or has not served it. */
    synchronized Optional<TunnelSocket> lend(String shard, TunnelSocket.Listener listener, boolean beforeGreeting) {
        boolean isOpen = phase == Phase.WITH_CHANNELS || (phase == Phase.CONNECTING && beforeGreeting);
        if (!isOpen
                || channels.values().stream().anyMatch(other -> other.shard.equals(shard))
                || !tried.add(listener)) {
            return Optional.empty();
        }
        Channel channel = new Channel(nextChannel++, shard, listener);
        channels.put(channel.id, channel);
        if (phase == Phase.WITH_CHANNELS) {
            control(new Frame.OpenChannel(channel.id, shard));
        }
        return Optional.of(channel);
    }

    synchronized void endSearch(TunnelSocket.Listener listener) {
        tried.remove(listener);
    }

    private synchronized void control(Frame frame) {
        socket.send(frame);
        socket.flush();
    }

    @Override
    public void onFrames(TunnelSocket from, List<Frame> frames) {
        if (phase == Phase.CONNECTING && frames.get(0) instanceof Frame.State greeting) {
            onGreeted.accept(greeting.hasChannels());
            onGreeting(greeting)
                    .forEach(channel -> channel.fail(new ConnectFailure("it needs a connection for each shard")));
        }
        Map<Channel, List<Frame>> received = new LinkedHashMap<>();
        for (Frame frame : frames) {
            Channel channel = channels.get(receiving);
            receiving = frame instanceof Frame.OnChannel ? frame.id() : 0;
            if (receiving == 0 && channel != null) {
                received.computeIfAbsent(channel, first -> new ArrayList<>()).add(frame);
            }
        }
        received.forEach((channel, own) -> channel.listener.onFrames(channel, own));
    }

    /** Opens the channels that have waited, or returns them if the node has none. */
    private synchronized List<Channel> onGreeting(Frame.State greeting) {
        List<Channel> waiting =
                channels.values().stream().filter(Channel::isBorrowed).toList();
        if (phase == Phase.CONNECTING) {
            phase = greeting.hasChannels() ? Phase.WITH_CHANNELS : Phase.WITHOUT_CHANNELS;
        }
        if (phase != Phase.WITH_CHANNELS) {
            return waiting;
        }
        waiting.forEach(channel -> control(new Frame.OpenChannel(channel.id, channel.shard)));
        return List.of();
    }

    @Override
    public void onEnd(TunnelSocket from, Throwable reason) {
        synchronized (this) {
            phase = Phase.CLOSED;
        }
        channels.values().forEach(channel -> channel.fail(reason));
    }

    /** A channel that asks again waits for the next round, so that the writer gets to write. */
    @Override
    public void onWorkRequested() {
        for (int left = awaitingWork.size(); left > 0; left--) {
            Channel channel = awaitingWork.remove();
            channel.awaitsWork.set(false);
            channel.listener.onWorkRequested();
        }
    }

    /** Returns a stage that completes when the threads end, if this was the last channel. */
    private synchronized CompletionStage<Void> remove(Channel channel) {
        boolean wasOpen = channels.remove(channel.id) != null;
        if (channels.isEmpty()) {
            phase = Phase.CLOSED;
            socket.close();
            return socket.ended();
        } else if (wasOpen && phase == Phase.WITH_CHANNELS) {
            control(new Frame.CloseChannel(channel.id));
        }
        return CompletableFuture.completedFuture(null);
    }

    private final class Channel extends TunnelSocket {
        private final long id;
        private final String shard;
        private final Listener listener;
        private final AtomicBoolean awaitsWork = new AtomicBoolean();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        Channel(long id, String shard, Listener listener) {
            this.id = id;
            this.shard = shard;
            this.listener = listener;
        }

        @Override
        void open() {
            if (!isBorrowed()) {
                socket.open();
            }
        }

        @Override
        boolean isBorrowed() {
            return id != 0;
        }

        @Override
        HttpEndpoint endpoint() {
            return socket.endpoint().forShard(shard);
        }

        @Override
        Optional<HostAddresses> dialled() {
            return socket.dialled();
        }

        @Override
        long heardAt() {
            return socket.heardAt();
        }

        @Override
        void send(Frame frame) {
            synchronized (SharedSocket.this) {
                if (isBorrowed()) {
                    socket.send(new Frame.OnChannel(id));
                }
                socket.send(frame);
            }
        }

        @Override
        void flush() {
            socket.flush();
        }

        @Override
        void requestWork() {
            if (!awaitsWork.getAndSet(true)) {
                awaitingWork.add(this);
                socket.requestWork();
            }
        }

        @Override
        void close() {
            remove(this).thenRun(() -> ended.complete(null));
        }

        void fail(Throwable reason) {
            close();
            listener.onEnd(this, reason);
        }

        @Override
        CompletionStage<Void> ended() {
            return ended;
        }
    }
}
