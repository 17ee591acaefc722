package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.Admin;
import io.balsa.client.Connection;
import io.balsa.client.LogSubscription;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.example.Bank;
import io.balsa.example.Bank.Balance;
import io.balsa.example.Bank.Transfer;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.EachClientKind;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Waiting;
import io.balsa.machine.NamedMachines;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestClusterExtension;
import io.balsa.testkit.TestNode;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The contract of a {@link Connection}, over Artery and over HTTP, with three servers. */
@Tag("light")
final class ConnectionIT {
    private static final Target TARGET = new Target("test", "main");
    private static final Config QUICK = ConfigFactory.parseString("raft.client.timeout = 2 s");

    @RegisterExtension
    static final TestClusterExtension NODES = TestClusterExtension.of(ClientKind.servedBy(
            TestCluster.of(() -> NamedMachines.of(new CountingMachine()).with("bank", new Bank()))));

    private final TestCluster cluster = NODES.cluster();
    private final List<Connection> opened = new ArrayList<>();

    @AfterEach
    void closeConnections() {
        opened.forEach(Connection::close);
    }

    @EachClientKind
    void commandsAndQueriesFindTheLeader(ClientKind kind) {
        Connection connection = open(kind);
        long before = count(connection);
        for (int i = 1; i <= 10; i++) {
            join(connection.submit(new byte[] {1}));
            assertThat(count(connection)).isEqualTo(before + i);
        }
    }

    @EachClientKind
    void thePairOfSessionAndSequenceIsAppliedOnceAndAnswersTheSame(ClientKind kind) {
        Connection connection = open(kind);
        long before = count(connection);
        long session = join(connection.openSession());
        Applied first = join(connection.submit(session, 1, new byte[] {1}));
        try (Connection other = kind.open(cluster)) {
            for (int i = 0; i < 10; i++) {
                assertThat(join(other.submit(session, 1, new byte[] {1})).index())
                        .isEqualTo(first.index());
            }
        }

        assertThat(count(connection)).isEqualTo(before + 1);
        join(connection.closeSession(session));
        assertThatThrownBy(() -> join(connection.submit(session, 2, new byte[] {1})))
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(RefusedException.class);
    }

    @EachClientKind
    void everyServerTellsItsStatusAndItsLog(ClientKind kind) {
        Connection connection = open(kind);
        long index = join(connection.submit(new byte[] {1})).index();
        for (String address : addresses()) {
            AdminReply.Status status = join(connection.admin().nodes().status(address));
            assertThat(status.cluster()).isEqualTo("test");
            cluster.await(
                    "the node has the entry",
                    () -> join(connection.admin().nodes().log(address, 1, 1)).lastIndex() >= index);
            assertThat(join(connection.admin().nodes().log(address, index, index))
                            .entries()
                            .first()
                            .index())
                    .isEqualTo(index);
        }
    }

    /** A client on HTTP uses only the addresses that it was given. */
    @Test
    void anActorClientOfTheLeaderAloneSurvivesIt() {
        TestNode leader = cluster.leader();
        try (Connection one = Connection.open(leader.address())) {
            long before = join(one.submit(new byte[] {1})).index();

            leader.stop();

            assertThat(join(one.submit(new byte[] {1})).index()).isGreaterThan(before);
        }
    }

    /** A node declines until it has run for an election timeout, which the test cannot see from outside. */
    @EachClientKind
    void theLeadershipMovesToTheNamedNode(ClientKind kind) {
        Connection connection = open(kind);
        TestNode next = cluster.followers().get(0);

        cluster.await(
                "the transfer succeeds",
                () -> join(connection
                        .admin()
                        .transferLeadership(next.id())
                        .handle((moved, declined) -> declined == null)));

        assertThat(next.raft().isLeader()).isTrue();
    }

    @EachClientKind
    void aSubscriberSeesEachEntryOnceAlsoWhenItsServerGoes(ClientKind kind) {
        Connection connection = open(kind);
        long last = join(connection.submit(new byte[] {1})).index();
        LogSubscription seen = connection.subscribe(last);
        last = expect(seen, last, last);

        for (TestNode node : cluster.nodes()) {
            node.stop();
            long next = join(connection.submit(new byte[] {1})).index();
            last = expect(seen, last + 1, next);
            node.restart();
        }

        connection.close();
        assertThat(seen.next(Waiting.LIMIT)).failsWithin(Waiting.LIMIT);
    }

