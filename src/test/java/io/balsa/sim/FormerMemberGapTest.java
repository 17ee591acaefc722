package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.LogGapException;
import io.balsa.config.Settings;
import io.balsa.model.NodeId;
import io.balsa.protocol.Members;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.ProgramProcess;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.server.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A removed server keeps its old entries, and still answers a client that has its address. */
final class FormerMemberGapTest {
    private static final Tuning SHORT_LOG = Tuning.TIGHT.withSnapshots(
            new Settings.Snapshots(1024, 2, 1024, 50, 0, 1, 1, 4096, 1, Duration.ofMillis(200), Long.MAX_VALUE));

    @Test
    void aSubscriberLearnsThatAllMembersHaveCompactedItsEntry() {
        Cluster cluster = Cluster.in(ClusterEnvironment.of(1, SHORT_LOG), List.of(S1, S2, S3), List.of());
        cluster.boot().elect(S1).settle().members().change(Members.removing(S3.name()));
        long missing = cluster.settle().partition(S3).lastIndex(S1) + 10;
        for (int word = 0; word < 300; word++) {
            cluster.submit("word-" + word);
        }
        ProgramProcess program = new ProgramProcess(NodeId.of("program"), cluster, () -> {});
        cluster.runFor(Duration.ofSeconds(1));

        CompletableFuture<?> next =
                program.ofProgram().subscribe(missing).next(Duration.ofDays(1)).toCompletableFuture();

        cluster.until(next::isDone, "the subscriber has an answer");
        assertThat(next).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(LogGapException.class);
    }
}
