package io.balsa.config.system;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The range of Pekko's versions. {@code PekkoVersionsIT} runs its ends. */
final class PekkoVersionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"1.1.0", "1.1.5", "1.2.1", "1.7.1", "1.7.12", "1.7.1+3-0a1b2c3d-SNAPSHOT"})
    void supported(String version) {
        assertThatCode(() -> PekkoVersions.requireSupported(version)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({
        "1.0.3, cannot check the data",
        "1.8.0, a newer Balsa",
        "1.10.0, a newer Balsa",
        "2.0.0-M4, a newer Balsa",
        "2.1.1, a newer Balsa"
    })
    void refusedWithTheReason(String version, String reason) {
        assertThatThrownBy(() -> PekkoVersions.requireSupported(version))
                .isInstanceOf(IncompatibleLibrariesException.class)
                .hasMessageContainingAll("Pekko 1.1 to Pekko 1.7", "has Pekko " + version, reason);
    }
}
