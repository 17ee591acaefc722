package io.balsa.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Some seeds with state on disk. {@code bin/sim.sh --profile store} runs more of them. */
@Tag("long")
final class StoreSeedsTest {

    @Test
    void noSeedLosesOrInventsAPair() {
        Seeds.runWithStore();
    }
}
