package io.balsa.pekko;

import static io.balsa.it.fixture.Waiting.LIMIT;
import static io.balsa.it.fixture.Waiting.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.balsa.client.LogSubscription;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.example.Drinks;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.machine.NamedMachines;
import io.balsa.pekko.Board.Clear;
import io.balsa.pekko.Board.Count;
import io.balsa.pekko.Board.Pin;
import io.balsa.pekko.Board.Take;
import io.balsa.pekko.KeyValueActor.Get;
import io.balsa.pekko.MachineActor.Await;
import io.balsa.pekko.MachineActor.Execute;
import io.balsa.pekko.MachineActor.ExecuteVoid;
import io.balsa.pekko.MachineActor.Read;
import io.balsa.pekko.MachineActor.Request;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.typed.Command;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Commands and queries as messages, in an application that is a client of a key-value store with a named machine. */
final class MachineActorTest {
    @RegisterExtension
    static final TestClusterExtension NODE = TestClusterExtension.of(
            TestCluster.of(() -> NamedMachines.of(new KeyValueMachine()).with("board", new Board()))
                    .nodes(1));

    private static ActorTestKit kit;
    private static ActorRef<Request> board;

    /** The entries that the running test has written. */
    private long firstIndex;

    private record Unwritable(Thread thread) implements Command<Integer> {}

    @BeforeAll
    static void start() {
        kit = ActorTestKit.create(
                ConfigFactory.parseString(PekkoApplications.clientOf(NODE.cluster()) + "raft.client.timeout = 1 m"));
        board = Balsa.get(kit.system()).machine("board");
    }

    @AfterAll
    static void stop() {
        PekkoApplications.stop(kit.system());
    }

    @BeforeEach
    void clear(TestCluster cluster) {
        assertThat(MachineActorTest.<Void>ask(to -> new Execute<>(new Clear(), to)))
                .isNull();
        firstIndex = cluster.leader().raft().appliedIndex();
    }

    @Test
    void repliesHaveTheTypesThatTheRecordsName() {
        TestProbe<StatusReply<Integer>> two = kit.createTestProbe();
        board.tell(new Await<>(new Count(2), Duration.ofMinutes(5), two.getRef()));

        int pinned = ask(to -> new Execute<>(new Pin("tea"), to));
        int counted = ask(to -> new Read<>(new Count(0), to));
        pin();

        assertThat(pinned).isEqualTo(counted).isEqualTo(1);
        two.expectMessage(LIMIT, StatusReply.success(2));
        assertThat(Balsa.get(kit.system()).machine("board")).isEqualTo(board);
    }

    @Test
    void anActorCanAskForACommandWithoutAReply() {
        TestProbe<Object> seen = kit.createTestProbe();

        kit.spawn(Behaviors.setup(context -> {
            context.askWithStatus(
                    Done.class,
                    board,
                    LIMIT,
                    to -> new ExecuteVoid(new Clear(), to),
                    (done, failure) -> failure == null ? done : failure);
            return Behaviors.monitor(Object.class, seen.getRef(), Behaviors.receiveMessage(any -> Behaviors.same()));
        }));

        seen.expectMessage(LIMIT, Done.done());
    }

    @Test
    void aBadRequestGetsAnErrorAndTheActorGoesOn() {
        TestProbe<StatusReply<Integer>> replies = kit.createTestProbe();

        board.tell(new Execute<>(new Unwritable(Thread.currentThread()), replies.getRef()));
        assertThat(replies.receiveMessage(LIMIT).getError()).isInstanceOf(IllegalArgumentException.class);
        board.tell(new Execute<>(new Pin(null), replies.getRef()));
        assertThat(replies.receiveMessage(LIMIT).isError()).isTrue();
        Balsa.get(kit.system()).machine("bored").tell(new Read<>(new Count(0), replies.getRef()));
        assertThat(replies.receiveMessage(LIMIT).getError()).isInstanceOf(RefusedException.class);
        Balsa.get(kit.system()).machine().tell(new Execute<>(new Pin("not typed"), replies.getRef()));
        assertThat(replies.receiveMessage(LIMIT).isError()).isTrue();

        board.tell(new Execute<>(new Pin("tea"), replies.getRef()));
        replies.expectMessage(LIMIT, StatusReply.success(1));
    }

