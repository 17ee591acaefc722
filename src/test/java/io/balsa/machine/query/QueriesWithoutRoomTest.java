package io.balsa.machine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.StateMachine;
import io.balsa.machine.apply.ApplierHarness;
import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.context.ApplierMessage;
import io.balsa.machine.disk.StoreHost;
import io.balsa.machine.session.Sessions;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.FrameLimit;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

/** Queries of a client in another process, whose large answers have not arrived yet. */
final class QueriesWithoutRoomTest {
    private static final ActorTestKit KIT = ApplierHarness.kit();
    private static final int MIB = 1 << 20;

    private final ApplierHarness harness = ApplierHarness.of(KIT);
    private final List<Long> receipts = new ArrayList<>();
    private final AnswersInFlight inFlight = new AnswersInFlight(
            new FrameLimit(4L * MIB), 4L * MIB, () -> 0, any -> true, (client, number) -> receipts.add(number));
    private final QueriesAwaitingApply queries = queriesOf(new Zeros());

    /** Answers with as many bytes as the query says. */
    private static final class Zeros implements StateMachine {
        @Override
        public byte[] apply(long index, byte[] command) {
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return new byte[ByteBuffer.wrap(query).getInt()];
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void allSmallQueriesBehindLargeOnesAreAnsweredAsSoonAsThereIsRoom() {
        ask(17, MIB);
        ask(100, 1);
        assertThat(harness.queries.count()).isEqualTo(116);

        for (int i = 0; i < receipts.size(); i++) {
            queries.confirmed(receipts.get(i));
        }

        assertThat(harness.queries.count()).isZero();
    }

    @Test
    void aQueryJoinsNoQueueWhileItsClientHasRoom() {
        ask(17, MIB);
        inFlight.confirm(receipts.get(0));

        ask(1, 1);

        assertThat(harness.queries.count()).isEqualTo(16);
    }

    private void ask(int count, int answerBytes) {
        byte[][] one = {ByteBuffer.allocate(4).putInt(answerBytes).array()};
        Client client = harness.client();
        for (int i = 0; i < count; i++) {
            ClientRequest.Query query = new ClientRequest.Query(
                    ApplierHarness.TARGET,
                    i,
                    client,
                    Consistency.STALE,
                    ClientRequest.Query.ANY_AGE,
                    one,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(true));
            harness.queries.take(query);
            queries.ask(new PendingQuery(0, query, 0), 0);
        }
    }

    /** Returns the queries of an applier whose code runs on the thread of the test. */
    private QueriesAwaitingApply queriesOf(StateMachine machine) {
        AtomicReference<ApplierContext> applier = new AtomicReference<>();
        BehaviorTestKit.create(Behaviors.<ApplierMessage>setup(actor -> Behaviors.withTimers(timers -> {
            applier.set(new ApplierContext(harness.parts, actor, timers, NOPLogger.NOP_LOGGER));
            return Behaviors.empty();
        })));
        Sessions sessions = new Sessions(HostedMachine.of(machine));
        IgnoredCommands ignored = new IgnoredCommands(HostedMachine.of(machine).members());
        return new QueriesAwaitingApply(applier.get(), sessions, ignored, new StoreHost(applier.get(), null), inFlight);
    }
}
