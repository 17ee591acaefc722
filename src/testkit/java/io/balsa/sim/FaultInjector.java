package io.balsa.sim;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.sim.RunPlan.PlannedFault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Injects the faults of a {@link RunPlan} at their times, and ends them. */
final class FaultInjector {
    private static final NetworkConditions CLOGGED =
            new NetworkConditions(0, 0, Duration.ofMillis(500), Duration.ofMillis(2000), 0, Duration.ZERO);

    /** More than the shortest election timeout. */
    private static final int LONGEST_DELAY_MILLIS = 400;

    private final SimEnvironment environment;
    private final Cluster cluster;
    private final RunPlan plan;
    private final ClientPopulation clientPopulation;
    private final EventCounts counts;
    private final MembershipFaults membershipFaults;
    private SplittableRandom random = new SplittableRandom(0);
    private final FaultSchedule faultSchedule;
    private final TriggeredFaults triggeredFaults;

    FaultInjector(Cluster cluster, RunPlan plan, ClientPopulation clientPopulation, EventCounts counts) {
        this.environment = cluster.environment();
        this.cluster = cluster;
        this.plan = plan;
        this.clientPopulation = clientPopulation;
        this.counts = counts;
        this.membershipFaults = new MembershipFaults(cluster);
        this.faultSchedule = new FaultSchedule(environment);
        this.triggeredFaults = new TriggeredFaults(
                cluster, faultSchedule, clientPopulation, plan.runConditions().network());
    }

    /** Schedules the faults of the plan, except those of {@link StoreFaults}. */
    void begin() {
        for (PlannedFault plannedFault : plan.plannedFaults()) {
            if (!plannedFault.fault().isOfStore()) {
                environment.runtime().after(plannedFault.at().toNanos(), () -> inject(plannedFault));
            }
        }
    }

    /** Ends all faults: all routes work, disks and state machines are fast, and all servers run. */
    void end() {
        faultSchedule.end();
        environment.network().heal();
        environment.network().use(NetworkConditions.RELIABLE);
        environment.slowDisks(Duration.ZERO);
        environment.slowMachines(Duration.ZERO);
        for (SimServer server : cluster.servers()) {
            if (server.diskFaults().hasFailed()) {
                server.crashProcess();
            }
            server.resume();
            server.diskFaults().repair();
            server.disk().full(false);
        }
        cluster.boot();
        note("the faults end");
    }

    private void inject(PlannedFault plannedFault) {
        random = new SplittableRandom(plannedFault.seed());
        SimServer victim = cluster.server(randomServer());
        boolean ofClients = plannedFault.fault() == FaultKind.OVERLOAD
                || plannedFault.fault() == FaultKind.CLIENT_DIES
                || plannedFault.fault().isOfPrograms();
        if (faultSchedule.isOver() || triggeredFaults.mustNotBeDisturbed() || (!victim.isUp() && !ofClients)) {
            return;
        }
        counts.add(plannedFault.fault().name(), 1);
        note("fault " + plannedFault.number());
        inject(plannedFault.fault(), victim);
    }

    private void inject(FaultKind fault, SimServer victim) {
        switch (fault) {
            case PARTITION -> partition();
            case ONE_WAY -> cutOneWay(new Route(victim.id(), randomServer()));
            case BRIDGE -> bridge(victim.id());
            case FLAPPING -> flap(new Route(victim.id(), randomServer()), 4 + random.nextInt(8));
            case CLOG -> clog(new Route(victim.id(), randomServer()));
            case COUP -> coup();
            case CRASH, POWER_CUT -> crash(victim, fault == FaultKind.POWER_CUT);
            case PAUSE ->
                victim.pauseFor(Duration.ofMillis(10 + random.nextInt(2000)).toNanos());
            case FULL_DISK -> fillDisk(victim);
            case FAILED_SYNC -> breakDisk(victim, "sync", victim.diskFaults()::failNextSync);
            case FAILED_WRITE -> breakDisk(victim, "write", victim.diskFaults()::failNextWrite);
            case FAILED_READ -> breakDisk(victim, "read", victim.diskFaults()::failNextRead);
            case NO_SPACE -> breakDisk(victim, "write (no space)", victim.diskFaults()::reportFullAtNextWrite);
            case HANGING_SYNC -> hangNextSync(victim);
            case BIT_FLIP -> flipBit(victim);
            case TRANSFER -> transfer();
            case SNAPSHOT -> snapshot(victim);
            case OVERLOAD -> clientPopulation.flood(random);
            case CLIENT_DIES -> clientPopulation.crashOne(random);
            case PROGRAM_PAUSES -> pauseProgram();
            case PROGRAM_CUT_OFF -> cutOffProgram();
            case PROGRAM_DIES -> clientPopulation.anyProgram(random).crash();
            case REFORM -> reform();
            case LOST_DISK -> note(membershipFaults.loseDisk(random));
            default -> triggeredFaults.begin(fault, victim, random);
        }
    }

