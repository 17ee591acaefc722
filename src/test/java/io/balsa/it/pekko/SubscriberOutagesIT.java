package io.balsa.it.pekko;

import static io.balsa.it.fixture.Waiting.LIMIT;
import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Election;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.lock.protocol.LockProtocol;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.BalsaMessages.Committed;
import io.balsa.pekko.BalsaMessages.Subscribe;
import io.balsa.pekko.BalsaStreams;
import io.balsa.pekko.Board;
import io.balsa.pekko.Board.Pin;
import io.balsa.pekko.Board.Pinned;
import io.balsa.pekko.EventDelivery;
import io.balsa.pekko.MachineActor;
import io.balsa.pekko.MachineActor.SubscribeToEvents;
import io.balsa.testkit.TestCluster;
import io.balsa.testkit.TestNode;
import io.balsa.typed.TypedClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscriber actors and streams when their cluster is away, is upgraded, shuts down or fails. */
@Tag("light")
final class SubscriberOutagesIT {
    private static final String MACHINE = "raft.state-machine = \"io.balsa.pekko.Board$Emitting\"";
    private static final Config PATIENT = ConfigFactory.parseString("raft.client.timeout = 1 m");

    private final ActorTestKit kit = ActorTestKit.create();
    private final TestProbe<EventDelivery<Pinned>> subscriber = kit.createTestProbe();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aSubscriberWaitsForItsClusterAndItsConfirmationOutlastsAnOutage() throws Exception {
        try (TestCluster cluster = TestCluster.of(Board.Emitting::new)
                        .nodes(1)
                        .setting("raft.client.timeout", "2 s")
                        .start();
                Connection patient = Connection.open(PATIENT.withFallback(cluster.config()));
                LogLines log = new LogLines(Balsa.class)) {
            TypedClient board = TypedClient.of(cluster.client());
            join(TypedClient.of(patient).submit(new Pin("a")));
            TestNode node = cluster.leader();
            node.crash();
            subscribe(cluster.client());
            log.await("waits for the cluster");
            node.restart();
            EventDelivery<Pinned> first = subscriber.receiveMessage(LIMIT);

            node.crash();
            first.confirm();
            awaitTimeouts(board);
            node.restart();

            Waiting.await(
                    "the confirmation", () -> Waiting.served(board::readers).kept() == 0);
            join(TypedClient.of(patient).submit(new Pin("b")));
            assertThat(subscriber.receiveMessage(LIMIT).value()).isEqualTo(new Pinned("b"));
        }
    }

    /** A request that was sent before has failed by then. */
    private static void awaitTimeouts(TypedClient board) {
        for (int timeouts = 0; timeouts < 2; timeouts++) {
            assertThatThrownBy(() -> join(board.readers())).hasCauseInstanceOf(UnavailableException.class);
        }
    }

    @Test
    void aMachineWithoutEventsIsAFailureUnlessItsUpgradeHasBegun() throws Exception {
        try (TestCluster cluster = TestCluster.of(Board::new).nodes(2).start();
                LogLines log = new LogLines(Balsa.class)) {
            subscribe(cluster.client());
            assertThat(subscriber.receiveMessage(LIMIT).failure()).containsInstanceOf(RefusedException.class);

            upgrade(cluster, 0);
            subscribe(cluster.client());
            log.await("waits for the end of an upgrade");
            upgrade(cluster, 1);
            join(TypedClient.of(cluster.client()).submit(new Pin("a")));

            assertThat(subscriber.receiveMessage(LIMIT).value()).isEqualTo(new Pinned("a"));
        }
    }

    /** A new cluster runs the first version, which has no events, until each node has reported the second. */
    @Test
    void aSubscriberWaitsForTheLastNodeOfANewCluster() throws Exception {
        String named = "raft.machines.board = \"" + Board.Emitting.class.getName() + "\"";
        try (PekkoApplications applications = new PekkoApplications(folder, 3, named);
                LogLines log = new LogLines(Balsa.class)) {
            Balsa balsa = Balsa.get(applications.start(0));
            balsa.machine("board").tell(new SubscribeToEvents<>("view", Pinned.class, subscriber.getRef()));
            applications.start(1);
            log.await("waits for the end of an upgrade");
            applications.start(2);
            TypedClient board = TypedClient.of(balsa.connection().machine("board"));
            Waiting.await(
                    "the reader",
                    () -> join(board.readers()
                            .handle((readers, early) ->
                                    early == null && !readers.readers().isEmpty())));

            join(board.submit(new Pin("a")));

            assertThat(subscriber.receiveMessage(LIMIT).value()).isEqualTo(new Pinned("a"));
        }
    }

