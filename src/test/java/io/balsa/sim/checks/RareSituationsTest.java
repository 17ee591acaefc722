package io.balsa.sim.checks;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static io.balsa.sim.cluster.Cluster.S4;
import static io.balsa.sim.cluster.Cluster.S5;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.TimeoutNow;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.SingleServer;
import io.balsa.sim.cluster.SnapshotScenarios;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.FileDamage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Situations that few seeds reach, and in which no check and no fault of the simulator may fail the run. */
final class RareSituationsTest {
    private static final EntryId LAST = new EntryId(5, 2);

    /** The acknowledgement waits in the mailbox of a paused leader, while the next leader replaces the entry. */
    @Test
    void aDeposedLeaderMayGetAnOldAcknowledgementAndHandOverInVain() {
        Cluster cluster = Cluster.of(S1, S2, S3, S4, S5).elect(S1).settle().partition(S1, S2);
        EntryId entry = new EntryId(cluster.lastIndex(S1) + 1, cluster.term(S1));
        List<TimeoutNow> transfers = new ArrayList<>();
        cluster.onEach(TimeoutNow.class, transfers::add).submitTo(S1, "a");
        cluster.until(() -> cluster.safety().hasHeld(S2, entry), "S2 has the entry")
                .pause(S1, Duration.ofSeconds(3))
                .runFor(Duration.ofMillis(2));
        cluster.members().transfer(S2);
        cluster.runFor(Duration.ofMillis(2)).heal().partition(S1).elect(S3).reachesOnly(S2);
        assertThat(cluster.safety().hasHeld(S2, entry)).isFalse();
        assertThat(cluster.server(S1).leadership().matchIndex(S2)).hasValue(entry.index() - 1);

        cluster.until(() -> !transfers.isEmpty(), "S1 asks S2 to take over");

        assertThat(cluster.server(S1).leadership().matchIndex(S2)).hasValue(entry.index());
    }

    @Test
    void aServerThatCannotSaveItsHistoryNeverCallsItselfALeader() {
        SingleServer s1 = SingleServer.among(S2, S3).until("PreCandidate");
        s1.hears(new PreVote.Response(SingleServer.from(S2), 1, true));
        s1.expect().role("Candidate");

        s1.breakDisk().hears(new RequestVote.Response(SingleServer.from(S2), 1, true));

        assertThat(s1.isUp()).isFalse();
        assertThat(s1.cluster().safety().elections()).isZero();
    }

    /** Delayed entries arrive before the snapshot that includes them, and their sync takes longer. */
    @Test
    void aSnapshotMayCountBeforeTheLogIsSyncedThatFar() {
        SingleServer s1 = SingleServer.among(S2, S3).hears(SingleServer.heartbeat(S2, 2));
        Cluster cluster = s1.cluster();
        cluster.server(S1).diskFaults().hang(Duration.ofMillis(200).toNanos());
        s1.hears(SingleServer.append(S2, 2, EntryId.NONE, 1, 1, 2, 2, 2)).runFor(Duration.ofMillis(50));
        assertThat(cluster.lastIndex(S1)).isEqualTo(LAST.index());
        assertThat(cluster.safety().hasHeld(S1, LAST)).isFalse();

        s1.hears(snapshot()).expect().snapshot(LAST);

        assertThat(cluster.safety().hasHeld(S1, LAST)).isTrue();
        s1.restartAfterPowerCut().expect().snapshot(LAST);
    }

    @Test
    void aServerThatFindsNoRoomAtItsStartWaits() {
        SingleServer s1 = crashedBeforeItsLogBeganAnew();
        ClusterServer server = s1.cluster().server(S1);

        s1.restart();
        assertThat(server.stoppedForLackOfRoom()).isTrue();

        server.disk().full(false);
        s1.restart().expect().snapshot(LAST).logBegins(LAST.index() + 1);
    }

    @Test
    void aBitMayChangeOnAFullDisk() {
        ClusterServer server = crashedBeforeItsLogBeganAnew().cluster().server(S1);
        List<String> files = server.disk().names();

        server.damage().damageAnyFile(FileDamage.FLIPPED_BIT, new SplittableRandom(1));

        assertThat(server.disk().names()).as("the log has begun anew").isNotEqualTo(files);
        assertThat(server.disk().isFull()).isTrue();
    }

    /** The full disk has room for a small snapshot, but not for the segment with which the log goes on after it. */
    private static SingleServer crashedBeforeItsLogBeganAnew() {
        SingleServer s1 = SingleServer.among(S2, S3).hears(SingleServer.heartbeat(S2, 2));
        s1.cluster().server(S1).disk().full(true);
        s1.hears(snapshot()).cluster().crash(S1);
        return s1;
    }

    private static InstallSnapshot.Request snapshot() {
        byte[] file = SnapshotScenarios.file(LAST, SnapshotScenarios.members(S1, S2, S3), "a");
        return SnapshotScenarios.chunk(SnapshotScenarios.from(S2, 2, LAST), file, 0, file.length);
    }
}
