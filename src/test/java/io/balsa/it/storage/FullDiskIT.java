package io.balsa.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.client.Connection;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeLog;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.SmallDisk;
import io.balsa.it.fixture.Timing;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes, each with its own small disk. The disk of the preferred leader, a process, is full for a while. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timing
final class FullDiskIT {
    private static final String FULL = "node-1";
    private static final int SEGMENT = 64 << 10;
    private static final String VALUE = "v".repeat(4000);

    private final Map<String, SmallDisk> disks = new TreeMap<>();
    private final Map<String, Long> acknowledged = new LinkedHashMap<>();
    private NodeProcesses nodes;
    private NodesInTestJvm others;
    private Connection connection;
    private KeyValueClient client;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        nodes = new NodeProcesses(folder, "storage { segment-size = 64 KiB, full-retry-interval = 200 ms }");
        others = new NodesInTestJvm(nodes);
        connection = nodes.connect();
        client = new KeyValueClient(connection);
        for (String id : nodes.ids()) {
            SmallDisk disk = SmallDisk.mount(folder.resolve(id), "4m");
            disks.put(id, disk);
            nodes.set(id, "raft.data-dir = \"" + disk.folder() + "\"");
        }
        nodes.set(FULL, "raft.priority = 2");
        nodes.start(FULL);
        nodes.others(FULL).forEach(others::start);
    }

    @BeforeEach
    void awaitPreferredLeader() throws Exception {
        nodes.await(FULL + " leads", () -> nodes.leads(FULL));
        Waiting.served(() -> client.startGet("k", Consistency.LINEARIZABLE));
        nodes.forgetSaid();
    }

    @AfterAll
    void stop() throws Exception {
        connection.close();
        others.close();
        nodes.close();
        for (SmallDisk disk : disks.values()) {
            disk.close();
        }
    }

    @Test
    void aLeaderWithAFullDiskHandsOverAndComesBackWhenThereIsRoom() throws Exception {
        write(10);
        nodes.await(FULL + " leads", () -> nodes.leads(FULL));
        disks.get(FULL).fillUpTo(SEGMENT / 2);
        nodes.await("a full disk", () -> {
            write(1);
            return said("the disk is full");
        });
        others.awaitLeader();
        nodes.await("the reason in the log", () -> said(FULL + " hands over to "));
        assertThat(nodes.verb("diagnose").text()).containsPattern("disk-full +" + FULL + " +\\d+ s +its disk has");
        write(40);
        assertThat(nodes.process(FULL).isAlive()).isTrue();

        disks.get(FULL).makeRoom();
        nodes.await("room", () -> said("the disk has room again"));
        write(10);
        verify();
    }

    @Test
    void aNodeThatCannotSaveItsVoteEndsAndComesBackWhenThereIsRoom() throws Exception {
        write(5);
        SmallDisk disk = disks.get(FULL);

        Waiting.await("the end of " + FULL, () -> {
            disk.fillUpTo(0); // the node may have been replacing a file, which frees the old one
            connection.admin().nodes().transfer(nodes.address(FULL), Optional.empty());
            return !nodes.process(FULL).isAlive();
        });

        assertThat(nodes.awaitEnd(FULL)).isEqualTo(8);
        assertThat(nodes.said(FULL))
                .last()
                .asString()
                .contains(" ERROR ", "cannot save term and vote", "No space left on device")
                .contains("free space in " + disk.folder());
        disk.makeRoom();
        nodes.start(FULL);
        verify();
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            String key = "k" + acknowledged.size();
            acknowledged.put(key, client.put(key, VALUE));
        }
    }

    private boolean said(String words) throws Exception {
        return nodes.said(FULL).stream().anyMatch(line -> line.contains(words));
    }

    private void verify() throws Exception {
        nodes.awaitEqualLogs();
        for (String id : nodes.ids()) {
            NodeLog log = nodes.log(id);
            assertThat(acknowledged)
                    .allSatisfy((key, index) -> assertThat(log.indexOf(key)).isEqualTo(index));
        }
    }
}
