package io.balsa.sim.faults;

import io.balsa.model.NodeId;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.load.ClientPopulation;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.plan.FaultKind;
import io.balsa.sim.server.FaultSchedule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Faults that wait for a certain moment, which a fault at a random time hardly ever meets. */
final class TriggeredFaults implements SimNetwork.Tap {
    private static final int MAX_CHECKS = 400;
    private static final Duration LONGEST_UNDISTURBED = Duration.ofMillis(2500);
    private static final int LONGEST_DELAY_MILLIS = 400;

    private final FaultContext context;
    private final Cluster cluster;
    private final ClusterEnvironment environment;
    private final FaultSchedule faultSchedule;
    private final ClientPopulation clientPopulation;
    private final NetworkConditions usualConditions;
    private final Map<NodeId, Integer> chunks = new TreeMap<>();
    private final Map<NodeId, Integer> snapshots = new TreeMap<>();
    private Duration undisturbedUntil = Duration.ZERO;

    TriggeredFaults(FaultContext context, ClientPopulation clientPopulation) {
        this.context = context;
        this.cluster = context.cluster();
        this.environment = cluster.environment();
        this.faultSchedule = context.schedule();
        this.clientPopulation = clientPopulation;
        this.usualConditions = context.conditions().network();
        environment.network().addTap(this);
    }

    @Override
    public void onSend(Transmission transmission) {}

    /** Counts the chunks and the complete snapshots that each server has received. */
    @Override
    public void onArrival(Transmission transmission) {
        if (transmission.message() instanceof InstallSnapshot.Request chunk) {
            chunks.merge(transmission.route().to(), 1, Integer::sum);
            snapshots.merge(transmission.route().to(), chunk.done() ? 1 : 0, Integer::sum);
        }
    }

    /** Whether a fault is under way that no other fault may disturb. */
    boolean mustNotBeDisturbed() {
        return cluster.now().compareTo(undisturbedUntil) < 0;
    }

    void begin(FaultKind fault, ClusterServer victim, SplittableRandom random) {
        if (random.nextInt(4) > 0) {
            undisturbedUntil = cluster.now().plus(LONGEST_UNDISTURBED);
        }
        switch (fault) {
            case LATECOMER -> latecomer(victim, random);
            case OVERTAKEN -> overtaken(victim, random);
            case UNHEARD -> unheard(victim, random);
            case SCHISM -> schism(random);
            case COMEBACK -> comeback(random);
            default -> throw new AssertionError(fault + " comes at any time");
        }
    }

    /**
     * Cuts a server off until the others have dropped entries that it needs. As soon as it has received some chunks of
     * a snapshot, another fault hits the server, its disk, or the leader that sends the snapshot.
     */
    private void latecomer(ClusterServer late, SplittableRandom random) {
        context.note(late.id() + " is cut off, and the others take snapshots");
        others(late.id()).forEach(other -> environment.network().cutBoth(late.id(), other));
        context.leaders().forEach(leader -> clientPopulation.flood(cluster.server(leader), random));
        requestSnapshots(others(late.id()), random, 3 + random.nextInt(8));
        faultSchedule.later(random, 400, 2000, () -> {
            environment.network().heal();
            int enough = chunks.getOrDefault(late.id(), 0) + 1 + random.nextInt(4);
            context.note(late.id() + " is back");
            faultSchedule.when(
                    () -> chunks.getOrDefault(late.id(), 0) >= enough,
                    random,
                    MAX_CHECKS,
                    () -> disturbInstallation(late, random));
        });
    }

    private void disturbInstallation(ClusterServer late, SplittableRandom random) {
        context.note(late.id() + " is receiving a snapshot");
        if (random.nextBoolean()) {
            late.diskFaults().hang(Duration.ofMillis(20 + random.nextInt(800)).toNanos());
        }
        if (random.nextBoolean()) {
            requestSnapshots(context.ids(), random, 4);
        }
        switch (random.nextInt(5)) {
            case 0 -> removeLeaders(random);
            case 1 -> {
                removeLeaders(random);
                faultSchedule.later(random, 300, 900, () -> removeLeaders(random));
            }
            case 2 -> {
                Optional<NodeId> anyone = Optional.empty();
                cluster.servers()
                        .forEach(server -> cluster.members().adminClient().transfer(server, anyone));
                context.note("the leader is asked to hand over");
            }
            case 3 -> {
                late.crashProcess();
                faultSchedule.later(random, 1, 800, () -> boot(late));
            }
            default -> {}
        }
    }

