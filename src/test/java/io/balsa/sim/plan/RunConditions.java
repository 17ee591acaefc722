package io.balsa.sim.plan;

import io.balsa.config.Settings;
import io.balsa.model.NodeId;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.plan.RunReduction.Disturbance;
import io.balsa.sim.server.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The conditions of one run, all drawn from its seed. Each seed turns on a random part of the faults, so that the most
 * frequent ones do not always hide rare combinations (swarm testing).
 *
 * @param servers members at the beginning
 * @param network how messages are delivered
 * @param slowestSync the longest ordinary sync; 0 when syncs take no time
 * @param slowestApply the longest time for which a state machine works on a command
 * @param tuning sizes and limits of the servers
 * @param faults kinds of faults that may happen
 * @param driftingClocks whether clocks run fast or slow, by up to 10 %
 * @param largeCommands whether some commands are too large for the path of heartbeats
 * @param realClients whether some clients are the production client ({@code RealClientLoad})
 * @param freezableMachines whether state machines go on applying commands while a snapshot of them is written
 * @param leaseReader whether a {@code LeaseReader} sends lease reads all the time
 * @param contestedLeases whether conditions are as hard on leases as allowed
 * @param preferences whether some servers are preferred as leaders
 * @param locks whether there are programs that use locks and the rest of the public API ({@code Programs})
 */
