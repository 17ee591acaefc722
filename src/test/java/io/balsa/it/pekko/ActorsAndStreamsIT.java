package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.LogGapException;
import io.balsa.client.RefusedException;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Relays;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.LogEntry;
import io.balsa.model.PeerAddress;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.BalsaMessages;
import io.balsa.pekko.BalsaMessages.Committed;
import io.balsa.pekko.BalsaStreams;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The actors of the extension, and the source and sink for streams. */
@Tag("light")
final class ActorsAndStreamsIT {
    private static final String SETTINGS = """
            raft {
              state-machine = "io.balsa.it.fixture.CountingMachine"
              subscription { max = 2, window = 64 KiB, timeout = 10 m }
              storage { segment-size = 2 MiB, tail-size = 2 MiB }
              snapshot { retain-size = 1 KiB, retain-entries = 1, keep = 1 }
            }
            """;
    private static final byte[] ECHO = {'e', 7};
    private static final byte[] TOO_LARGE = new byte[2 << 20];

    @TempDir
    private Path folder;

    private PekkoApplications applications;
    private ActorSystem<Void> system;
    private Balsa balsa;

    @AfterEach
    void stop() {
        applications.close();
    }

    /** Uses the last of the applications. */
    private List<ActorSystem<Void>> start(int nodes, int count) {
        applications = new PekkoApplications(folder, nodes, SETTINGS);
        List<ActorSystem<Void>> all = applications.startFirst(count);
        system = all.get(count - 1);
        balsa = Balsa.get(system);
        if (count >= nodes) {
            all.forEach(each -> FirstAnswer.await(Balsa.get(each)));
        }
        return all;
    }

    @Test
    void actorsAnswerWithAStatus() {
        start(1, 1);
        Applied applied = Waiting.join(ask(ECHO));
        CompletionStage<Applied> count = AskPattern.askWithStatus(
                balsa.queries(),
                replyTo -> new BalsaMessages.Query(ECHO, Consistency.LINEARIZABLE, replyTo),
                Waiting.LIMIT,
                system.scheduler());

        assertThat(applied.reply()).isEqualTo(ECHO);
        assertThat(CountingMachine.number(Waiting.join(count).reply())).isEqualTo(1);
        assertThatThrownBy(() -> Waiting.join(ask(TOO_LARGE))).hasCauseInstanceOf(RefusedException.class);
    }

    @Test
    void aSubscriberGetsMoreWhenItAsks() {
        start(1, 1);
        long first = Waiting.join(ask(ECHO)).index();
        TestProbe<StatusReply<Committed>> subscriber = TestProbe.create(system);
        balsa.subscriptions().tell(new BalsaMessages.Subscribe(first, subscriber.getRef()));
        Committed block = subscriber.receiveMessage(Waiting.LIMIT).getValue();
        Waiting.join(ask(ECHO));
        subscriber.expectNoMessage();

        block.next().tell(Done.done());

        assertThat(block.entries().get(0).index()).isEqualTo(first);
        assertThat(subscriber
                        .receiveMessage(Waiting.LIMIT)
                        .getValue()
                        .entries()
                        .get(0)
                        .index())
                .isEqualTo(first + block.entries().size());
    }

    @Test
    void aFlowKeepsContextsAndASinkFailsWithItsCommand() {
        start(1, 1);
        List<Pair<Applied, Integer>> results = Waiting.join(Source.range(0, 99)
                .map(number -> Pair.create(new byte[] {'e', number.byteValue()}, number))
                .via(BalsaStreams.<Integer>flowWithContext(balsa, 8).asFlow())
                .runWith(Sink.seq(), system));

        assertThat(results).hasSize(100).allMatch(result -> result.first().reply()[1] == result.second());
        assertThatThrownBy(() -> Waiting.join(Source.single(TOO_LARGE).runWith(BalsaStreams.sink(balsa, 1), system)))
                .hasCauseInstanceOf(RefusedException.class);
    }

    @Test
    void aSinkTakesNoMoreThanMayBeInFlight() {
        start(3, 1); // no majority, so no command is answered
        TestProbe<byte[]> taken = TestProbe.create(system);

        Source.repeat(ECHO)
                .take(100)
                .map(command -> {
                    taken.getRef().tell(command);
                    return command;
                })
                .runWith(BalsaStreams.sink(balsa, 5), system);

        assertThat(taken.receiveSeveralMessages(5, Waiting.LIMIT)).hasSize(5);
        taken.expectNoMessage();
    }

