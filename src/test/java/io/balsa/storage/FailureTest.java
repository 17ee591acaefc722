package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the scripted sequence and lets each disk operation fail in turn: writes, syncs, renames, deletions and others.
 * Either the server reports the failure, acknowledges nothing more, and has all acknowledged entries after a restart.
 * Or the disk was full, and the server continues when there is room.
 */
@Tag("long")
final class FailureTest {
    private enum Failure {
        INPUT_OUTPUT,
        NO_SPACE;

        IOException exception() {
            return this == NO_SPACE
                    ? new StorageFullException("No space left on device")
                    : new IOException("Input/output error");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anEndThatLosesNothing(Failure failure) throws IOException {
        SplittableRandom random = new SplittableRandom(11);
        ScriptedStorage whole = new ScriptedStorage(random);
        whole.live();
        int ends = 0;
        for (long point = 0; point < whole.operations(); point++) {
            for (ScriptedStorage.Kind crash : ScriptedStorage.Kind.values()) {
                ends += endsWell(new ScriptedStorage(random.split()), point, failure, crash) ? 1 : 0;
            }
        }

        int points = Math.toIntExact(whole.operations()) * ScriptedStorage.Kind.values().length;
        System.out.println("failing disk: " + failure + " points=" + points + " ends=" + ends + " losses=0");
        assertThat(points).isGreaterThan(600);
        assertThat(ends).isGreaterThan(failure == Failure.INPUT_OUTPUT ? points * 9 / 10 : points / 4);
    }

    private static boolean endsWell(ScriptedStorage life, long point, Failure failure, ScriptedStorage.Kind crash)
            throws IOException {
        boolean ended = life.failsAt(point, failure.exception());
        if (ended) {
            life.staysBroken();
        }
        life.crash(crash);
        life.comesBack();
        life.losesNothingMore();
        return ended;
    }
}
