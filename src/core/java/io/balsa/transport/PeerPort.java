package io.balsa.transport;

import com.sun.management.UnixOperatingSystemMXBean;
import com.typesafe.config.Config;
import io.balsa.tls.RateLimitedLogger;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * The port of an actor system, and all connections that other processes have opened to it. Limits their number to
 * {@code raft.link.max-connections}, and to half of the files that the process may open. Limits the bytes of their
 * incomplete frames to {@code raft.link.max-incomplete-size}. Any thread may use it.
 */
final class PeerPort implements Extension {
    private static final Id ID = new Id();
    private static final String ARTERY = "pekko.remote.artery.";

    /**
     * Incomplete frames may take at most one part in this many of the heap, even if the setting is higher. A single
     * frame may take more.
     */
    private static final int PART_OF_HEAP = 8;

    /**
     * Up to this number of connections the limit of open files is not checked, because every process may open more than
     * twice as many files.
     */
    private static final int FEW = 100;

    private final Map<ActorRef, InboundConnection> connections = new ConcurrentHashMap<>();
    private final AtomicLong kept = new AtomicLong();
    private final RateLimitedLogger refusals = new RateLimitedLogger(PeerPort.class.getName());
    private final boolean encrypted;
    private final int largestFrame;
    private final int largestLargeFrame;
    private final int maxConnections;
    private final long maxKept;
    private final CompletableFuture<Void> firstBytes = new CompletableFuture<>();
    private volatile Optional<ActorRef> linkWatch = Optional.empty();
    private volatile Optional<InetSocketAddress> address = Optional.empty();
    private volatile boolean decryptedBytesSeen;

    private static final class Id extends AbstractExtensionId<PeerPort> {
        @Override
        public PeerPort createExtension(ExtendedActorSystem system) {
            return new PeerPort(system.settings().config());
        }
    }

    /**
     * Half of the open files that the process may have. It is determined only when there are many connections, because
     * that takes some time.
     */
    private static final class OpenFiles {
        private static final long HALF =
                ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        ? unix.getMaxFileDescriptorCount() / 2
                        : Long.MAX_VALUE;
    }

    /**
     * @param config configuration of the actor system
     */
    PeerPort(Config config) {
        encrypted = config.getString(ARTERY + "transport").equals("tls-tcp");
        largestFrame = size(config, "maximum-frame-size");
        largestLargeFrame = size(config, "maximum-large-frame-size");
        maxConnections = config.getInt("raft.link.max-connections");
        long part = Runtime.getRuntime().maxMemory() / PART_OF_HEAP;
        long wanted = Math.min(config.getBytes("raft.link.max-incomplete-size"), part);
        maxKept = Math.max(wanted, Integer.BYTES + largestLargeFrame);
    }

    private static int size(Config config, String key) {
        return Math.toIntExact(config.getBytes(ARTERY + "advanced." + key));
    }

    /** Returns the instance of an actor system. */
    static PeerPort of(ActorSystem system) {
        return ID.get(system);
    }

    /** Records that the port is open. */
    void open(InetSocketAddress at) {
        address = Optional.of(at);
    }

    boolean isOpen() {
        return address.isPresent();
    }

    /** Returns where the port is open. */
    Optional<InetSocketAddress> address() {
        return address;
    }

    /** Completes when a mailbox has recognized bytes of a socket. It is for the self-test. */
    CompletableFuture<Void> firstBytes() {
        return firstBytes;
    }

    /** Records for the self-test that a mailbox recognizes decrypted bytes. It writes once, to stay cheap. */
    void seeDecryptedBytes() {
        if (!decryptedBytesSeen) {
            decryptedBytesSeen = true;
        }
    }

    boolean hasSeenDecryptedBytes() {
        return decryptedBytesSeen;
    }

    /** Returns whether the sockets carry TLS. */
    boolean isEncrypted() {
        return encrypted;
    }

    /** Adds a new connection. Above the limit, closes the connection that has been silent for longest. */
    void accept(ActorRef socket, InetSocketAddress from) {
        FrameReader frames = new FrameReader(largestFrame, largestLargeFrame);
        connections.put(socket, new InboundConnection(socket, from, frames, this));
        if (isTooMany(connections.size())) {
            oldest(connections.values().stream(), InboundConnection::heardAt)
                    .ifPresent(silent -> refuse(
                            silent,
                            "too many connections, by raft.link.max-connections or half of the files that this"
                                    + " process may open (ulimit -n), and this one was silent for longest"));
        }
    }

