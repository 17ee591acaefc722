package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Raft;
import io.balsa.client.BalsaClient;
import io.balsa.client.ConnectionSource;
import io.balsa.config.BadConfigException;
import io.balsa.coordination.Coordination;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.BalsaSetup;
import io.balsa.role.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the extension starts and ends with its application. */
@Tag("light")
final class ExtensionIT {
    private static final byte[] COMMAND = {1};
    private static final String COUNTER = "raft.state-machine = \"io.balsa.it.fixture.CountingMachine\"\n";
    private static final String CLUSTER = "pekko.actor.provider = cluster\n";

    @TempDir
    private Path folder;

    @Test
    void theConfigurationAloneStartsANodeThatIgnoresTheRemotingOfTheApplication() {
        String settings = """
                pekko.extensions = ["io.balsa.pekko.Balsa$Id"]
                pekko.remote.artery { transport = tls-tcp, bind.port = 1 }
                """;
        try (PekkoApplications applications = new PekkoApplications(folder, 1, COUNTER + settings)) {
            applications.create(applications.setup(0));
            Balsa client = Balsa.get(applications.startServed(1));

            Waiting.join(client.connection().submit(COMMAND));

            assertThat(count(client)).isEqualTo(1);
            assertThatThrownBy(client::raft).hasMessageContaining("raft.node-id is not set");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "raft.state-machine = NoSuchClass, pass a BalsaSetup",
        "raft.state-machine = java.lang.String, implements StateMachine",
        "raft.extension.survive-downing = perhaps, survive-downing",
        "raft.nodeid = node-0, Did you mean raft.node-id"
    })
    void aWrongSettingIsNamed(String setting, String advice) {
        try (PekkoApplications applications = new PekkoApplications(folder, 1, setting)) {
            assertThatThrownBy(() -> applications.start(0))
                    .isInstanceOf(BadConfigException.class)
                    .hasMessageContaining(advice);
        }
    }

    @Test
    void theNodeServesTheLastActorAndStopsBeforeTheApplicationHasTerminated() {
        try (PekkoApplications applications = new PekkoApplications(folder, 1, COUNTER)) {
            ActorSystem<Void> first = applications.startServed(0);
            Raft raft = Balsa.get(first).raft();
            Waiting.join(raft.submit(COMMAND));
            Behavior<Void> last = Behaviors.receive((context, none) -> Behaviors.same(), (context, stopped) -> {
                Waiting.join(raft.submit(COMMAND));
                return Behaviors.same();
            });
            first.systemActorOf(last, "last", Props.empty());
            CompletableFuture<Boolean> hasStopped = new CompletableFuture<>();
            first.classicSystem().registerOnTermination((Runnable)
                    () -> hasStopped.complete(raft.connection().isClosed()));

            PekkoApplications.stop(first);

            assertThat(hasStopped).isCompletedWithValue(true);
            assertThat(count(Balsa.get(applications.startServed(0)))).isEqualTo(2);
            assertThat(Waiting.join(raft.whenStopped())).isTrue();
        }
    }

    @Test
    void theConfigurationAloneStartsShards() {
        String settings = "raft.shards.accounts { count = 2, state-machine = io.balsa.it.fixture.CountingMachine }";
        try (PekkoApplications applications = new PekkoApplications(folder, 3, settings)) {
            Balsa node = Balsa.get(applications.startFirst(3).get(0));
            List<BalsaClient> shards =
                    Waiting.served(() -> node.connection().shards("accounts")).all();
            shards.forEach(FirstAnswer::await);

            Waiting.join(shards.get(1).submit(COMMAND));

            assertThat(shards).map(ExtensionIT::count).containsExactly(0L, 1L);
        }
    }

    /** A node declines to lead until it has run for an election timeout. So the youngest node is made leader first. */
    @Test
    void aLeaderThatEndsHandsOver() throws Exception {
        try (PekkoApplications applications = new PekkoApplications(folder, 3, COUNTER);
                LogLines log = new LogLines(RaftNode.class)) {
            List<ActorSystem<Void>> all = applications.startFirst(3);
            all.forEach(system -> FirstAnswer.await(Balsa.get(system)));
            Raft youngest = Balsa.get(all.get(2)).raft();
            Waiting.await("node-2 leads", () -> {
                Waiting.join(youngest.admin().transferLeadership("node-2").handle((moved, declined) -> null));
                return youngest.isLeader();
            });
            Waiting.join(youngest.submit(COMMAND));

            PekkoApplications.stop(all.get(2));

            log.await("asked by the leader node-2");
        }
    }

