package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.Members;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.disk.SimDisk;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A server whose disk is set back to an image of an earlier moment, as with a restored virtual machine. Raft assumes
 * that this does not happen, so no seed has this fault.
 */
@Tag("long")
final class DiskRollbackTest {
    private static final Duration A_WHILE = Duration.ofSeconds(2);

    /**
     * The server gets its entries back but has no vote, so it cannot help to elect a server that lacks acknowledged
     * entries.
     */
    @Test
    void theServerHasItsEntriesBackAndNoVoteAnyMore() {
        Cluster cluster = setBack();
        cluster.restart(S3).settle();

        for (NodeId id : cluster.ids()) {
            cluster.expect(id).committed("a", "b", "c");
            assertThat(configuration(cluster, id).isSetBack(S3)).as(id.name()).isTrue();
        }
        cluster.crash(S1).runFor(A_WHILE);
        assertThat(cluster.roleOf(S2)).as("the vote of S3 would be needed").isNotEqualTo("Leader");
        cluster.restart(S1).awaitLeader();
    }

    /** The leader has sent it the missing entries, so its data folder need not be emptied. */
    @Test
    void theServerVotesAgainWhenItHasBeenReplaced() {
        Cluster cluster = setBack();
        cluster.restart(S3).settle();

        cluster.members().change(Members.renewing("S3"));
        cluster.settle().crash(S1).awaitLeader();
        cluster.restart(S1).settle().expect(S3).committed("a", "b", "c");
        assertThat(configuration(cluster, S3).isVoter(S3)).isTrue();
        assertThat(configuration(cluster, S3).isSetBack(S3)).isFalse();
    }

    /** This holds even before the others have committed that the disk was set back: S2 is down meanwhile. */
    @Test
    void theServerDoesNotStandForElection() {
        Cluster cluster = setBack();
        cluster.crash(S2).restart(S3).runFor(A_WHILE);
        assertThat(configuration(cluster, S3).isSetBack(S3)).isTrue();
        assertThat(cluster.roleOf(S3)).isEqualTo("Follower");

        cluster.restart(S2).awaitLeader();
        cluster.settle().expect(S3).committed("a", "b", "c");
    }

    /** S3 is down, and its disk no longer has "b" and "c", which it had acknowledged. */
    private static Cluster setBack() {
        Cluster cluster = Cluster.of(S1, S2, S3).elect(S1).submit("a").settle();
        SimDisk image = cluster.server(S3).disk().syncedCopy();
        cluster.submit("b").submit("c").settle().crash(S3);
        cluster.server(S3).rollBackDisk(image);
        return cluster;
    }

    private static Configuration configuration(Cluster cluster, NodeId id) {
        return cluster.server(id).inspection().orElseThrow().configuration();
    }
}
