package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.cluster.Cluster;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BusyLeaderTest {

    /** Clients that wait for their answers send nothing. The leader must not take that silence for an idle machine. */
    @Test
    void commandsThatHaveWaitedForTheStateMachineSinceTheirCommitMakeItBusy() {
        Cluster cluster = Cluster.of(S1, S2, S3).elect(S1).settle();
        cluster.environment().slowMachines(Duration.ofMillis(400));
        IntStream.range(0, 20).forEach(number -> cluster.submitTo(S1, "early" + number));
        cluster.runFor(Duration.ofSeconds(1));

        assertThat(cluster.awaitAnswer(cluster.submitTo(S1, "late")))
                .isInstanceOfSatisfying(
                        ClientReply.Rejected.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(ClientReply.Reason.BUSY));
    }
}