    @Test
    void theNodeOutlivesADownedApplicationAndServesTheNextOne() throws Exception {
        try (PekkoApplications applications = new PekkoApplications(folder, 1, COUNTER + CLUSTER)) {
            Raft raft = down(applications.startServed(0));

            Waiting.join(raft.submit(COMMAND));
            ActorSystem<Void> next = applications.startServed(0);

            assertThat(Balsa.get(next).raft()).isSameAs(raft);
            PekkoApplications.awaitLeases(next);
            PekkoApplications.stop(next);
            assertThat(Waiting.join(raft.whenStopped())).isTrue();
        }
    }

    @Test
    void aDownedApplicationLosesItsElectionsAlthoughItsNodeGoesOn() throws Exception {
        try (PekkoApplications applications = new PekkoApplications(folder, 1, CLUSTER)) {
            ActorSystem<Void> system = applications.startServed(0);
            CompletableFuture<Object> elected = new CompletableFuture<>();
            Coordination.of(Balsa.get(system), Duration.ofSeconds(5))
                    .election("jobs")
                    .join("downed", elected::complete, lost -> {});
            Waiting.join(elected);

            Coordination survivor = Coordination.of(down(system));

            Waiting.await("no leader", () -> survivor.election("jobs").leader().isEmpty());
        }
    }

    @Test
    void anActorSystemThatHasEndedLeavesNoNodeBehind() {
        try (PekkoApplications applications = new PekkoApplications(folder, 1, COUNTER)) {
            ActorSystem<Void> ended = applications.create(applications.setup(0));
            PekkoApplications.stop(ended);

            assertThatThrownBy(() -> Balsa.get(ended)).isInstanceOf(RuntimeException.class);

            assertThat(count(Balsa.get(applications.startServed(0)))).isZero();
        }
    }

    @Test
    void theNodeMayEndWithADownedApplication() throws Exception {
        try (PekkoApplications applications =
                new PekkoApplications(folder, 1, CLUSTER + "raft.extension.survive-downing = off")) {
            assertThat(Waiting.join(down(applications.start(0)).whenStopped())).isTrue();
        }
    }

    @Test
    void theNodeEndsWithoutACoordinatedShutdownToo() {
        try (PekkoApplications applications =
                new PekkoApplications(folder, 1, "pekko.coordinated-shutdown.run-by-actor-system-terminate = off")) {
            ActorSystem<Void> system = applications.start(0);

            system.classicSystem().terminate();

            assertThat(Waiting.join(Balsa.get(system).raft().whenStopped())).isTrue();
        }
    }

    @Test
    void theNodeEndsWithAShutdownThatLeavesTheActorSystem() {
        String settings =
                "pekko.coordinated-shutdown { terminate-actor-system = off, run-by-actor-system-terminate = off }";
        try (PekkoApplications applications = new PekkoApplications(folder, 1, settings)) {
            ActorSystem<Void> system = applications.start(0);
            Raft raft = Balsa.get(system).raft();

            Waiting.join(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));

            assertThat(Waiting.join(raft.whenStopped())).isTrue();
        }
    }

    @Test
    void aNodeThatFailsEndsTheApplication() {
        try (PekkoApplications applications = new PekkoApplications(folder, 1, "")) {
            ActorSystem<Void> system =
                    applications.create(applications.setup(0).withSetup(BalsaSetup.create(CountingMachine::new)));

            FirstAnswer.await(Balsa.get(system));

            Balsa.get(system).raft().submit(new byte[0]); // the counter reads the first byte

            Waiting.join(system.getWhenTerminated());
            assertThat(CoordinatedShutdown.get(system).getShutdownReason())
                    .get()
                    .hasToString("RAFT_NODE_FAILED");
        }
    }

    private static Raft down(ActorSystem<Void> system) throws Exception {
        PekkoApplications.join(List.of(system));
        Cluster.get(system).down(system.address());
        Waiting.join(system.getWhenTerminated());
        return Balsa.get(system).raft();
    }

    private static long count(ConnectionSource balsa) {
        return CountingMachine.number(
                Waiting.join(balsa.connection().read(COMMAND)).reply());
    }
}
