package io.balsa.transport;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.system.IncompatibleLibrariesException;
import io.balsa.platform.PekkoVersions;
import org.apache.pekko.Version;
import org.junit.jupiter.api.Test;

final class SelfTestTest {
    @Test
    void aMissingMethodOfPekkoIsARefusalThatNamesTheProtectionAndTheNextStep() {
        LinkageError missing = new NoSuchMethodError("evt");

        assertThatThrownBy(() -> SelfTest.require("count frames", () -> {
                    throw missing;
                }))
                .isInstanceOf(IncompatibleLibrariesException.class)
                .hasMessageContainingAll("cannot count frames", "in Pekko " + Version.current(), PekkoVersions.RANGE)
                .hasCause(missing);
    }
}
