package io.balsa.machine.query;

import static io.balsa.machine.ScriptedDiskMachine.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.ScriptedDiskMachine;
import io.balsa.machine.apply.DiskApplier;
import io.balsa.model.DiskQuota;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Long queries on disk leave room for short ones, and end with their client. The applier has two readers. */
final class LongQueriesTest {
    private final ScriptedDiskMachine machine = new ScriptedDiskMachine();
    private final DiskApplier server = DiskApplier.on(new SimDisk()).start(machine, false);
    private final TestProbe<ClientReply> greedy = DiskApplier.anotherClient();

    @BeforeEach
    void configure() {
        server.configure(Levels.FOURTH, DiskQuota.NONE);
    }

    @AfterEach
    void close() {
        machine.proceed.release(100);
        server.close();
    }

    @Test
    void aRunningQueryEndsWhenItsClientGivesUp() throws InterruptedException {
        server.ask(greedy, bytes("endless a"), Optional.empty(), Optional.of(5000L));
        awaitBegun(1);
        pass(Duration.ofMillis(4999));
        assertThat(server.inspect(server.queries::count)).isOne();

        pass(Duration.ofMillis(1));

        expectBusy(greedy);
        assertThat(server.inspect(server.queries::count)).isZero();
    }

    @Test
    void aWaitingQueryIsDroppedWhenItsClientGivesUp() throws InterruptedException {
        askEndlessly(greedy, 2);
        awaitBegun(2);
        server.ask(server.client, bytes("endless b"), Optional.empty(), Optional.of(50L));

        pass(Duration.ofMillis(50));

        expectBusy(server.client);
        assertThat(machine.begun.availablePermits()).isZero();
    }

    @Test
    void aShortQueryPassesLongOnesThatHaveNoDeadline() throws InterruptedException {
        askEndlessly(greedy, 2);
        awaitBegun(2);
        pass(BackgroundQueries.SHORT);

        assertThat(server.query(bytes("get a"))).asString(UTF_8).isEqualTo("none");
    }

    @Test
    void aShortQueryWaitsForOneOfAnotherClientsManyLongOnes() throws InterruptedException {
        fillAllReaders(50);
        server.ask(bytes("get a"), Optional.empty());

        pass(BackgroundQueries.SHORT);
        awaitBegun(1);
        pass(BackgroundQueries.SHORT);

        server.client.expectMessageClass(ClientReply.Queried.class);
    }

    /** A node asks for all its clients on HTTP. */
    @Test
    void aShortQueryPassesABurstOfItsOwnClient() throws InterruptedException {
        fillAllReaders(50);
        server.ask(greedy, bytes("get a"), Optional.empty(), Optional.empty());

        pass(BackgroundQueries.SHORT);

        assertThat(answerTo(greedy)).isEqualTo("none");
    }

    @Test
    void theClientWithTheMostReadersMakesRoomAndStillGetsItsAnswers() throws InterruptedException {
        askEndlessly(greedy, 2);
        awaitBegun(2);
        pass(BackgroundQueries.SHORT);
        server.ask(bytes("endless b"), Optional.empty());
        awaitBegun(1);
        TestProbe<ClientReply> third = DiskApplier.anotherClient();
        server.ask(third, bytes("get a"), Optional.empty(), Optional.empty());

        pass(BackgroundQueries.SHORT);

        assertThat(answerTo(third)).isEqualTo("none");
        machine.proceed.release(3);
        assertThat(answerTo(server.client)).isEqualTo("b");
        assertThat(List.of(answerTo(greedy), answerTo(greedy))).containsOnly("a");
        assertThat(machine.starts).containsExactly("a", "a", "b", "a");
    }

    private void fillAllReaders(int queries) throws InterruptedException {
        askEndlessly(greedy, queries);
        awaitBegun(2);
        pass(BackgroundQueries.SHORT);
        awaitBegun(1);
    }

    private void askEndlessly(TestProbe<ClientReply> client, int count) {
        IntStream.range(0, count)
                .forEach(i -> server.ask(client, bytes("endless a"), Optional.empty(), Optional.empty()));
    }

    private void awaitBegun(int count) throws InterruptedException {
        assertThat(machine.begun.tryAcquire(count, 30, TimeUnit.SECONDS)).isTrue();
    }

    private static String answerTo(TestProbe<ClientReply> client) {
        return new String(client.expectMessageClass(ClientReply.Queried.class).answers()[0], UTF_8);
    }

    private static void expectBusy(TestProbe<ClientReply> client) {
        assertThat(client.expectMessageClass(ClientReply.Rejected.class).reason())
                .isEqualTo(Reason.BUSY);
    }

    /** Lets time pass for the queries, and gives them one tick. */
    private void pass(Duration time) {
        server.inspect(() -> server.clock.addAndGet(time.toNanos()));
        server.runTimers(QueriesAwaitingChange.TICK);
    }
}
