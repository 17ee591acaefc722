package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verbs that begin during an election or a transfer. */
final class LeaderWaitTest {
    private final InMemoryCluster cluster = new InMemoryCluster();
    private final ClientProcess clientProcess = new ClientProcess(cluster);

    private Result run(String line) {
        return clientProcess.run(line.split(" "));
    }

    static List<String> changes() {
        return List.of(
                "leader transfer n2",
                "member add n4 127.0.0.1:7054",
                "member demote n2",
                "member remove n2",
                "member replace n2 n4 127.0.0.1:7054");
    }

    @ParameterizedTest
    @MethodSource("changes")
    void aChangeIsRequestedOnceAfterTheElection(String verb) {
        cluster.electAfter(3);

        assertIsRequestedOnce(verb);
    }

    @ParameterizedTest
    @MethodSource("changes")
    void aChangeIsRequestedOnceAfterATransfer(String verb) {
        cluster.transferFor(3);

        assertIsRequestedOnce(verb);
    }

    private void assertIsRequestedOnce(String verb) {
        Result result = run("--timeout=1m " + verb);

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(cluster.changes().size() + cluster.transferRequests().size()).isOne();
    }

    @Test
    void aChangeIsRepeatedUntilTheNewLeaderIsReady() {
        cluster.becomeReadyAfter(2);

        Result result = run("--timeout=1m member remove n2");

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(cluster.changes()).hasSize(3);
    }

    @Test
    void aBackupTurnsToTheElectedLeader() {
        cluster.electAfter(3);

        run("--timeout=1m backup save -");

        assertThat(cluster.scripted().asked()).first().asString().endsWith("GetBackup");
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader transfer n2", "member remove n2", "backup save -"})
    void theWaitEndsWithTheTimeout(String verb) {
        cluster.loseLeader();

        Result result = run("--timeout=100ms " + verb);

        assertThat(result.code()).isEqualTo(3);
        assertThat(result.err()).startsWith("error: there is no leader in term 1\n");
        assertThat(cluster.changes()).isEmpty();
        assertThat(cluster.transferRequests()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader show", "replication", "leader transfer"})
    void aVerbAboutThePresentLeaderDoesNotWait(String verb) {
        cluster.electAfter(1);

        Result result = run("--timeout=1m " + verb);

        assertThat(result.code()).isEqualTo(3);
        assertThat(result.err()).contains("ask again").doesNotContain("--timeout");
    }
}
