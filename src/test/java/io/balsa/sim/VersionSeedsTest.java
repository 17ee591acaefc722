package io.balsa.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.example.Bank;
import io.balsa.example.BankV2;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.MachineVersion;
import io.balsa.sim.cluster.Cluster;
import io.balsa.typed.Command;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The servers get the next version of a state machine, one by one. */
@Tag("long")
final class VersionSeedsTest {
    private static final Command<Boolean> PAY = new Bank.Transfer("ann", "bob", 1);
    private static final Command<Void> FREEZE = new BankV2.Freeze("ann");
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(2);

    private Incident incident;
    private Cluster cluster;
    private PatientClient client;

    @Test
    void allServersChangeAtOneIndexWhenTheLastOneCan() {
        Incident.forSeeds(4, seed -> {
            start(seed, seed % 4 == 0 ? 5 : 3);
            for (NodeId id : incident.voters()) {
                assertThat(List.of(call(PAY), call(FREEZE)))
                        .startsWith("+true")
                        .last()
                        .asString()
                        .startsWith("-1 ");
                incident.installBank(id, BankV2::new);
                incident.duringFaults(() -> {
                    cluster.server(id).crashProcess();
                    client.begin(bytes(PAY), answer -> {});
                });
                cluster.boot();
                client.repeat();
            }
            cluster.until(() -> version() == 2, "version 2");
            assertThat(List.of(call(FREEZE), call(PAY))).containsExactly("+", "+false");

            incident.installBank(incident.spare(), BankV2::new);
            incident.addLearner();
            incident.duringFaults(() -> {});
            expectAllAtVersion2();
        });
    }

    @Test
    void aLearnerWithOldCodeHoldsTheVersionBack() {
        start(1, 3);
        incident.installBank(incident.spare(), Bank::new);
        NodeId learner = incident.addLearner();
        incident.voters().forEach(this::upgrade);
        assertThat(version()).isEqualTo(1);

        upgrade(learner);

        expectAllAtVersion2();
    }

    /** It has said that it supports the next version, and may come back with its old code. */
    @Test
    void aSilentMemberHoldsTheVersionBack() {
        start(1, 5);
        List.of(Cluster.S1, Cluster.S2, Cluster.S3, Cluster.S4).forEach(this::upgrade);
        NodeId silent = cluster.awaitLeader().equals(Cluster.S1) ? Cluster.S2 : Cluster.S1;
        incident.insist(
                () -> !cluster.clusterState().leads(Cluster.S5),
                server -> cluster.members().adminClient().transfer(server, Optional.of(Cluster.S3)),
                "a server that stays up leads");
        cluster.crash(silent).runFor(LONG_ENOUGH);
        upgrade(Cluster.S5);
        assertThat(version()).isEqualTo(1);

        cluster.restart(silent).runFor(LONG_ENOUGH);

        expectAllAtVersion2();
    }

    private void start(long seed, int servers) {
        incident = new Incident(seed, servers);
        cluster = incident.cluster();
        incident.voters().forEach(id -> incident.installBank(id, Bank::new));
        incident.start();
        client = new PatientClient("teller", cluster);
    }

    private void upgrade(NodeId id) {
        incident.installBank(id, BankV2::new);
        cluster.crash(id).restart(id).runFor(LONG_ENOUGH);
    }

    private void expectAllAtVersion2() {
        incident.expectEqualReplicas();
        assertThat(incident.running())
                .allSatisfy(id -> assertThat(incident.status(id).versions())
                        .containsExactly(new MachineVersion(Incident.BANK, 2, 1, 2)));
    }

    private int version() {
        return cluster.members().newest().decisions().version(Incident.BANK);
    }

    private String call(Command<?> command) {
        return new String(client.call(bytes(command)).replies()[0], UTF_8);
    }

    private static byte[] bytes(Command<?> command) {
        return MachineAddress.put(Incident.BANK, new BankV2().encode(command));
    }
}
