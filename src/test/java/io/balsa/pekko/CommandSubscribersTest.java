package io.balsa.pekko;

import static io.balsa.it.fixture.Waiting.LIMIT;
import static io.balsa.it.fixture.Waiting.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Applied;
import io.balsa.client.Connection;
import io.balsa.client.LogGapException;
import io.balsa.client.RefusedException;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.example.Wallets;
import io.balsa.example.Wallets.Deposit;
import io.balsa.it.fixture.LogLines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.machine.NamedMachines;
import io.balsa.pekko.Board.Clear;
import io.balsa.pekko.Board.Pin;
import io.balsa.pekko.KeyValueCommand.Put;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.typed.Command;
import io.balsa.typed.TypedClient;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Supervision;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Subscriber actors and streams of committed commands, while the cluster works. */
final class CommandSubscribersTest {
    @RegisterExtension
    static final TestClusterExtension NODE = TestClusterExtension.of(
            TestCluster.of(() -> NamedMachines.of(new KeyValueMachine()).with("board", new Board()))
                    .shards("wallets", 3, Wallets::new)
                    .shards("settings", 2, KeyValueMachine::new)
                    .nodes(1));

    private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
    private final TestProbe<CommandDelivery<KeyValueCommand>> subscriber = kit.createTestProbe();
    private final Connection client = NODE.cluster().client();
    private final TypedClient board = TypedClient.of(client.machine("board"));
    private final ActorRef<KeyValueActor.Request> store = kit.spawn(KeyValueActor.create(client));

    /** The index after which the commands of this test come. */
    private final long before =
            submit(new KvCommand.Append(bytes("a test begins"))).index();

    /** The records of a program that is older or newer than the nodes. */
    private static final class Changed {
        record Pin(int text) implements Command<Integer> {}
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aPutArrivesWithItsKeyAndValueWhicheverClientWroteIt() {
        TestProbe<StatusReply<Done>> written = kit.createTestProbe();
        subscribe(before);

        long plain = submit(put("drink", "tea")).index();
        store.tell(new KeyValueActor.Put("Grüße", "hello", written.getRef()));
        written.receiveMessage(LIMIT).getValue();
        join(board.submit(new Pin("for another state machine")));
        submit(new KvCommand.PutExpiring(bytes("seat"), 60_000, bytes("taken")));

        CommittedCommand<KeyValueCommand> first = expect(new Put("drink", "tea"));
        assertThat(first.index()).isEqualTo(plain);
        assertThat(first.term()).isEqualTo(join(client.admin().status()).term());
        expect(new Put("Grüße", "hello"));
        expect(new Put("seat", "taken"));
    }

    @Test
    void everyKindOfCommandHasARecord() {
        byte[] key = bytes("k");
        submit(new KvCommand.CompareAndSet(key, Optional.of(bytes("other")), bytes("v")));
        submit(new KvCommand.Increment(key, 3));
        submit(new KvCommand.PutKeepingExpiry(key, bytes("v")));
        submit(new KvCommand.Transaction(
                List.of(new KvCommand.Condition(key, Optional.empty())), List.of(new KvCommand.Delete(key))));

        assertThat(take(
                        4,
                        BalsaStreams.commands(client, KeyValueCommand.class, "" + (before - 1))
                                .drop(1)))
                .extracting(CommittedCommand::command)
                .containsExactly(
                        new KeyValueCommand.CompareAndSet("k", Optional.of("other"), "v"),
                        new KeyValueCommand.Increment("k", 3),
                        new KeyValueCommand.Replace("k", "v"),
                        new KeyValueCommand.Transaction(
                                List.of(new KeyValueCommand.Condition("k", Optional.empty())),
                                List.of(new KeyValueCommand.Delete("k"))));
    }

