package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

/** The quota, and the buffers whose defaults depend on the heap. */
final class HeapDefaultsTest {
    private static final long MIB = 1024 * 1024;

    @Test
    void theQuotaIsAQuarterOfTheSpareHeap() {
        assertThat(new HeapDefaults(16 * MIB).quota()).isEqualTo(4 * MIB);
        assertThat(new HeapDefaults(96 * MIB).quota()).isEqualTo(16 * MIB);
        assertThat(new HeapDefaults(2048 * MIB).quota()).isEqualTo(504 * MIB);
    }

    @Test
    void buffersShrinkOnlyWithASmallHeap() {
        assertThat(new HeapDefaults(96 * MIB).buffer(64 * MIB)).isEqualTo(8 * MIB);
        assertThat(new HeapDefaults(544 * MIB).buffer(64 * MIB)).isEqualTo(64 * MIB);
        assertThat(new HeapDefaults(8192 * MIB).buffer(64 * MIB)).isEqualTo(64 * MIB);
    }

    @Test
    void theQuotaIsAutoOffOrASize() {
        assertThat(quota("auto")).isEqualTo(HeapDefaults.ofThisProcess().quota());
        assertThat(quota("off")).isZero();
        assertThat(quota("3 MiB")).isEqualTo(3 * MIB);
        assertThatThrownBy(() -> quota("half")).hasMessageContaining("must be auto, off, or a size");
        assertThatThrownBy(() -> quota("0")).hasMessageContaining("write off for no limit");
    }

    private static long quota(String value) {
        String text = "raft { cluster-id = c, node-id = n, peers.n = \"127.0.0.1:7051\", quota = " + value + " }";
        return NodeConfig.of(ConfigFactory.parseString(text))
                .settings()
                .replica()
                .quotaBytes();
    }
}
