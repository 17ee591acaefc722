package io.balsa.history;

import java.util.ArrayList;
import java.util.List;

/**
 * Samples of a resource of one process, which must not grow. In the first third of them caches may fill. The median of
 * the last third may exceed that of the second by a tenth and a slack.
 */
public final class Flatness {
    private static final int LEAST_SAMPLES = 9;

    private final List<Long> samples = new ArrayList<>();
    private final String name;
    private final long slack;

    public Flatness(String name, long slack) {
        this.name = name;
        this.slack = slack;
    }

    public void add(long sample) {
        samples.add(sample);
    }

    public boolean hasEnoughSamples() {
        return samples.size() >= LEAST_SAMPLES;
    }

    /** Does nothing without {@link #hasEnoughSamples}. */
    public void judge() {
        if (hasEnoughSamples() && median(2) > median(1) + median(1) / 10 + slack) {
            throw new BrokenPromise("Resources stay flat", name + " has grown: " + samples);
        }
    }

    private long median(int third) {
        List<Long> part = samples.subList(samples.size() * third / 3, samples.size() * (third + 1) / 3);
        return part.stream().sorted().toList().get(part.size() / 2);
    }

    @Override
    public String toString() {
        return hasEnoughSamples() ? median(1) + " → " + median(2) : "not judged";
    }
}
