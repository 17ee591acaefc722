package io.balsa.transport;

import static io.balsa.transport.ArteryFrames.ORDINARY;
import static io.balsa.transport.ArteryFrames.greeting;
import static io.balsa.transport.ArteryFrames.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.Ports;
import io.balsa.platform.PekkoInternals.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.io.Dns;
import org.apache.pekko.io.SimpleDnsCache;
import org.apache.pekko.io.dns.ARecord;
import org.apache.pekko.io.dns.CachePolicy;
import org.apache.pekko.io.dns.DnsProtocol;
import org.apache.pekko.io.dns.ResourceRecord;
import org.apache.pekko.japi.Util;
import org.apache.pekko.remote.AddressUidExtension;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import scala.Tuple2;

/** Two actor systems with the shipped settings of Artery. Each sends to a reference, as nodes and clients do. */
@Tag("long")
final class LinkWatchTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<ActorSystem> systems = new ArrayList<>();

    /** The way from one actor system to an actor of another. */
    private record Way(ActorRef remote, TestKit receiver) {
        static Way between(ActorSystem from, ActorSystem to) {
            TestKit receiver = new TestKit(to);
            String path = address(to) + receiver.getRef().path().toStringWithoutAddress();
            return new Way(((ExtendedActorSystem) from).provider().resolveActorRef(path), receiver);
        }

        /** Repeats a message until it has arrived, because each may be lost with its connection. */
        void awaitDelivery() {
            String text = UUID.randomUUID().toString();
            receiver.awaitAssert(PATIENCE, () -> {
                remote.tell(text, ActorRef.noSender());
                return receiver.fishForMessage(Duration.ofMillis(200), text, text::equals);
            });
        }
    }

    @AfterEach
    void close() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(TestKit::shutdownActorSystem);
    }

    @Test
    void aHandshakeEndsAlthoughEachSideTakesSecondsToReadANewConnection() throws IOException {
        try (FaultyPort one = new FaultyPort(Duration.ofSeconds(3));
                FaultyPort other = new FaultyPort(Duration.ofSeconds(3))) {
            Way way = Way.between(start(one.settings()), start(other.settings()));

            way.remote().tell("the only message", ActorRef.noSender());

            way.receiver().expectMsg(PATIENCE, "the only message");
        }
    }

    @Test
    void connectionsThatDeliverNothingAreReplacedWhileTheyAreInUse() throws IOException {
        try (FaultyPort port = new FaultyPort(Duration.ZERO)) {
            ActorSystem sender = start("");
            Way way = Way.between(sender, start(port.settings()));
            way.awaitDelivery();
            tick(sender);

            port.strandConnections();

            way.awaitDelivery();
        }
    }

    /** The one for large messages stays, because the sender opens another only for such a message. */
    @Test
    void connectionsThatTheOtherSideHasReplacedAreClosed() throws IOException {
        try (FaultyPort port = new FaultyPort(Duration.ZERO)) {
            ActorSystem sender = start("");
            ActorSystem system = start(port.settings());
            Way way = Way.between(sender, system);
            way.awaitDelivery();
            tick(sender);

            port.strandConnections();
            way.awaitDelivery();

            awaitAbandoned(1, port, system, way);
        }
    }

    @Test
    void connectionsOfAProcessThatAnotherHasReplacedAreClosed() throws IOException {
        try (FaultyPort port = new FaultyPort(Duration.ZERO)) {
            String address = "pekko.remote.artery.canonical.port = " + Ports.free();
            ActorSystem system = start(port.settings());
            ActorSystem earlier = start(address);
            Way.between(earlier, system).awaitDelivery();

            port.strandConnections();
            TestKit.shutdownActorSystem(earlier);
            Way way = Way.between(start(address), system);
            way.awaitDelivery();

            awaitAbandoned(0, port, system, way);
        }
    }

    /** Waits until at most so many abandoned connections are open. No other may be closed, even if it is idle. */
    private static void awaitAbandoned(int most, FaultyPort port, ActorSystem system, Way way) {
        way.receiver().awaitAssert(PATIENCE, () -> assertThat(port.abandoned()).isGreaterThan(1));

        way.receiver().awaitAssert(PATIENCE, Duration.ofMillis(20), () -> {
            way.awaitDelivery();
            tick(system);
            return assertThat(port.abandoned()).isLessThanOrEqualTo(most);
        });

        assertThat(port.cutOff()).isZero();
    }

    /** The other process keeps asking for a handshake, because the responses do not reach it. */
    @Test
    void misdirectedConnectionsAreReplacedAlthoughTheProcessIsHeard() throws IOException {
        try (FaultyPort port = new FaultyPort(Duration.ZERO)) {
            port.misdirect(true);
            String eager = "pekko.remote.artery.advanced { handshake-retry-interval = 20 ms, handshake-timeout = 1 h }";
            ActorSystem system = start("");
            Way in = Way.between(start(port.settings() + "\n" + eager), system);
            in.remote().tell("waits", ActorRef.noSender());
            in.receiver()
                    .awaitAssert(PATIENCE, () -> assertThat(port.misdirected()).isPositive());

            port.misdirect(false);

            in.receiver().awaitAssert(PATIENCE, Duration.ofMillis(20), () -> {
                tick(system);
                return in.receiver().expectMsg(Duration.ofMillis(100), "waits");
            });
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX) // all of 127.0.0.0/8 is loopback
    void connectionsFollowANameToItsNewAddress() throws IOException {
        String named = "pekko.remote.artery { canonical { hostname = %s, port = " + Ports.free()
                + " }, bind.hostname = 127.0.0.%s }";
        ActorSystem stranger = start(named.formatted("stranger.test", 2));
        ActorSystem sender = start("pekko.remote.artery.advanced.handshake-timeout = 1 h");
        Way way = Way.between(sender, start(named.formatted("peer.test", 3)));
        name(sender, "peer.test", 2);
        way.remote().tell("astray", ActorRef.noSender());
        way.receiver()
                .awaitAssert(
                        PATIENCE,
                        () -> assertThat(PeerPort.of(stranger).controlConnections())
                                .containsKey(uid(sender)));

        name(sender, "peer.test", 3);

        way.awaitDelivery();
    }

    /** As behind a balancer: the name has one of several addresses at a time, and the answers come from another. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void connectionsThatAreAnsweredOutliveTheAddressOfTheirName() throws IOException {
        ActorSystem peer = start("pekko.remote.artery { canonical { hostname = peer.test, port = " + Ports.free()
                + " }, bind.hostname = 127.0.0.3 }");
        ActorSystem sender = start("");
        Way way = Way.between(sender, peer);
        name(sender, "peer.test", 3);
        way.awaitDelivery();
        InboundConnection before = PeerPort.of(peer).controlConnections().get(uid(sender));

        name(sender, "peer.test", 2);
        for (int i = 0; i < 9; i++) {
            tick(sender);
            way.awaitDelivery();
        }

        assertThat(PeerPort.of(peer).controlConnections()).containsEntry(uid(sender), before);
    }

    /** Gives a host name an address on loopback, for one actor system. */
    private static void name(ActorSystem system, String host, int last) throws IOException {
        InetAddress address = InetAddress.getByAddress(host, new byte[] {127, 0, 0, (byte) last});
        CachePolicy.Ttl ttl = CachePolicy.Ttl$.MODULE$.fromPositive(Duration.ofHours(1));
        List<ResourceRecord> records = List.of(new ARecord(host, ttl, address));
        DnsProtocol.Resolved found = new DnsProtocol.Resolved(
                host, Util.immutableSeq(records), Util.immutableSeq(List.<ResourceRecord>of()));
        ((SimpleDnsCache) Dns.get(system).cache()).put(new Tuple2<>(host, DnsProtocol.ipRequestType()), found, ttl);
    }

    /**
     * After a restart of its inbound streams, Artery cannot rebuild the control stream of an association that it had
     * before. When that stream's handshake times out, it quarantines the process.
     */
    @Test
    void aQuarantineIsLiftedInBothDirections() throws IOException {
        ActorSystem system = start("pekko.remote.artery.advanced.handshake-timeout = 2 s");
        ActorSystem peer = start("");
        Way in = Way.between(peer, system);
        Way out = Way.between(system, peer);
        List.of(in, out).forEach(Way::awaitDelivery);
        TestKit events = new TestKit(system);
        system.eventStream().subscribe(events.getRef(), QuarantinedEvent.class);

        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), address(system).getPort().orElseThrow())) {
            byte[] frame = ArteryFrames.nothing(uid(peer), in.remote().path().toString());
            socket.getOutputStream().write(join(greeting(ORDINARY), frame));
            events.awaitAssert(PATIENCE, () -> {
                in.remote().tell("in use", ActorRef.noSender());
                return events.expectMsgClass(Duration.ofMillis(200), QuarantinedEvent.class);
            });
        }

        List.of(in, out).forEach(Way::awaitDelivery);
    }

    @Test
    void aProcessThatHasDiedIsForgottenAndOneThatIsIdleIsNot() throws IOException {
        ActorSystem system = start("");
        ActorSystem idle = start("");
        Way toIdle = Way.between(system, idle);
        toIdle.awaitDelivery();
        try (FaultyPort port = new FaultyPort(Duration.ZERO)) {
            Way.between(system, start(port.settings())).awaitDelivery();
            port.strandConnections();
        }
        assertThat(known(system)).hasSize(2);

        new TestKit(system).awaitAssert(PATIENCE, Duration.ofMillis(20), () -> {
            tick(system);
            return assertThat(known(system)).extracting(Peer::remoteAddress).containsExactly(address(idle));
        });

        assertThat(PeerPort.of(system).controlConnections()).containsOnlyKeys(uid(idle));
        toIdle.remote().tell("the first message", ActorRef.noSender());
        toIdle.receiver().fishForMessage(PATIENCE, "", "the first message"::equals);
    }

    private static Iterable<Peer> known(ActorSystem system) {
        return new Associations((ExtendedActorSystem) system).all();
    }

    /** Lets the watch look at the links, as it does once a second. */
    private static void tick(ActorSystem system) {
        TestKit probe = new TestKit(system);
        system.actorSelection("/system/" + LinkWatch.NAME).tell(LinkWatch.Timer.TICK, probe.getRef());
        system.actorSelection("/system/" + LinkWatch.NAME).tell(new Identify(1), probe.getRef());
        probe.expectMsgClass(PATIENCE, ActorIdentity.class);
    }

    private static Address address(ActorSystem system) {
        return ((ExtendedActorSystem) system).provider().getDefaultAddress();
    }

    private static long uid(ActorSystem system) {
        return AddressUidExtension.get(system).longAddressUid();
    }

    private ActorSystem start(String settings) {
        String shipped = """
                include "balsa-pekko"
                pekko.loglevel = OFF
                pekko.remote.artery { untrusted-mode = off, canonical { hostname = 127.0.0.1, port = 0 } }
                """;
        ActorSystem system = ActorSystem.create(
                "app",
                ConfigFactory.parseString(settings)
                        .withFallback(ConfigFactory.parseString(shipped))
                        .withFallback(ConfigFactory.defaultReference())
                        .resolve());
        systems.add(system);
        return system;
    }
}
