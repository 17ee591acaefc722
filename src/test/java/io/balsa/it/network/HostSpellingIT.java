package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.client.ConnectionSource;
import io.balsa.it.fixture.CountingMachine;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.protocol.Target;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Two nodes that spell each other's hosts differently from how each spells its own. Pekko drops messages whose address
 * does not match letter by letter.
 */
@Tag("light")
final class HostSpellingIT {
    @TempDir
    Path folder;

    /**
     * @param own the first node's spelling of its own host
     * @param other the second node's spelling of the first node's host
     * @param second the first node's spelling of the second node's host; the second node calls itself localhost
     */
    @ParameterizedTest
    @CsvSource({"localhost, LOCALHOST, LocalHost", "LocalHost, localhost, localhost", "LocalHost, LOCALHOST, LOCALHOST"
    })
    void hearEachOther(String own, String other, String second) throws Exception {
        List<Integer> ports = Ports.free(2);
        try (Raft one = node("n1", own + ":" + ports.get(0), second + ":" + ports.get(1));
                Raft two = node("n2", other + ":" + ports.get(0), "localhost:" + ports.get(1))) {
            assertThat(submit(one).index()).isPositive();
            assertThat(submit(two).index()).isPositive();
        }
    }

    /** Commands of a client go to the address at which its first request was answered. */
    @Test
    void aClientMaySpellTheHostDifferently() throws Exception {
        int port = Ports.free();
        String typed = "pekko://raft@LOCALHOST:" + port + "/user/raft";
        try (Raft server = node("n1", "localhost:" + port, "localhost:" + Ports.free(), "raft.peers.n2");
                Connection client =
                        Connection.open(List.of(typed), new Target("spelling", "main"), Timeouts.client())) {
            assertThat(Waiting.served(() -> client.admin().nodes().status(typed))
                            .node())
                    .isEqualTo("n1");
            assertThat(submit(client).index()).isPositive();
            assertThat(submit(server).index()).isPositive();
        }
    }

    private static Applied submit(ConnectionSource client) {
        FirstAnswer.await(client);
        return Waiting.join(client.connection().submit("echo".getBytes(StandardCharsets.UTF_8)));
    }

    private Raft node(String id, String first, String second, String... without) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("raft.cluster-id", "spelling");
        settings.put("raft.warmup", "off");
        settings.put("raft.data-dir", folder.toString());
        settings.put("raft.node-id", id);
        settings.put("raft.peers.n1", "pekko://raft@" + first + "/user/raft");
        settings.put("raft.peers.n2", "pekko://raft@" + second + "/user/raft");
        settings.keySet().removeAll(List.of(without));
        return Raft.start(Timeouts.with(ConfigFactory.parseMap(settings)), new CountingMachine());
    }
}