    private void pauseProgram() {
        ProgramProcess program = clientPopulation.anyProgram(random).process();
        Duration pause = Duration.ofMillis(10 + random.nextInt(3000));
        note(program.id() + " stands still for " + pause.toMillis() + " ms");
        program.pauseFor(pause);
    }

    private void cutOffProgram() {
        NodeId program = clientPopulation.anyProgram(random).process().id();
        boolean completely = random.nextBoolean();
        List<NodeId> unreachable = cluster.ids().stream()
                .filter(server -> completely || random.nextBoolean())
                .toList();
        note(program + " does not reach " + unreachable);
        unreachable.forEach(server -> environment.network().cutBoth(program, server));
        later(
                200,
                3000,
                () -> unreachable.forEach(server -> environment.network().heal(program, server)));
    }

    /**
     * Changes the members. One time in three, the servers that lose their vote are cut off as soon as any server uses
     * the joint configuration.
     */
    private void reform() {
        note(membershipFaults.change(random));
        if (random.nextInt(3) == 0) {
            SplittableRandom ownRandom = random.split();
            faultSchedule.when(
                    () -> jointConfiguration().isPresent(),
                    ownRandom,
                    400,
                    () -> cutOffOutgoing(jointConfiguration().orElseThrow(), ownRandom));
        }
    }

    private Optional<Configuration> jointConfiguration() {
        return cluster.servers().stream()
                .map(server -> cluster.members().seenBy(server.id()))
                .filter(Configuration::isJoint)
                .findFirst();
    }

    private void cutOffOutgoing(Configuration joint, SplittableRandom ownRandom) {
        random = ownRandom;
        NodeId[] side = joint.outgoing().stream()
                .filter(id -> !joint.voters().contains(id))
                .toArray(NodeId[]::new);
        note("partition " + List.of(side) + " in " + joint);
        cluster.partition(side);
        later(800, 2500, this::heal);
    }

    MembershipFaults membershipFaults() {
        return membershipFaults;
    }

    private void partition() {
        NodeId[] side = ids().stream().filter(id -> random.nextBoolean()).toArray(NodeId[]::new);
        note("partition " + List.of(side));
        cluster.partition(side);
        later(200, 2500, this::heal);
    }

    private void cutOneWay(Route route) {
        note(route + " is cut");
        environment.network().cut(route);
        later(200, 2500, this::heal);
    }

    private void heal() {
        note("heal");
        environment.network().heal();
    }

    private void fillDisk(SimServer server) {
        note(server.id() + " has a full disk");
        server.disk().copyOnWrite(!server.disk().isCopyOnWrite());
        server.disk().full(true);
        later(200, 3000, () -> {
            boolean stopped = server.stoppedForLackOfRoom();
            server.disk().full(false);
            if (stopped) {
                restart(server);
            }
        });
    }

    private void breakDisk(SimServer server, String what, Runnable fault) {
        note("the next " + what + " of " + server.id() + " fails");
        fault.run();
        later(500, 3000, () -> restart(server));
    }

    private void hangNextSync(SimServer server) {
        long millis = random.nextLong(300, 1800);
        note("the next sync of " + server.id() + " takes " + millis + " ms longer");
        server.diskFaults().hang(Duration.ofMillis(millis).toNanos());
    }

    /**
     * Stops a server and changes one bit on its disk, on a minority of the servers. The server must notice that before
     * another one does.
     */
    private void flipBit(SimServer server) {
        long damaged = cluster.servers().stream().filter(SimServer::hasBitRot).count();
        if (2 * (damaged + 1) < cluster.servers().size() && !server.hasBitRot()) {
            server.crashProcess();
            note("bit rot on " + server.id() + ": " + server.flipRandomBit(random));
            later(1, 1500, () -> restart(server));
        }
    }

    private void transfer() {
        NodeId target = randomServer();
        cluster.servers().forEach(server -> cluster.members().adminClient().transfer(server, Optional.of(target)));
        note("the leader is asked to hand over to " + target);
        if (random.nextInt(3) == 0) {
            later(1, 40, this::cutRoutesToLeaders);
        }
    }

    /** Leaders are still heard, but hear no server: they do not learn of their successor either. */
    private void cutRoutesToLeaders() {
        note(leaders() + " hears no other server");
        routesToLeaders().forEach(environment.network()::cut);
        later(200, 1500, this::heal);
    }

