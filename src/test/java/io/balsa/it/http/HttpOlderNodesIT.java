package io.balsa.it.http;

import static io.balsa.it.http.HttpIT.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that a cluster cannot serve as long as one of its nodes is of an earlier version. */
@Tag("light")
final class HttpOlderNodesIT {
    @TempDir
    private static Path folder;

    @AutoClose
    private static Nodes nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = Nodes.started(folder, 1, Map.of("raft.format-level", 2));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PUT kv/k?ttl=5s",
                "GET kv/k?after=1&wait=5s",
                "GET kv?after=1",
                "POST sessions?ttl=5s",
                "GET locks",
                "GET locks/l",
                "PUT locks/l",
                "DELETE locks/l"
            })
    void theAnswerSaysWhatToDo(String request) throws Exception {
        String[] key = request.startsWith("POST") ? new String[0] : new String[] {"Idempotency-Key", "7:1"};
        Answer refused = Waiting.join(nodes.sendAsync(1, request.replace(" ", " /api/v1/"), "", key));

        assertProblem(refused, 501, "unsupported");
        assertThat(refused.json().get("outcome").asText()).isEqualTo("none");
        assertThat(refused.json().get("detail").asText()).contains("upgrade all nodes");
    }

    @Test
    void aTransactionIsRefusedAndOtherCommandsAreNot() throws Exception {
        String then = ",\"then\":[{\"op\":\"del\",\"key\":\"k\"}]}";
        assertProblem(nodes.post(1, "/api/v1/commands", "{\"op\":\"txn\"" + then), 501, "unsupported");

        assertThat(nodes.put(1, "/api/v1/kv/k", "v").status()).isLessThan(300);
        assertThat(nodes.get(1, "/api/v1/kv?prefix=k").json().get("entries")).hasSize(1);
        String session =
                nodes.post(1, "/api/v1/sessions", "").json().get("session").asText();
        assertThat(nodes.put(1, "/api/v1/sessions/" + session, "").status()).isEqualTo(200);
    }
}
