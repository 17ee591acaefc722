package io.balsa.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The even half of the {@link Seeds}. In CI, {@link SeedsTest} has the same faults and checks with the odd half. */
@Tag("soak")
final class EvenSeedsTest {
    @Test
    void noEvenSeedBreaksAPromise() {
        Seeds.runHalf(2);
    }
}
