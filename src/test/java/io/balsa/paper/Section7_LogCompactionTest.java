package io.balsa.paper;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.EntryId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.SnapshotScenarios;
import io.balsa.sim.network.NetworkConditions;
import io.balsa.sim.network.SimNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** §7: log compaction. */
final class Section7_LogCompactionTest {
    private static final int EVERY = 50;

    private final List<String> words = new ArrayList<>();

    /** "Each server takes snapshots independently, covering just the committed entries in its log". */
    @Test
    void everyServerCompactsItsOwnLog() {
        Cluster cluster = SnapshotScenarios.cluster(EVERY, S1, S2, S3);
        cluster.elect(S1).settle();

        write(cluster, 300);

        for (var id : List.of(S1, S2, S3)) {
            assertThat(SnapshotScenarios.snapshotIndex(cluster, id)).isGreaterThan(200);
            assertThat(SnapshotScenarios.firstIndex(cluster, id)).isGreaterThan(100);
            cluster.expect(id).committed(words.toArray(String[]::new));
        }
    }

    /** "Once the system finishes writing a snapshot, it may delete all log entries up through the last included". */
    @Test
    void aRestartBeginsWithTheSnapshot() {
        Cluster cluster = SnapshotScenarios.cluster(EVERY, S1, S2, S3);
        cluster.elect(S1).settle();
        write(cluster, 200);

        cluster.crashPower(S1, S2, S3).restart(S1, S2, S3);
        cluster.awaitLeader();
        write(cluster, 10);

        for (var id : List.of(S1, S2, S3)) {
            cluster.expect(id).committed(words.toArray(String[]::new));
        }
    }

    /** "The leader must occasionally send snapshots to followers that lag behind". */
    @Test
    void aFollowerThatLagsIsSentTheSnapshot() {
        Cluster cluster = SnapshotScenarios.cluster(EVERY, S1, S2, S3);
        List<InstallSnapshot.Request> chunks = new ArrayList<>();
        cluster.onEach(InstallSnapshot.Request.class, chunks::add);
        cluster.elect(S1).settle().crash(S3);
        write(cluster, 300);

        cluster.restart(S3).settle();

        assertThat(chunks).hasSizeGreaterThan(5).allMatch(chunk -> chunk.data().length <= 64);
        cluster.expect(S3).committed(words.toArray(String[]::new));
        assertThat(SnapshotScenarios.firstIndex(cluster, S3)).isGreaterThan(100);
    }

    /** The leader has compacted its log again while the first snapshot was on its way. */
    @Test
    void aFollowerThatStillLagsIsSentTheNextSnapshot() {
        Cluster cluster = SnapshotScenarios.cluster(EVERY, S1, S2, S3);
        Set<EntryId> sent = new HashSet<>();
        cluster.onEach(InstallSnapshot.Request.class, chunk -> sent.add(chunk.snapshot()));
        cluster.elect(S1).settle().crash(S3);
        write(cluster, 150);
        cluster.restart(S3).until(() -> !sent.isEmpty(), "the transfer has begun");
        cluster.crash(S3);
        write(cluster, 150);

        cluster.restart(S3).settle();

        assertThat(sent).hasSizeGreaterThan(1);
        cluster.expect(S3).committed(words.toArray(String[]::new));
    }

    /** The follower becomes leader, and knows which commands of a session were applied before its snapshot (§8). */
    @Test
    void aSnapshotHoldsTheSessionsToo() {
        Cluster cluster = SnapshotScenarios.cluster(EVERY, S1, S2, S3);
        cluster.elect(S1).settle().crash(S3);
        long session = cluster.openSession();
        ClientReply.Submitted first = cluster.submitAs(session, 1, "once");
        words.add("once");
        write(cluster, 300);
        cluster.restart(S3).settle();
        cluster.crash(S1).elect(S3).settle();

        ClientReply.Submitted again = cluster.submitAs(session, 1, "once");

        assertThat(again.indexes()).isEqualTo(first.indexes());
        assertThat(again.replies()).isDeepEqualTo(first.replies());
        cluster.expect(S3).committed(words.toArray(String[]::new));
    }

    /** Heartbeats continue while a snapshot is sent, so no follower starts an election. */
    @Test
    void noElectionStartsDuringATransferOfASnapshot() {
        Cluster cluster = SnapshotScenarios.cluster(EVERY, S1, S2, S3);
        cluster.elect(S1).settle().crash(S3);
        write(cluster, 300);
        long term = cluster.term(S1);

        cluster.restart(S3).settle();

        assertThat(cluster.term(S1)).isEqualTo(term);
        cluster.expect(S1).leads();
        cluster.expect(S3).follows(S1);
    }

    /** A leader keeps its majority although one server of it answers nothing but the chunks of a snapshot. */
    @Test
    void anAnswerToAChunkCountsAsHeard() {
        Cluster cluster = SnapshotScenarios.cluster(5 * EVERY, S1, S2, S3);
        cluster.elect(S1).settle().crash(S3);
        write(cluster, 300);
        cluster.restart(S3).until(() -> cluster.messageChecks().chunks() > 0, "the transfer begins");
        SimNetwork network = cluster.crash(S2).environment().network();
        network.use(new NetworkConditions(0, 0, Duration.ofMillis(50), Duration.ZERO, 0, Duration.ZERO));
        network.rule(sent -> Optional.of(sent.message()).filter(any -> !(any instanceof AppendEntries.Response)));

        cluster.runFor(Duration.ofMillis(1_200));

        assertThat(cluster.messageChecks().installed()).as("finished transfers").isZero();
        cluster.expect(S1).leads();
    }

    /** A leader that probes never names an entry before the beginning of its log. */
    @Test
    void noRequestSpeaksOfWhatIsCompacted() {
        Cluster cluster = SnapshotScenarios.cluster(EVERY, S1, S2, S3);
        cluster.elect(S1).settle().crash(S3);
        write(cluster, 300);
        long first = SnapshotScenarios.firstIndex(cluster, S1);
        List<EntryId> previous = new ArrayList<>();
        cluster.onEach(AppendEntries.Request.class, request -> previous.add(request.previous()));

        cluster.restart(S3).settle();

        assertThat(previous).isNotEmpty().allMatch(id -> id.index() >= first - 1);
    }

    private void write(Cluster cluster, int count) {
        for (int i = 0; i < count; i++) {
            String word = "w" + words.size();
            cluster.awaitAnswer(cluster.submitTo(cluster.leader(), word));
            words.add(word);
        }
        cluster.settle();
    }
}
