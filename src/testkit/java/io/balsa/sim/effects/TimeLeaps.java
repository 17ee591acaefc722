package io.balsa.sim.effects;

import io.balsa.machine.SessionMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Lets the time of one machine leap ahead of its cluster's, by delays that its handlers have asked for. Otherwise no
 * timer of a minute would fire in a seed. All replicas have the same leaps, and each begins at a time that none has
 * applied. All times are in milliseconds.
 */
final class TimeLeaps {
    /** Shorter timers and waits end without help. */
    private static final long SHORTEST = 500;

    /** A seed has some 300 steps. */
    private static final int MEAN_STEPS_BETWEEN = 30;

    private final SentEntries entries;
    private final SplittableRandom random;
    private final boolean isOn;
    private final List<Long> delays = new ArrayList<>();
    private final List<Leap> leaps = new ArrayList<>();

    /** The time of the cluster from which that of the machine stands still. */
    private long end = SessionMachine.NEVER;

    /** @param from the time of the cluster */
    private record Leap(long from, long length) {}

    /** One seed in four has no leap. */
    TimeLeaps(long seed, SentEntries entries) {
        this.entries = entries;
        this.random = new SplittableRandom(seed);
        this.isOn = seed % 4 != 0;
    }

    void noteDelay(long delay) {
        if (isOn && delay >= SHORTEST) {
            delays.add(delay);
        }
    }

    void afterStep() {
        if (!delays.isEmpty() && end == SessionMachine.NEVER && random.nextInt(MEAN_STEPS_BETWEEN) == 0) {
            leaps.add(new Leap(entries.unusedTime(), delays.get(random.nextInt(delays.size()))));
        }
    }

    void stop() {
        end = entries.unusedTime();
    }

    long toMachine(long ofCluster) {
        long time = Math.min(ofCluster, end);
        for (Leap leap : leaps) {
            time += ofCluster >= leap.from() ? leap.length() : 0;
        }
        return time;
    }

    /** Returns the first time of the cluster at which the machine has reached its own. */
    long toCluster(long ofMachine) {
        long time = ofMachine;
        for (Leap leap : leaps) {
            if (time >= leap.from() && time != SessionMachine.NEVER) {
                time = Math.max(leap.from(), time - leap.length());
            }
        }
        return time > end ? SessionMachine.NEVER : time;
    }
}
