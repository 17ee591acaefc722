package io.balsa.sim.faults;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.ProgramProcess;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.load.ClientPopulation;
import io.balsa.sim.load.OperatorProgram;
import io.balsa.sim.load.Programs;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.plan.FaultKind;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.plan.RunPlan.PlannedFault;
import io.balsa.sim.runtime.EventCounts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Injects the faults of a {@link RunPlan} at their times, and ends them. */
public final class FaultInjector {

    private final ClusterEnvironment environment;
    private final Cluster cluster;
    private final RunPlan plan;
    private final ClientPopulation clientPopulation;
    private final EventCounts counts;
    private final MembershipFaults membershipFaults;
    private final FaultContext context;
    private final NetworkFaults network;
    private final ServerFaults servers;
    private final TriggeredFaults triggeredFaults;

    public FaultInjector(Cluster cluster, RunPlan plan, ClientPopulation clientPopulation, EventCounts counts) {
        this.environment = cluster.environment();
        this.cluster = cluster;
        this.plan = plan;
        this.clientPopulation = clientPopulation;
        this.counts = counts;
        this.membershipFaults = new MembershipFaults(cluster);
        this.context = new FaultContext(cluster, plan.runConditions());
        this.network = new NetworkFaults(context);
        this.servers = new ServerFaults(context);
        this.triggeredFaults = new TriggeredFaults(context, clientPopulation);
    }

    /** Schedules the faults of the plan, except those of {@code StoreFaults}. */
    public void begin() {
        for (PlannedFault plannedFault : plan.plannedFaults()) {
            if (!plannedFault.fault().isOfStore()) {
                environment.runtime().after(plannedFault.at().toNanos(), () -> inject(plannedFault));
            }
        }
    }

    /** Ends all faults: all routes work, disks and state machines are fast, and all servers run. */
    public void end() {
        context.schedule().end();
        environment.network().heal();
        environment.network().use(NetworkConditions.RELIABLE);
        environment.slowDisks(Duration.ZERO);
        environment.slowMachines(Duration.ZERO);
        for (ClusterServer server : cluster.servers()) {
            if (server.diskFaults().hasFailed()) {
                server.crashProcess();
            }
            server.resume();
            server.diskFaults().repair();
            server.disk().full(false);
        }
        cluster.boot();
        clientPopulation.programs().ifPresent(Programs::afterFaults);
        context.note("the faults end");
    }

    private void inject(PlannedFault plannedFault) {
        context.useRandom(new SplittableRandom(plannedFault.seed()));
        ClusterServer victim = cluster.server(context.randomServer());
        boolean ofClients = plannedFault.fault() == FaultKind.OVERLOAD
                || plannedFault.fault() == FaultKind.CLIENT_DIES
                || plannedFault.fault().isOfPrograms();
        if (context.schedule().isOver() || triggeredFaults.mustNotBeDisturbed() || (!victim.isUp() && !ofClients)) {
            return;
        }
        counts.add(plannedFault.fault().name(), 1);
        context.note("fault " + plannedFault.number());
        inject(plannedFault.fault(), victim, context.random());
    }

