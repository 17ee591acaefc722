package io.balsa.sim.lasting;

import io.balsa.model.NodeId;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.SimProcessor;
import io.balsa.sim.load.LeaseReader;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.plan.LastingFault;
import io.balsa.sim.plan.LastingPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;

/** Makes the processors, disks and links of a cluster as slow and as broken as a {@link LastingPlan} says. */
final class LastingFaultInjector {
    private static final Duration FOR_GOOD = Duration.ofDays(1);

    private final Cluster cluster;
    private final SimNetwork network;
    private final LastingPlan plan;
    private final SplittableRandom random;
    private Optional<LeaseReader> leaseReader = Optional.empty();

    LastingFaultInjector(Cluster cluster, LastingPlan plan) {
        this.cluster = cluster;
        this.network = cluster.environment().network();
        this.plan = plan;
        this.random = cluster.environment().random().split();
    }

    /** @param row the voters, with the victim first */
    void begin(List<NodeId> row) {
        NodeId victim = row.get(0);
        cluster.environment().trace().note(() -> plan + " begin; the victim is " + victim);
        slowProcessors();
        cluster.environment().slowDisks(plan.size(LastingFault.SLOW_DISKS));
        cluster.server(victim).diskFaults().slowSyncs(plan.size(LastingFault.ONE_SLOW_DISK));
        delay(plan.size(LastingFault.DELAY).plus(plan.size(LastingFault.LONG_DELAY)), (from, to) -> true);
        delay(plan.size(LastingFault.DISTANT), (from, to) -> from.equals(victim) || to.equals(victim));
        for (LastingPlan.Fault fault : plan.faults()) {
            routes((from, to) -> cuts(fault.kind(), row.indexOf(from), row.indexOf(to)))
                    .forEach(network::cut);
        }
        if (plan.has(LastingFault.FROZEN)) {
            cluster.pause(victim, FOR_GOOD);
        }
        if (plan.has(LastingFault.LEASE_READS)) {
            leaseReader = Optional.of(new LeaseReader("leases", cluster, Duration.ofSeconds(1)));
            leaseReader.orElseThrow().start();
        }
    }

    /** Ends all faults. A frozen server is killed and started again. */
    void end() {
        cluster.environment().trace().note(() -> "the faults end");
        leaseReader.ifPresent(LeaseReader::close);
        network.heal();
        network.use(NetworkConditions.RELIABLE);
        cluster.environment().slowDisks(Duration.ZERO);
        for (ClusterServer server : cluster.servers()) {
            server.diskFaults().slowSyncs(Duration.ZERO);
            server.useProcessor(Optional.empty());
            if (server.isPaused()) {
                cluster.crash(server.id()).restart(server.id());
            }
        }
    }

    /** Under a quota a task costs a quarter, because the processor runs for only a quarter of the time. */
    private void slowProcessors() {
        Duration stop = plan.size(LastingFault.QUOTA);
        Duration task = plan.size(LastingFault.SLOW_PROCESSORS)
                .dividedBy(stop.isZero() ? 1 : 4)
                .plus(plan.size(LastingFault.SATURATED));
        boolean together = random.nextBoolean();
        if (!stop.isZero() || !task.isZero()) {
            for (ClusterServer server : cluster.servers()) {
                long phase = together ? 0 : random.nextLong(FOR_GOOD.toNanos());
                server.useProcessor(Optional.of(new SimProcessor(random.split(), task, stop, phase)));
            }
        }
    }

    /** Up to half of the longest delay is jitter. */
    private void delay(Duration longest, BiPredicate<NodeId, NodeId> where) {
        Duration jitter = longest.multipliedBy(random.nextInt(6)).dividedBy(10);
        NetworkConditions slow = new NetworkConditions(0, 0, longest.minus(jitter), jitter, 0, Duration.ZERO);
        if (!longest.isZero()) {
            routes(where).forEach(route -> network.use(route, slow));
        }
    }

    /** Whether a fault cuts the route between two places in the row. A server that is no voter yet has place -1. */
    private boolean cuts(LastingFault kind, int from, int to) {
        int middle = plan.voters() / 2;
        boolean voters = from >= 0 && to >= 0;
        return switch (kind) {
            case DEAF -> to == 0;
            case MUTE -> from == 0;
            case UNHEARD_BY_ONE -> from == 0 && to == 1;
            case BRIDGED -> voters && (from - middle) * (to - middle) < 0;
            case CHAIN -> voters && Math.abs(from - to) > 1;
            case STAR -> voters && from != middle && to != middle;
            default -> false;
        };
    }

    private List<SimRoute> routes(BiPredicate<NodeId, NodeId> where) {
        List<SimRoute> routes = new ArrayList<>();
        for (NodeId from : cluster.ids()) {
            cluster.ids().stream()
                    .filter(to -> !to.equals(from) && where.test(from, to))
                    .forEach(to -> routes.add(new SimRoute(from, to)));
        }
        return routes;
    }
}
