package io.balsa.show.diagnosis;

import static io.balsa.client.ScriptedMembers.heldAt;
import static io.balsa.client.ScriptedMembers.raising;
import static io.balsa.client.ScriptedMembers.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.show.ClusterView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A leader that answers no write is found, however few entries wait. */
final class StallCheckTest {
    @Test
    void aLeaderThatAppliesNothingIsStalled() throws Exception {
        assertThat(watch(leader(19_999, raising()), leader(19_999, raising())))
                .extracting(Finding::what)
                .containsExactly("it leads and answers no write: entry 20000 is not being applied");
    }

    @Test
    void aSlowAnIdleAndAHeldLeaderAreNot() throws Exception {
        assertThat(watch(leader(7, raising()), leader(8, raising()))).isEmpty();
        assertThat(watch(leader(20_000, raising()), leader(20_000, raising()))).isEmpty();
        assertThat(watch(leader(7, heldAt(8)), leader(7, heldAt(8)))).isEmpty();
    }

    private static Status leader(long applied, Replica replica) {
        return status("n1", 1, applied, Optional.of(replica));
    }

    private static List<Finding> watch(Status first, Status later) throws Exception {
        AtomicInteger looks = new AtomicInteger();
        StallCheck check = new StallCheck(
                address -> CompletableFuture.completedFuture(looks.incrementAndGet() < 5 ? first : later),
                Duration.ZERO);
        ClusterView view = ClusterView.of(Map.of("n1", "a1"), Map.of("a1", first));
        return check.addTo(new Diagnosis(Optional.of(view), List.of(), Map.of()))
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS)
                .findings();
    }
}
