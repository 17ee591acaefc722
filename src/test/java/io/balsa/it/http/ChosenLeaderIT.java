package io.balsa.it.http;

import static io.balsa.it.http.HttpIT.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell.Result;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator moves the leadership over HTTP and on the command line, and then changes the members. */
@Tag("light")
final class ChosenLeaderIT {
    @AutoClose
    private static Nodes nodes;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        nodes = Nodes.started(folder, 3, Map.of());
        nodes.awaitNewestFormats();
    }

    @Test
    void theLeaderHandsOverAndMembersComeAndGo() throws Exception {
        int follower = nodes.awaitLeader() % 3 + 1;
        String target = "node-" + follower;

        Answer transferred = nodes.post(follower, "/api/v1/leader/transfer", "{\"to\":\"" + target + "\"}");
        assertThat(transferred.status()).as(transferred.text()).isEqualTo(200);
        assertThat(transferred.json().get("leader").asText()).isEqualTo(target);
        assertThat(nodes.post(1, "/api/v1/leader/transfer", "").status())
                .as("to anybody")
                .isEqualTo(200);
        assertProblem(nodes.post(1, "/api/v1/leader/transfer", "{\"to\":\"node-9\"}"), 404, "no-such-member");
        assertThat(nodes.put(3, "/api/v1/kv/handed-over", "v").status())
                .as("the new leader has committed something, and may change members")
                .isEqualTo(201);

        String hostAndPort = "127.0.0.1:" + Ports.free();
        String address = "pekko://raft@" + hostAndPort + "/user/raft";
        Answer added = nodes.post(3, "/api/v1/members", "{\"add\":{\"node-4\":\"" + hostAndPort + "\"}}");
        assertThat(added.status()).as(added.text()).isEqualTo(200);
        assertThat(added.json().get("members").findValuesAsText("role"))
                .containsExactly("voter", "voter", "voter", "learner");
        assertProblem(nodes.post(3, "/api/v1/members", "{\"add\":{\"node-5\":\"" + address + "\"}}"), 409, "conflict");
        assertProblem(nodes.post(3, "/api/v1/members", "{\"add\":{\"node-5\":\"nowhere\"}}"), 400, "bad-request");
        assertProblem(nodes.post(3, "/api/v1/members", "{\"promote\":\"node-4\"}"), 400, "bad-request");
        Answer removed = nodes.delete(2, "/api/v1/members/node-4");
        assertThat(removed.json().get("members")).hasSize(3);
    }

    @Test
    void anOperatorChoosesTheLeader() throws Exception {
        int second = nodes.awaitLeader() % 3 + 1;
        int third = second % 3 + 1;

        Result chosen = nodes.verb("-o", "text", "leader", "transfer", "node-" + second);
        assertThat(chosen.err()).isEmpty();
        assertThat(chosen.text().strip()).isEqualTo("node-" + second);

        String endpoint = nodes.endpoint(third);
        Result self = nodes.verb("--endpoints", endpoint, "-o", "text", "goLeader");
        assertThat(self.err()).isEmpty();
        assertThat(self.text().strip()).isEqualTo("node-" + third);
        assertThat(nodes.verb("put", "after", "transfer").code()).isZero();
    }
}
