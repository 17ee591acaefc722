package io.balsa.it.http;

import static io.balsa.it.http.HttpIT.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.it.fixture.Group;
import io.balsa.it.fixture.HttpCaller;
import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.RawHttp;
import io.balsa.it.fixture.SharedCluster;
import io.balsa.it.fixture.Waiting;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Locks, semaphores and elections, as curl uses them. */
@SharedCluster
@ParameterizedClass
@EnumSource(Group.class)
final class HttpLocksIT {
    private static final String LOCKS = "/api/v1/locks/";
    private static final String KEY = "Idempotency-Key";

    private final HttpCaller nodes;

    HttpLocksIT(Group group, Nodes shared) {
        nodes = shared.in(group);
    }

    @Test
    void theNextInTheQueueGetsTheLockWithALargerFence() throws Exception {
        String first = key();
        String second = key();
        long fence = fence(nodes.put(1, LOCKS + "backup", "host-a", KEY, first));
        assertProblem(nodes.put(2, LOCKS + "backup", "host-b", KEY, key()), 409, "taken");

        CompletableFuture<Answer> next = nodes.sendAsync(3, "PUT " + LOCKS + "backup?wait=1m", "host-b", KEY, second);
        awaitQueue("backup", 1);
        JsonNode state = nodes.get(2, LOCKS + "backup").json();
        assertThat(state.get("holders").findValuesAsText("value")).containsExactly("host-a");
        assertThat(state.get("waiting").findValuesAsText("value")).containsExactly("host-b");
        assertThat(state.get("fence").asLong()).isEqualTo(fence);
        assertThat(nodes.delete(2, LOCKS + "backup", KEY, first).status()).isEqualTo(200);

        assertThat(fence(Waiting.join(next))).isGreaterThan(fence);
        assertThat(nodes.delete(1, LOCKS + "backup", KEY, second).status()).isEqualTo(200);
        assertThat(nodes.get(1, LOCKS + "backup").json().get("fence").asLong()).isZero();
    }

    @Test
    void aRepeatedRequestAcquiresOnce() throws Exception {
        String key = key();
        long fence = fence(nodes.put(1, LOCKS + "once", "a", KEY, key));

        assertThat(fence(nodes.put(2, LOCKS + "once", "a", KEY, key))).isEqualTo(fence);
        assertProblem(nodes.put(2, LOCKS + "another", "a", KEY, key), 422, "key-reused");
        assertThat(nodes.delete(3, LOCKS + "once", KEY, key).status()).isEqualTo(200);
        assertThat(nodes.get(1, LOCKS + "once").json().get("holders")).isEmpty();
        assertProblem(nodes.put(1, LOCKS + "once", "a", KEY, key), 422, "key-reused");
        assertProblem(nodes.delete(1, LOCKS + "once", KEY, key), 404, "not-held");
    }

    /** The answer to the acquisition was lost, and the client gives up before the cluster has applied it. */
    @Test
    void whatWasReleasedBeforeItWasAcquiredIsNeverAcquired() throws Exception {
        String key = key();

        assertProblem(nodes.delete(1, LOCKS + "late", KEY, key), 404, "not-held");

        assertProblem(nodes.put(2, LOCKS + "late", "a", KEY, key), 422, "key-reused");
        assertThat(nodes.get(3, LOCKS + "late").json().get("holders")).isEmpty();
    }

    @Test
    void aRequestWhoseTimeIsOverLeavesTheQueue() throws Exception {
        String holder = key();
        String late = key();
        fence(nodes.put(1, LOCKS + "busy", "a", KEY, holder));

        assertProblem(nodes.put(2, LOCKS + "busy?wait=300ms", "b", KEY, late), 409, "taken");

        assertThat(nodes.get(1, LOCKS + "busy").json().get("waitingCount").asInt())
                .isZero();
        assertProblem(nodes.put(2, LOCKS + "busy?wait=1m", "b", KEY, late), 422, "key-reused");
        nodes.delete(1, LOCKS + "busy", KEY, holder);
        assertThat(nodes.get(1, LOCKS + "busy").json().get("fence").asLong()).isZero();
    }

    @Test
    void aClientThatGoesAwayLeavesTheQueue() throws Exception {
        fence(nodes.put(1, LOCKS + "left", "a", KEY, key()));
        String[] head = {
            "PUT " + nodes.target(LOCKS) + "left?wait=5m HTTP/1.1",
            "Host: localhost",
            "Content-Length: 6",
            KEY + ": " + key(),
            "",
            ""
        };
        try (Socket client = RawHttp.send(nodes.port(2), head)) {
            client.getOutputStream().write("host-b".getBytes(StandardCharsets.US_ASCII));
            awaitQueue("left", 1);
            assertThat(nodes.waitingRequests(2)).isEqualTo(1);
        }

        awaitQueue("left", 0);
        Waiting.await("its slot is free", () -> nodes.waitingRequests(2) == 0);
    }

    @Test
    void aLockEndsWithItsSession() throws Exception {
        String key = nodes.post(1, "/api/v1/sessions?ttl=3s", "").json().get("session") + ":1";
        long fence = fence(nodes.put(1, LOCKS + "dead", "a", KEY, key));

        Answer next = nodes.put(2, LOCKS + "dead?wait=1m", "b", KEY, key());

        assertThat(fence(next)).isGreaterThan(fence);
        assertProblem(nodes.delete(1, LOCKS + "dead", KEY, key), 409, "session-expired");
        assertProblem(nodes.put(1, LOCKS + "dead", "a", KEY, key), 409, "session-expired");
    }

