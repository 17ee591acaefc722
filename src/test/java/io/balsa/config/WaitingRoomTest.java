package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The limit for waiting HTTP requests follows the heap and the open files. */
final class WaitingRoomTest {
    private static final long MIB = 1024 * 1024;

    @Test
    void theDefaultFollowsTheHeap() {
        assertThat(room(96, 65_536).waiting(10_000, false, 128)).isEqualTo(102);
        assertThat(room(1024, 65_536).waiting(10_000, false, 128)).isEqualTo(3891);
        assertThat(room(2048, 65_536).waiting(10_000, false, 128)).isEqualTo(10_000);
    }

    @Test
    void connectionsLeaveFilesForLinksAndTheLog() {
        assertThat(room(2048, 16_384).waiting(10_000, false, 128)).isEqualTo(10_000);
        assertThat(room(2048, 4096).waiting(10_000, false, 128)).isEqualTo(640);
    }

    @Test
    void withoutRoomRequestsWaitInOrdinaryPlaces() {
        WaitingRoom none = room(2048, 1024);

        assertThat(none.waiting(10_000, false, 128)).isEqualTo(64);
        assertThat(none.waiting(400, true, 500)).isEqualTo(400);
        assertThat(none.waiting(1_000_000, true, 500)).isEqualTo(500);
        assertThat(none.open(400, 500)).isEqualTo(500);
    }

    @Test
    void theLeaderHasRoomForTheRequestsOfThreeNodes() {
        assertThat(new HeapDefaults(2048 * MIB).pendingReads()).isEqualTo(50_000);
        assertThat(new HeapDefaults(96 * MIB).pendingReads()).isEqualTo(10_000);
    }

    private static WaitingRoom room(long heapMib, long files) {
        return new WaitingRoom(new HeapDefaults(heapMib * MIB).waitingConnections(false), files, 3000);
    }
}
