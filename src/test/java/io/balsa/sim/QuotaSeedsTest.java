package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.coordination.CoordinationMachines;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.sim.cluster.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers with different quotas are filled and emptied, while faults happen. */
@Tag("long")
final class QuotaSeedsTest {
    private static final int SEEDS = 6;
    private static final int SMALLEST = 2000;
    private static final Duration BETWEEN_COMMANDS = Duration.ofMillis(10);

    private final List<String> applied = new ArrayList<>();
    private final Map<NodeId, Long> quotas = new TreeMap<>();
    private Incident incident;
    private Cluster cluster;
    private boolean loading;
    private int words;
    private int refused;

    @Test
    void allReplicasRefuseTheSameCommands() {
        Incident.forSeeds(SEEDS, seed -> {
            start(seed);
            List<PatientClient> clients = List.of(new PatientClient("q1", cluster), new PatientClient("q2", cluster));
            loading = true;
            clients.forEach(this::load);

            incident.duringFaults(this::drawQuotas);
            incident.duringFaults(this::drawQuotas);
            loading = false;
            cluster.until(() -> clients.stream().allMatch(PatientClient::isIdle), "the clients have their answers");

            assertThat(incident.expectEqualReplicas()).containsExactlyInAnyOrderElementsOf(applied);
        });
        assertThat(refused).isPositive();
    }

    @Test
    void deletesAndReleasesGoOnAndThenWritesWorkAgain() {
        Incident.forSeeds(2, seed -> {
            start(seed);
            PatientClient holder = new PatientClient("holder", cluster);
            PatientClient writer = new PatientClient("filler", cluster);
            assertThat(isApplied(holder.call(acquire("held")))).isTrue();
            RefusedCommand refusal = fill(writer);
            incident.duringFaults(() -> {});
            cluster.until(
                    () -> incident.voters().stream().allMatch(id -> incident.has(id, Alarm.QUOTA_EXCEEDED)),
                    "all servers raise the alarm");

            assertThat(refusal.limit()).isEqualTo(Collections.min(quotas.values()));
            assertThat(refusal.used()).isBetween(refusal.limit(), refusal.limit() + Ledger.BYTES_PER_WORD - 1);
            assertThat(isApplied(holder.call(acquire("other")))).isFalse();
            assertThat(isApplied(holder.call(lock(new LockCommand.Release("held", 1)))))
                    .isTrue();
            assertThat(isApplied(holder.call(Ledger.command("drop-1")))).isTrue();
            assertThat(RefusedCommand.in(writer.repeat(), 0)).contains(refusal);
            assertThat(isApplied(writer.call(Ledger.command("add-last")))).isTrue();
            assertThat(incident.expectEqualReplicas()).endsWith("drop-1", "add-last");
        });
    }

    private void start(long seed) {
        incident = new Incident(seed, 3);
        cluster = incident.cluster();
        applied.clear();
        drawQuotas();
        incident.settings(node -> quotas.getOrDefault(node, 0L), false);
        incident.start();
    }

    /** Each server uses its new quota from its next start on. */
    private void drawQuotas() {
        incident.voters()
                .forEach(id -> quotas.put(id, SMALLEST + incident.random().nextLong(SMALLEST)));
    }

    private void load(PatientClient client) {
        if (!loading) {
            return;
        }
        String word = (incident.random().nextInt(50) == 0 ? "drop-" : "add-") + ++words;
        client.begin(Ledger.command(word), answer -> {
            if (isApplied(answer)) {
                applied.add(word);
            } else {
                assertThat(word).startsWith("add-");
                refused++;
            }
            cluster.environment().runtime().after(BETWEEN_COMMANDS.toNanos(), () -> load(client));
        });
    }

    private RefusedCommand fill(PatientClient writer) {
        return Stream.generate(() -> writer.call(Ledger.command("add-" + ++words)))
                .limit(2 * SMALLEST / Ledger.BYTES_PER_WORD + 1)
                .flatMap(answer -> RefusedCommand.in(answer, 0).stream())
                .findFirst()
                .orElseThrow();
    }

    /** Fails unless the command was applied or the quota has refused it. */
    private static boolean isApplied(ClientReply.Submitted answer) {
        boolean done = answer.statuses()[0] == ClientReply.Status.DONE;
        if (!done) {
            assertThat(RefusedCommand.in(answer, 0).map(RefusedCommand::cause)).contains(RefusedCommand.Cause.QUOTA);
        }
        return done;
    }

    private static byte[] acquire(String name) {
        return lock(new LockCommand.Acquire(name, 1, 1, 1, false, new byte[0]));
    }

    private static byte[] lock(LockCommand command) {
        return MachineAddress.put(CoordinationMachines.LOCKS, command.encode());
    }
}
