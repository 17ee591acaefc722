package io.balsa.client.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.config.ClientSettings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Request;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client whose leader is busy, or whose program asks for more than the cluster can do. */
final class OverloadTest {
    private static final String LEADER = DispatcherHarness.S1;
    private static final Duration STEP = Duration.ofMillis(100);

    private final DispatcherHarness client =
            new DispatcherHarness(new ClientSettings(DispatcherHarness.TIMEOUT, 4, 1 << 30, 1 << 20, 1000, false));

    @BeforeEach
    void theClientHasASession() {
        client.leads(LEADER).submit(1);
        client.opensSession(LEADER, 7).applies(client.getsCommands(LEADER), 1);
    }

    @Test
    void aBusyQueryHoldsUpNoCommand() {
        client.call(Call.Kind.LINEARIZABLE_QUERY, 1);
        client.rejects(client.gets(LEADER, ClientRequest.Query.class), Reason.BUSY);

        client.submit(1);

        assertThat(client.countFor(LEADER)).isEqualTo(1);
        assertThat(client.next(LEADER).message()).isInstanceOf(ClientRequest.Submit.class);
    }

    /** The server has room for one message, so each answer comes with a refusal of the others. */
    @Test
    void thePausesAfterOneSlowAnswerBecomeShortAgain() {
        List<Outcome<Applied>> outcomes =
                client.submit(IntStream.range(0, 40).map(any -> 40_000).toArray());
        ClientRequest.Submit slow = client.getsCommands(LEADER);
        for (int i = 0; i < 8; i++) {
            refuseAll();
            client.passes(STEP).leads(LEADER);
        }
        refuseAll();
        client.applies(slow, 2);

        while (outcomes.size() < 40) {
            if (client.passes(Duration.ofMillis(20)).leads(LEADER).countFor(LEADER) > 0) {
                ClientRequest.Submit first = client.getsCommands(LEADER);
                refuseAll();
                client.applies(first, 2L + outcomes.size());
            }
        }

        assertThat(outcomes).filteredOn(Outcome.Done.class::isInstance).hasSize(40);
    }

    private void refuseAll() {
        while (client.countFor(LEADER) > 0) {
            client.rejects(client.getsCommands(LEADER), Reason.BUSY);
        }
    }

    @Test
    void aBusyCommandHoldsUpNoRenewal() {
        client.submit(1);
        client.rejects(client.getsCommands(LEADER), Reason.BUSY);

        client.run(SingleRequest.submit(8, 1, new byte[1]));
        client.run(SingleRequest.submit(9, 1, MachineAddress.renewal()));

        assertThat(client.countFor(LEADER)).isEqualTo(1);
        assertThat(client.getsCommands(LEADER).session()).isEqualTo(9);
    }

    /** This is how a node releases a lock for a client of the REST API. */
    @Test
    void aReleaseForAnotherSessionPassesTheQueueAndGoesAlone() {
        client.submit(1);
        client.rejects(client.getsCommands(LEADER), Reason.BUSY);
        byte[] release =
                MachineAddress.put(CoordinationMachines.LOCKS, new LockCommand.ReleaseFor("a", 9, 1, true).encode());

        client.enqueues(new byte[1], release, release);

        assertThat(client.countFor(LEADER)).isEqualTo(2);
        for (int i = 0; i < 2; i++) {
            ClientRequest.Submit sent = client.getsCommands(LEADER);
            assertThat(Lane.of(new Request.Submit(sent.session(), sent.firstSequence(), 0, sent.commands())))
                    .isEqualTo(Lane.URGENT);
            assertThat(sent.session()).isEqualTo(7);
        }
    }

    @Test
    void aQueryThatAFollowerRefusesIsRepeatedOnlyAfterAPause() {
        client.answers(DispatcherHarness.S2).call(Call.Kind.STALE_QUERY, 1);
        client.rejects(client.gets(DispatcherHarness.S2, ClientRequest.Query.class), Reason.BUSY);

        assertThat(client.countFor(DispatcherHarness.S2)).isZero();
        assertThat(client.passes(Duration.ofMillis(20)).countFor(DispatcherHarness.S2))
                .isEqualTo(1);
    }

    @Test
    void afterARefusalHalfAsManyCommandsAreInFlight() {
        List<ClientRequest.Submit> sent = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            client.submit(new int[50]);
            sent.add(client.getsCommands(LEADER));
        }
        sent.forEach(submit -> client.rejects(submit, Reason.BUSY));

        client.passes(Duration.ofMillis(20));

        assertThat(client.countFor(LEADER)).isEqualTo(2);
        assertThat(client.getsCommands(LEADER).firstSequence())
                .isEqualTo(sent.get(0).firstSequence());
    }

    @Test
    void aSessionThatIsRefusedAgainWaitsByItself() {
        client.relays(8, 1);
        client.rejects(client.getsCommands(LEADER), Reason.BUSY).passes(Duration.ofMillis(20));
        client.rejects(client.getsCommands(LEADER), Reason.BUSY);

        client.relays(8, 2);
        client.relays(9, 1);

        assertThat(client.countFor(LEADER)).isEqualTo(1);
        assertThat(client.getsCommands(LEADER).session()).isEqualTo(9);
        client.passes(Duration.ofMillis(40));
        assertThat(client.getsCommands(LEADER).firstSequence()).isEqualTo(1);
        assertThat(client.getsCommands(LEADER).firstSequence()).isEqualTo(2);
    }

    @Test
    void aClientThatOnlyReadsForgetsThatCommandsWereSlow() {
        client.submit(1);
        ClientRequest.Submit slow = client.getsCommands(LEADER);
        client.passes(Duration.ofMillis(400)).applies(slow, 2);
        readQuickly(20);
        assertThat(client.patienceWith(LEADER)).isEqualTo(Duration.ofMillis(800));

        client.passes(Duration.ofSeconds(6));
        readQuickly(20);

        assertThat(client.patienceWith(LEADER)).isLessThan(Duration.ofMillis(10));
    }

    private void readQuickly(int count) {
        for (int i = 0; i < count; i++) {
            client.call(Call.Kind.LINEARIZABLE_QUERY, 1);
            long request = client.gets(LEADER, ClientRequest.Query.class).request();
            client.replies(new ClientReply.Queried(request, Consistency.LINEARIZABLE, 2, new byte[1][0]));
        }
    }

    /** The leader does one command in a step, in the order of arrival. The program submits ten. */
    @Test
    void atTenTimesTheCapacityTheLeaderWorksOnlyForCallersThatWait() {
        List<List<Outcome<Applied>>> outcomes = new ArrayList<>();
        Deque<ClientRequest.Submit> atLeader = new ArrayDeque<>();
        for (int step = 0; step < 200; step++) {
            for (int i = 0; i < 10; i++) {
                outcomes.add(client.submit(SendQueue.BATCH_BYTES));
            }
            while (client.countFor(LEADER) > 0) {
                atLeader.add(client.getsCommands(LEADER));
            }
            client.passes(STEP).applies(atLeader.removeFirst(), step + 2);
        }

        List<Outcome<Applied>> all = outcomes.stream().flatMap(List::stream).toList();
        assertThat(all.stream().filter(Outcome.Done.class::isInstance).count()).isEqualTo(200);
        assertThat(all).noneMatch(Outcome.Unknown.class::isInstance);
        long waiting = outcomes.stream().filter(List::isEmpty).count();
        assertThat(waiting)
                .as("the calls of a round trip and those in flight, not those of a timeout")
                .isLessThan(150);
    }
}
