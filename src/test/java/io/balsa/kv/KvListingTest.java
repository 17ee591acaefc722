package io.balsa.kv;

import static io.balsa.kv.MachineOnRig.bytes;
import static io.balsa.kv.MachineOnRig.put;
import static io.balsa.kv.MachineOnRig.putExpiring;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.apply.DiskApplier;
import io.balsa.model.DiskQuota;
import io.balsa.model.Payload;
import io.balsa.released.Levels;
import io.balsa.show.ChangeLine;
import io.balsa.sim.disk.SimDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A listing says when values expire, and may cut them. */
final class KvListingTest {
    private static final KvQuery.ScanWithExpiry ALL = cutTo(KvQuery.ScanWithExpiry.WHOLE);

    private final MachineOnRig rig = new MachineOnRig();

    @Test
    void aPairHasItsTimeToLiveOrEndsWithASessionOrStays() throws MalformedException {
        rig.apply(put("a", "1"));
        rig.apply(putExpiring("b", 5000, "2"));
        rig.apply(7, putExpiring("c", 0, "3"));
        rig.machine().queryTime(rig.time() + 1200);

        assertThat(fields(rig.query(ALL)))
                .containsExactly(
                        Map.of("key", "a", "value", "1"),
                        Map.of("key", "b", "value", "2", "ttlMs", 3800L),
                        Map.of("key", "c", "value", "3", "endsWithSession", true));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimeToLiveFallsWhileTheLogStandsStillButNotToZero(boolean onDisk) throws MalformedException {
        try (DiskApplier server = serverWithOneMinute(Levels.FIFTH, onDisk)) {
            assertThat(ttlAfter(Duration.ZERO, server)).isEqualTo(60_000);
            assertThat(ttlAfter(Duration.ofSeconds(45), server)).isEqualTo(15_000);
            assertThat(ttlAfter(Duration.ofSeconds(45), server)).isEqualTo(1);
        }
    }

    @Test
    void aTextIsCutBetweenItsCharacters() throws MalformedException {
        rig.apply(put("a", "1€2"));
        rig.apply(put("b", "123"));

        assertThat(fields(rig.query(cutTo(3))))
                .containsExactly(Map.of("key", "a", "value", "1", "valueBytes", 5), Map.of("key", "b", "value", "123"));
    }

    @Test
    void aPageHasMoreValuesWhenTheyAreCutButReadsOnlySoMuch() throws MalformedException {
        byte[] value = new byte[1_000_000];
        for (int i = 0; i < 10; i++) {
            rig.apply(new KvCommand.Put(bytes("k" + i), value));
        }

        assertThat(rig.query(ALL).listing().pairs()).hasSize(1);
        assertThat(rig.query(cutTo(10)).listing().pairs()).hasSize(8);
        assertThat(rig.query(cutTo(10)).listing().next()).contains(bytes("k7"));
    }

    private static DiskApplier serverWithOneMinute(int formatLevel, boolean onDisk) {
        DiskApplier server = DiskApplier.on(new SimDisk()).start(new KeyValueMachine(), onDisk);
        server.configure(formatLevel, DiskQuota.NONE);
        server.submit(List.of(
                new Payload.Command(0, 0, 0, putExpiring("k", 60_000, "value").encode())));
        return server;
    }

    private static long ttlAfter(Duration silence, DiskApplier server) throws MalformedException {
        server.clock.addAndGet(silence.toNanos());
        KvReply.Listing listing = KvReply.decode(server.query(ALL.encode())).listing();
        return listing.pairs().get(0).ttlMillis().orElseThrow();
    }

    private static KvQuery.ScanWithExpiry cutTo(int maxValueBytes) {
        return new KvQuery.ScanWithExpiry(KvQuery.Scan.of(new byte[0]), maxValueBytes);
    }

    private static List<Map<String, Object>> fields(KvReply reply) throws MalformedException {
        return reply.listing().pairs().stream().map(ChangeLine::fields).toList();
    }
}