    @Test
    void aValueThatIsNotTextArrivesAsBytesIfTheSubscriberAsksForThem() {
        submit(new KvCommand.Increment(bytes("of another type"), 1));
        submit(new KvCommand.Put(bytes("image"), new byte[] {-1, 0}));

        assertThat(take(1, BalsaStreams.commands(client, KvCommand.Put.class, "" + before)))
                .singleElement()
                .satisfies(put -> assertThat(put.command().value()).containsExactly(-1, 0));
    }

    @Test
    void aRetriedCommandArrivesOnceEvenIfTheSubscriberResumesBeforeTheRetry() {
        long session = join(client.openSession());
        subscribe(before);
        join(client.submit(session, 1, put("retried", "1").encode()));
        String bookmark = expect(new Put("retried", "1")).bookmark();

        join(client.submit(session, 1, put("retried", "1").encode()));
        submit(put("next", "2"));

        expect(new Put("next", "2"));
        assertThat(take(1, BalsaStreams.commands(client, KeyValueCommand.class, bookmark)))
                .extracting(CommittedCommand::command)
                .containsExactly(new Put("next", "2"));
    }

    @Test
    void aRefusedCommandDoesNotArrive() {
        long session = join(client.openSession());
        join(client.closeSession(session));
        assertThat(client.submit(session, 1, put("of a closed session", "").encode()))
                .failsWithin(LIMIT);
        submit(put("", "without a key"));
        join(client.submit(bytes("no command at all")));
        join(client.machine("board").submit(bytes("Pin {not a record")));
        submit(put("sound", "1"));
        join(board.submit(new Pin("sound")));

        subscribe(before);

        expect(new Put("sound", "1"));
        assertThat(take(1, BalsaStreams.commands(board, Pin.class, "" + before)))
                .extracting(CommittedCommand::command)
                .containsExactly(new Pin("sound"));
    }

    @Test
    void aTypedSubscriberGetsOnlyTheCommandsOfItsType() {
        TestProbe<Optional<Pin>> pins = kit.createTestProbe();
        kit.spawn(MachineActor.create(board))
                .tell(new SubscribeToCommands<>(Pin.class, pins.getRef(), next -> Optional.of(next.command()))
                        .after(before));

        join(board.submit(new Clear()));
        join(client.submit(bytes("Pin {\"text\":\"for the main state machine\"}")));
        join(board.submit(new Pin("a")));

        pins.expectMessage(LIMIT, Optional.of(new Pin("a")));
    }

    @Test
    void eachCommandComesWhenTheLastIsConfirmedAndAForgottenConfirmationIsLogged() throws Exception {
        List.of("a", "b", "c").forEach(key -> submit(put(key, "")));
        subscribe(before);
        CommandDelivery<KeyValueCommand> first = subscriber.receiveMessage(LIMIT);
        subscriber.expectNoMessage();

        first.confirm();
        first.confirm();

        assertThat(subscriber.receiveMessage(LIMIT).command()).isEqualTo(new Put("b", ""));
        subscriber.expectNoMessage();
        try (LogLines log = new LogLines(Balsa.class)) {
            ManualTime.get(kit.system()).timePasses(CommandSubscriptionActor.WARN_AFTER);
            log.await("call confirm()");
        }
    }

    @Test
    void aSecondSubscriptionReplacesTheFirst() {
        submit(put("a", ""));
        submit(put("b", ""));
        subscribe(before);
        CommandDelivery<KeyValueCommand> ofTheFirst = subscriber.receiveMessage(LIMIT);

        subscribe(before);
        CommandDelivery<KeyValueCommand> ofTheSecond = subscriber.receiveMessage(LIMIT);
        ofTheFirst.confirm();

        assertThat(ofTheSecond.committed()).isEqualTo(ofTheFirst.committed());
        subscriber.expectNoMessage();
    }

