package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Connection;
import io.balsa.client.UnavailableException;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvQuery;
import io.balsa.protocol.reply.Alarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster loses two of three volumes, and the manual brings it back. */
@Tag("light")
final class TwoHistoriesIT {
    private static final String SURVIVOR = "node-1";
    private static final List<String> LOST = List.of("node-2", "node-3");

    @TempDir
    private Path folder;

    @AutoClose
    private NodeProcesses nodes;

    @AutoClose
    private NodesInTestJvm today;

    @BeforeEach
    void prepare() throws IOException {
        nodes = new NodeProcesses(folder);
        today = new NodesInTestJvm(nodes);
    }

    @Test
    void theSurvivorKeepsItsLogAndIsRecovered() throws Exception {
        today.startAll();
        writePreciousValue();
        loseAndRecover("(founded)");
    }

    private void writePreciousValue() {
        try (Connection connection = nodes.connect()) {
            new KeyValueClient(connection).put("precious", "of the first history");
        }
    }

    private void loseAndRecover(String origin) throws Exception {
        nodes.awaitNewestFormats();
        nodes.awaitEqualLogs();
        today.stopAll();
        moveAside("unmounted");

        foundSecondHistory();
        today.start(SURVIVOR);
        awaitAlarm(SURVIVOR);
        Shell.Result diagnosis = nodes.verb("diagnose");
        assertThat(diagnosis.text()).contains("other-history", origin, "(founded)");

        today.stopAll();
        moveAside("second history");
        recoverSurvivor();
        for (String id : LOST) {
            Files.move(folder.resolve("unmounted " + id), nodes.data(id));
            today.startWith(id, "raft.client.timeout = 5 s");
        }
        awaitAlarm(SURVIVOR);
        awaitAlarm("node-2");

        try (Connection connection = nodes.connect(SURVIVOR)) {
            KeyValueClient client = new KeyValueClient(connection);
            Waiting.served(() -> client.startPut("after", "recover"));
            assertThat(client.get("precious")).contains("of the first history");
        }
        expectNoAnswerFromTheOtherHistory("node-2");
    }

    /** A leader is not enough: until its first commit, the new cluster has nothing to keep from the survivor. */
    private void foundSecondHistory() throws Exception {
        LOST.forEach(today::start);
        String leader = today.awaitLeader();
        FirstAnswer.await(today.raft(leader));
        for (String id : LOST) {
            nodes.awaitCaughtUp(id, leader);
        }
    }

    /** The client inside the node reaches the recovered one, which leads. */
    private void expectNoAnswerFromTheOtherHistory(String id) {
        byte[] query = new KvQuery.Get(KeyValueClient.bytes("after")).encode();
        assertThatThrownBy(() -> Waiting.join(today.raft(id).read(query)))
                .hasCauseInstanceOf(UnavailableException.class);
        assertThat(Waiting.join(today.raft(id).admin().status()).leader()).isEmpty();
    }

    private void moveAside(String name) throws IOException {
        for (String id : LOST) {
            Files.move(nodes.data(id), folder.resolve(name + " " + id));
        }
    }

    private void recoverSurvivor() throws Exception {
        nodes.configure(
                SURVIVOR,
                "raft { cluster-id = it, node-id = node-1, warmup = off, peers.node-1 = \"%s\" }"
                        .formatted(nodes.address(SURVIVOR)));
        String file = folder.resolve(SURVIVOR + ".conf").toString();
        String data = nodes.data(SURVIVOR).toString();
        Shell.Result recovered = Shell.run(
                Shell.HOME.resolve("bin/client.sh").toString(),
                "--config",
                file,
                "recover",
                "--data",
                data,
                "--i-accept-data-loss");
        assertThat(recovered.code()).as(recovered.err()).isZero();
        today.start(SURVIVOR);
    }

    private void awaitAlarm(String id) throws Exception {
        nodes.await(
                id + " raises the alarm",
                () -> nodes.status(id).stream()
                        .flatMap(status -> status.alarms().stream())
                        .anyMatch(alarm -> alarm.name().equals(Alarm.OTHER_HISTORY)));
    }
}