    @EachClientKind
    void aValueOfAMebibyteGoesThereAndBack(ClientKind kind) {
        Connection connection = open(kind);
        byte[] large = new byte[1 << 20];
        large[0] = 'e';

        assertThat(join(connection.submit(large)).reply()).isEqualTo(large);
    }

    /** The value is larger than a message may be on the connection for small messages. */
    @EachClientKind
    void aPageOfTheLogMayHoldOneEntryOfAnySize(ClientKind kind) {
        Connection connection = open(kind);
        byte[] large = new byte[900 << 10];
        long index = join(connection.submit(large)).index();

        for (String address : addresses()) {
            cluster.await(
                    "the node has the entry",
                    () -> join(connection.admin().nodes().log(address, 1, 1)).lastIndex() >= index);
            AdminReply.LogPage page = join(connection.admin().nodes().log(address, index, index));
            LogEntry entry = page.entries().iterator().next();
            assertThat(((Payload.Command) entry.payload()).command()).isEqualTo(large);
        }
    }

    @EachClientKind
    void commandsOfManyThreadsAreAppliedOnceWhileEachNodeCrashes(ClientKind kind) {
        Connection connection = open(kind);
        long before = count(connection);
        List<CompletionStage<Applied>> answers = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            List<CompletionStage<Applied>> round = IntStream.range(0, 1000)
                    .parallel()
                    .mapToObj(number -> connection.submit(new byte[] {1}))
                    .toList();
            join(round.get(0));
            node.crash();
            round.forEach(ConnectionIT::join);
            answers.addAll(round);
            node.restart();
        }

