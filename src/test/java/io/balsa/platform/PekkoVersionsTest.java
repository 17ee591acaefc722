package io.balsa.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.system.IncompatibleLibrariesException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The range of Pekko's versions. {@code PekkoVersionsIT} runs its ends, and versions outside. */
final class PekkoVersionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"1.1.0", "1.1.5", "1.2.1", "1.7.1", "1.7.12", "1.7.1+3-0a1b2c3d-SNAPSHOT"})
    void tested(String version) {
        assertThat(PekkoVersions.isTested(version)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.0.3", "1.8.0", "1.10.0", "2.0.0-M4", "2.1.1"})
    void examinedAtTheStart(String version) {
        assertThat(PekkoVersions.isTested(version)).isFalse();
    }

    @Test
    void aRefusalNamesTheFirstOfWhatIsMissingAndTheNextStep() {
        List<String> missing = IntStream.range(0, 12).mapToObj(i -> "m" + i).toList();

        assertThatThrownBy(() -> PekkoVersions.requireComplete("2.0.0", missing, IncompatibleLibrariesException::new))
                .isInstanceOf(IncompatibleLibrariesException.class)
                .hasMessageContainingAll(
                        "Pekko 1.1 to Pekko 1.7", "has Pekko 2.0.0", "m0, m1", "m9 and 2 more", "a newer Balsa");
    }
}
