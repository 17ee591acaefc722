package io.balsa.peers.run;

import java.time.Duration;

/** How many turns a suite takes, how long each lasts, and how long the suite warms up before them. */
public record Timing(int turns, Duration turn, Duration warmup) {
    static final Timing USUAL = of(4, 3, 60);

    static Timing of(int turns, double turnSeconds, int warmupSeconds) {
        return new Timing(turns, seconds(turnSeconds), Duration.ofSeconds(warmupSeconds));
    }

    static Duration seconds(double seconds) {
        return Duration.ofMillis(Math.round(seconds * 1000));
    }

    @Override
    public String toString() {
        return "medians of " + turns + " turns of " + turn.toMillis() / 1e3 + " s, with --warmup " + warmup.toSeconds();
    }
}
