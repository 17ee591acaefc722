package io.balsa.transport;

import static io.balsa.transport.ArteryFrames.CONTROL;
import static io.balsa.transport.ArteryFrames.LARGE;
import static io.balsa.transport.ArteryFrames.ORDINARY;
import static io.balsa.transport.ArteryFrames.envelope;
import static io.balsa.transport.ArteryFrames.frame;
import static io.balsa.transport.ArteryFrames.greeting;
import static io.balsa.transport.ArteryFrames.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.system.IncompatibleLibrariesException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.remote.AddressUidExtension;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Actor systems of applications that use only {@code include "balsa-pekko"} of Balsa. */
@Tag("long")
final class PeerPortTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String BYPASS =
            "pekko.actor.deployment.\"/Materializers/**\".mailbox = pekko.actor.default-mailbox";

    private final List<Socket> sockets = new ArrayList<>();
    private final List<ActorSystem> systems = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        systems.forEach(TestKit::shutdownActorSystem);
    }

    /** Fails when a new version of Pekko passes incoming bytes in another way. */
    @Test
    void theBytesOfOthersAreSeenBeforePekkoKeepsThem() throws IOException {
        ActorSystem system = start("");
        assertThat(PeerPort.of(system).isOpen()).isTrue();

        assertThat(isClosed(send(system, join(greeting(CONTROL), frame(Integer.MAX_VALUE)))))
                .isTrue();
    }

    @Test
    void messagesOfAnotherActorSystemPass() {
        ActorSystem system = start("pekko.remote.artery.untrusted-mode = off");
        TestKit probe = new TestKit(system);
        ActorSystem other = start("");

        other.actorSelection(path(system, probe)).tell("hello", probe.getRef());

        probe.expectMsg(PATIENCE, "hello");
    }

    /**
     * By default Pekko ends the actor system after five such messages within five seconds. Each one makes it restart
     * its streams, and later quarantine the peer, which {@link LinkWatchTest} shows.
     */
    @Test
    void messagesThatPekkoCannotDeliverDoNotEndTheActorSystem() throws IOException {
        ActorSystem system = start("pekko.remote.artery.untrusted-mode = off");
        TestKit probe = new TestKit(system);
        String path = path(system, probe);
        ActorSystem peer = start("");

        for (int round = 0; round < 8; round++) {
            awaitAnswer(probe, peer, path); // until the restart is over, Pekko drops messages and closes nothing
            long uid = AddressUidExtension.get(peer).longAddressUid();
            assertThat(isClosed(send(system, join(greeting(ORDINARY), ArteryFrames.nothing(uid, path)))))
                    .isTrue();
        }
    }

    @Test
    void ofTooManyConnectionsTheOneThatWasSilentForLongestIsClosed() {
        ActorSystem system = start("raft.link.max-connections = 2");
        PeerPort port = new PeerPort(system.settings().config());
        TestKit first = accept(port, system);
        TestKit second = accept(port, system);
        assertThat(receive(port, first, greeting(CONTROL))).isTrue();

        TestKit third = accept(port, system);

        second.expectMsg(PATIENCE, TcpMessage.abort());
        assertThat(List.of(first, third)).allMatch(open -> port.connection(open.getRef()) != null);
    }

    @Test
    void aSilentConnectionIsClosedUnlessItIsTheLatestOfAKnownProcessForItsStream() {
        ActorSystem system = start("");
        PeerPort port = new PeerPort(system.settings().config());
        TestKit mute = accept(port, system);
        TestKit replaced = opened(port, system, 1, ORDINARY);
        TestKit idle = opened(port, system, 1, LARGE);
        TestKit ofAnother = opened(port, system, 2, ORDINARY);
        TestKit ofTheDead = opened(port, system, 3, ORDINARY);
        TestKit latest = opened(port, system, 1, ORDINARY);
        long since = System.nanoTime();
        TestKit fresh = opened(port, system, 4, CONTROL);

        port.closeAbandoned(Set.of(1L, 2L), since);

        List.of(mute, replaced, ofTheDead).forEach(closed -> closed.expectMsg(PATIENCE, TcpMessage.abort()));
        assertThat(List.of(idle, ofAnother, latest, fresh)).allMatch(open -> port.connection(open.getRef()) != null);
    }

    /** The bytes may already be on their way when the connection is closed. */
    @Test
    void theFirstBytesOfAClosedConnectionAreNotLetIn() {
        ActorSystem system = start("raft.link.max-connections = 1");
        PeerPort port = new PeerPort(system.settings().config());
        port.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
        TestKit closed = accept(port, system);
        TestKit open = accept(port, system);
        Tcp.Received bytes = new Tcp.Received(ByteString.fromArray(greeting(CONTROL)));

        assertThat(new InboundQueue(port).isAdmitted(closed.getRef(), bytes)).isFalse();
        assertThat(new InboundQueue(port).isAdmitted(open.getRef(), bytes)).isTrue();
    }

    @Test
    void ofTooManyIncompleteFramesTheOldestGoes() {
        ActorSystem system = start(
                "raft.link.max-incomplete-size = 1 MiB, pekko.remote.artery.advanced.maximum-large-frame-size = 1 MB");
        PeerPort port = new PeerPort(system.settings().config());
        TestKit first = accept(port, system);
        TestKit second = accept(port, system);
        TestKit third = accept(port, system);
        receive(port, third, join(greeting(LARGE), frame(1000, envelope(1000))));
        receive(port, first, join(greeting(LARGE), frame(700_000, envelope(500_000))));
        receive(port, second, join(greeting(LARGE), frame(700_000, envelope(500_000))));

        assertThat(receive(port, second, new byte[100_000])).isTrue();

        first.expectMsg(PATIENCE, TcpMessage.abort());
        assertThat(receive(port, second, new byte[100_000]))
                .as("it is complete")
                .isTrue();
        assertThat(receive(port, third, frame(1_000_000, envelope(900_000))))
                .as("there is room again")
                .isTrue();
    }

    @Test
    void turningItOffIsReported() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(PeerPortCheck.class);
        lines.start();
        logger.addAppender(lines);
        try {
            start("");
            assertThat(lines.list).isEmpty();
            start("pekko.stream.materializer.mailbox.mailbox-type ="
                    + " org.apache.pekko.dispatch.SingleConsumerOnlyUnboundedMailbox");
        } finally {
            logger.detachAppender(lines);
        }
        assertThat(lines.list)
                .singleElement()
                .asString()
                .contains("must be io.balsa.transport.StreamMailbox", "and is org.apache.pekko.dispatch.Single");
    }

    /** The deployment gives Artery's streams another mailbox, as another version of Pekko could. */
    @Test
    void anActorSystemWhoseStreamsBypassTheMailboxDoesNotStart() {
        assertThatThrownBy(() -> start(BYPASS))
                .isInstanceOf(IncompatibleLibrariesException.class)
                .hasMessageContaining("cannot check the data that arrives at its port");
    }

    @Test
    void anActorSystemWithoutTheExtensionIsTestedWhenBalsaUsesIt() {
        ActorSystem system = start(BYPASS + ", pekko.extensions = []");

        assertThatThrownBy(() -> PeerPortCheck.require(system)).isInstanceOf(IncompatibleLibrariesException.class);
    }

    @Test
    void aPortWithTlsIsRefusedWhenNoMailboxShowsItTheDecryptedBytes() {
        ActorSystem system = start("");
        PeerPort unseen = new PeerPort(ConfigFactory.parseString("pekko.remote.artery.transport = tls-tcp")
                .withFallback(system.settings().config()));
        unseen.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));

        assertThatThrownBy(() -> PeerPortCheck.testMailbox(unseen, system))
                .isInstanceOf(IncompatibleLibrariesException.class)
                .hasMessageContaining("cannot check the data that TLS has decrypted");
        assertThat(PeerPort.of(system).hasSeenDecryptedBytes()).isTrue();
    }

    @Test
    void theSelfTestForAnUntestedPekkoTellsWhetherBytesOfSocketsAreSeen() {
        ActorSystem system = start("");
        PeerPort port = PeerPort.of(system);
        PeerPort bypassed = new PeerPort(system.settings().config());
        bypassed.open(port.address().orElseThrow());
        assertThat(port.firstBytes()).isNotDone();

        assertThat(PeerPortCheck.seesBytesOfSockets(port, PATIENCE)).isTrue();
        assertThat(PeerPortCheck.seesBytesOfSockets(bypassed, Duration.ofSeconds(1)))
                .isFalse();
    }

    private static String path(ActorSystem system, TestKit actor) {
        return ((ExtendedActorSystem) system).provider().getDefaultAddress()
                + actor.getRef().path().toStringWithoutAddress();
    }

    /** Repeats a message until it has arrived, because each may be lost with its connection. */
    private static void awaitAnswer(TestKit probe, ActorSystem other, String path) {
        String hello = "hello " + UUID.randomUUID(); // a late one of an earlier call proves nothing
        probe.awaitAssert(PATIENCE, () -> {
            other.actorSelection(path).tell(hello, probe.getRef());
            return probe.expectMsg(Duration.ofSeconds(1), hello);
        });
    }

    private ActorSystem start(String settings) {
        Config config = ConfigFactory.parseString(settings)
                .withFallback(ConfigFactory.parseString("include \"balsa-pekko\"\n"
                        + "pekko.loglevel = OFF, pekko.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }"))
                .withFallback(ConfigFactory.defaultReference())
                .resolve();
        ActorSystem system = ActorSystem.create("app", config);
        systems.add(system);
        return system;
    }

    /** Adds a connection whose socket is a probe. */
    private static TestKit accept(PeerPort port, ActorSystem system) {
        TestKit socket = new TestKit(system);
        port.accept(socket.getRef(), new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
        return socket;
    }

    /** Adds a connection that has had one frame of this process. */
    private static TestKit opened(PeerPort port, ActorSystem system, long uid, int stream) {
        TestKit socket = accept(port, system);
        assertThat(receive(port, socket, join(greeting(stream), ArteryFrames.nothing(uid, "/user/raft"))))
                .isTrue();
        return socket;
    }

    /** Returns whether Artery would receive these bytes. */
    private static boolean receive(PeerPort port, TestKit socket, byte... bytes) {
        return port.connection(socket.getRef()).admits(ByteString.fromArray(bytes));
    }

    private Socket send(ActorSystem system, byte... bytes) throws IOException {
        int port = ((ExtendedActorSystem) system)
                .provider()
                .getDefaultAddress()
                .getPort()
                .orElseThrow();
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.getOutputStream().write(bytes);
        return socket;
    }

    private static boolean isClosed(Socket socket) throws IOException {
        socket.setSoTimeout((int) PATIENCE.toMillis());
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }
}
