package io.balsa.sim.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * What a seed of {@link FaultProfile#MISTAKES} decides besides its {@link RunConditions}. Each seed has only some kinds
 * of mistakes, because the checks are strictest as long as no voter has forgotten anything.
 *
 * @param discovery whether the founders use {@code raft.discovery}
 * @param upgrade whether the cluster is founded at format level 4, and upgraded before the first mistake
 * @param period how long the steps go on
 */
public record MistakePlan(boolean discovery, boolean upgrade, Duration period, List<Step> steps) {
    /** An empty server listens before it founds, so a mistake takes longer to show than a fault. */
    private static final int STRETCH = 2;

    private static final int FIRST_STEP_MILLIS = 2000;
    private static final int LONGEST_PAUSE_MILLIS = 3000;

    /** One mistake or event at this time; its seed decides the details. */
    public record Step(int number, Duration at, Mistake kind, long seed) {}

    static MistakePlan of(long seed, RunReduction reduction) {
        SplittableRandom random = new SplittableRandom(seed).split();
        List<Mistake> kinds = drawKinds(random);
        boolean discovery = random.nextInt(4) == 0;
        boolean upgrade = random.nextInt(5) == 0;
        Duration period = reduction.span().multipliedBy(STRETCH);
        List<Step> steps = new ArrayList<>();
        long at = (long) FIRST_STEP_MILLIS + random.nextInt(LONGEST_PAUSE_MILLIS);
        for (; at < period.toMillis(); at += random.nextInt(LONGEST_PAUSE_MILLIS)) {
            Mistake kind = kinds.get(random.nextInt(kinds.size()));
            steps.add(new Step(steps.size() + 1, Duration.ofMillis(at), kind, random.nextLong()));
        }
        steps.removeIf(step -> reduction.without().contains(step.number()));
        return new MistakePlan(discovery, upgrade, period, List.copyOf(steps));
    }

    private static List<Mistake> drawKinds(SplittableRandom random) {
        List<Mistake> kinds = List.of();
        while (kinds.stream().noneMatch(Mistake::changesFolders)) {
            kinds = Stream.of(Mistake.values())
                    .filter(kind -> random.nextInt(10) < (kind.changesFolders() ? 3 : 7))
                    .toList();
        }
        return kinds;
    }

    @Override
    public String toString() {
        return (discovery ? "with discovery, " : "")
                + (upgrade ? "after an upgrade, " : "")
                + steps.stream().map(step -> step.number() + " " + step.kind()).toList();
    }
}