    /**
     * Returns whether there are too many connections. If the process ran out of files, Pekko would try for ever to
     * accept the next connection, and the node could not write its log.
     */
    private boolean isTooMany(int count) {
        return count > maxConnections || (count > FEW && count > OpenFiles.HALF);
    }

    /** Returns the connection of a socket; null if this process has opened it, or it is closed. */
    InboundConnection connection(ActorRef socket) {
        return connections.get(socket);
    }

    /** Returns the control connections by the ids of their processes; of several, the one that was heard last. */
    Map<Long, InboundConnection> controlConnections() {
        Map<Long, InboundConnection> controls = new HashMap<>();
        connections.values().stream()
                .filter(InboundConnection::isControl)
                .forEach(connection ->
                        connection.origin().ifPresent(uid -> controls.merge(uid, connection, PeerPort::heardLast)));
        return controls;
    }

    /** Closes the connections of a process. Nothing else would, if its host has vanished. */
    void closeAllOf(long uid) {
        connections.values().stream()
                .filter(connection -> connection.origin().equals(OptionalLong.of(uid)))
                .forEach(this::close);
    }

    /**
     * Closes the connections whose end was lost in a partition or a power cut. Nothing is written to them, so TCP never
     * notices. They are silent, and their process has a newer one for the same stream, or is unknown.
     *
     * @param known the ids of the processes that Artery has an association with
     * @param silentSince a time in nanoseconds; a connection that was opened or heard after it stays
     */
    void closeAbandoned(Set<Long> known, long silentSince) {
        record Source(OptionalLong uid, int stream) {}
        Map<Source, InboundConnection> latest = new HashMap<>();
        List<InboundConnection> open = List.copyOf(connections.values());
        for (InboundConnection connection : open) {
            OptionalLong uid = connection.origin();
            if (uid.isPresent() && known.contains(uid.getAsLong())) {
                latest.merge(new Source(uid, connection.stream()), connection, PeerPort::heardLast);
            }
        }
        Set<InboundConnection> current = Set.copyOf(latest.values());
        open.stream()
                .filter(connection -> !current.contains(connection) && connection.heardAt() - silentSince < 0)
                .forEach(this::close);
    }

    private static InboundConnection heardLast(InboundConnection one, InboundConnection other) {
        return one.heardAt() - other.heardAt() > 0 ? one : other;
    }

    /** Names the {@link LinkWatch} of the actor system. */
    void reportTo(ActorRef watch) {
        linkWatch = Optional.of(watch);
    }

    /** Reports a connection that this process has opened. */
    void dialled(ActorRef socket, InetSocketAddress to) {
        report(new LinkWatch.Dialled(socket, to));
    }

    /** Removes a connection that has ended. */
    void forget(ActorRef socket) {
        InboundConnection ended = connections.remove(socket);
        if (ended != null) {
            kept.addAndGet(-ended.end());
            ended.origin().stream()
                    .filter(any -> ended.isOrdinary())
                    .forEach(uid -> report(new LinkWatch.Ended(uid, 0)));
        }
    }

    /** Returns whether a process has an open connection for small messages. */
    boolean isConnectedFrom(long uid) {
        return connections.values().stream()
                .anyMatch(open -> open.isOrdinary() && open.origin().equals(OptionalLong.of(uid)));
    }

    private void report(Object event) {
        linkWatch.ifPresent(watch -> watch.tell(event, ActorRef.noSender()));
    }

    /** Closes a connection and logs the reason. */
    void refuse(InboundConnection connection, String reason) {
        close(connection);
        refusals.warn(reason + "; closed " + connection);
    }

    private void close(InboundConnection connection) {
        forget(connection.socket());
        connection.abort();
    }

    /**
     * Adds to the number of kept bytes of incomplete frames; {@code more} may be negative. Above the limit, closes the
     * connections whose frames began first, because frames of nodes are complete within moments.
     */
    void keep(int more) {
        if (more != 0 && kept.addAndGet(more) > maxKept) {
            makeRoom();
        }
    }

    private synchronized void makeRoom() {
        while (kept.get() > maxKept) {
            Stream<InboundConnection> waiting =
                    connections.values().stream().filter(connection -> connection.kept() > 0);
            Optional<InboundConnection> oldest = oldest(waiting, InboundConnection::frameBegunAt);
            if (oldest.isEmpty()) {
                return;
            }
            refuse(oldest.get(), "incomplete frames exceed raft.link.max-incomplete-size, and this one is the oldest");
        }
    }

    private static Optional<InboundConnection> oldest(
            Stream<InboundConnection> connections, ToLongFunction<InboundConnection> when) {
        long now = System.nanoTime();
        return connections.max(Comparator.comparingLong(connection -> now - when.applyAsLong(connection)));
    }
}
