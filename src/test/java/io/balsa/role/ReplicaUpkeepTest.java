package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.balsa.Consistency;
import io.balsa.model.DiskQuota;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.model.SkipCause;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.Local;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.Target;
import io.balsa.protocol.TimeoutNow;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.Digests;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader whose replica, or those of its followers, are not sound. */
final class ReplicaUpkeepTest {
    private static final Target TARGET = new Target("test", "main");
    private static final long MIB = 1 << 20;

    private ServerHarness server = ServerHarness.with(Map.of("raft.quota", "64 MiB", "raft.verify.interval", "0"));
    private final TestProbe<AdminReply> operator = server.kit().createTestProbe();
    private final TestProbe<ClientReply> client = server.kit().createTestProbe();

    @BeforeEach
    void lead() {
        for (NodeId peer : List.of(N2, N3)) {
            server.announceFormats(peer, new Hello.Formats(FormatLevel.NEWEST, FormatLevel.NEWEST));
            server.announceReplica(peer, withQuota(32 * MIB));
        }
        server.lead();
        commitAll();
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void theQuotaIsTheSmallestOfTheMembers() {
        assertThat(replica().quotaBytes()).isEqualTo(32 * MIB);

        server.announceReplica(N3, withQuota(16 * MIB));
        beat();
        assertThat(replica().quotaBytes()).isEqualTo(16 * MIB);

        server.announceReplica(N2, withQuota(128 * MIB));
        server.announceReplica(N3, withQuota(0));
        beat();
        assertThat(replica().quotaBytes()).as("its own").isEqualTo(64 * MIB);
    }

    /** The followers have not applied the entry that asks for digests, so another such entry would not help. */
    @Test
    void anIdleClusterIsComparedOnceAlthoughItsFollowersLag() {
        server.close();
        server = ServerHarness.with(Map.of("raft.quota", "64 MiB", "raft.verify.interval", "200 ms"));
        lead();
        beat();
        beat();
        assertThat(server.status().last().index()).as("the comparison").isEqualTo(3);
        server.tell(new Local.Digested(new Digests(3, List.of(), Optional.of(List.of())), 0));

        for (int i = 0; i < 5; i++) {
            beat();
        }
        assertThat(server.status().last().index()).isEqualTo(3);
    }

    @Test
    void aDeafMemberThatWantsARefillHoldsUpNoComparison() {
        server.close();
        server = ServerHarness.with(Map.of("raft.quota", "64 MiB", "raft.verify.interval", "200 ms"));
        lead();
        server.deafen(N3);
        server.announceReplica(
                N3,
                new Hello.Replica(
                        32 * MIB,
                        Digests.NONE,
                        true,
                        0,
                        0,
                        0,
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

        IntStream.range(0, 6).forEach(round -> beat());

        assertThat(server.status().last().index()).as("the comparison").isEqualTo(3);
    }

    @Test
    void aLeaderInTheMinorityStepsDownAndStaysSuspendedAfterARestart() {
        List.of(N2, N3).forEach(peer -> server.announceReplica(peer, withDigests(2)));

        server.tell(new Local.Digested(digests(1), 0));
        server.status();
        server.pass(100);

        assertThat(server.role()).isEqualTo(Follower.NAME);
        assertThat(alarms()).containsExactly(Alarm.REPLICAS_DIFFER, Alarm.REPLICA_SUSPENDED);
        server.restart();
        server.pass(3000);
        server.tell(new TimeoutNow(voiceOf(N2), server.term()));
        assertThat(server.role()).isEqualTo(Follower.NAME);
        assertThat(staleRead())
                .isInstanceOfSatisfying(
                        ClientReply.Rejected.class,
                        no -> assertThat(no.reason()).isEqualTo(Reason.NOT_LEADER));
    }

    @Test
    void withoutAMajorityForOneStateTheLeaderOnlyRaisesTheAlarm() {
        server.announceReplica(N2, withDigests(2));
        server.announceReplica(N3, withDigests(3));

        server.tell(new Local.Digested(digests(1), 0));
        beat();

        assertThat(alarms()).containsExactly(Alarm.REPLICAS_DIFFER);
        assertThat(server.role()).isEqualTo(Leader.NAME);
        assertThat(staleRead()).isInstanceOf(ClientReply.Queried.class);
    }

    @Test
    void snapshotsThatDifferAreOnlyAWarning() {
        List.of(N2, N3)
                .forEach(peer -> server.announceReplica(
                        peer,
                        new Hello.Replica(
                                32 * MIB,
                                digests(2, false),
                                false,
                                0,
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
                                Optional.empty())));

        server.tell(new Local.Digested(digests(1, false), 0));

        assertThat(server.status().alarms())
                .extracting(Alarm::name, Alarm::critical)
                .containsExactly(tuple(Alarm.REPLICAS_DIFFER, false));
    }

    @Test
    void aCommandIsSkippedOnlyIfAMajorityFailsOnItAndNoMemberHasAppliedIt() {
        assertThat(skip(2).reason()).contains("no member waits");
        server.tell(new Local.Blocked(2, "it has failed"));
        server.announceReplica(N2, blocked(2));
        server.announceReplica(N3, Hellos.replica(32 * MIB, 2));
        assertThat(skip(2).reason()).contains("n3] applied the command");
        server.tell(new Local.Blocked(9, "it has failed"));
        assertThat(skip(9).reason()).contains("only [n1] failed");
        assertThat(server.status().last().index()).isEqualTo(2);

        server.announceReplica(N2, blocked(9));

        assertThat(skip(9).refusal()).isEmpty();
        assertThat(skip(9).index()).as("a repetition appends nothing").isEqualTo(3);
    }

    @Test
    void theAdviceForATimerNamesTheFixedHandlerBeforeTheSkip() {
        server.tell(new Local.Blocked(3, "it has failed", Optional.of(new SkipCause(3, 7))));

        assertThat(server.status().alarms())
                .singleElement()
                .extracting(Alarm::nextStep)
                .asString()
                .startsWith("restart the nodes with the handler fixed")
                .contains("log skip 3");
    }

    @Test
    void aHeldLeaderRefusesCommandsAndAnswersStaleReads() {
        server.tell(new Local.Blocked(3, "it has failed"));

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

        assertThat(client.expectMessageClass(ClientReply.Rejected.class).reason())
                .isEqualTo(Reason.BUSY);
        assertThat(staleRead()).isInstanceOf(ClientReply.Queried.class);
        assertThat(alarms()).containsExactly(Alarm.POISON_COMMAND);
    }

    @Test
    void aTransferToASuspendedMemberIsRefusedAtOnceWithTheReason() {
        server.announceReplica(
                N2,
                new Hello.Replica(
                        32 * MIB,
                        Digests.NONE,
                        true,
                        0,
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
                        Optional.empty()));

        server.tell(new AdminRequest.Transfer(TARGET, 1, operator.ref(), Optional.of("n2")));

        assertThat(operator.expectMessageClass(AdminReply.Transferred.class).toString())
                .contains("IN_VAIN", "n2 is suspended", "refill n2");
    }

    private Begun skip(long index) {
        server.tell(new AdminRequest.Skip(TARGET, 1, operator.ref(), index));
        return operator.expectMessageClass(Begun.class);
    }

    private ClientReply staleRead() {
        Client reader = new Client(client.ref(), client.ref());
        server.tell(
                PlainRequests.query(TARGET, 1, reader, Consistency.STALE, ClientRequest.Query.ANY_AGE, new byte[1][1]));
        return client.receiveMessage();
    }

    private List<String> alarms() {
        return server.status().alarms().stream().map(Alarm::name).toList();
    }

    private AdminReply.Replica replica() {
        return server.status().replica().orElseThrow();
    }

    private void beat() {
        server.status();
        server.pass(100);
        commitAll();
    }

    private void commitAll() {
        server.awaitDurable();
        EntryId last = server.status().last();
        server.tell(new AppendEntries.Response(
                voiceOf(N2), last.term(), Long.MAX_VALUE, true, last, last.index(), EntryId.NONE));
        server.awaitApplied(last.index());
    }

    private static Digests digests(long value) {
        return digests(value, true);
    }

    private static Digests digests(long value, boolean exact) {
        return new Digests(2, List.of(new Digests.Part(Digests.MAIN, value, exact)), Optional.of(List.of()));
    }

    private static Hello.Replica withDigests(long value) {
        return new Hello.Replica(
                32 * MIB,
                digests(value),
                false,
                0,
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

    private static Hello.Replica withQuota(long bytes) {
        return new Hello.Replica(
                bytes,
                Digests.NONE,
                false,
                0,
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

    private static Hello.Replica blocked(long index) {
        return new Hello.Replica(
                32 * MIB,
                Digests.NONE,
                false,
                index - 1,
                index,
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
