package io.balsa.kv;

import static io.balsa.kv.MachineOnRig.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Applied;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome;
import io.balsa.coordination.LargePages;
import io.balsa.machine.apply.DiskApplier;
import io.balsa.model.DiskQuota;
import io.balsa.model.Payload;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A scan may ask for the size of its page. The store has 150 values of 10,000 bytes. */
final class KvPageSizeTest {
    private static final KvQuery.Scan ALL = KvQuery.Scan.of(new byte[0]);
    private static final KvQuery.Sized LARGE = new KvQuery.Sized(ALL, KvQuery.Sized.MAX_BYTES);

    @ParameterizedTest
    @CsvSource({"7, 0, 1", "7, 200000, 19", "7, 2147483647, 104"})
    void aPageHasTheSizeThatTheClusterAllows(int formatLevel, int maxBytes, int pairs) throws MalformedException {
        try (DiskApplier server = server(formatLevel)) {
            KvQuery listing = new KvQuery.ScanWithExpiry(ALL, KvQuery.ScanWithExpiry.WHOLE);

            assertThat(ask(new KvQuery.Sized(ALL, maxBytes), query -> answer(server, query))
                            .page()
                            .pairs())
                    .hasSize(pairs);
            assertThat(ask(new KvQuery.Sized(listing, maxBytes), query -> answer(server, query))
                            .listing()
                            .pairs())
                    .hasSize(pairs);
        }
    }

    @Test
    void serversWithSmallMessagesGetTheUsualScan() throws MalformedException {
        try (DiskApplier server = server(Levels.SEVENTH)) {
            KvReply reply = ask(
                    LARGE,
                    query -> server.query(query).length > 100_000
                            ? CompletableFuture.failedFuture(
                                    new RefusedException(Outcome.Refusal.TOO_LARGE, "too large"))
                            : answer(server, query));

            assertThat(reply.page().pairs()).hasSize(4);
        }
    }

    @Test
    void anyOtherFailureEndsTheScan() {
        assertThatThrownBy(() -> ask(LARGE, query -> CompletableFuture.failedFuture(new UnavailableException("down"))))
                .hasCauseInstanceOf(UnavailableException.class);
    }

    private static DiskApplier server(int formatLevel) {
        DiskApplier server = DiskApplier.on(new SimDisk()).start(new KeyValueMachine(), false);
        server.configure(formatLevel, DiskQuota.NONE);
        server.submit(IntStream.range(100, 250)
                .<Payload>mapToObj(key -> new Payload.Command(
                        0, 0, 0, put("k" + key, "x".repeat(10_000)).encode()))
                .toList());
        return server;
    }

    private static CompletionStage<Applied> answer(DiskApplier server, byte[] query) {
        return CompletableFuture.completedFuture(new Applied(1, server.query(query)));
    }

    private static KvReply ask(KvQuery.Sized query, Function<byte[], CompletionStage<Applied>> send)
            throws MalformedException {
        return KvReply.decode(new LargePages(query.maxBytes())
                .ask(query.scan(), send)
                .toCompletableFuture()
                .join()
                .reply());
    }
}
