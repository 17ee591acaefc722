package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.client.Connection;
import io.balsa.client.LogSubscription;
import io.balsa.config.ClientSettings;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.coordination.Held;
import io.balsa.coordination.SharedMap;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.server.SimConnection;
import io.balsa.sim.server.SimDialer;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The real client runs in the simulator's one thread, and repeats exactly. */
final class SimConnectionTest {
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(5), 4, 64 * 1024, 1024 * 1024, 16, false);
    private static final Duration WAIT = Duration.ofMinutes(1);

    private Cluster cluster;

    @Test
    void aSeedWithALockAndAWatchRepeats() {
        assertThat(play()).isEqualTo(play());
    }

    @Test
    void aSubscriptionAndTheAdministrationUseTheSimulatedNetwork() {
        boot();
        Connection client = connect("program").connection();
        LogSubscription log = client.subscribe(1);
        assertThat(await(log.next(WAIT))).isNotEmpty();
        for (int i = 0; i < 3; i++) {
            await(Coordination.of(client).map("m").putAsync("k", "v"));
            assertThat(await(log.next(WAIT))).isNotEmpty();
        }
        assertThat(await(client.admin().verify(WAIT)).isSound()).isTrue();
    }

    @Test
    void aCloseWaitsForTheLastAnswerAndClosesTheSession() {
        boot();
        SimConnection client = connect("program");
        List<ClientRequest.CloseSession> closed = new ArrayList<>();
        cluster.onEach(ClientRequest.CloseSession.class, closed::add);
        CompletionStage<Applied> command = client.connection().submit(new byte[] {'a'});

        assertThat(client.close()).isTrue();

        assertThat(command).isCompleted();
        assertThat(closed).hasSize(1);
    }

    @Test
    void aCloseWithoutAnswersTakesHalfASecondAndLeavesNoStagePending() {
        boot();
        SimConnection client = connect("program");
        cluster.crash(S1, S2, S3);
        CompletionStage<Applied> command = client.connection().submit(new byte[] {'a'});
        Duration before = cluster.now();

        assertThat(client.close()).isTrue();

        assertThat(command).isCompletedExceptionally();
        assertThat(cluster.now().minus(before).toMillis()).isEqualTo(500);
    }

    private List<Long> play() {
        boot();
        SimConnection first = connect("first");
        Coordination one = Coordination.of(first.connection());
        Coordination other = Coordination.of(connect("second").connection());
        List<SharedMap.Change> changes = new ArrayList<>();
        await(other.map("owners").watchAsync("door", changes::add));
        Held held = await(one.lock("door").acquireAsync(WAIT));
        await(one.map("owners").putWhileAliveAsync("door", "first"));
        CompletionStage<Held> next = other.lock("door").acquireAsync(WAIT);
        cluster.runFor(Coordination.TIME_TO_LIVE.multipliedBy(2));
        assertThat(next).isNotDone();

        first.kill();

        assertThat(await(next).fence()).isGreaterThan(held.fence());
        cluster.until(() -> changes.size() == 2, "the watch has seen the value come and go");
        await(other.closeAsync());
        ClusterEnvironment environment = cluster.environment();
        return List.of(
                environment.runtime().traceHash().value(), environment.runtime().events());
    }

    private void boot() {
        ClusterEnvironment environment = ClusterEnvironment.of(1, Tuning.ORDINARY);
        environment.addMachines((process, main) -> CoordinationMachines.beside(main));
        cluster = Cluster.in(environment, List.of(S1, S2, S3), List.of()).boot();
        cluster.until(
                () -> cluster.safety().membershipChecks().newest().formatLevel() == FormatLevel.NEWEST,
                "all servers use the newest formats");
    }

    private SimConnection connect(String name) {
        SimDialer dialer = new SimDialer(NodeId.of(name), cluster.environment(), cluster.servers());
        List<String> addresses =
                cluster.ids().stream().map(SimEnvironment::address).toList();
        SimConnection client = new SimConnection(name, cluster.environment(), dialer, addresses, SETTINGS, any -> {});
        cluster.until(() -> client.connection() != null, "the client runs");
        return client;
    }

    private <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        cluster.until(future::isDone, "the stage is complete");
        return future.join();
    }
}
