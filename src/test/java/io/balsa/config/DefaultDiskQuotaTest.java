package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EngineReserve;
import io.balsa.model.NodeId;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DefaultDiskQuotaTest {
    private static final long MIB = 1 << 20;
    private static final long LOG = 608 * MIB;
    private static final long MEMORY = 256 * MIB;

    @ParameterizedTest
    @ValueSource(longs = {2, 10, 16, 100, 4000})
    void threeTimesTheStateLeavesTheLogAndTheReserveAndNoMore(long gibibytes) {
        long disk = gibibytes << 30;
        long quota = DefaultDiskQuota.of(disk, LOG, MEMORY);

        assertThat(3 * quota + LOG + EngineReserve.of(MEMORY, quota)).isBetween(disk - 4 * MIB, disk);
    }

    @Test
    void aDiskThatIsSmallerThanTheLargestLogStillHasAQuota() {
        assertThat(DefaultDiskQuota.of(512 * MIB, LOG, MEMORY)).isEqualTo(64 * MIB);
        assertThat(DefaultDiskQuota.of(MIB, LOG, MEMORY)).isEqualTo(MIB);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1,127.0.0.2,localhost,3",
        "db,DB,other,2",
        "10.0.0.1,10.0.0.2,10.0.0.3,1",
        "[::1],[::1],[::2],2"
    })
    void peersOnOneHostShareItsDisk(String own, String second, String third, long nodes) {
        Map<NodeId, String> peers = Map.of(
                NodeId.of("a"), "pekko://raft@" + own + ":7051/user/raft",
                NodeId.of("b"), "pekko://raft@" + second + ":7052/user/raft",
                NodeId.of("c"), "pekko://raft@" + third + ":7053/user/raft");

        assertThat(DefaultDiskQuota.nodesOnHost(NodeId.of("a"), peers)).isEqualTo(nodes);
    }
}
