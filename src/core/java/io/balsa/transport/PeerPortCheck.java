package io.balsa.transport;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import io.balsa.config.system.IncompatibleLibrariesException;
import io.balsa.platform.PekkoVersions;
import io.balsa.threads.QueuedLogger;
import io.balsa.threads.Waits;
import io.balsa.tls.ArteryTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;

/**
 * Tests once for each actor system that the protections of its port work, and starts its {@link LinkWatch}. They
 * depend on internals of Pekko. Pekko loads this class at the start, because of {@code pekko.extensions} in
 * balsa-pekko.conf.
 */
@InternalApi
public final class PeerPortCheck implements ExtensionIdProvider {
    private static final Id ID = new Id();
    private static final String ARTERY = "pekko.remote.artery.";
    private static final String MAILBOX = "pekko.stream.materializer.mailbox.mailbox-type";

    private static final String WITHOUT_CHECK = ". Or, if only trusted processes can reach the port, set " + MAILBOX
            + " = org.apache.pekko.dispatch.SingleConsumerOnlyUnboundedMailbox (for Balsa's Pekko extension, under"
            + " raft.extension). Then connections are not limited, and links need longer to recover from a partition or"
            + " a change of address";

    /** Time limit for a stream of a test. It needs milliseconds, but a busy machine must not fail the test. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static final Logger LOG = QueuedLogger.of(PeerPortCheck.class);

    private static final class Id extends AbstractExtensionId<PeerPort> {
        @Override
        public PeerPort createExtension(ExtendedActorSystem system) {
            PeerPort port = PeerPort.of(system);
            if (hasPort(system)) {
                PekkoVersions.requireSupported(IncompatibleLibrariesException::new);
                test(port, system);
                Associations.selfTest(system);
                LinkWatch.start(port, system);
            }
            return port;
        }
    }

    /** Called by Pekko. */
    public PeerPortCheck() {}

    @Override
    public ExtensionId<? extends Extension> lookup() {
        return ID;
    }

    /**
     * Runs the tests unless they have run. An application may have started its actor system without this extension.
     *
     * @throws io.balsa.config.system.IncompatibleLibrariesException when a protection does not work
     */
    public static void require(ClassicActorSystemProvider system) {
        ID.get(system);
    }

    /** Returns where the port of an actor system is open; empty if the system has another mailbox for streams. */
    public static Optional<InetAddress> boundAddress(ActorSystem system) {
        return PeerPort.of(system).address().map(InetSocketAddress::getAddress);
    }

    private static boolean hasPort(ExtendedActorSystem system) {
        return system.provider().getDefaultAddress().hasGlobalScope()
                && system.settings().config().getBoolean(ARTERY + "enabled")
                && system.settings().config().getString(ARTERY + "transport").endsWith("tcp");
    }

    private static void test(PeerPort port, ExtendedActorSystem system) {
        Config config = system.settings().config();
        if (config.getString(MAILBOX).equals(StreamMailbox.class.getName())) {
            testMailbox(port, system);
        } else if (!port.isOpen()) {
            LOG.warn(
                    "incoming data on port {} is not checked, so a few bytes can end this process: {} must be {}"
                            + " and is {}",
                    system.provider().getDefaultAddress().getPort().orElse(0),
                    MAILBOX,
                    StreamMailbox.class.getName(),
                    config.getString(MAILBOX));
        }
        if (port.isEncrypted()
                && config.getString(ARTERY + "ssl.ssl-engine-provider").equals(ArteryTls.class.getName())) {
            SelfTest.require(
                    "close TLS connections that show no certificate",
                    () -> ArteryTls.canCloseConnections(system, LIMIT));
        }
    }

    /**
     * Tests that the mailbox sees the data of sockets. In the tested versions of Pekko it is enough that the port is
     * known to be open: that event reaches the mailbox in the same way as the bytes of a socket, and Artery has waited
     * for it. Other versions get a real byte.
     */
    static void testMailbox(PeerPort port, ActorSystem system) {
        SelfTest.require(
                "check the data that arrives at its port",
                () -> port.isOpen() && (PekkoVersions.isTested() || seesBytesOfSockets(port, LIMIT)),
                WITHOUT_CHECK);
        FrameReader.selfTest(FrameReader.KNOWN_LAYOUT);
        if (port.isEncrypted()) {
            SelfTest.require("check the data that TLS has decrypted", () -> seesDecryptedBytes(port, system));
        }
    }

    /**
     * Sends one byte to the port, and returns whether the mailbox sees it. One byte is too little for Artery to act on.
     */
    static boolean seesBytesOfSockets(PeerPort port, Duration limit) {
        InetSocketAddress bound = port.address().orElseThrow();
        InetAddress host =
                bound.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound.getAddress();
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(host, bound.getPort()), Math.toIntExact(limit.toMillis()));
            socket.getOutputStream().write(0);
            return Waits.uninterruptibly(port.firstBytes(), limit);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Passes bytes from one actor of a stream to the next, as the actor for TLS does. */
    private static boolean seesDecryptedBytes(PeerPort port, ActorSystem system) {
        CompletionStage<?> passed = Source.single(new SessionBytes(null, ByteString.emptyByteString()))
                .async()
                .runWith(Sink.ignore(), Materializer.matFromSystem(system).withNamePrefix(StreamMailbox.OF_ARTERY));
        return Waits.uninterruptibly(passed, LIMIT) && port.hasSeenDecryptedBytes();
    }
}
