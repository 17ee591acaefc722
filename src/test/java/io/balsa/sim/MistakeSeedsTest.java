package io.balsa.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Some seeds with an operator who errs. {@code bin/sim.sh --profile mistakes} runs more of them. */
@Tag("long")
final class MistakeSeedsTest {

    @Test
    void noMistakeErasesAHistoryOrMixesTwo() {
        Seeds.runWithMistakes();
    }
}
