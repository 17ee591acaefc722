package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.protocol.Local;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.cluster.Cluster;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

/** A follower is stopped in good order while a cluster grows from two voters to three. */
final class StoppingFollowerTest {
    private final Cluster cluster =
            Cluster.withSpares(List.of(S1, S2), S3).elect(S1).settle();
    private boolean resigned;

    /** The majority of the two old voters is both, so the others could not go on without it (§6). */
    @Test
    void itStaysUntilTheJointConfigurationIsCommitted() {
        cluster.members().start(S3).add(S3).then().settle();
        cluster.server(S2).diskFaults().hang(Duration.ofMillis(200).toNanos());
        cluster.members().ask(Members.promoting("S3"));
        cluster.until(() -> cluster.members().seenBy(S2).isJoint(), "S2 has the joint configuration");

        stopS2();

        assertThat(cluster.awaitAnswer(cluster.submitTo(S1, "a"))).isInstanceOf(ClientReply.Submitted.class);
    }

    @Test
    void atOtherTimesItGoesAtOnce() {
        Duration before = cluster.now();

        stopS2();

        assertThat(cluster.now()).isEqualTo(before);
    }

    private void stopS2() {
        Behavior<Local.Resigned> guardian = Behaviors.receiveMessage(answer -> {
            resigned = true;
            return Behaviors.same();
        });
        cluster.environment()
                .system()
                .boot("guardian", process -> guardian, ref -> cluster.server(S2).receive(new Local.Resign(ref)));
        cluster.until(() -> resigned, "S2 may stop").crash(S2);
    }
}