    @Test
    void aSessionThatEndsInTheQueueIsNamedAsTheReason() throws Exception {
        fence(nodes.put(1, LOCKS + "slow", "a", KEY, key()));
        String key = nodes.post(1, "/api/v1/sessions?ttl=1s", "").json().get("session") + ":1";

        assertProblem(nodes.put(2, LOCKS + "slow?wait=1m", "b", KEY, key), 409, "session-expired");
    }

    @Test
    void aSemaphoreHasSeveralHolders() throws Exception {
        String pool = LOCKS + "pool?limit=3&permits=";
        String first = key();
        fence(nodes.put(1, pool + 2, "a", KEY, first));
        fence(nodes.put(2, pool + 1, "b", KEY, key()));

        assertProblem(nodes.put(3, pool + 1, "c", KEY, key()), 409, "taken");
        assertProblem(nodes.put(3, LOCKS + "pool?limit=4", "c", KEY, key()), 409, "conflict");
        nodes.delete(1, LOCKS + "pool", KEY, first);
        fence(nodes.put(3, pool + 2, "c", KEY, key()));
        assertThat(nodes.get(1, LOCKS + "pool").json().get("holders").findValuesAsText("value"))
                .containsExactly("b", "c");
    }

    @Test
    void anElectionIsFollowedByItsFence() throws Exception {
        String first = key();
        long fence = fence(nodes.put(1, LOCKS + "leader", "10.0.0.1:80", KEY, first));
        CompletableFuture<Answer> news = nodes.sendAsync(3, "GET " + LOCKS + "leader?wait=1m&after=" + fence, "");
        CompletableFuture<Answer> next =
                nodes.sendAsync(2, "PUT " + LOCKS + "leader?wait=1m", "10.0.0.2:80", KEY, key());
        awaitQueue("leader", 1);
        nodes.delete(1, LOCKS + "leader", KEY, first);

        JsonNode state = Waiting.join(news).json();
        assertThat(state.get("fence").asLong()).isEqualTo(fence(Waiting.join(next)));
        assertThat(state.get("holders").findValuesAsText("value")).containsExactly("10.0.0.2:80");
    }

    @Test
    void locksAreListedInPages() throws Exception {
        for (String name : new String[] {"a", "b", "c"}) {
            fence(nodes.put(1, LOCKS + "list%2F" + name, name, KEY, key()));
        }

        JsonNode page = nodes.get(2, "/api/v1/locks?prefix=list/&limit=2").json();
        JsonNode rest = nodes.get(
                        3,
                        "/api/v1/locks?prefix=list/&limit=2&next="
                                + page.get("next").asText())
                .json();

        assertThat(page.get("locks").findValuesAsText("name")).containsExactly("list/a", "list/b");
        assertThat(rest.get("locks").findValuesAsText("name")).containsExactly("list/c");
        assertThat(rest.get("next").isNull()).isTrue();
    }

    /** The id of a session is a secret, and the command that releases a lock has it. */
    @Test
    void theLogShowsWhoReleasesWhatButNoSession() throws Exception {
        String key = key();
        fence(nodes.put(1, LOCKS + "logged", "a", KEY, key));
        nodes.delete(1, LOCKS + "logged", KEY, key);

        JsonNode entries = nodes.get(1, "/api/v1/log?limit=1000").json().get("entries");

        assertThat(entries.findValuesAsText("command")).contains("acquire logged 1/1 a", "release logged");
        assertThat(entries.toString()).doesNotContain(key.substring(0, key.indexOf(':')));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "PUT l?permits=2             | 2 permits",
                "DELETE LONG                 | 4096",
                "GET LONG                    | 4096",
                "PUT l?limit=0               | limit must be",
                "PUT l?limit=3000000000      | limit must be at most",
                "PUT l?wait=1d               | wait must be at most",
                "PUT l?wait=1w               | wait must be a time",
                "PUT l?ttl=5s                | ttl is not known",
                "GET l?wait=5s               | after",
                "GET l?after=x&wait=5s       | after must be"
            })
    void anInvalidParameterIsNamed(String request, String name) throws Exception {
        String path = request.strip().replace(" ", " " + LOCKS).replace("LONG", "n".repeat(4097));
        Answer refused = nodes.send(1, path, BodyPublishers.noBody(), KEY, "1:1");

        assertProblem(refused, 400, "bad-request");
        assertThat(refused.json().get("detail").asText()).contains(name);
    }

    @Test
    void aLockNeedsASessionAndAText() throws Exception {
        Answer refused = nodes.put(1, LOCKS + "l", "a");
        assertProblem(refused, 400, "bad-request");
        assertThat(refused.json().get("detail").asText()).contains("Idempotency-Key", "/api/v1/sessions");
        byte[] binary = {(byte) 0xff};
        assertProblem(
                nodes.send(1, "PUT " + LOCKS + "l", BodyPublishers.ofByteArray(binary), KEY, key()),
                400,
                "bad-request");
        assertProblem(nodes.put(1, LOCKS + "l", "x".repeat(8193), KEY, key()), 400, "bad-request");
    }

    private void awaitQueue(String name, int length) throws Exception {
        Waiting.await(
                length + " wait for " + name,
                () -> nodes.get(1, LOCKS + name).json().get("waitingCount").asInt() == length);
    }

    /** Returns the fence of a lock that was acquired. */
    private static long fence(Answer answer) throws Exception {
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return answer.json().get("fence").asLong();
    }

    /** Opens a session and returns its first key. */
    private String key() throws Exception {
        return nodes.post(1, "/api/v1/sessions?ttl=10m", "").json().get("session") + ":1";
    }
}
