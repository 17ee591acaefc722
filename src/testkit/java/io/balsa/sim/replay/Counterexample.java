package io.balsa.sim.replay;

import java.util.List;
import java.util.Optional;

/**
 * Steps that show a mistake at the last of them.
 *
 * @param expected what the model shows
 * @param actual what shows the mistake
 */
record Counterexample(Cause cause, List<Step> steps, Observation expected, Observation actual) {

    /** Returns the first step at which two replays of the same steps differ. */
    static Optional<Counterexample> between(
            Cause cause, List<Step> steps, List<Observation> model, List<Observation> other) {
        for (int at = 0; at < Math.min(model.size(), other.size()); at++) {
            if (!model.get(at).agreesWith(other.get(at))) {
                return Optional.of(new Counterexample(cause, steps.subList(0, at + 1), model.get(at), other.get(at)));
            }
        }
        return Optional.empty();
    }

    Counterexample as(Cause other) {
        return new Counterexample(other, steps, expected, actual);
    }
}