public record RunConditions(
        int servers,
        NetworkConditions network,
        Duration slowestSync,
        Duration slowestApply,
        Tuning tuning,
        List<FaultKind> faults,
        boolean driftingClocks,
        boolean largeCommands,
        boolean realClients,
        boolean freezableMachines,
        boolean leaseReader,
        boolean contestedLeases,
        boolean preferences,
        boolean locks) {

    private static final int MAX_SERVERS = 7;

    /**
     * Draws the conditions of a seed. In profiles with triggered faults, one run in six contests leases: a client sends
     * lease reads all the time, the clocks are as wrong as allowed, and elections follow soon after a leader's silence.
     */
    public static RunConditions drawn(SplittableRandom random, FaultProfile profile) {
        return new RunConditions(
                random.nextInt(profile == FaultProfile.STORE ? 8 : 4) == 0 ? 5 : 3,
                drawNetwork(random),
                Duration.ofMillis(random.nextBoolean() ? 0 : 1L << random.nextInt(6)),
                Duration.ofMillis(random.nextInt(4) == 0 ? 1L << random.nextInt(4) : 0),
                drawTuning(random, profile),
                drawFaults(random, profile),
                random.nextInt(2) == 0 || profile == FaultProfile.LOCKS,
                random.nextInt(8) == 0,
                random.nextBoolean(),
                random.nextBoolean(),
                random.nextInt(3) == 0,
                profile.hasTriggeredFaults() && (random.nextInt(6) == 0 || profile == FaultProfile.LEASES),
                profile.hasTriggeredFaults() && random.nextInt(4) == 0,
                profile == FaultProfile.LOCKS || (profile == FaultProfile.STORE && random.nextInt(3) == 0));
    }

    /** Three of four clusters take snapshots, each after at most 300 entries. */
    private static Tuning drawTuning(SplittableRandom random, FaultProfile profile) {
        boolean tight = random.nextBoolean();
        boolean loose = profile.hasTriggeredFaults() && random.nextInt(3) == 0;
        Tuning tuning = loose ? Tuning.LOOSE : tight ? Tuning.TIGHT : Tuning.ORDINARY;
        if (random.nextInt(4) == 0 && profile != FaultProfile.SNAPSHOTS && profile != FaultProfile.STORE) {
            return tuning;
        }
        long logBytes = 1L << random.nextInt(10, profile == FaultProfile.STORE ? 16 : 20);
        return tuning.withSnapshots(new Settings.Snapshots(
                profile == FaultProfile.SNAPSHOTS ? logBytes / 16 : logBytes,
                2,
                logBytes,
                random.nextInt(10, profile == FaultProfile.STORE ? 100 : 300),
                random.nextInt(3) * 4096L,
                1 + random.nextInt(40),
                1 + random.nextInt(3),
                profile.hasTriggeredFaults() && random.nextInt(4) == 0 ? 64 * 1024 : 1 << random.nextInt(6, 12),
                1 + random.nextInt(4),
                Duration.ofMillis(200),
                Long.MAX_VALUE));
    }

    /**
     * Never draws damaged disks together with changes of members: a damaged server is out for good, and when others
     * leave as well, no majority may be left.
     */
    private static List<FaultKind> drawFaults(SplittableRandom random, FaultProfile profile) {
        List<FaultKind> drawn = new ArrayList<>(Arrays.stream(FaultKind.values())
                .filter(fault -> !fault.isOfStore())
                .filter(fault -> profile.hasTriggeredFaults() || !fault.isTriggered())
                .filter(fault -> profile == FaultProfile.LOCKS || !fault.isOfPrograms())
                .filter(fault -> random.nextInt(5) < (fault.isOfPrograms() ? 4 : 2) && profile.allows(fault))
                .toList());
        List<FaultKind> ofMembers = List.of(FaultKind.REFORM, FaultKind.LOST_DISK);
        if (drawn.contains(FaultKind.FILE_DAMAGE) && !Collections.disjoint(drawn, ofMembers)) {
            drawn.removeAll(random.nextInt(4) == 0 ? ofMembers : List.of(FaultKind.FILE_DAMAGE));
        }
        if (profile == FaultProfile.LOCKS && drawn.contains(FaultKind.REFORM)) {
            // Several changes must follow each other before the addresses of a program are outdated.
            drawn.addAll(Collections.nCopies(3, FaultKind.REFORM));
        }
        return List.copyOf(drawn);
    }

    /** Servers that are not members at the beginning but may be added; none when the members do not change. */
    public List<NodeId> spares() {
        List<NodeId> spares = new ArrayList<>();
        for (int i = servers + 1; i <= MAX_SERVERS && faults.contains(FaultKind.REFORM); i++) {
            spares.add(NodeId.of("S" + i));
        }
        return spares;
    }

    /** The same conditions without these disturbances. */
    RunConditions without(Set<Disturbance> calm) {
        return new RunConditions(
                servers,
                networkWithout(calm),
                calm.contains(Disturbance.SLOW_DISKS) ? Duration.ZERO : slowestSync,
                calm.contains(Disturbance.SLOW_MACHINES) ? Duration.ZERO : slowestApply,
                tuning,
                faults,
                driftingClocks && !calm.contains(Disturbance.DRIFT),
                largeCommands && !calm.contains(Disturbance.LARGE_COMMANDS),
                realClients && !calm.contains(Disturbance.PATRONS),
                freezableMachines,
                leaseReader && !calm.contains(Disturbance.ONLOOKER),
                contestedLeases && !calm.contains(Disturbance.CONTESTED_LEASES),
                preferences && !calm.contains(Disturbance.PREFERENCES),
                locks);
    }

    private NetworkConditions networkWithout(Set<Disturbance> calm) {
        return new NetworkConditions(
                calm.contains(Disturbance.LOSS) ? 0 : network.loss(),
                calm.contains(Disturbance.DUPLICATION) ? 0 : network.duplication(),
                network.delay(),
                network.jitter(),
                calm.contains(Disturbance.STRAGGLERS) ? 0 : network.stragglers(),
                network.straggle());
    }

    private static NetworkConditions drawNetwork(SplittableRandom random) {
        double loss = random.nextBoolean() ? 0 : random.nextDouble(0.15);
        double duplication = random.nextBoolean() ? 0 : random.nextDouble(0.2);
        Duration jitter = Duration.ofMillis(1 + random.nextInt(15));
        double stragglers = random.nextBoolean() ? 0 : 0.03;
        return new NetworkConditions(
                loss, duplication, Duration.ofMillis(1), jitter, stragglers, Duration.ofMillis(400));
    }

    public List<NodeId> ids() {
        List<NodeId> ids = new ArrayList<>();
        for (int i = 1; i <= servers; i++) {
            ids.add(NodeId.of("S" + i));
        }
        return ids;
    }
}
