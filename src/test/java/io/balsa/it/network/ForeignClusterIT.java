package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.LogLines;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.role.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node of another cluster runs at an address where two nodes expect a member of their own, and that node expects its
 * own members at their addresses.
 */
@Tag("light")
final class ForeignClusterIT {
    private static final String STRANGER = "node-3";
    private static final List<String> MEMBERS = List.of("node-1", "node-2");

    /** Long enough for the nodes to contact each other again several times. */
    private static final Duration WRITING = Duration.ofSeconds(3);

    private final List<Integer> ports = Ports.free(3);
    private final List<Raft> nodes = new ArrayList<>();

    @AutoClose
    private final LogLines log = new LogLines(RaftNode.class);

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        nodes.forEach(Raft::close);
    }

    @Test
    void bothSidesRefuseAndSayItOnceAndTheOthersGoOn() throws Exception {
        MEMBERS.forEach(id -> start(id, "it"));
        Raft stranger = start(STRANGER, "another");
        for (String id : MEMBERS) {
            log.await(refusal(id, STRANGER));
            log.await(refusal(STRANGER, id));
        }

        write(nodes.get(0));

        for (String id : MEMBERS) {
            assertThat(onlyLine(refusal(id, STRANGER))).contains("cluster \"another\"", "check raft.cluster-id");
            assertThat(onlyLine(refusal(STRANGER, id))).contains("cluster \"it\"");
        }
        Status status = Waiting.served(() -> stranger.admin().nodes().status(address(3)));
        assertThat(status.term()).isZero();
        assertThat(status.last().index()).isZero();
        assertThat(status.role()).isNotIn("Candidate", "Leader");
    }

    private static void write(Raft member) throws Exception {
        FirstAnswer.await(member);
        KeyValueClient client = new KeyValueClient(member.connection());
        long end = System.nanoTime() + WRITING.toNanos();
        int written = 0;
        do {
            client.put("k" + ++written, "v");
            TimeUnit.MILLISECONDS.sleep(50);
        } while (System.nanoTime() - end < 0);
        assertThat(client.get("k" + written)).contains("v");
    }

    private static String refusal(String receiver, String sender) {
        return receiver + " refuses messages from " + sender;
    }

    private String onlyLine(String words) {
        List<String> lines =
                log.all().stream().filter(line -> line.contains(words)).toList();
        assertThat(lines).hasSize(1);
        return lines.get(0);
    }

    private String address(int number) {
        return "pekko://raft@127.0.0.1:" + ports.get(number - 1) + "/user/raft";
    }

    private Raft start(String id, String cluster) {
        Map<String, Object> settings = Map.of(
                "cluster-id", cluster,
                "node-id", id,
                "warmup", "off",
                "data-dir", folder.toString(),
                "peers.node-1", address(1),
                "peers.node-2", address(2),
                "peers.node-3", address(3));
        Raft node = Raft.start(Timeouts.with(ConfigFactory.parseMap(settings).atKey("raft")), new KeyValueMachine());
        nodes.add(node);
        return node;
    }
}
