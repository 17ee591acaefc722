package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs a scripted sequence of operations and lets the server crash at each disk operation. All acknowledged entries
 * exist after the restart, and also after a power cut right after that.
 */
@Tag("long")
final class CrashTest {

    @ParameterizedTest
    @EnumSource(ScriptedStorage.Kind.class)
    void whatWasAcknowledgedSurvivesACrashAtAnyOperation(ScriptedStorage.Kind kind) throws IOException {
        SplittableRandom random = new SplittableRandom(7);
        ScriptedStorage whole = new ScriptedStorage(random);
        whole.live();
        assertThat(whole.operations()).isGreaterThan(150);

        for (long point = 0; point < 5 * whole.operations(); point++) {
            ScriptedStorage life = new ScriptedStorage(random.split());
            life.liveUntil(point % whole.operations());
            life.crash(kind);
            life.comesBack();
            life.losesNothingMore();
        }
    }
}
