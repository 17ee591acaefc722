package io.balsa.http.tunnel;

import io.balsa.client.tunnel.Frame;
import io.balsa.client.tunnel.TunnelReader;
import io.balsa.client.tunnel.WebSocket;
import io.balsa.config.Settings;
import io.balsa.http.socket.OpenConnection;
import io.balsa.protocol.Target;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The node's end of one tunnel: it reads frames, and passes each to its channel.
 * {@link TunnelStage} calls it from one thread at a time.
 */
final class Tunnel implements TunnelReader.Receiver, OpenConnection.Upgrade {

    /**
     * A silent tunnel is kept for at least this time, whatever the idle timeout is, because a client pings only every
     * five seconds.
     */
    private static final Duration LEAST_IDLE_TIMEOUT = Duration.ofSeconds(15);

    private final TunnelRoutes.Shared shared;
    private final TunnelAccess access;
    private final TunnelOutbox outbox;
    private final Function<String, Optional<TunnelRoutes.Shared>> groups;
    private final TunnelReader reader = new TunnelReader(true, this);
    private final Map<Long, TunnelChannel> channels = new ConcurrentHashMap<>();

    /** The newest channel to each group, so that a client cannot have more channels than there are groups. */
    private final Map<String, TunnelChannel> ofGroups = new HashMap<>();

    /** The time since the last whole frame, counted in checks so that a pause of this process does not count. */
    private Duration silence = Duration.ZERO;

    /** The channel of the next frame. */
    private long receiving;

    /** @param groups finds the group of an {@link Frame.OpenChannel} */
    Tunnel(TunnelRoutes.Shared shared, TunnelAccess access, Function<String, Optional<TunnelRoutes.Shared>> groups) {
        this.shared = shared;
        this.access = access;
        this.groups = groups;
        this.outbox = new TunnelOutbox(shared.backlog());
    }

    TunnelOutbox outbox() {
        return outbox;
    }

    /** Greets the client. */
    void start(Runnable onOutboxChange) {
        outbox.open(onOutboxChange);
        openChannel(0, shared);
    }

    /** Reads the next bytes. Returns false if the client has closed the tunnel, or sends no frames. */
    boolean receive(byte[] bytes) {
        try {
            return reader.read(bytes, bytes.length);
        } catch (ProtocolException malformed) {
            outbox.close(WebSocket.PROTOCOL_ERROR);
            return false;
        }
    }

    /** Returns false if the tunnel must end: its client has gone, or has lost its role. */
    boolean check(Duration sinceLastCheck) {
        silence = silence.plus(sinceLastCheck);
        Duration idleTimeout = shared.config().http().limits().idleTimeout();
        return (silence.compareTo(idleTimeout) <= 0 || silence.compareTo(LEAST_IDLE_TIMEOUT) <= 0)
                && access.isUnchanged();
    }

    /** Frees what the tunnel has. Its open requests free their memory when they end. */
    @Override
    public void close() {
        outbox.abort();
        channels.keySet().forEach(this::closeChannel);
    }

    @Override
    public boolean admits(long id, int size, int kept) {
        TunnelChannel channel = channels.get(receiving);
        boolean admitted = channel == null ? size <= TunnelMemory.SMALL : channel.admits(id, size, kept);
        receiving = admitted ? receiving : 0;
        return admitted;
    }

    @Override
    public void onFrame(Frame frame, int bytes) {
        silence = Duration.ZERO;
        TunnelChannel channel = channels.get(receiving);
        receiving = 0;
        if (frame instanceof Frame.OnChannel) {
            receiving = frame.id();
        } else if (frame instanceof Frame.OpenChannel open) {
            groups.apply(open.shard()).ifPresentOrElse(group -> openChannel(open.id(), group), () -> refuse(open));
        } else if (frame instanceof Frame.CloseChannel) {
            closeChannel(frame.id());
        } else if (channel != null) {
            channel.onFrame(frame, bytes);
        }
    }

    private void openChannel(long id, TunnelRoutes.Shared group) {
        Optional<TunnelChannel> before = Optional.ofNullable(ofGroups.get(group.name()));
        before.filter(channels.values()::remove).ifPresent(TunnelChannel::close);
        closeChannel(id);
        TunnelChannel channel = new TunnelChannel(id, group, access.in(group.name()), outbox, before);
        channels.put(id, channel);
        ofGroups.put(group.name(), channel);
        channel.greet();
    }

    /** Greets as the main group, as a handshake for an unknown shard does. */
    private void refuse(Frame.OpenChannel open) {
        Settings node = shared.config().settings();
        outbox.channel(open.id(), () -> true)
                .send(new Frame.State(0, new Target(node.clusterId(), node.group()), node.address(), false, true));
    }

    private void closeChannel(long id) {
        Optional.ofNullable(channels.remove(id)).ifPresent(TunnelChannel::close);
    }

    @Override
    public void onPing(byte[] payload) {
        outbox.pong(payload);
    }
}
