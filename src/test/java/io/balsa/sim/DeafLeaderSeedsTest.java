package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Local;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.ShippedTimings;
import io.balsa.sim.fixture.SimProcessor;
import io.balsa.sim.load.LeaseReader;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.Tuning;
import io.balsa.sim.shards.RestingShards;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A leader sends, but hears no server. Its followers learn that it has stepped down, and wait for no timeout of their
 * own. Each seed runs twice, so that the same leader can also be isolated. {@code -Dsim.deaf=N} runs N seeds.
 */
final class DeafLeaderSeedsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final NetworkConditions SLOW =
            new NetworkConditions(0, 0, Duration.ofMillis(200), Duration.ofMillis(100), 0, Duration.ZERO);

    /**
     * @param timeout the upper bound of the leader's election timeout when it stepped down
     * @param untilStepDown counts from the fault, like {@code untilReplaced}
     */
    private record Failover(Duration timeout, Duration untilStepDown, Duration untilReplaced) {}

    /** One group, in a cluster with or without shards. */
    private record Group(SimEnvironment environment, List<NodeId> ids, Function<NodeId, Optional<Inspection>> servers) {

        Optional<Inspection> leader(NodeId id) {
            return servers.apply(id).filter(server -> server.role().equals("Leader"));
        }

        Failover cutOffLeader(boolean isIsolated) {
            NodeId old = ids.stream()
                    .filter(id -> leader(id).isPresent())
                    .findFirst()
                    .orElseThrow();
            SimRuntime runtime = environment.runtime();
            long begin = runtime.nanos();
            ids.forEach(other -> environment.network().cut(new SimRoute(other, old)));
            if (isIsolated) {
                environment.network().partition(List.of(old), ids);
            }
            runtime.runUntil(() -> leader(old).isEmpty() || isReplaced(old), LIMIT);
            Duration timeout = servers.apply(old).orElseThrow().longestElectionTimeout();
            Duration untilStepDown = Duration.ofNanos(runtime.nanos() - begin);
            assertThat(runtime.runUntil(() -> isReplaced(old), LIMIT)).isTrue();
            return new Failover(timeout, untilStepDown, Duration.ofNanos(runtime.nanos() - begin));
        }

        private boolean isReplaced(NodeId old) {
            return ids.stream()
                    .filter(id -> !id.equals(old))
                    .flatMap(id -> leader(id).stream())
                    .anyMatch(next -> next.commitIndex() == next.last().index());
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("sim.deaf", 8));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void itCostsAtMostOneTimeoutMoreThanAnIsolatedLeader(long seed) {
        Failover isolated = group(seed, false).cutOffLeader(true);
        Failover deaf = group(seed, false).cutOffLeader(false);

        assertReplacedAtOnce(deaf, ShippedTimings.TIMING.heartbeat());
        assertThat(deaf.untilReplaced()).isLessThan(isolated.untilReplaced().plus(deaf.timeout()));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void soDoesTheLeaderOfAnIdleShard(long seed) {
        Failover isolated = idleShard(seed).cutOffLeader(true);
        Failover deaf = idleShard(seed).cutOffLeader(false);

        assertReplacedAtOnce(deaf, Duration.ofMillis(50));
        assertThat(deaf.untilReplaced()).isLessThan(isolated.untilReplaced().plus(deaf.timeout()));
    }

    /** The promise began with the last heartbeat, one interval before the leader stepped down. */
    @ParameterizedTest
    @MethodSource("seeds")
    void underALeaseTheFollowersWaitOnlyForTheEndOfTheirPromise(long seed) {
        Failover isolated = group(seed, true).cutOffLeader(true);
        Failover deaf = group(seed, true).cutOffLeader(false);

        Duration promise = ShippedTimings.TIMING.electionMin();
        assertThat(deaf.untilReplaced().minus(deaf.untilStepDown()))
                .isBetween(
                        promise.minus(ShippedTimings.TIMING.heartbeat()),
                        promise.plus(deaf.timeout().dividedBy(6)));
        assertThat(deaf.untilReplaced()).isLessThan(isolated.untilReplaced().plus(deaf.timeout()));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aLeaderThatWasHandingOverIsReplacedAtOnceToo(long seed) {
        Cluster cluster = cluster(seed);
        NodeId old = cluster.leader();
        cluster.ids().forEach(other -> cluster.silence(other, old));
        cluster.submitTo(old, "unconfirmed"); // so that no follower seems to have the whole log
        cluster.runFor(Duration.ofMillis(50));
        cluster.server(old)
                .receive(
                        new Local.Resign(cluster.environment().system().actors().ignoreRef()));

        assertReplacedAtOnce(groupOf(cluster).cutOffLeader(false), ShippedTimings.TIMING.heartbeat());
    }

    /** Its heartbeats are up to 400 ms apart. It reads the last answers late, by a sixth of the timeout at most. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aStarvedLeaderNeedsOnlyOneTimeoutToStepDown(long seed) {
        Cluster cluster = cluster(seed);
        SplittableRandom random = new SplittableRandom(seed);
        Duration task = Duration.ofMillis(random.nextInt(40, 60));
        cluster.servers()
                .forEach(server ->
                        server.useProcessor(Optional.of(new SimProcessor(random.split(), task, Duration.ZERO, 0))));
        cluster.runFor(Duration.ofSeconds(20));
        ClusterServer leader = cluster.server(cluster.leader());
        cluster.until(() -> leader.leadership().tickInterval().toMillis() > 100, "heartbeats slow down");

        Failover deaf = groupOf(cluster).cutOffLeader(false);

        assertThat(deaf.untilStepDown())
                .isLessThan(deaf.timeout().multipliedBy(7).dividedBy(6).plusMillis(400));
    }

    /**
     * The old leader asks for pre-votes after one heartbeat interval, and has another and a round trip for its
     * election. The timeout allows for a round trip of a sixth of its length.
     */
    private static void assertReplacedAtOnce(Failover deaf, Duration heartbeat) {
        assertThat(deaf.untilReplaced().minus(deaf.untilStepDown()))
                .isLessThan(heartbeat.multipliedBy(2).plus(deaf.timeout().dividedBy(6)));
    }

    private static Group group(long seed, boolean hasLeaseReads) {
        Cluster cluster = cluster(seed);
        if (hasLeaseReads) {
            new LeaseReader("leases", cluster).start();
            cluster.runFor(Duration.ofSeconds(1));
        }
        return groupOf(cluster);
    }

    private static Group groupOf(Cluster cluster) {
        return new Group(
                cluster.environment(),
                List.copyOf(cluster.ids()),
                id -> cluster.server(id).inspection());
    }

    private static Cluster cluster(long seed) {
        ClusterEnvironment environment = ClusterEnvironment.of(seed, Tuning.ORDINARY);
        environment.shippedTimings();
        environment.network().passObjects();
        List<NodeId> ids = IntStream.rangeClosed(1, voters(seed))
                .mapToObj(number -> NodeId.of("S" + number))
                .toList();
        Cluster cluster = Cluster.in(environment, ids, List.of()).boot();
        cluster.awaitLeader();
        warmUp(environment, seed);
        return cluster;
    }

    private static Group idleShard(long seed) {
        ShardSet set = new ShardSet("accounts", 1, voters(seed));
        RestingShards shards = RestingShards.of(seed, voters(seed), set);
        warmUp(shards.cluster().environment(), seed);
        shards.awaitRest();
        return new Group(
                shards.cluster().environment(),
                shards.cluster().nodes().stream().map(ShardedNode::id).toList(),
                id -> shards.cluster().node(id).inspection(set.group(0)));
    }

    private static int voters(long seed) {
        return seed % 4 < 2 ? 3 : 5;
    }

    /** In every other seed, slow links leave the timeouts stretched. */
    private static void warmUp(SimEnvironment environment, long seed) {
        if (seed % 2 == 0) {
            environment.network().use(SLOW);
            environment.runtime().runFor(Duration.ofSeconds(5));
            environment.network().use(NetworkConditions.RELIABLE);
        }
        environment.runtime().runFor(Duration.ofMillis(2000 + new SplittableRandom(seed).nextInt(1000)));
    }
}