    @Test
    void cancelledSourcesMakeRoomForOthersAndAClosedNodeCompletesThem() {
        start(1, 1);
        write(10);
        for (int from = 1; from <= 10; from++) {
            assertThat(Waiting.join(BalsaStreams.entries(balsa, from).runWith(Sink.head(), system))
                            .index())
                    .isEqualTo(from);
        }
        CompletionStage<Done> endless = BalsaStreams.entries(balsa, 1).run(system);

        balsa.raft().close();

        assertThat(Waiting.join(endless)).isEqualTo(Done.done());
    }

    /** A source without back-pressure would have read all entries before the snapshot. */
    @Test
    void aSlowStreamIsToldWhichEntriesASnapshotHasTaken() throws Exception {
        start(1, 1);
        CompletionStage<LogEntry> future = BalsaStreams.entries(balsa, 9000).runWith(Sink.head(), system);
        SinkQueueWithCancel<Object> slow = BalsaStreams.entries(balsa, 1)
                .<Object>map(LogEntry::index)
                .recover(new PFBuilder<Throwable, Object>()
                        .match(LogGapException.class, gap -> gap)
                        .build())
                .runWith(Sink.queue(), system);
        long firstIndex = writeAndCompact();

        long next = 1;
        Object last = Waiting.join(slow.pull()).orElseThrow();
        for (; last.equals(next); next++) {
            last = Waiting.join(slow.pull()).orElseThrow();
        }

        assertThat(((LogGapException) last).firstMissing()).isEqualTo(next);
        assertThat(((LogGapException) last).firstAvailable()).isGreaterThanOrEqualTo(firstIndex);
        write(1000);
        assertThat(Waiting.join(future).index())
                .as("an index beyond the log is no gap")
                .isEqualTo(9000);
    }

    private long writeAndCompact() throws Exception {
        String node = applications.config(0).getString("raft.peers.node-0");
        write(8000);
        Waiting.join(balsa.connection().admin().nodes().snapshot(node));
        LongSupplier firstIndex = () ->
                Waiting.join(balsa.connection().admin().nodes().status(node)).firstIndex();
        Waiting.await("a shorter log", () -> firstIndex.getAsLong() > 1);
        return firstIndex.getAsLong();
    }

    /** Each node ends once, so the leader and the node that delivers are among them. */
    @Test
    void sourceAndSinkGoOnWhenNodesEnd() throws Exception {
        List<ActorSystem<Void>> all = start(3, 4);
        List<Long> seen = new CopyOnWriteArrayList<>();
        BalsaStreams.entries(balsa, 1).runForeach(entry -> seen.add(entry.index()), system);
        for (int node = 0; node < 3; node++) {
            all.get(node).terminate();
            write(500);
            PekkoApplications.stop(all.get(node));
            long last = Waiting.join(ask(ECHO)).index();
            Waiting.await("entry " + last, () -> seen.size() >= last);
            applications.startServed(node);
        }

        List<Long> indexes = List.copyOf(seen);
        assertThat(indexes)
                .isEqualTo(LongStream.rangeClosed(1, indexes.size()).boxed().toList());
        assertThat(CountingMachine.number(
                        Waiting.join(balsa.connection().read(ECHO)).reply()))
                .isEqualTo(1503);
    }

    /** Three sources begin at three nodes. The one that is cut off from its peers goes on sending signs of life. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void aSourceLeavesANodeThatIsCutOff() throws Exception {
        applications = new PekkoApplications(folder, 3, SETTINGS + "raft.subscription.max = 9");
        try (Relays network = new Relays()) {
            system = applications.start(3);
            balsa = Balsa.get(system);
            for (int i = 0; i < 3; i++) {
                String node = applications.config(i).getString("raft.peers.node-" + i);
                applications.start(
                        i, network.attach(i, PeerAddress.parse(node).port()).atPath("raft.extension"));
                Waiting.served(() -> balsa.connection().admin().nodes().status(node));
            }
            FirstAnswer.await(balsa);
            List<AtomicLong> seen = Stream.generate(AtomicLong::new).limit(3).toList();
            seen.forEach(last -> BalsaStreams.entries(balsa, 1).runForeach(entry -> last.set(entry.index()), system));
            writeAndAwait(seen);

            network.cut(1, 0);
            network.cut(2, 0);

            writeAndAwait(seen);
        }
    }

    private void writeAndAwait(List<AtomicLong> seen) throws Exception {
        long index = Waiting.join(ask(ECHO)).index();
        Waiting.await("entry " + index, () -> seen.stream().allMatch(last -> last.get() >= index));
    }

    private void write(int commands) {
        Waiting.join(Source.repeat(new byte[1024]).take(commands).runWith(BalsaStreams.sink(balsa, 64), system));
    }

    private CompletionStage<Applied> ask(byte[] command) {
        return AskPattern.askWithStatus(
                balsa.commands(),
                replyTo -> new BalsaMessages.Submit(command, replyTo),
                Waiting.LIMIT,
                system.scheduler());
    }
}
