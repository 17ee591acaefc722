package io.balsa.sim.faults;

import io.balsa.model.NodeId;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimRoute;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** Cuts and delays the routes between servers, and heals them after a while. */
final class NetworkFaults {
    private static final NetworkConditions CLOGGED =
            new NetworkConditions(0, 0, Duration.ofMillis(500), Duration.ofMillis(2000), 0, Duration.ZERO);

    /** More than the shortest election timeout. */
    private static final int LONGEST_DELAY_MILLIS = 400;

    private final FaultContext context;
    private final Cluster cluster;
    private final SimNetwork network;

    NetworkFaults(FaultContext context) {
        this.context = context;
        this.cluster = context.cluster();
        this.network = cluster.environment().network();
    }

    void partition() {
        NodeId[] side = context.ids().stream()
                .filter(id -> context.random().nextBoolean())
                .toArray(NodeId[]::new);
        context.note("partition " + List.of(side));
        cluster.partition(side);
        context.later(200, 2500, context::heal);
    }

    void cutOneWay(SimRoute route) {
        context.note(route + " is cut");
        network.cut(route);
        context.later(200, 2500, context::heal);
    }

    /**
     * Splits the other servers into two sides that do not hear each other. The bridge hears all and is heard by all.
     */
    void bridge(NodeId bridge) {
        NodeId[] side = context.ids().stream()
                .filter(id -> !id.equals(bridge) && context.random().nextBoolean())
                .toArray(NodeId[]::new);
        context.note(bridge + " is the bridge between " + List.of(side) + " and the others");
        for (NodeId one : side) {
            context.ids().stream()
                    .filter(id -> !id.equals(bridge) && !List.of(side).contains(id))
                    .forEach(other -> network.cutBoth(one, other));
        }
        context.later(300, 3000, context::heal);
    }

    void flap(SimRoute route, int times) {
        network.cut(route);
        network.cut(route.back());
        context.note(route + " is cut in both directions, " + times + " more times");
        SplittableRandom ownRandom = context.random();
        context.later(20, 250, () -> {
            context.heal();
            if (times > 0) {
                context.useRandom(ownRandom);
                context.later(20, 250, () -> flap(route, times - 1));
            }
        });
    }

    void clog(SimRoute route) {
        context.note(route + " is clogged");
        network.use(route, CLOGGED);
        context.later(200, 2500, () -> network.use(route, context.conditions().network()));
    }

    /** Leaders are still heard, but hear no server: they do not learn of their successor either. */
    void cutRoutesToLeaders() {
        context.note(context.leaders() + " hears no other server");
        routesToLeaders().forEach(network::cut);
        context.later(200, 1500, context::heal);
    }

    /**
     * Delays the messages to the leaders, then cuts the routes from the leaders, and half of the time those to them as
     * well.
     */
    void coup() {
        Duration delay = Duration.ofMillis(
                context.random().nextBoolean() ? 1 : 1 + context.random().nextInt(LONGEST_DELAY_MILLIS));
        NetworkConditions slow = new NetworkConditions(0, 0, delay, Duration.ofMillis(2), 0, Duration.ZERO);
        context.note(
                "messages to " + context.leaders() + " take " + delay.toMillis() + " ms, and its own will be cut off");
        List<SimRoute> slowed = routesToLeaders();
        slowed.forEach(route -> network.use(route, slow));
        boolean bothWays = context.random().nextBoolean();
        context.later(1, LONGEST_DELAY_MILLIS, () -> {
            context.note(slowed + " is cut " + (bothWays ? "in both directions" : "in the other direction"));
            slowed.stream().filter(route -> bothWays).forEach(network::cut);
            slowed.forEach(route -> network.cut(route.back()));
        });
        context.later(LONGEST_DELAY_MILLIS + 300, LONGEST_DELAY_MILLIS + 1500, () -> {
            slowed.forEach(route -> network.use(route, context.conditions().network()));
            context.heal();
        });
    }

    private List<SimRoute> routesToLeaders() {
        return context.leaders().stream()
                .flatMap(leader -> context.ids().stream()
                        .filter(other -> !other.equals(leader))
                        .map(other -> new SimRoute(other, leader)))
                .toList();
    }
}