    private void inject(FaultKind fault, ClusterServer victim, SplittableRandom random) {
        switch (fault) {
            case PARTITION -> network.partition();
            case ONE_WAY -> network.cutOneWay(routeFrom(victim));
            case BRIDGE -> network.bridge(victim.id());
            case FLAPPING -> network.flap(routeFrom(victim), 4 + random.nextInt(8));
            case CLOG -> network.clog(routeFrom(victim));
            case COUP -> network.coup();
            case CRASH, POWER_CUT -> servers.crash(victim, fault == FaultKind.POWER_CUT);
            case PAUSE ->
                victim.pauseFor(Duration.ofMillis(10 + random.nextInt(2000)).toNanos());
            case FULL_DISK -> servers.fillDisk(victim);
            case FAILED_SYNC -> servers.breakDisk(victim, "sync", victim.diskFaults()::failNextSync);
            case FAILED_WRITE -> servers.breakDisk(victim, "write", victim.diskFaults()::failNextWrite);
            case FAILED_READ -> servers.breakDisk(victim, "read", victim.diskFaults()::failNextRead);
            case NO_SPACE -> servers.breakDisk(victim, "write (no space)", victim.diskFaults()::reportFullAtNextWrite);
            case HANGING_SYNC -> servers.hangNextSync(victim);
            case FILE_DAMAGE -> servers.damageFile(victim, counts);
            case TRANSFER -> transfer();
            case SNAPSHOT -> snapshot(victim);
            case OVERLOAD -> clientPopulation.flood(random);
            case CLIENT_DIES -> clientPopulation.crashOne(random);
            case PROGRAM_PAUSES -> pauseProgram();
            case PROGRAM_CUT_OFF -> cutOffProgram();
            case PROGRAM_DIES -> clientPopulation.anyProgram(random).crash();
            case REFORM -> reform();
            case LOST_DISK -> context.note(membershipFaults.loseDisk(random));
            default -> triggeredFaults.begin(fault, victim, random);
        }
    }

    private SimRoute routeFrom(ClusterServer server) {
        return new SimRoute(server.id(), context.randomServer());
    }

    private void pauseProgram() {
        ProgramProcess program = clientPopulation.anyProgram(context.random()).process();
        Duration pause = Duration.ofMillis(10 + context.random().nextInt(3000));
        context.note(program.id() + " stands still for " + pause.toMillis() + " ms");
        program.pauseFor(pause);
    }

    private void cutOffProgram() {
        NodeId program = clientPopulation.anyProgram(context.random()).process().id();
        boolean completely = context.random().nextBoolean();
        List<NodeId> unreachable = cluster.ids().stream()
                .filter(server -> completely || context.random().nextBoolean())
                .toList();
        context.note(program + " does not reach " + unreachable);
        unreachable.forEach(server -> environment.network().cutBoth(program, server));
        context.later(
                200,
                3000,
                () -> unreachable.forEach(server -> environment.network().heal(program, server)));
    }

    /**
     * Changes the members. One time in three, the servers that lose their vote are cut off as soon as any server uses
     * the joint configuration.
     */
    private void reform() {
        operator()
                .filter(OperatorProgram::changesMembers)
                .ifPresentOrElse(
                        operator -> operator.reform(context.random()),
                        () -> context.note(membershipFaults.change(context.random())));
        if (context.random().nextInt(3) == 0) {
            SplittableRandom ownRandom = context.random().split();
            context.schedule()
                    .when(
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
        context.useRandom(ownRandom);
        NodeId[] side = joint.outgoing().stream()
                .filter(id -> !joint.voters().contains(id))
                .toArray(NodeId[]::new);
        context.note("partition " + List.of(side) + " in " + joint);
        cluster.partition(side);
        context.later(800, 2500, context::heal);
    }

    public MembershipFaults membershipFaults() {
        return membershipFaults;
    }

    private void transfer() {
        NodeId target = context.randomServer();
        if (operator().isPresent()) {
            operator().get().transfer(target);
        } else {
            cluster.servers().forEach(server -> cluster.members().adminClient().transfer(server, Optional.of(target)));
        }
        context.note("the leader is asked to hand over to " + target);
        if (context.random().nextInt(3) == 0) {
            context.later(1, 40, network::cutRoutesToLeaders);
        }
    }

    private void snapshot(ClusterServer server) {
        context.note(server.id() + " is asked for a snapshot");
        operator()
                .ifPresentOrElse(
                        operator -> operator.snapshot(server.id()),
                        () -> cluster.members().adminClient().snapshot(server));
    }

    /** The program that sends the requests of an operator through the real client, if the run has one. */
    private Optional<OperatorProgram> operator() {
        return clientPopulation.programs().flatMap(Programs::operator);
    }
}