    @Test
    void theSubscriberOfASetGetsAllShardsAndResumesInAll() {
        TypedClient wallets = TypedClient.ofSet(client, "wallets");
        List<Deposit> deposits = IntStream.range(0, 20)
                .mapToObj(number -> new Deposit("wallet-" + number, 1))
                .toList();
        deposits.forEach(deposit -> join(wallets.submit(deposit)));

        List<CommittedCommand<Deposit>> first = take(9, BalsaStreams.commands(wallets, Deposit.class));
        List<CommittedCommand<Deposit>> rest = take(
                11, BalsaStreams.commands(wallets, Deposit.class, first.get(8).bookmark()));

        assertThat(Stream.concat(first.stream(), rest.stream()))
                .allMatch(one -> NODE.cluster()
                        .shardOf("wallets", one.command().wallet())
                        .equals("wallets-" + one.shard()))
                .extracting(CommittedCommand::command)
                .containsExactlyInAnyOrderElementsOf(deposits);
        assertFails(BalsaStreams.commands(wallets, Deposit.class, "5"), IllegalArgumentException.class, "3 logs");
    }

    @Test
    void aKeyValueShardAndItsSetHaveCommandsToo() {
        var shard = join(client.shards("settings")).of("color");
        join(shard.machine(CoordinationMachines.KEYS)
                .submit(put("color", "blue").encode()));

        kit.spawn(KeyValueActor.create(shard))
                .tell(new SubscribeToCommands<>(KeyValueCommand.class, subscriber.getRef()));
        String bookmark = expect(new Put("color", "blue")).bookmark();
        kit.spawn(MachineActor.create(TypedClient.ofSet(client, "settings")))
                .tell(new SubscribeToCommands<>(KeyValueCommand.class, subscriber.getRef()));

        expect(new Put("color", "blue"));
        IntStream.range(0, 10).forEach(more -> submit(put("so that main has that index", "")));
        assertFails(BalsaStreams.commands(client, Put.class, bookmark), LogGapException.class, "from another one");
    }

    @Test
    void aMistakeIsAFailureThatSaysWhatToDo() {
        join(board.submit(new Pin("a")));

        assertFails(BalsaStreams.commands(client, Pin.class), RefusedException.class, "is not a typed state machine");
        assertFails(BalsaStreams.commands(board, Put.class), RefusedException.class, "subscribe to its own commands");
        assertFails(BalsaStreams.commands(client.machine("bored"), Pin.class), RefusedException.class, "raft.machines");
        assertFails(BalsaStreams.commands(client, Put.class, "999999"), LogGapException.class, "without a bookmark");
        assertFails(BalsaStreams.commands(board, Changed.Pin.class), IllegalStateException.class, "cannot be read");
        assertThatThrownBy(() -> BalsaStreams.commands(client, Put.class, "-1")).hasMessageContaining("0 for the");
        TestProbe<CommandDelivery<Board.Pinned>> ofEvents = kit.createTestProbe();
        store.tell(new SubscribeToCommands<>(Board.Pinned.class, ofEvents.getRef()));
        assertThatThrownBy(ofEvents.receiveMessage(LIMIT)::command).hasMessageContaining("not a type of commands");
    }

    /** The stream must fail even if its user resumes after failures. */
    private void assertFails(Source<?, ?> source, Class<? extends Exception> type, String advice) {
        assertThat(source.toMat(Sink.head(), (_, head) -> head)
                        .addAttributes(ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider()))
                        .run(kit.system()))
                .failsWithin(LIMIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(type)
                .withMessageContaining(advice);
    }

    private <T> List<T> take(int count, Source<T, ?> source) {
        return join(source.take(count).runWith(Sink.seq(), kit.system()));
    }

    private void subscribe(long after) {
        store.tell(new SubscribeToCommands<>(KeyValueCommand.class, subscriber.getRef()).after(after));
    }

    private CommittedCommand<KeyValueCommand> expect(KeyValueCommand command) {
        CommandDelivery<KeyValueCommand> delivery = subscriber.receiveMessage(LIMIT);
        assertThat(delivery.command()).isEqualTo(command);
        delivery.confirm();
        return delivery.committed();
    }

    private Applied submit(KvCommand command) {
        return join(client.submit(command.encode()));
    }

    private static KvCommand put(String key, String value) {
        return new KvCommand.Put(bytes(key), bytes(value));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
