package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.cli.local.LocalCluster;
import io.balsa.cli.local.NodeCommandLine;
import io.balsa.cli.local.NodeProcess;
import io.balsa.it.fixture.EmbeddingProgram;
import io.balsa.it.fixture.HangingProgram;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.show.ClusterView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that embed {@code io.balsa.Raft}, each in a process of its own. */
@Tag("slow-2")
final class EmbeddedProcessIT {
    /** A node declines to lead until it has run for the shortest election timeout. */
    private static final Duration DECLINES_AFTER_START = ConfigFactory.load().getDuration("raft.election-timeout.min");

    @TempDir
    private Path folder;

    @Test
    void aProgramThatIsStoppedTransfersItsLeadership() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(program(), folder, 3, List.of())) {
            cluster.awaitApplied(1);
            Thread.sleep(DECLINES_AFTER_START.toMillis());
            ClusterView before = cluster.awaitLeader(0);
            NodeProcess leader = cluster.node(before.leader().orElseThrow());

            leader.terminate();
            leader.awaitEnd();

            ClusterView after = cluster.awaitLeader(before.term());
            NodeProcess target = cluster.node(after.leader().orElseThrow());
            assertThat(target.lastLines(20)).anyMatch(line -> line.contains("asked by the leader " + leader.id()));
        }
    }

    @Test
    void aProgramEndsThoughItsStateMachineHangs() throws Exception {
        int port = Ports.free();
        String settings = "raft { cluster-id = it, node-id = n, warmup = off, data-dir = \"" + folder
                + "\", peers.n = \"pekko://raft@127.0.0.1:" + port + "/user/raft\" }";
        Process process = new ProcessBuilder(JavaPrograms.command(HangingProgram.class, List.of(), settings))
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        try {
            assertThat(process.waitFor(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    private static NodeCommandLine program() {
        String config = "-Dlogback.configurationFile=" + Shell.HOME.resolve("conf/logback.xml");
        return new NodeCommandLine(JavaPrograms.command(EmbeddingProgram.class, List.of(config)), "");
    }
}