    @Test
    void aWaiterThatHasStoppedGetsNothing() {
        TestProbe<StatusReply<Boolean>> gone = kit.createTestProbe();
        TestProbe<StatusReply<Boolean>> next = kit.createTestProbe();
        board.tell(new Execute<>(new Take(), gone.getRef()));
        awaitCommand("Take");
        board.tell(new Execute<>(new Take(), next.getRef()));

        gone.stop();
        awaitCommand("Release");
        pin();

        next.expectMessage(LIMIT, StatusReply.success(true));
    }

    @Test
    void anAskThatHasTimedOutGetsNothing() {
        CompletionStage<Boolean> taken = AskPattern.askWithStatus(
                board, to -> new Execute<>(new Take(), to), Duration.ofMillis(100), kit.scheduler());
        assertThatThrownBy(() -> join(taken)).hasCauseInstanceOf(TimeoutException.class);

        assertThatTheNextNoteStays();
    }

    @Test
    void anActorThatStopsTakesItsCommandsFromTheStash(TestCluster cluster) {
        TestProbe<StatusReply<Boolean>> taker = kit.createTestProbe();
        ActorRef<Request> own =
                kit.spawn(MachineActor.create(TypedClient.of(cluster.client().machine("board"))));
        own.tell(new Execute<>(new Take(), taker.getRef()));
        awaitCommand("Take");

        kit.stop(own, LIMIT);

        assertThat(taker.receiveMessage(LIMIT).getError()).isInstanceOf(OutcomeUnknownException.class);
        assertThatTheNextNoteStays();
    }

    @Test
    void putAndGetUseTheStoreOfTheNode(TestCluster cluster) throws MalformedException {
        TestProbe<StatusReply<Optional<String>>> found = kit.createTestProbe();
        ActorRef<KeyValueActor.Request> store = Balsa.get(kit.system()).keyValues();
        store.tell(new Get("", found.getRef()));
        assertThat(found.receiveMessage(LIMIT).getError()).isInstanceOf(IllegalArgumentException.class);
        store.tell(new Get("drink", found.getRef()));
        found.expectMessage(LIMIT, StatusReply.success(Optional.empty()));

        assertThat(join(Drinks.putAndGet(kit.system(), LIMIT))).contains("tea");

        byte[] get = new KvQuery.Get("drink".getBytes(UTF_8)).encode();
        assertThat(KvReply.decode(join(cluster.client().read(get)).reply()).value())
                .asString(UTF_8)
                .isEqualTo("tea");
    }

    private void assertThatTheNextNoteStays() {
        awaitCommand("Release");
        pin();
        assertThat(MachineActorTest.<Integer>ask(to -> new Read<>(new Count(0), to)))
                .isEqualTo(1);
    }

    private void awaitCommand(String name) {
        try (LogSubscription log = NODE.cluster().client().machine("board").subscribe(firstIndex)) {
            NODE.cluster()
                    .await(
                            "the log has " + name,
                            () -> join(log.next(Duration.ofSeconds(1))).stream()
                                    .flatMap(entry -> entry.command().stream())
                                    .anyMatch(command -> new String(command, UTF_8).contains(name)));
        }
    }

    private static void pin() {
        MachineActorTest.<Integer>ask(to -> new Execute<>(new Pin("rice"), to));
    }

    private static <R> R ask(Function<ActorRef<StatusReply<R>>, Request> request) {
        return join(AskPattern.askWithStatus(board, request, LIMIT, kit.scheduler()));
    }
}
