package io.balsa.role;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.kv.KeyValueMachine;
import io.balsa.model.Bytes;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.Sender;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.ArteryLink;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.role.observer.Observer;
import io.balsa.sim.disk.SimDisk;
import io.balsa.store.Engine;
import io.balsa.trace.Trace;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.pekko.actor.UnhandledMessage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** What every server does when it starts. */
final class RaftNodeTest {
    private static final ActorTestKit KIT = ActorTestKit.create();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void aWarningIsLoggedWhenSyncIsOff() {
        ActorRef<?> server = LoggingTestKit.warn("raft.storage.sync = off: a power failure loses")
                .expect(KIT.system(), () -> KIT.spawn(RaftNode.create(alone("off"))));
        KIT.stop(server);

        ActorRef<?> synced = LoggingTestKit.warn("raft.storage.sync")
                .withOccurrences(0)
                .expect(KIT.system(), () -> KIT.spawn(RaftNode.create(alone("on"))));
        KIT.stop(synced);
    }

    /** With a predictable generator, a peer that knows its own pass could compute those of the others. */
    @Test
    void secretNumbersComeFromASecureGenerator() {
        Environment real = Environment.production(alone("on").settings(), new KeyValueMachine());
        assertThat(real.random()).isInstanceOf(SecureRandom.class);
    }

    /**
     * A process that can send messages to a server can also send them to the server's children. Messages that only the
     * server itself may send them have types that cannot be sent from another process, and all others have no effect
     * there.
     */
    @Test
    void otherProcessesCannotUseTheServersChildren() {
        TestProbe<AdminReply> answers = KIT.createTestProbe();
        TestProbe<UnhandledMessage> unhandled = KIT.createUnhandledMessageProbe();
        ActorRef<RaftMessage> server = KIT.spawn(RaftNode.create(alone("on")), "parts");
        server.tell(new AdminRequest.GetStatus(new Target("test", "main"), 1, answers.getRef()));
        answers.receiveMessage();
        Sender sender = new Sender("test", "main", NodeId.of("n2"), NodeId.of("n1"), 1, 0);
        EntryId last = new EntryId(1_000_000, 9);
        byte[] part = {1, 2, 3};
        InstallSnapshot.Request chunk = new InstallSnapshot.Request(sender, 9, last, 0, part, Bytes.crc32c(part), true);

        for (String path :
                List.of("/archive", "/archive/snapshot-receiver", "/archive/log-reader", "/journal", "/applier")) {
            child(server, path).tell(chunk);
            assertThat(unhandled.receiveMessage().getMessage()).as(path).isEqualTo(chunk);
        }
        ClientReply.SessionClosed stray = new ClientReply.SessionClosed(7);
        child(server, "/" + ArteryLink.BULK).tell(stray);
        assertThat(unhandled.receiveMessage().getMessage()).isEqualTo(stray);

        server.tell(new AdminRequest.GetStatus(new Target("test", "main"), 2, answers.getRef()));
        assertThat(((AdminReply.Status) answers.receiveMessage()).last().index())
                .isLessThan(1_000_000);
        KIT.stop(server);
    }

    @Test
    void aFailedStartReleasesTheDataFolder() {
        TestProbe<AdminReply> answers = KIT.createTestProbe();
        SimDisk disk = new SimDisk();
        ActorRef<?> failed = KIT.spawn(RaftNode.create(alone("on", disk, inspection -> {
            throw new IllegalStateException("a part is missing");
        })));
        answers.expectTerminated(failed);

        ActorRef<RaftMessage> next = KIT.spawn(RaftNode.create(alone("on", disk, inspection -> {})));
        next.tell(new AdminRequest.GetStatus(new Target("test", "main"), 1, answers.getRef()));

        assertThat(answers.receiveMessage()).isInstanceOf(AdminReply.Status.class);
        KIT.stop(next);
    }

    private static ActorRef<Object> child(ActorRef<?> server, String path) {
        return ActorRefResolver.get(KIT.system()).resolveActorRef(server.path() + path);
    }

    private static Environment alone(String sync) {
        return alone(sync, new SimDisk(), inspection -> {});
    }

    private static Environment alone(String sync, SimDisk disk, Observer observer) {
        Config config = ConfigFactory.parseMap(Map.of(
                        "raft.cluster-id", "test",
                        "raft.node-id", "n1",
                        "raft.storage.sync", sync,
                        "raft.peers.n1", "pekko://raft@127.0.0.1:7001/user/raft"))
                .withFallback(ConfigFactory.load());
        return new Environment(
                NodeConfig.of(config).settings(),
                disk,
                (peer, address, context) -> ArteryLink.to(address, context),
                System::nanoTime,
                new SplittableRandom(1),
                new KeyValueMachine(),
                new NodeView(),
                observer,
                Trace.NONE,
                System::currentTimeMillis,
                Engine.Provider.onClassPath());
    }
}
