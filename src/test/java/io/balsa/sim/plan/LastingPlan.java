package io.balsa.sim.plan;

import static io.balsa.sim.plan.LastingFault.BRIDGED;
import static io.balsa.sim.plan.LastingFault.CHAIN;
import static io.balsa.sim.plan.LastingFault.DEAF;
import static io.balsa.sim.plan.LastingFault.DELAY;
import static io.balsa.sim.plan.LastingFault.DISTANT;
import static io.balsa.sim.plan.LastingFault.EXCESS_LOAD;
import static io.balsa.sim.plan.LastingFault.FOUNDING;
import static io.balsa.sim.plan.LastingFault.FROZEN;
import static io.balsa.sim.plan.LastingFault.GROWTH;
import static io.balsa.sim.plan.LastingFault.HAND_OVER;
import static io.balsa.sim.plan.LastingFault.JOINT;
import static io.balsa.sim.plan.LastingFault.LEASE_READS;
import static io.balsa.sim.plan.LastingFault.LONG_DELAY;
import static io.balsa.sim.plan.LastingFault.MUTE;
import static io.balsa.sim.plan.LastingFault.ONE_SLOW_DISK;
import static io.balsa.sim.plan.LastingFault.QUOTA;
import static io.balsa.sim.plan.LastingFault.SATURATED;
import static io.balsa.sim.plan.LastingFault.SLOW_DISKS;
import static io.balsa.sim.plan.LastingFault.SLOW_PROCESSORS;
import static io.balsa.sim.plan.LastingFault.STAR;
import static io.balsa.sim.plan.LastingFault.SUSPENDED;
import static io.balsa.sim.plan.LastingFault.UNHEARD_BY_ONE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * What a seed of {@link FaultProfile#LASTING} decides before its run, and the time limits that follow from it.
 *
 * @param coldStart whether the faults are there before the servers start; otherwise they meet a working cluster
 * @param watchedLong whether the leader must last for a minute longer than usual
 * @param quickAgain whether the run ends with the faults gone and a crash of the leader
 */
public record LastingPlan(int voters, List<Fault> faults, boolean coldStart, boolean watchedLong, boolean quickAgain) {
    private static final List<LastingFault> SLOWNESS = List.of(SLOW_PROCESSORS, QUOTA, SLOW_DISKS, DELAY, LONG_DELAY);

    /** A run has one of these at most, so that a sound majority is left. */
    private static final List<LastingFault> OF_SOME_SERVERS =
            List.of(ONE_SLOW_DISK, DISTANT, DEAF, MUTE, FROZEN, SUSPENDED, UNHEARD_BY_ONE, BRIDGED, CHAIN, STAR);

    /** With these not all servers hear each other, as the founders of a cluster must. */
    private static final List<LastingFault> SILENCING =
            List.of(DEAF, MUTE, FROZEN, UNHEARD_BY_ONE, BRIDGED, CHAIN, STAR);

    /** The tasks on the way of a request and its answer, with those that wait before them. */
    private static final int TASKS_IN_A_ROUND = 40;

    /** A voter syncs a file and its folder for the term, and again for the vote. */
    private static final int SYNCS_IN_A_ROUND = 4;

    /** One fault; {@code --without} takes its number. */
    public record Fault(int number, LastingFault kind, Duration size) {
        @Override
        public String toString() {
            return number + ":" + kind + (size.isZero() ? "" : " " + size.toMillis() + " ms");
        }
    }

    public static LastingPlan of(long seed, Set<Integer> without) {
        SplittableRandom random = new SplittableRandom(seed ^ 0x1A5714C1A5714CL);
        List<LastingFault> kinds = random.nextInt(12) == 0 ? drawOverload(random) : drawKinds(random);
        boolean five = random.nextInt(4) == 0 || kinds.contains(CHAIN) || kinds.contains(STAR);
        boolean needsLeader = kinds.contains(JOINT) || kinds.contains(SUSPENDED) || kinds.contains(EXCESS_LOAD);
        List<Fault> faults = new ArrayList<>();
        kinds.forEach(kind -> faults.add(new Fault(faults.size() + 1, kind, drawSize(kind, kinds, random))));
        boolean coldStart = random.nextBoolean() && !needsLeader;
        boolean watchedLong = random.nextInt(12) == 0;
        boolean quickAgain = random.nextInt(6) == 0;
        if (coldStart && Collections.disjoint(kinds, SILENCING) && random.nextInt(3) == 0) {
            faults.add(new Fault(faults.size() + 1, FOUNDING, Duration.ZERO));
        }
        if (Collections.disjoint(kinds, List.of(SLOW_PROCESSORS, QUOTA, EXCESS_LOAD)) && random.nextInt(3) == 0) {
            faults.add(new Fault(faults.size() + 1, SATURATED, SATURATED.drawSize(random)));
        }
        if (!kinds.contains(EXCESS_LOAD) && random.nextInt(5) == 0) {
            faults.add(new Fault(faults.size() + 1, LEASE_READS, Duration.ZERO));
        }
        faults.removeIf(fault -> without.contains(fault.number()));
        return new LastingPlan(five ? 5 : 3, List.copyOf(faults), coldStart, watchedLong, quickAgain);
    }

    /** Under excess load disks are only so slow that the leader and the sessions are safe without the load. */
    private static Duration drawSize(LastingFault kind, List<LastingFault> all, SplittableRandom random) {
        return kind.drawSize(random).dividedBy(kind == SLOW_DISKS && all.contains(EXCESS_LOAD) ? 3 : 1);
    }

    private static List<LastingFault> drawOverload(SplittableRandom random) {
        return switch (random.nextInt(3)) {
            case 0 -> List.of(EXCESS_LOAD, SLOW_PROCESSORS);
            case 1 -> List.of(EXCESS_LOAD, SLOW_DISKS);
            default -> List.of(EXCESS_LOAD);
        };
    }

    private static List<LastingFault> drawKinds(SplittableRandom random) {
        List<LastingFault> kinds = new ArrayList<>();
        SLOWNESS.stream().filter(kind -> random.nextInt(4) == 0).forEach(kinds::add);
        if (kinds.contains(LONG_DELAY)) {
            kinds.remove(DELAY);
        }
        if (kinds.isEmpty() || random.nextBoolean()) {
            kinds.add(OF_SOME_SERVERS.get(random.nextInt(OF_SOME_SERVERS.size())));
        } else if (random.nextInt(3) == 0) {
            kinds.add(random.nextBoolean() ? GROWTH : HAND_OVER);
        }
        if (random.nextInt(6) == 0 && !kinds.contains(GROWTH)) {
            kinds.add(JOINT);
        }
        return kinds;
    }

    public boolean has(LastingFault kind) {
        return faults.stream().anyMatch(fault -> fault.kind() == kind);
    }

    /** The longest task, stop, sync or delivery of this fault; zero when the run does not have it. */
    public Duration size(LastingFault kind) {
        return faults.stream()
                .filter(fault -> fault.kind() == kind)
                .map(Fault::size)
                .findFirst()
                .orElse(Duration.ZERO);
    }

    /** The longest time for a request to another server and its answer, with all syncs, stops and mailboxes. */
    public Duration round() {
        Duration way = longer(size(DISTANT), size(DELAY).plus(size(LONG_DELAY)));
        return way.plus(size(QUOTA))
                .multipliedBy(2)
                .plus(size(SLOW_DISKS).plus(size(ONE_SLOW_DISK)).multipliedBy(SYNCS_IN_A_ROUND))
                .plus(size(SLOW_PROCESSORS).plus(size(SATURATED)).multipliedBy(TASKS_IN_A_ROUND));
    }

    /**
     * The limit for the first commit. Timeouts that double need four rounds to outgrow one. Four attempts may follow,
     * each with a timeout of up to three rounds, a pre-vote and a vote. Ten seconds are the same for a quick cluster.
     */
    public Duration electionLimit() {
        return Duration.ofSeconds(10).plus(round().multipliedBy(4 + 4 * 5));
    }

    /** The limit for an answer. A request may wait for one round before its own, at a follower and at the leader. */
    public Duration answerLimit() {
        return Duration.ofSeconds(1).plus(round().multipliedBy(4));
    }

    /** Five commands a second, or as many as leave a saturated leader time for the tasks of each. */
    public Duration betweenWrites() {
        return longer(Duration.ofMillis(200), size(SATURATED).multipliedBy(TASKS_IN_A_ROUND / 2));
    }

    /** How long one leader must last. */
    public Duration tenure() {
        return Duration.ofSeconds(watchedLong ? 66 : 6).plus(round().multipliedBy(4));
    }

    /** How long after the faults the timeouts may still be longer. */
    public Duration timeToBecomeQuick() {
        return Duration.ofSeconds(Math.min(60, 25 + round().multipliedBy(15).toSeconds()));
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    @Override
    public String toString() {
        return voters + " voters, " + (coldStart ? "cold" : "warm") + ", " + faults + ", round " + round().toMillis()
                + " ms";
    }
}
