package io.balsa.it.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Timing;
import io.balsa.it.persistence.Account.Snapshots;
import io.balsa.it.persistence.Account.Summary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application keeps a short lease while many of its entities replay long histories and load large snapshots. The
 * renewals share their client and their connection with those reads.
 *
 * <p>In CI, {@code LongScanIT} has commands beside long queries.
 */
@Tag("soak")
@Timing
final class LongReplayIT {
    private static final int HISTORIES = 44;
    private static final int WRITES = 10;
    private static final int PARTS = 500;
    private static final int SNAPSHOTS = 6;
    private static final Snapshots LARGE = new Snapshots(1, 20_000_000);

    /** Five times the timeout of the lease. */
    private static final Duration SHORTEST_RUN = Duration.ofSeconds(10);

    /** Only the lease has a short limit: the replays may be as slow as the host is. */
    private static final String SETTINGS = Account.SETTINGS + """
            raft.client.timeout = 60 s
            raft.lease { heartbeat-interval = 250 ms, heartbeat-timeout = 2 s }
            """;

    @TempDir
    private Path folder;

    @Test
    void aClientOfThreeNodesKeepsItsLease() throws Exception {
        try (NodeProcesses nodes = new NodeProcesses(
                        folder, "machines.journal = \"io.balsa.persistence.machine.JournalMachine\"");
                PekkoApplications applications =
                        new PekkoApplications(folder, 0, SETTINGS + Files.readString(nodes.conf()))) {
            nodes.startAll();
            nodes.awaitNewestFormats();
            replayUnderLease(applications.startServed(0));
        }
    }

    @Test
    void anApplicationWithItsOwnNodeKeepsItsLease() throws Exception {
        try (PekkoApplications applications = new PekkoApplications(folder, 1, SETTINGS)) {
            replayUnderLease(applications.startServed(0));
        }
    }

    private static void replayUnderLease(ActorSystem<?> application) throws Exception {
        List<Summary> written = IntStream.range(0, HISTORIES + SNAPSHOTS)
                .mapToObj(number -> write(application, number))
                .toList();
        PekkoApplications.awaitLeases(application);
        Lease lease = PekkoApplications.lease(application, "report", "ann");
        CompletableFuture<Optional<Throwable>> lost = new CompletableFuture<>();
        assertThat(join(lease.acquire(lost::complete))).isTrue();

        long begin = System.nanoTime();
        int rounds = 0;
        while (System.nanoTime() - begin < SHORTEST_RUN.toNanos()) {
            assertThat(recoverAll(application)).isEqualTo(written);
            rounds++;
        }

        System.out.println(rounds + " recoveries of all in " + (System.nanoTime() - begin) / 1_000_000 + " ms");
        assertThat(lost).isNotDone();
        assertThat(lease.checkLease()).isTrue();
    }

    /** Returns what the entity must answer after a recovery. */
    private static Summary write(ActorSystem<?> application, int number) {
        try (LocalAccount account = start(application, number)) {
            if (number < SNAPSHOTS) {
                join(account.write("only", 1));
                return join(account.read());
            }
            IntStream.range(0, WRITES).forEach(write -> join(account.write(number + "/" + write, PARTS)));
            return new Summary(WRITES * PARTS, join(account.read()).digest(), WRITES * PARTS, 0);
        }
    }

    private static List<Summary> recoverAll(ActorSystem<?> application) {
        List<LocalAccount> accounts = IntStream.range(0, HISTORIES + SNAPSHOTS)
                .mapToObj(number -> start(application, number))
                .toList();
        List<CompletionStage<Summary>> replies =
                accounts.stream().map(LocalAccount::read).toList();
        List<Summary> recovered = replies.stream().map(reply -> join(reply)).toList();
        accounts.forEach(LocalAccount::close);
        return recovered;
    }

    private static LocalAccount start(ActorSystem<?> application, int number) {
        return new LocalAccount(application, Integer.toString(number), number < SNAPSHOTS ? LARGE : Snapshots.NONE);
    }
}
