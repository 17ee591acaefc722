package io.balsa.it.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.it.fixture.EchoMachine;
import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Waiting;
import io.balsa.site.ApiList;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The JSON fields of all answers, which programs depend on. The fields of events are the components of
 * {@code RaftEvent}.
 */
@Tag("light")
final class HttpFieldsIT {
    private static final String COMMAND = "{\"op\":\"incr\",\"key\":\"n\"}";

    private static final int UNAVAILABLE = 503;

    private final Set<String> fields = new TreeSet<>();

    @TempDir
    private Path folder;

    @Test
    void fieldsAreKept() throws Exception {
        try (Nodes nodes = Nodes.started(folder, 3, Map.of("raft.machines.echo", EchoMachine.class.getName()))) {
            nodes.awaitNewestFormats();

            note(nodes, "PUT /api/v1/kv/k", "v");
            note(nodes, "GET /api/v1/kv", "");
            note(nodes, "POST /api/v1/sessions?ttl=1h", "");
            note(nodes, "GET /api/v1/locks", "");
            note(nodes, "GET /api/v1/locks/l", "");
            note(nodes, "POST /api/v1/commands", COMMAND);
            note(nodes, "POST /api/v1/sessions", "");
            note(nodes, "POST /api/v1/snapshot", "");
            note(nodes, "POST /api/v1/members", "{\"promote\":[\"node-1\"]}");
            for (String what : new String[] {"status", "members", "replication", "log", "config", "directory"}) {
                note(nodes, "GET /api/v1/" + what, "");
            }
            noteTypedMachine(nodes);
            note(nodes, "GET /alive", "");
            note(nodes, "GET /ready", "");
            note(nodes, "GET /health", "");
            note(nodes, "GET /nowhere", "");
            note(nodes, "POST /api/v1/leader/transfer", "");
        }

        ApiList.compare("http-fields.txt", fields);
    }

    private void noteTypedMachine(Nodes nodes) throws Exception {
        note(nodes, "POST /api/v1/commands/Echo?machine=echo", "{\"numbers\":{\"whole\":1,\"exact\":1}}");
        note(nodes, "POST /api/v1/queries/Count?machine=echo", "");
        note(nodes, "PUT /api/v1/readers/r?machine=echo", "");
        note(nodes, "GET /api/v1/readers?machine=echo", "");
        note(nodes, "GET /api/v1/readers/r/events?machine=echo", "");
    }

    private void note(Nodes nodes, String what, String body) throws Exception {
        AtomicReference<Answer> answer = new AtomicReference<>();
        Waiting.await(what, () -> {
            answer.set(nodes.send(1, what, BodyPublishers.ofString(body), "Content-Type", "application/json"));
            return answer.get().status() != UNAVAILABLE;
        });
        note(what, answer.get().json());
    }

    private void note(String path, JsonNode document) {
        if (document.isArray() && !document.isEmpty()) {
            fields.add(path);
            document.forEach(one -> note(path + "[]", one));
        } else if (document.isObject()) {
            document.properties().forEach(field -> note(path + " " + field.getKey(), field.getValue()));
        } else {
            fields.add(path);
        }
    }
}
