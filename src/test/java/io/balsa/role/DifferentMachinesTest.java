package io.balsa.role;

import static io.balsa.role.ServerHarness.N2;
import static io.balsa.role.ServerHarness.N3;
import static io.balsa.role.ServerHarness.voiceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.DiskQuota;
import io.balsa.model.EntryId;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Target;
import io.balsa.protocol.TimeoutNow;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.Digests;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader whose peers have other state machines than it has. */
final class DifferentMachinesTest {
    private static final byte[] FOR_MAIN = {1};
    private static final byte[] FOR_QUEUE = MachineAddress.put("queue", FOR_MAIN);

    private ServerHarness server = ServerHarness.with(Map.of("raft.verify.interval", "0", ServerHarness.NAMED, "on"));
    private final TestProbe<ClientReply> client = server.kit().createTestProbe();

    @BeforeEach
    void lead() {
        server.lead();
    }

    @AfterEach
    void close() {
        server.close();
    }

    /** The leader would answer that there is no such machine, and the peer would apply the command. */
    @Test
    void commandsWaitForAMachineThatOnlySomeVotersHave() {
        announce(N3, Optional.of(List.of("queue")));

        assertThat(isAppended(FOR_QUEUE)).isFalse();
        assertThat(isAppended(FOR_MAIN)).isTrue();
        assertThat(server.status().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.name()).isEqualTo(Alarm.MACHINES_DIFFER);
            assertThat(alarm.problem()).contains("the machine queue runs on [n3] and not on [n1]");
        });

        announce(N3, Optional.of(List.of()));
        assertThat(isAppended(FOR_QUEUE)).isTrue();
        assertThat(server.status().alarms()).isEmpty();
    }

    @Test
    void aDeafVoterThatLacksAMachineMakesNoCommandWait() {
        server.close();
        server = ServerHarness.with(Map.of(ServerHarness.QUEUE, "on"));
        server.lead();
        announce(N3, Optional.of(List.of()));
        assertThat(isAppended(FOR_QUEUE)).isFalse();

        server.deafen(N3);

        assertThat(isAppended(FOR_QUEUE)).isTrue();
    }

    @Test
    void anotherMainMachineStopsOnlyTheMinority() {
        announce(N2, Optional.empty());
        announce(N3, Optional.of(List.of(Digests.MAIN)));
        assertThat(isAppended(FOR_MAIN)).isTrue();
        assertThat(server.status().alarms()).extracting(Alarm::name).containsExactly(Alarm.MACHINES_DIFFER);

        announce(N2, Optional.of(List.of(Digests.MAIN)));
        assertThat(isAppended(FOR_MAIN)).isFalse();
        server.pass(100);
        assertThat(server.role()).isEqualTo(Follower.NAME);
        server.tell(new TimeoutNow(voiceOf(N2), server.term()));
        assertThat(server.role()).as("it does not campaign").isEqualTo(Follower.NAME);
    }

    /** A member that has once started with one more machine must not make the logs of all others grow. */
    @Test
    void aServerThatLacksAMachineTakesNoSnapshotOnceItHasMissedACommandForIt() {
        announce(N3, Optional.of(List.of("queue")));
        assertThat(snapshot()).doesNotContain("lacks a state machine");

        announce(N3, Optional.of(List.of()));
        assertThat(isAppended(FOR_QUEUE)).isTrue();
        announce(N3, Optional.of(List.of("queue")));

        assertThat(snapshot()).contains("lacks a state machine");
    }

    /** Commits the whole log, and returns the answer to an operator who asks for a snapshot. */
    private String snapshot() {
        server.awaitDurable();
        EntryId last = server.status().last();
        server.tell(new AppendEntries.Response(
                voiceOf(N2), last.term(), Long.MAX_VALUE, true, last, last.index(), EntryId.NONE));
        server.awaitApplied(last.index());
        TestProbe<AdminReply> operator = server.kit().createTestProbe();
        server.tell(new AdminRequest.TriggerSnapshot(new Target("test", "main"), 1, operator.ref()));
        return operator.expectMessageClass(AdminReply.SnapshotTaken.class).toString();
    }

    private void announce(NodeId peer, Optional<List<String>> machines) {
        server.announceReplica(
                peer,
                new Hello.Replica(
                        0,
                        Digests.NONE,
                        false,
                        0,
                        0,
                        -1,
                        List.of(),
                        List.of(),
                        DiskQuota.NONE,
                        machines,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
    }

    private boolean isAppended(byte[] command) {
        long before = server.status().last().index();
        Client sender = new Client(client.ref(), client.ref());
        server.tell(new ClientRequest.Submit(
                new Target("test", "main"),
                1,
                sender,
                0,
                0,
                0,
                new byte[][] {command},
                Optional.empty(),
                Optional.empty()));
        return server.status().last().index() > before;
    }
}
