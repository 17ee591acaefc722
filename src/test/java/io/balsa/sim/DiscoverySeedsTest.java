package io.balsa.sim;

import static io.balsa.sim.NumberedServers.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.network.NetworkConditions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Servers of {@code raft.discovery} start in any order, while the network splits and processes and disks fail. All
 * checks of the simulator run, and find a second cluster by its leader or by its first commit.
 */
@Tag("long")
final class DiscoverySeedsTest {
    private static final NetworkConditions LOSSY = new NetworkConditions(
            0.05, 0.02, Duration.ofMillis(1), Duration.ofMillis(20), 0.01, Duration.ofMillis(300));

    private NumberedServers servers;
    private Cluster cluster;
    private Random random;
    private Configuration newest;

    static LongStream seeds() {
        long first = Long.getLong("sim.incident", 1);
        return LongStream.range(first, first + Long.getLong("sim.incidents", 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneClusterIsFoundedAndGrows(long seed) {
        int before = List.of(1, 3, 5).get((int) (seed % 3));
        int after = seed % 2 == 0 ? 7 : before + 2;
        begin(seed, after);
        disturb(ids(1, before), () -> before, false);
        calm(ids(1, before), before, false);

        int count = before == 1 || random.nextInt(3) > 0 ? after : before;
        servers.split(ids(1, before));
        servers.start(ids(before + 1, after), count, true);
        cluster.runFor(NumberedServers.A_WHILE);
        disturb(ids(1, after), () -> count, true);
        calm(ids(1, after), count, true);

        cluster.awaitLeader();
        cluster.settle();
        assertThat(newest.voters()).containsExactlyElementsOf(ids(1, after));
    }

    /** Each start has another count, also during the first election. Such servers need not find together. */
    @ParameterizedTest
    @MethodSource("seeds")
    void noCountsFoundTwoClusters(long seed) {
        begin(seed, 5);
        int count = 2 + random.nextInt(4);
        servers.start(ids(1, 5), count, true);
        cluster.until(() -> ids(1, 5).stream().anyMatch(id -> cluster.lastIndex(id) > 0), "a log begins");
        cluster.runFor(Duration.ofMillis(random.nextInt(20)));
        int cut = 1 + random.nextInt(4);
        servers.split(ids(1, cut));
        servers.start(ids(1, cut), cut, false);
        cluster.runFor(NumberedServers.A_WHILE);

        disturb(ids(1, 5), () -> 1 + random.nextInt(5), true);
        assertThat(cluster.safety().elections()).isPositive();
    }

    private void begin(long seed, int all) {
        servers = NumberedServers.checked(seed, all);
        cluster = servers.cluster();
        random = new Random(cluster.environment().random().nextLong());
        newest = Configuration.NONE;
        cluster.environment().network().use(LOSSY);
        cluster.environment().slowDisks(Duration.ofMillis(10));
        cluster.safety().alsoCheck(this::checkNoMemberLeaves);
    }

    private void checkNoMemberLeaves() {
        Configuration now = cluster.safety().membershipChecks().newest();
        if (!now.equals(newest) && !now.storageIds().isEmpty()) {
            assertThat(now.members().keySet().containsAll(newest.members().keySet())
                            && now.voters().containsAll(newest.voters()))
                    .as("%s keeps the members of %s", now, newest)
                    .isTrue();
            newest = now;
        }
    }

    /** Starts the servers in a random order, with a fault after each start. */
    private void disturb(List<NodeId> ids, IntSupplier count, boolean allowJoin) {
        List<NodeId> order = new ArrayList<>(ids);
        order.addAll(ids);
        Collections.shuffle(order, random);
        for (NodeId id : order) {
            servers.start(List.of(id), count.getAsInt(), allowJoin);
            cluster.runFor(Duration.ofMillis(random.nextInt(2500)));
            fault(ids.get(random.nextInt(ids.size())), ids);
        }
    }

    private void fault(NodeId victim, List<NodeId> ids) {
        switch (random.nextInt(5)) {
            case 0 ->
                servers.split(ids.stream().filter(id -> random.nextBoolean()).toList());
            case 1 -> cluster.crashPower(victim);
            case 2 -> cluster.submitTo(victim, "w" + cluster.events());
            default -> cluster.heal();
        }
    }

    private void calm(List<NodeId> ids, int count, boolean allowJoin) {
        cluster.heal();
        servers.start(ids.stream().filter(id -> !cluster.server(id).isUp()).toList(), count, allowJoin);
        servers.awaitVoters(ids);
    }
}
