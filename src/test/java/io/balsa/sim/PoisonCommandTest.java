package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.SnapshotScenarios;
import io.balsa.sim.fixture.ClusterServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A state machine applies half of a command and throws, while faults happen. */
@Tag("long")
final class PoisonCommandTest {
    private static final int SEEDS = 4;
    private static final Ledger.Code BROKEN = new Ledger.Code(0, true, true);
    private static final Settings.Snapshots AFTER_EACH_ENTRY = new Settings.Snapshots(
            Long.MAX_VALUE, 1, Long.MAX_VALUE, 1, 0, 1, 2, 4096, 2, Duration.ofSeconds(1), Long.MAX_VALUE);

    private final List<ClientReply.Submitted> answers = new ArrayList<>();
    private Incident incident;
    private Cluster cluster;
    private PatientClient client;

    @Test
    void allServersSkipItWhenAnOperatorSaysSo() {
        Incident.forSeeds(SEEDS, seed -> {
            start(new Incident(seed, seed % 4 == 0 ? 5 : 3), id -> true);
            incident.duringFaults(this::sendPoison);
            awaitHeld(incident.voters());
            incident.duringFaults(() -> {});
            awaitHeld(incident.voters());
            assertThat(cluster.members().newest().decisions().skipped()).isEmpty();
            assertThat(answers).isEmpty();

            incident.duringFaults(() -> cluster.servers().forEach(this::skip));
            skipUntilAnswered(1);
            incident.addLearner();
            incident.duringFaults(() -> {});

            assertThat(RefusedCommand.in(client.repeat(), 0)).contains(RefusedCommand.SKIPPED);
            expectLedger("add-1");
        });
    }

    @Test
    void twoInARowAreSkippedOneAfterTheOther() {
        Incident.forSeeds(SEEDS, seed -> {
            start(new Incident(seed, 3), id -> true);
            PatientClient other = new PatientClient("other", cluster);
            other.call(Ledger.command("drop-1"));
            client.repeat();
            other.begin(Ledger.command("poison-2"), answers::add);
            sendPoison();
            awaitHeld(incident.voters());

            incident.duringFaults(() -> cluster.servers().forEach(this::skip));
            skipUntilAnswered(2);

            expectLedger("add-1", "drop-1");
        });
    }

    /** From a snapshot between the command and the decision, a server could not tell that it has skipped it. */
    @Test
    void aServerThatRestartsFromItsNextSnapshotIsNotSuspended() {
        Incident.forSeeds(2, seed -> {
            start(new Incident(seed, 3, tuning -> tuning.withSnapshots(AFTER_EACH_ENTRY)), id -> true);
            sendPoison();
            awaitHeld(incident.voters());
            long index = incident.status(Cluster.S1).poisonIndex();

            incident.insist(
                    () -> SnapshotScenarios.snapshotIndex(cluster, Cluster.S1) >= index, this::skip, "a snapshot");
            cluster.crash(Cluster.S1).restart(Cluster.S1);

            expectLedger("add-1");
        });
    }

    @Test
    void fixedCodeAppliesItOnce() {
        Incident.forSeeds(SEEDS, seed -> {
            start(new Incident(seed, 3), id -> true);
            incident.duringFaults(this::sendPoison);
            awaitHeld(incident.voters());

            incident.voters().forEach(id -> incident.install(id, Ledger.Code.SOUND));
            incident.duringFaults(() -> {});
            incident.voters().stream()
                    .filter(this::isHeld)
                    .forEach(id -> cluster.crash(id).restart(id));

            expectApplied();
        });
    }

    @Test
    void itIsNotSkippedWhenAServerHasAppliedIt() {
        Incident.forSeeds(SEEDS, seed -> {
            start(new Incident(seed, 3), id -> id.equals(Cluster.S1) || (seed % 2 == 0 && id.equals(Cluster.S2)));
            incident.duringFaults(this::sendPoison);
            cluster.until(client::isIdle, "a server with sound code leads, and answers");
            cluster.runFor(Incident.SEVERAL_COMPARISONS);

            cluster.servers().forEach(this::skip);
            cluster.runFor(Incident.SEVERAL_COMPARISONS);
            assertThat(cluster.members().newest().decisions().skipped()).isEmpty();
            incident.duringFaults(() -> cluster.servers().forEach(this::refillIfHeld));
            incident.insist(this::haveAllApplied, this::refillIfHeld, "all servers have the command");

            expectApplied();
        });
    }