    /**
     * A server gets a snapshot with entries that only the leader knows to be committed, and its disk is slow. Meanwhile
     * another leader is elected, sends it the entries themselves, and learns late that they have arrived.
     */
    private void overtaken(ClusterServer late, SplittableRandom random) {
        List<NodeId> rest = others(late.id()).stream()
                .filter(id -> !context.leaders().contains(id))
                .toList();
        List<NodeId> leaders =
                others(late.id()).stream().filter(id -> !rest.contains(id)).toList();
        context.note(late.id() + " is cut off, and only " + leaders + " takes snapshots");
        others(late.id()).forEach(other -> environment.network().cutBoth(late.id(), other));
        leaders.forEach(leader -> clientPopulation.flood(cluster.server(leader), random));
        requestSnapshots(leaders, random, 3 + random.nextInt(8));
        faultSchedule.later(random, 400, 900, () -> {
            context.note("no other server hears " + leaders);
            leaders.forEach(
                    leader -> rest.forEach(other -> environment.network().cut(new SimRoute(leader, other))));
            faultSchedule.later(random, 20, 80, () -> requestSnapshots(leaders, random, 0));
            faultSchedule.later(random, 90, 200, () -> installThenReplaceLeader(late, leaders, random));
        });
        faultSchedule.later(random, 3000, 4000, () -> {
            environment.network().use(usualConditions);
            heal();
        });
    }

    private void installThenReplaceLeader(ClusterServer late, List<NodeId> leaders, SplittableRandom random) {
        context.note("only " + late.id() + ", whose disk is slow, hears " + leaders);
        leaders.forEach(leader -> environment.network().heal(late.id(), leader));
        late.diskFaults().hang(Duration.ofMillis(600 + random.nextInt(1600)).toNanos());
        int before = snapshots.getOrDefault(late.id(), 0);
        faultSchedule.when(() -> snapshots.getOrDefault(late.id(), 0) > before, random, MAX_CHECKS, () -> {
            context.note("no server hears " + leaders + ", and " + late.id() + " is slow to answer");
            Duration delay = Duration.ofMillis(1 + random.nextInt(LONGEST_DELAY_MILLIS / 2));
            NetworkConditions slow = new NetworkConditions(0, 0, delay, Duration.ofMillis(2), 0, Duration.ZERO);
            heal();
            others(late.id()).forEach(other -> environment.network().use(new SimRoute(late.id(), other), slow));
            leaders.forEach(leader ->
                    others(leader).forEach(other -> environment.network().cutBoth(leader, other)));
        });
    }

    /** Crashes the leaders, or cuts them off, for a while. */
    private void removeLeaders(SplittableRandom random) {
        boolean crash = random.nextBoolean();
        for (NodeId leader : context.leaders()) {
            if (crash) {
                cluster.server(leader).crashProcess();
                faultSchedule.later(random, 100, 1500, () -> boot(cluster.server(leader)));
            } else {
                context.note(leader + " is cut off");
                others(leader).forEach(other -> environment.network().cutBoth(leader, other));
                faultSchedule.later(random, 300, 1500, this::heal);
            }
        }
    }

    /**
     * A leader sends many entries to a follower and does not hear its answers. The follower stores and compacts them;
     * then the leader sends them again.
     */
    private void unheard(ClusterServer follower, SplittableRandom random) {
        List<NodeId> leaders = context.leaders();
        context.note(follower.id() + " is not heard by " + leaders + ", whose messages often arrive twice");
        NetworkConditions echoing =
                new NetworkConditions(0, 0.5, Duration.ofMillis(1), Duration.ofMillis(3), 0.5, Duration.ofMillis(300));
        for (NodeId leader : leaders) {
            environment.network().cut(new SimRoute(follower.id(), leader));
            environment.network().use(new SimRoute(leader, follower.id()), echoing);
            clientPopulation.flood(cluster.server(leader), random);
        }
        requestSnapshots(List.of(follower.id()), random, 4);
        faultSchedule.later(random, 30, 250, this::heal);
        faultSchedule.later(
                random,
                500,
                900,
                () -> leaders.forEach(
                        leader -> environment.network().use(new SimRoute(leader, follower.id()), usualConditions)));
    }