    /**
     * Delays the messages to the leaders, then cuts the routes from the leaders, and half of the time those to them as
     * well.
     */
    private void coup() {
        Duration delay = Duration.ofMillis(random.nextBoolean() ? 1 : 1 + random.nextInt(LONGEST_DELAY_MILLIS));
        NetworkConditions slow = new NetworkConditions(0, 0, delay, Duration.ofMillis(2), 0, Duration.ZERO);
        note("messages to " + leaders() + " take " + delay.toMillis() + " ms, and its own will be cut off");
        List<Route> slowed = routesToLeaders();
        slowed.forEach(route -> environment.network().use(route, slow));
        boolean bothWays = random.nextBoolean();
        later(1, LONGEST_DELAY_MILLIS, () -> {
            note(slowed + " is cut " + (bothWays ? "in both directions" : "in the other direction"));
            slowed.stream().filter(route -> bothWays).forEach(environment.network()::cut);
            slowed.forEach(route -> environment.network().cut(route.back()));
        });
        later(LONGEST_DELAY_MILLIS + 300, LONGEST_DELAY_MILLIS + 1500, () -> {
            slowed.forEach(route ->
                    environment.network().use(route, plan.runConditions().network()));
            heal();
        });
    }

    private List<NodeId> leaders() {
        return ids().stream()
                .filter(id -> cluster.safety().observed(id).isLeading())
                .toList();
    }

    private List<Route> routesToLeaders() {
        return leaders().stream()
                .flatMap(leader ->
                        ids().stream().filter(other -> !other.equals(leader)).map(other -> new Route(other, leader)))
                .toList();
    }

    private void snapshot(SimServer server) {
        note(server.id() + " is asked for a snapshot");
        cluster.members().adminClient().snapshot(server);
    }

    /**
     * Splits the other servers into two sides that do not hear each other. The bridge hears all and is heard by all.
     */
    private void bridge(NodeId bridge) {
        NodeId[] side = ids().stream()
                .filter(id -> !id.equals(bridge) && random.nextBoolean())
                .toArray(NodeId[]::new);
        note(bridge + " is the bridge between " + List.of(side) + " and the others");
        for (NodeId one : side) {
            ids().stream()
                    .filter(id -> !id.equals(bridge) && !List.of(side).contains(id))
                    .forEach(other -> environment.network().cutBoth(one, other));
        }
        later(300, 3000, this::heal);
    }

    private void flap(Route route, int times) {
        environment.network().cut(route);
        environment.network().cut(route.back());
        note(route + " is cut in both directions, " + times + " more times");
        SplittableRandom ownRandom = random;
        later(20, 250, () -> {
            heal();
            if (times > 0) {
                random = ownRandom;
                later(20, 250, () -> flap(route, times - 1));
            }
        });
    }

    private void clog(Route route) {
        note(route + " is clogged");
        environment.network().use(route, CLOGGED);
        later(200, 2500, () -> environment
                .network()
                .use(route, plan.runConditions().network()));
    }

    /** Kills one server, sometimes several or all of them at once. */
    private void crash(SimServer victim, boolean power) {
        int how = random.nextInt(8);
        Stream<SimServer> some = cluster.servers().stream().filter(server -> random.nextBoolean());
        for (SimServer server : how == 0 ? cluster.servers() : how == 1 ? some.toList() : List.of(victim)) {
            crashOne(server, power);
        }
    }

    private void crashOne(SimServer server, boolean power) {
        if (!server.isUp() || random.nextBoolean()) {
            takeDown(server, power);
            return;
        }
        SplittableRandom ownRandom = random.split();
        Runnable crash = () -> {
            if (!faultSchedule.isOver()) {
                random = ownRandom;
                takeDown(server, power);
            }
        };
        switch (random.nextInt(8)) {
            case 0 -> {
                note(server.id() + " will go down while it overwrites something");
                server.diskFaults().crashAfterOverwrite(crash);
            }
            case 1, 2, 3 -> {
                note(server.id() + " will go down between two syncs");
                server.diskFaults().crashAtSync(1 + random.nextInt(6), crash);
            }
            default -> {
                note(server.id() + " will go down in the middle of a sync");
                server.diskFaults().interruptNextSync(crash);
            }
        }
    }

    private void takeDown(SimServer server, boolean power) {
        boolean losesPowerToo =
                random.nextInt(4) == 0 && plan.runConditions().faults().contains(FaultKind.POWER_CUT);
        if (!power) {
            server.crashProcess();
        }
        if (power || losesPowerToo) {
            server.crashPower(random);
        }
        later(1, 1500, () -> restart(server));
    }

    private void restart(SimServer server) {
        if (!server.isUp()) {
            server.boot();
        }
    }

    private List<NodeId> ids() {
        return cluster.servers().stream()
                .filter(server -> !server.isSpare())
                .map(SimServer::id)
                .toList();
    }

    private NodeId randomServer() {
        return ids().get(random.nextInt(ids().size()));
    }

    private void later(int fromMillis, int toMillis, Runnable action) {
        faultSchedule.later(random, fromMillis, toMillis, action);
    }

    private void note(String what) {
        environment.trace().note(() -> what);
    }
}