    private static void upgrade(TestCluster cluster, int node) {
        cluster.nodes().get(node).stop();
        cluster.nodes().get(node).restart(Board.Emitting::new);
        cluster.awaitApplied();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOrderlyShutdownIsNoError(boolean ofTheNodeOnly) throws Exception {
        try (PekkoApplications applications = new PekkoApplications(folder, 1, MACHINE);
                LogLines errors = new LogLines(Level.ERROR)) {
            ActorSystem<Void> system = applications.startServed(0);
            TestProbe<StatusReply<Committed>> entries = kit.createTestProbe();
            List<CompletionStage<Done>> streams = readEverything(system, entries);

            if (ofTheNodeOnly) {
                Balsa.get(system).raft().close();
                streams.subList(0, 2).forEach(Waiting::join);
                subscriber.expectNoMessage();
            }
            PekkoApplications.stop(system);

            assertThat(streams).allSatisfy(Waiting::join);
            subscriber.expectNoMessage();
            entries.expectNoMessage();
            assertThat(errors.all()).isEmpty();
        }
    }

    @Test
    void aNodeThatFailsIsAnError() throws Exception {
        try (PekkoApplications applications = new PekkoApplications(folder, 1, MACHINE)) {
            ActorSystem<Void> system = applications.startServed(0);
            TestProbe<StatusReply<Committed>> entries = kit.createTestProbe();
            List<CompletionStage<Done>> streams = readEverything(system, entries);

            Balsa.get(system).raft().connection().runtime().abort("the node has failed");

            assertThatThrownBy(subscriber.receiveMessage(LIMIT)::value).isInstanceOf(UnavailableException.class);
            assertThat(entries.receiveMessage(LIMIT).getError()).isInstanceOf(UnavailableException.class);
            PekkoApplications.stop(system);
            assertThat(streams)
                    .allSatisfy(stream ->
                            assertThatThrownBy(() -> join(stream)).hasCauseInstanceOf(UnavailableException.class));
        }
    }

    @Test
    void aStreamCompletesWithAnActorSystemThatHasNoExtension() {
        try (TestCluster cluster = TestCluster.of(Board.Emitting::new).nodes(1).start()) {
            CompletableFuture<Object> running = new CompletableFuture<>();
            CompletionStage<Done> stream =
                    BalsaStreams.entries(cluster.client(), 1).runForeach(running::complete, kit.system());
            join(running);

            PekkoApplications.stop(kit.system());

            assertThat(join(stream)).isEqualTo(Done.done());
        }
    }

    @Test
    void aReaderLeavesItsElectionBeforeItsConnectionIsClosed() {
        try (TestCluster cluster = TestCluster.of(Board.Emitting::new).nodes(1).start()) {
            Connection own = cluster.newClient();
            CoordinatedShutdown shutdown = CoordinatedShutdown.get(kit.system());
            shutdown.addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "close", () -> {
                own.runtime().abort("the process ends");
                return CompletableFuture.completedFuture(Done.done());
            });
            Election election = Coordination.of(cluster.client()).election(LockProtocol.OF_READERS + "view");
            subscribe(own);
            cluster.await("its term", () -> election.leader().isPresent());
            join(shutdown.runAll(CoordinatedShutdown.unknownReason()));

            assertThat(election.leader()).isEmpty();
        }
    }

    /** Returns two streams that wait for more, and one without demand. Both subscribers wait for more too. */
    private List<CompletionStage<Done>> readEverything(ActorSystem<?> system, TestProbe<StatusReply<Committed>> entries)
            throws Exception {
        Balsa balsa = Balsa.get(system);
        TypedClient board = TypedClient.of(balsa.connection());
        TestProbe<Object> running = kit.createTestProbe();
        List<CompletionStage<Done>> streams = List.of(
                BalsaStreams.events(board, "stream", Pinned.class).runForeach(running.getRef()::tell, system),
                BalsaStreams.entries(balsa, 1).run(system),
                BalsaStreams.entries(balsa, 1)
                        .watchTermination(Keep.right())
                        .to(Sink.never())
                        .run(system));
        balsa.machine().tell(new SubscribeToEvents<>("actor", Pinned.class, subscriber.getRef()));
        balsa.subscriptions().tell(new Subscribe(1_000_000, entries.getRef()));
        Waiting.await(
                "both readers", () -> Waiting.served(board::readers).readers().size() == 2);
        join(board.submit(new Pin("a")));
        subscriber.receiveMessage(LIMIT).confirm();
        running.receiveMessage(LIMIT);
        return streams;
    }

    private void subscribe(BalsaClient client) {
        kit.spawn(MachineActor.create(TypedClient.of(client)))
                .tell(new SubscribeToEvents<>("view", Pinned.class, subscriber.getRef()));
    }
}
