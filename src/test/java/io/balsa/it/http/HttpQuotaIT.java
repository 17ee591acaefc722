package io.balsa.it.http;

import static io.balsa.it.http.HttpIT.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A full state and a full table of sessions, as HTTP clients and administrators see them. */
@Tag("light")
final class HttpQuotaIT {
    private static final String KEY = "Idempotency-Key";
    private static final String AUTH = "Authorization";
    private static final String ADMIN = "Bearer admin-token-0123456789";
    private static final String WRITER = "Bearer writer-token-0123456789";

    @TempDir
    private Path folder;

    @AutoClose
    private Nodes nodes;

    @BeforeEach
    void start() throws Exception {
        Path tokens = Files.writeString(
                folder.resolve("tokens"), "admin alice admin-token-0123456789\nwrite bob writer-token-0123456789\n");
        nodes = Nodes.started(
                folder,
                1,
                Map.of("raft.quota", "64 KiB", "raft.session.max", 30, "raft.http.token-file", tokens.toString()));
    }

    @Test
    void aFullStateAnswers507UntilSomethingIsDeleted() throws Exception {
        long session = open();
        assertThat(acquire("held", session + ":1").status()).isEqualTo(200);
        assertThat(put("large", "v".repeat(65_000)).status()).isEqualTo(201);

        Answer refused = put("k", "v");
        assertProblem(refused, 507, "quota-exceeded");
        assertThat(refused.text()).contains("\"retryable\":false", "\"outcome\":\"none\"", "raft.quota");
        assertThat(acquire("other", session + ":2").text())
                .contains("quota-exceeded", "\"retryable\":false", "\"outcome\":\"none\"");
        assertProblem(nodes.delete(1, "/api/v1/locks/other", AUTH, WRITER, KEY, session + ":2"), 404, "not-held");

        assertThat(nodes.get(1, "/api/v1/kv/large", AUTH, WRITER).status()).isEqualTo(200);
        assertThat(nodes.put(1, "/api/v1/sessions/" + session, "", AUTH, WRITER).status())
                .isEqualTo(200);
        assertThat(delete("/locks/held", AUTH, WRITER, KEY, session + ":1")).isEqualTo(200);
        assertThat(delete("/kv/large", AUTH, WRITER)).isEqualTo(200);
        assertThat(put("k", "v").status()).isEqualTo(201);
    }

    @Test
    void anAdministratorSeesTheHoldersAndBreaksALock() throws Exception {
        long first = open();
        long fence = acquire("job", first + ":1").json().get("fence").asLong();
        for (int i = 1; i < 27; i++) {
            assertThat(acquire("job" + i, open() + ":1").status()).isEqualTo(200);
        }
        assertProblem(acquire("late", open() + ":1"), 507, "sessions-full");
        assertThat(put("k", "v").status()).isEqualTo(201);

        assertProblem(nodes.get(1, "/api/v1/sessions"), 401, "unauthenticated");
        assertProblem(nodes.get(1, "/api/v1/sessions", AUTH, WRITER), 403, "forbidden");
        JsonNode listed = nodes.get(1, "/api/v1/sessions", AUTH, ADMIN).json();
        assertThat(listed.findValuesAsText("name")).hasSize(27).contains("job");
        assertThat(listed.findValuesAsText("session")).contains(Long.toString(first));

        assertThat(delete("/locks/job/holders", AUTH, WRITER)).isEqualTo(403);
        assertThat(delete("/locks/job/holders?fence=" + fence, AUTH, ADMIN)).isEqualTo(200);
        assertThat(acquire("job", open() + ":1").json().get("fence").asLong()).isGreaterThan(fence);
        assertThat(delete("/locks/job/holders?fence=" + fence, AUTH, ADMIN)).isEqualTo(404);
        assertProblem(nodes.put(1, "/api/v1/sessions/" + first, "", AUTH, WRITER), 409, "session-expired");
    }

    private long open() throws Exception {
        return nodes.post(1, "/api/v1/sessions", "", AUTH, WRITER)
                .json()
                .get("session")
                .asLong();
    }

    private Answer put(String key, String value) throws Exception {
        return nodes.put(1, "/api/v1/kv/" + key, value, AUTH, WRITER);
    }

    private Answer acquire(String name, String key) throws Exception {
        return nodes.put(1, "/api/v1/locks/" + name, "me", AUTH, WRITER, KEY, key);
    }

    private int delete(String path, String... headers) throws Exception {
        return nodes.delete(1, "/api/v1" + path, headers).status();
    }
}