        assertThat(answers.stream().map(answer -> join(answer).index())).doesNotHaveDuplicates();
        assertThat(count(connection)).isEqualTo(before + answers.size());
    }

    @EachClientKind
    void aTypedClientOfANamedMachineGetsRepliesAndTheReasonForARefusal(ClientKind kind) {
        TypedClient bank = TypedClient.of(open(kind).machine("bank"));
        long before = join(bank.read(new Balance("bob")));

        assertThat(join(bank.submit(new Transfer("ann", "bob", 5)))).isTrue();

        assertThat(join(bank.read(new Balance("bob")))).isEqualTo(before + 5);
        assertThat(join(bank.read(new Balance("bob"), Consistency.LEASE))).isEqualTo(before + 5);
        assertThat(join(bank.read(new Balance("eve"), Consistency.STALE))).isZero();
        assertThat(join(bank.read(new Balance("eve"), Duration.ofMinutes(1)))).isZero();
        assertThatThrownBy(() -> join(bank.submit(new Transfer("ann", null, 5))))
                .hasCauseInstanceOf(RefusedException.class)
                .hasMessageContainingAll("\"to\"", "use Optional");
    }

    @EachClientKind
    void aSubscriptionOfAMachineGetsItsCommandsAlone(ClientKind kind) {
        Connection connection = open(kind);
        long index = join(connection.submit(new byte[] {1})).index();
        try (LogSubscription bank = connection.machine("bank").subscribe(index)) {
            join(TypedClient.of(connection.machine("bank")).submit(new Transfer("ann", "bob", 1)));

            assertThat(join(bank.next(Waiting.LIMIT))).singleElement().matches(entry -> entry.index() > index);
            assertThat(bank.generation()).hasValue(0);
        }
    }

    @EachClientKind
    void anAdministratorSeesAndChangesTheMembersAndComparesTheirStates(ClientKind kind) {
        Admin admin = open(kind).admin();
        String follower = cluster.followers().get(0).id();

        join(admin.demote(follower));
        assertThat(join(admin.status()).members())
                .hasSize(3)
                .allMatch(member -> member.voter() != member.id().equals(follower));
        join(admin.promote(follower));

        assertThat(join(admin.verify(Waiting.LIMIT)).isSound()).isTrue();
        assertThatThrownBy(() -> join(admin.remove("node-1", "node-2", "node-3")))
                .hasCauseInstanceOf(RefusedException.class);
    }

    @EachClientKind
    void aCommandThatIsTooLargeIsRefusedAndTheNextOneIsNot(ClientKind kind) {
        Connection generous = open(kind, TARGET, ConfigFactory.parseString("raft.max-command-size = 2 MiB"));

        assertThatThrownBy(() -> join(generous.submit(new byte[3 << 19])))
                .cause()
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        told -> assertThat(told.refusal()).isEqualTo(Refusal.TOO_LARGE));
        assertThat(generous.submit(new byte[] {1})).succeedsWithin(Waiting.LIMIT);
    }

    @EachClientKind
    void anotherClusterRefuses(ClientKind kind) {
        Connection stranger = open(kind, new Target("other", "main"), ConfigFactory.empty());

        assertThatThrownBy(() -> join(stranger.submit(new byte[] {1})))
                .cause()
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        told -> assertThat(told.refusal()).isEqualTo(Refusal.FOREIGN));
    }

    /**
     * The first command may still reach the leader. The second one comes when the client has heard that no node knows
     * a leader. Until then a follower may pass it on to the old one, and cannot know whether it has arrived.
     */
    @EachClientKind
    void withoutAMajorityACommandThatIsCalledUnavailableIsNeverApplied(ClientKind kind) {
        Connection quick = open(kind, TARGET, QUICK);
        cluster.await("a command is applied", () -> failure(quick.submit(new byte[] {1})) == null);
        List<TestNode> followers = cluster.followers();
        long before = count(cluster.client());
        cluster.partition(followers.get(0));
        cluster.partition(followers.get(1));

        Throwable first = failure(quick.submit(new byte[] {1}));
        cluster.await("no node knows a leader", () -> cluster.nodes().stream().noneMatch(this::knowsLeader));
        Throwable read = failure(quick.read(new byte[0]));
        Throwable second = failure(quick.submit(new byte[] {1}));
        cluster.heal();

        assertThat(first).isInstanceOfAny(OutcomeUnknownException.class, UnavailableException.class);
        assertThat(read).isInstanceOf(UnavailableException.class);
        assertThat(second).isInstanceOf(UnavailableException.class);
        cluster.awaitApplied();
        assertThat(count(cluster.client())).isBetween(before, before + (first instanceof UnavailableException ? 0 : 1));
    }

    @EachClientKind
    void noServerIsUnavailable(ClientKind kind) {
        String nowhere = (kind == ClientKind.HTTP ? "http://" : "") + "127.0.0.1:" + Ports.free();
        try (Connection lost = Connection.open(List.of(nowhere), TARGET, QUICK)) {
            assertThat(failure(lost.submit(new byte[] {1}))).isInstanceOf(UnavailableException.class);
        }
    }

    private Connection open(ClientKind kind) {
        return open(kind, TARGET, ConfigFactory.empty());
    }

    private Connection open(ClientKind kind, Target target, Config settings) {
        List<String> endpoints = cluster.nodes().stream().map(kind::endpoint).toList();
        Connection connection = Connection.open(endpoints, target, settings.withFallback(cluster.config()));
        opened.add(connection);
        return connection;
    }

    private boolean knowsLeader(TestNode node) {
        return join(cluster.client().admin().nodes().status(node.address()))
                .leader()
                .isPresent();
    }

    private static long count(Connection connection) {
        return CountingMachine.number(join(connection.read(new byte[0])).reply());
    }

    /** Returns null if the stage succeeds. */
    private static Throwable failure(CompletionStage<?> stage) {
        return join(
                stage.handle((done, failure) -> failure instanceof CompletionException ? failure.getCause() : failure));
    }

    private List<String> addresses() {
        return cluster.nodes().stream().map(TestNode::address).toList();
    }

    /** Returns the last index that it has read, which may be after the wanted one. */
    private static long expect(LogSubscription log, long first, long last) {
        long index = first;
        while (index <= last) {
            List<LogEntry> entries = join(log.next(Waiting.LIMIT));
            assertThat(entries).as("entry %s", index).isNotEmpty();
            for (LogEntry entry : entries) {
                assertThat(entry.index()).isEqualTo(index++);
            }
        }
        return index - 1;
    }

    private static <T> T join(CompletionStage<T> stage) {
        return Waiting.join(stage);
    }
}
