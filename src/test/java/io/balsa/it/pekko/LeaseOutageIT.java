package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.BalsaLease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leases on the side of a split that has no majority of the nodes. */
@Tag("light")
final class LeaseOutageIT {
    private static final String SETTINGS = """
            raft.lease { heartbeat-timeout = 10 s, heartbeat-interval = 500 ms, lease-operation-timeout = 1 s }
            usual-lease = ${raft.lease} { lease-class = io.balsa.pekko.BalsaLease, lease-operation-timeout = 5 s }
            pekko.cluster.sharding.use-lease = raft.lease
            """;

    @TempDir
    private Path folder;

    @Test
    void acquireFailsInTimeAndAHolderKeepsItsLeaseAsLongAsItMay() throws Exception {
        try (PekkoApplications applications = new PekkoApplications(folder, 3, SETTINGS)) {
            List<ActorSystem<Void>> systems = applications.startFirst(3);
            PekkoApplications.awaitLeases(systems.get(0));
            Lease held = LeaseProvider.get(systems.get(0)).getLease("held", "usual-lease", "ann");
            CompletableFuture<Long> lostAt = new CompletableFuture<>();
            long begin = System.nanoTime();
            assertThat(Waiting.join(held.acquire(why -> lostAt.complete(System.nanoTime()))))
                    .isTrue();

            systems.subList(1, 3).forEach(PekkoApplications::stop);

            long asked = System.nanoTime();
            CompletableFuture<Boolean> heldAtTimeout = CompletableFuture.supplyAsync(
                    held::checkLease, CompletableFuture.delayedExecutor(9, TimeUnit.SECONDS));
            assertThat(PekkoApplications.lease(systems.get(0), "held", "bob").acquire())
                    .failsWithin(Duration.ofSeconds(10))
                    .withThrowableThat()
                    .withCauseInstanceOf(LeaseTimeoutException.class)
                    .withMessageContaining("within 1 second");
            long failed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - asked);
            long kept = TimeUnit.NANOSECONDS.toMillis(Waiting.join(lostAt) - begin);
            System.out.println(
                    "without a majority acquire fails after " + failed + " ms, a lease is kept " + kept + " ms");
            assertThat(kept)
                    .as("heartbeat-timeout less the drift of two clocks")
                    .isGreaterThanOrEqualTo(10_000 * 90 / 110);
            assertThat(Waiting.join(heldAtTimeout)).isFalse();
        }
    }

    @Test
    void theTrialSaysSoBeforeAnyLeaseIsUsed() throws Exception {
        try (LogLines log = new LogLines(BalsaLease.class);
                PekkoApplications applications = new PekkoApplications(folder, 3, SETTINGS)) {
            Balsa.get(applications.start(0));
            log.await("no majority of raft.peers has answered");

            applications.start(1);
            log.await("leases work");
        }
    }
}
