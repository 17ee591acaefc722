package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KvCommand;
import io.balsa.model.Bytes;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.DiskQuota;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Local;
import io.balsa.protocol.Target;
import io.balsa.protocol.TimeoutNow;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.Digests;
import io.balsa.storage.CorruptionException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower whose state counts as one on disk: the log that it keeps for others, a full disk, and damage. */
final class StateOnDiskTest {
    private static final Target TARGET = new Target("test", "main");
    private static final Map<String, String> SETTINGS = Map.of(
            ServerHarness.KEY_VALUES, "on", "raft.snapshot.retain-size", "1 KiB", "raft.snapshot.retain-entries", "1");

    private final ServerHarness server = ServerHarness.with(SETTINGS);

    @BeforeEach
    void follow() {
        configure(server);
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void theLogIsKeptForAMemberThatLagsUntilTheDiskIsShortOfRoom() {
        put(server, 20, 100_000);
        server.announceReplica(N2, applied(20));
        server.announceReplica(N3, applied(10));

        takeSnapshot(server);
        assertThat(awaitFirstAbove(1)).isLessThanOrEqualTo(11);

        server.tell(new Local.StoreFull(true));
        assertThat(awaitFirstAbove(11)).isGreaterThan(17);
    }

    @Test
    void aLeaderThatIsShortOfRoomTakesNoCommand() {
        server.lead();
        server.tell(new Local.StoreFull(true));
        TestProbe<ClientReply> client = server.kit().createTestProbe();

        server.tell(new ClientRequest.Submit(
                TARGET,
                1,
                new Client(client.ref(), client.ref()),
                0,
                0,
                0,
                new byte[1][1],
                Optional.empty(),
                Optional.empty()));

        client.expectMessageClass(ClientReply.Rejected.class);
        assertThat(alarms()).contains(Alarm.STORE_FULL);
        server.tell(new Local.StoreFull(false));
        assertThat(alarms()).doesNotContain(Alarm.STORE_FULL);
    }

    @Test
    void aDamagedServerTakesNoLeadershipUntilASnapshotHasReplacedItsState() {
        Local damaged = damage();
        server.tell(damaged);
        server.pass(900);
        server.tell(new TimeoutNow(voiceOf(N2), server.term()));
        assertThat(server.role()).isEqualTo(Follower.NAME);
        assertThat(alarms()).containsExactly(Alarm.REPLICA_SUSPENDED);

        EntryId last = sendSnapshot();

        server.awaitApplied(last.index());
        assertThat(alarms()).isEmpty();
        server.tell(damaged);
        assertThat(alarms()).as("after a late finding about the old state").isEmpty();
    }

    /** The sound voter has the shorter log, so this server would refuse it its vote for ever. */
    @Test
    void aDamagedServerLeadsUntilASoundVoterHasItsLog() {
        server.tell(damage());
        assertThat(campaignsWithin(20_000)).isTrue();
        server.lead();
        server.awaitDurable();
        server.pass(100);
        assertThat(server.role()).isEqualTo(Leader.NAME);

        EntryId last = server.status().last();
        server.tell(new AppendEntries.Response(voiceOf(N2), server.term(), 0, true, last, last.index(), EntryId.NONE));
        server.pass(100);

        assertThat(server.role()).isEqualTo(Follower.NAME);
        assertThat(server.received(N2)).hasAtLeastOneElementOfType(TimeoutNow.class);
    }

    @Test
    void aDamagedServerDoesNotCampaignWithoutASoundVoter() {
        server.tell(damage());
        for (NodeId peer : List.of(N2, N3)) {
            server.announceReplica(
                    peer,
                    new Hello.Replica(
                            0,
                            Digests.NONE,
                            true,
                            1,
                            0,
                            1,
                            List.of(),
                            List.of(),
                            DiskQuota.NONE,
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty()));
        }

        assertThat(campaignsWithin(20_000)).isFalse();
    }

    @Test
    void aDamagedServerDoesNotCampaignToHandOverToADeafVoter() {
        server.tell(damage());
        server.announceReplica(
                N2,
                new Hello.Replica(
                        0,
                        Digests.NONE,
                        true,
                        1,
                        0,
                        1,
                        List.of(),
                        List.of(),
                        DiskQuota.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
        server.deafen(N3);

        assertThat(campaignsWithin(20_000)).isFalse();
    }

    @Test
    void aDamagedServerEndsWhenTheOthersAreOnlyLearners() {
        Configuration all = Configuration.of(members());
        TreeSet<NodeId> voter = new TreeSet<>(List.of(NodeId.of("n1")));
        Configuration learners = new Configuration(all.members(), voter, new TreeSet<>());
        commit(server, new Payload.Reconfigure(learners.atFormatLevel(FormatLevel.NEWEST)));

        server.tell(damage());

        server.expectEnd();
    }

    @Test
    void aDamagedServerRefusesASnapshotAlthoughItHasAnOlderOne() {
        takeSnapshot(server);
        server.tell(damage());
        TestProbe<AdminReply> operator = server.kit().createTestProbe();

        server.tell(new AdminRequest.TriggerSnapshot(TARGET, 2, operator.ref()));

        assertThat(operator.expectMessageClass(AdminReply.SnapshotTaken.class).refusal())
                .isPresent();
    }

    private Local damage() {
        return new Local.StoreDamaged(server.status().applied(), new CorruptionException("table", 0, "bad"));
    }

    private boolean campaignsWithin(int millis) {
        for (int passed = 0; passed < millis && server.role().equals(Follower.NAME); passed += 100) {
            server.pass(100);
        }
        return !server.role().equals(Follower.NAME);
    }

    private static Map<NodeId, String> members() {
        Map<NodeId, String> members = new TreeMap<>();
        IntStream.rangeClosed(1, 3)
                .forEach(i -> members.put(NodeId.of("n" + i), "pekko://raft@127.0.0.1:" + (7000 + i) + "/user/raft"));
        return members;
    }

    private EntryId sendSnapshot() {
        try (ServerHarness other = ServerHarness.with(SETTINGS)) {
            configure(other);
            put(other, 2, 1);
            EntryId last = takeSnapshot(other);
            byte[] file = other.disk()
                    .bytes("snapshot/" + other.disk().list("snapshot").get(0));
            server.tell(
                    new InstallSnapshot.Request(voiceOf(N2), server.term(), last, 0, file, Bytes.crc32c(file), true));
            return last;
        }
    }

    private long awaitFirstAbove(long index) {
        return server.kit().createTestProbe().awaitAssert(Duration.ofSeconds(30), Duration.ofMillis(1), () -> {
            long first = server.status().firstIndex();
            assertThat(first).isGreaterThan(index);
            return first;
        });
    }

    private List<String> alarms() {
        return server.status().alarms().stream().map(Alarm::name).toList();
    }

    private static EntryId takeSnapshot(ServerHarness of) {
        TestProbe<AdminReply> operator = of.kit().createTestProbe();
        of.tell(new AdminRequest.TriggerSnapshot(TARGET, 1, operator.ref()));
        assertThat(operator.expectMessageClass(AdminReply.SnapshotTaken.class).refusal())
                .isEmpty();
        return of.status().last();
    }

    private static void configure(ServerHarness follower) {
        for (NodeId peer : List.of(N2, N3)) {
            follower.announceReplica(peer, applied(0));
        }
        commit(
                follower,
                new Payload.Reconfigure(Configuration.of(members())
                        .atFormatLevel(FormatLevel.NEWEST)
                        .with(Decisions.NONE.withDiskQuota(new DiskQuota(0, true)))));
    }

    private static void put(ServerHarness follower, int count, int size) {
        for (int i = 0; i < count; i++) {
            KvCommand put = new KvCommand.Put(new byte[] {(byte) i}, new byte[size]);
            commit(follower, new Payload.Command(0, 0, 0, put.encode()));
        }
    }

    private static void commit(ServerHarness follower, Payload payload) {
        EntryId previous = follower.status().last();
        long index = previous.index() + 1;
        byte[] entry =
                Entries.of(new LogEntry(new EntryId(index, 5), 0, payload)).toByteArray();
        follower.tell(new AppendEntries.Request(voiceOf(N2), 5, previous, entry, index, 1, Optional.empty()));
        follower.awaitApplied(index);
        follower.awaitDurable();
    }

    private static Hello.Replica applied(long index) {
        return new Hello.Replica(
                0,
                Digests.NONE,
                false,
                index,
                0,
                -1,
                List.of(),
                List.of(),
                DiskQuota.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