    /**
     * Cuts the leader off, which goes on appending entries that will never be committed. When the others hear it again,
     * they have compacted the entries that it needs.
     */
    private void schism(SplittableRandom random) {
        List<NodeId> deposed = context.leaders();
        for (NodeId leader : deposed) {
            context.note(leader + " is cut off, and still gets commands");
            others(leader).forEach(other -> environment.network().cutBoth(leader, other));
            clientPopulation.flood(cluster.server(leader), random);
        }
        faultSchedule.when(() -> !deposed.containsAll(context.leaders()), random, MAX_CHECKS, () -> {
            List<NodeId> rest =
                    context.ids().stream().filter(id -> !deposed.contains(id)).toList();
            requestSnapshots(rest, random, 2 + random.nextInt(8));
            faultSchedule.later(random, 50, 1000, () -> {
                heal();
                deposed.stream()
                        .filter(id -> random.nextBoolean())
                        .forEach(id -> cutPowerAtNextSyncs(cluster.server(id), random));
            });
        });
        faultSchedule.later(random, 2000, 3000, this::heal);
    }

    /**
     * Cuts the power of a server at one of its next syncs, when it may be dropping entries or writing those that
     * replace them. Kills it once more soon after its restart.
     */
    private void cutPowerAtNextSyncs(ClusterServer server, SplittableRandom random) {
        int syncs = 1 + random.nextInt(6);
        context.note(server.id() + " will lose its power at one of its next syncs");
        server.diskFaults().crashAtSync(syncs, () -> {
            if (!faultSchedule.isOver()) {
                server.crashPower(random);
                faultSchedule.later(random, 1, 300, () -> {
                    boot(server);
                    faultSchedule.later(random, 50, 600, () -> {
                        server.crashProcess();
                        boot(server);
                    });
                });
            }
        });
    }

    /**
     * Cuts the leader off until the others are about to elect another one, then lets them hear it again for a moment,
     * while many messages between the others are slow. What they promised to the old leader must still hold.
     */
    private void comeback(SplittableRandom random) {
        List<NodeId> away = context.leaders();
        context.note(away + " is cut off for a moment");
        away.forEach(
                leader -> others(leader).forEach(other -> environment.network().cutBoth(leader, other)));
        Duration delay = Duration.ofMillis(1 + random.nextInt(LONGEST_DELAY_MILLIS));
        NetworkConditions slow = new NetworkConditions(0, 0, delay, Duration.ofMillis(2), 0, Duration.ZERO);
        List<SimRoute> slowed = context.ids().stream()
                .flatMap(from -> others(from).stream().map(to -> new SimRoute(from, to)))
                .filter(route -> !away.contains(route.from()) && !away.contains(route.to()))
                .filter(route -> random.nextBoolean())
                .toList();
        slowed.forEach(route -> environment.network().use(route, slow));
        faultSchedule.later(random, 200, 800, () -> {
            heal();
            faultSchedule.later(random, 5, 100, () -> {
                context.note(away + " hears no other server");
                away.forEach(leader ->
                        others(leader).forEach(other -> environment.network().cut(new SimRoute(other, leader))));
            });
        });
        faultSchedule.later(random, 1200, 2000, () -> {
            slowed.forEach(route -> environment.network().use(route, usualConditions));
            heal();
        });
    }

    /** Asks these servers for a snapshot now, and {@code times} more times at random intervals. */
    private void requestSnapshots(List<NodeId> ids, SplittableRandom random, int times) {
        ids.stream()
                .map(cluster::server)
                .filter(ClusterServer::isUp)
                .forEach(server -> cluster.members().adminClient().snapshot(server));
        if (times > 0) {
            faultSchedule.later(random, 20, 250, () -> requestSnapshots(ids, random, times - 1));
        }
    }

    private void boot(ClusterServer server) {
        if (!server.isUp()) {
            server.boot();
        }
    }

    private void heal() {
        context.note("heal");
        environment.network().heal();
    }

    private List<NodeId> others(NodeId one) {
        return context.ids().stream().filter(id -> !id.equals(one)).toList();
    }
}