    @Test
    void aServerThatWasDownSkipsItToo() {
        Incident.forSeeds(SEEDS, seed -> {
            NodeId absent = skipWithoutOne(seed);

            incident.duringFaults(() -> restart(cluster.server(absent)));

            expectLedger("add-1");
        });
    }

    @Test
    void aServerWithMendedCodeSkipsItOrIsSuspended() {
        Incident.forSeeds(SEEDS, seed -> {
            NodeId absent = skipWithoutOne(seed);
            cluster.safety().replicaChecks().expectDifferences();
            incident.install(absent, Ledger.Code.SOUND);
            incident.install(incident.spare(), Ledger.Code.SOUND);

            incident.duringFaults(() -> restart(cluster.server(absent)));
            incident.addLearner();
            incident.awaitLastComparison();

            assertThat(incident.running())
                    .filteredOn(id -> incident.words(id).contains("poison-1"))
                    .allMatch(id -> incident.has(id, Alarm.REPLICA_SUSPENDED));
            incident.refillSuspended();
            expectLedger("add-1");
        });
    }

    private NodeId skipWithoutOne(long seed) {
        start(new Incident(seed, 3), id -> true);
        NodeId absent = incident.anyVoter();
        cluster.crash(absent);
        sendPoison();
        awaitHeld(incident.voters().stream().filter(id -> !id.equals(absent)).toList());
        cluster.runFor(Incident.SEVERAL_COMPARISONS);
        skipUntilAnswered(1);
        return absent;
    }

    /** Starts a cluster whose processes are started again when the command has ended them. */
    private void start(Incident next, Predicate<NodeId> broken) {
        incident = next;
        cluster = next.cluster();
        answers.clear();
        cluster.ids().stream().filter(broken).forEach(id -> incident.install(id, BROKEN));
        cluster.safety()
                .expectPoison(server -> cluster.environment()
                        .runtime()
                        .after(Duration.ofMillis(incident.random().nextInt(500)).toNanos(), () -> restart(server)));
        incident.start();
        client = new PatientClient("poisoner", cluster);
        client.call(Ledger.command("add-1"));
    }

    private static void restart(ClusterServer server) {
        if (!server.isUp()) {
            server.boot();
        }
    }

    private void sendPoison() {
        client.begin(Ledger.command("poison-1"), answers::add);
    }

    private boolean isHeld(NodeId id) {
        return incident.has(id, Alarm.POISON_COMMAND);
    }

    private void awaitHeld(List<NodeId> servers) {
        cluster.until(() -> servers.stream().allMatch(this::isHeld), servers + " wait at the command");
        for (NodeId id : servers) {
            assertThat(incident.words(id)).as("the ledger of %s", id).noneMatch(word -> word.startsWith("poison"));
        }
    }

    private void skip(ClusterServer server) {
        incident.running().stream()
                .filter(this::isHeld)
                .map(id -> incident.status(id).poisonIndex())
                .distinct()
                .forEach(index -> cluster.members().adminClient().skip(server, index));
    }

    private void skipUntilAnswered(int commands) {
        incident.insist(() -> answers.size() == commands, this::skip, "the clients have their answers");
        assertThat(answers)
                .allSatisfy(answer -> assertThat(RefusedCommand.in(answer, 0)).contains(RefusedCommand.SKIPPED));
    }

    private void refillIfHeld(ClusterServer server) {
        if (isHeld(server.id())) {
            cluster.members().adminClient().refill(server);
        }
    }

    private boolean haveAllApplied() {
        return incident.voters().stream()
                .allMatch(id -> cluster.server(id).view().appliedIndex()
                        >= answers.get(0).indexes()[0]);
    }

    private void expectApplied() {
        cluster.until(client::isIdle, "the client has its answer");
        assertThat(answers.get(0).statuses()).containsExactly(ClientReply.Status.DONE);
        expectLedger("add-1", "poison-1");
    }

    private void expectLedger(String... words) {
        assertThat(incident.expectEqualReplicas()).containsExactly(words);
    }
}
