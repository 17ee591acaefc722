package io.balsa.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Shell.Result;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Causes real problems in a cluster, and checks that {@code diagnose} finds them. */
final class DiagnoseIT {
    /** Ignores slow disks and processors, because the test does not depend on the machine that runs it. */
    private static final String[] DIAGNOSE = {"diagnose", "--except", "slow-disk,short-of-cpu"};

    private static final String[] DIAGNOSE_TEXT = {"-o", "text", "diagnose", "--except", "slow-disk,short-of-cpu"};

    @TempDir
    private Path folder;

    /** In CI, {@code DiagnosisTest} has these findings. */
    @Test
    @Tag("soak")
    void findsAFrozenAndAKilledNodeAndTheLostQuorum() throws Exception {
        try (NodeProcesses nodes = new NodeProcesses(folder)) {
            nodes.startAll();
            nodes.awaitLeader();
            nodes.await("nothing to be found", () -> nodes.verb(DIAGNOSE).code() == 0);
            String leader = nodes.awaitLeader();
            String frozen = nodes.others(leader).get(0);

            nodes.freeze(frozen);
            Result down = nodes.verb(DIAGNOSE);
            assertThat(down.code()).as(down.text()).isEqualTo(9);
            assertThat(down.text().lines().skip(1))
                    .singleElement()
                    .asString()
                    .matches("no-answer +" + frozen + " +\\d+ s +it has not answered .*port accepts .*or stopped.*");
            assertThat(down.err()).startsWith("error: one thing looks wrong\nhint: begin with no-answer: ");

            nodes.kill(leader);
            assertThat(kinds(nodes.verb(DIAGNOSE_TEXT)))
                    .contains("no-quorum", "node-down", "no-answer")
                    .doesNotContain("cut-off", "wrong-entry", "refused");

            nodes.thaw(frozen);
            nodes.start(leader);
            nodes.await("nothing to be found", () -> nodes.verb(DIAGNOSE).code() == 0);
            nodes.killAll();
            assertThat(kinds(nodes.verb(DIAGNOSE_TEXT)))
                    .containsExactly("no-quorum", "node-down", "node-down", "node-down");
        }
    }

    @Test
    void exchangedAddressesAreReportedWithTheNodeThatHasThem() throws Exception {
        try (Nodes nodes = new Nodes(folder, 3, Map.of())) {
            nodes.start(1, 2);
            nodes.start(3, Map.of("raft.peers.node-1", nodes.address(2), "raft.peers.node-2", nodes.address(1)));
            nodes.awaitReady(1, 2);
            Waiting.await("a refusal", () -> kinds(nodes.verb(DIAGNOSE_TEXT)).contains("refused"));

            assertThat(nodes.verb(DIAGNOSE).text().lines())
                    .anyMatch(line -> line.matches("wrong-entry +node-1 .*according to node-3 .*node-2 answers.*"))
                    .anyMatch(line -> line.matches("refused +node-3 .*node-[12] refuses its messages: .*raft.peers.*"));
        }
    }

    private static List<String> kinds(Result found) {
        return found.text().lines().map(line -> line.split("\t", 2)[0]).toList();
    }
}
