package io.balsa.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Some seeds with programs that use locks, watches, subscriptions and the administration. {@code bin/sim.sh --profile
 * locks} runs more of them.
 */
@Tag("long")
final class LockSeedsTest {
    @Test
    void noSeedGivesALockToTwoHolders() {
        Seeds.runWithLocks();
    }
}
