package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.SmallDisk;
import io.balsa.it.fixture.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The answers of HTTP without a leader, and repeated requests with an {@code Idempotency-Key} after their node has
 * failed.
 */
@Tag("light")
final class HttpOutageIT {
    private static final int CROWD = 100;

    @TempDir
    private Path folder;

    @AutoClose
    private Nodes nodes;

    @Test
    void withoutALeaderANodeIsAliveButNotReadyAndDoesNothing() throws Exception {
        nodes = new Nodes(folder, 3, Map.of("raft.client.timeout", "5 s"));
        nodes.start(1);
        nodes.awaitListening(1);

        assertRequestsFailAndAreNotDone();
        assertIsReadyOnlyWithALeader();
    }

    private void assertIsReadyOnlyWithALeader() throws Exception {
        Answer ready = nodes.get(1, "/ready");
        assertThat(ready.status()).isEqualTo(503);
        assertThat(ready.json().get("ready").asBoolean()).isFalse();
        assertThat(ready.json().get("reasons").get(0).asText()).isEqualTo("no leader is known");
        assertThat(nodes.get(1, "/health").status()).isEqualTo(503);
        assertThat(nodes.get(1, "/metrics").status()).isEqualTo(200);
        assertThat(nodes.get(1, "/req?age=42").status()).as("courtesy is off").isEqualTo(404);

        nodes.start(2);
        nodes.awaitReady(1, 2);
        Answer health = nodes.get(1, "/health");
        assertThat(health.json().get("checks").findValuesAsText("ok")).containsOnly("true");
        assertThat(health.json().get("checks").findValuesAsText("name"))
                .containsExactly("leader", "applied", "storage", "replica", "alarms", "progress", "cluster");
    }

    private void assertRequestsFailAndAreNotDone() throws Exception {

        String[] json = {"Content-Type", "application/json"};
        List<CompletableFuture<Answer>> answers = List.of(
                nodes.sendAsync(1, "PUT /api/v1/kv/k", "v"),
                nodes.sendAsync(1, "GET /api/v1/kv/k", ""),
                nodes.sendAsync(1, "GET /api/v1/kv/k?consistency=lease", ""),
                nodes.sendAsync(1, "POST /api/v1/commands", "{\"op\":\"append\",\"text\":\"t\"}", json),
                nodes.sendAsync(1, "POST /api/v1/sessions", ""),
                nodes.sendAsync(1, "DELETE /api/v1/members/node-2", ""),
                nodes.sendAsync(1, "POST /api/v1/leader/transfer", ""),
                nodes.sendAsync(1, "GET /api/v1/replication", ""));
        for (CompletableFuture<Answer> answer : answers) {
            assertRefused(Waiting.join(answer));
        }
        assertThat(nodes.get(1, "/api/v1/kv/k?consistency=stale").status())
                .as("the node itself knows that it has none")
                .isEqualTo(404);
        assertThat(nodes.get(1, "/api/v1/status").json().get("quorum").asText()).isEqualTo("lost");
    }

    @Test
    void aCrowdThatWaitsAtAFollowerWakesAndOutlivesTheLeader() throws Exception {
        nodes = Nodes.started(folder, 3, Map.of());
        nodes.awaitNewestFormats();
        int follower = nodes.awaitLeader() % 3 + 1;

        List<CompletableFuture<Answer>> crowd = awaitChange(follower, put(follower, "first"));
        long second = put(follower, "second");
        assertThat(crowd).map(Waiting::join).map(Answer::text).containsOnly("second");

        int leader = nodes.awaitLeader();
        int survivor = leader % 3 + 1;
        crowd = awaitChange(survivor, second);
        nodes.crash(leader);
        put(survivor, "third");
        assertThat(crowd).map(Waiting::join).map(Answer::text).containsOnly("third");
    }

    /** Returns the index of the write. */
    private long put(int node, String value) throws Exception {
        Answer put = nodes.put(node, "/api/v1/kv/k", value);
        assertThat(put.status()).as(put.text()).isIn(200, 201);
        return put.json().get("index").asLong();
    }

    private List<CompletableFuture<Answer>> awaitChange(int node, long index) throws Exception {
        Waiting.await("the slots are free", () -> nodes.waitingRequests(node) == 0);
        List<CompletableFuture<Answer>> crowd = Stream.generate(
                        () -> nodes.sendAsync(node, "GET /api/v1/kv/k?wait=5m&after=" + index, ""))
                .limit(CROWD)
                .toList();
        Waiting.await("all wait", () -> nodes.waitingRequests(node) == CROWD);
        return crowd;
    }

    @Test
    void aKeyIsHonouredByANodeThatHasComeBack() throws Exception {
        nodes = Nodes.started(folder, 1, Map.of());
        long session =
                nodes.post(1, "/api/v1/sessions", "").json().get("session").asLong();
        String command = "{\"op\":\"incr\",\"key\":\"n\"}";
        Answer first = nodes.post(1, "/api/v1/commands", command, "Idempotency-Key", session + ":1");
        assertThat(nodes.get(1, "/metrics").text())
                .containsPattern("raft_commit_seconds_count\\{cluster=\"http\",group=\"main\"} [1-9]")
                .containsPattern("raft_sync_seconds_count\\{cluster=\"http\",group=\"main\"} [1-9]");

        nodes.crash(1);
        nodes.start(1);
        nodes.awaitReady(1);
        Answer again = nodes.post(1, "/api/v1/commands", command, "Idempotency-Key", session + ":1");

        assertThat(again.json()).isEqualTo(first.json());
        assertThat(nodes.get(1, "/api/v1/kv/n").text()).isEqualTo("1");
    }

    @Test
    void aNodeIsAliveAndNotReadyWhileItsDiskIsFull() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(folder.resolve("disk"), "4m")) {
            nodes = Nodes.started(
                    disk.folder(),
                    1,
                    Map.of(
                            "raft.storage.segment-size", "64 KiB",
                            "raft.storage.full-retry-interval", "200 ms",
                            "raft.client.timeout", "2 s"));
            disk.fillUpTo(32 * 1024);
            Waiting.await("the node says that it is not ready", () -> {
                nodes.put(1, "/api/v1/kv/k", "v".repeat(4000));
                return nodes.get(1, "/ready").status() == 503;
            });

            assertThat(nodes.get(1, "/ready").json().get("reasons").get(0).asText())
                    .isEqualTo("the disk has no room for more of the log");
            assertThat(nodes.get(1, "/alive").status()).isEqualTo(200);
            assertThat(nodes.get(1, "/metrics").text())
                    .contains("raft_storage_full{cluster=\"http\",group=\"main\"} 1.0");
            disk.makeRoom();
            nodes.awaitReady(1);
            nodes.crash(1);
        }
    }

    /**
     * The majority fails while the leader, which does not know it yet, accepts commands. The timeouts are the subject:
     * the commands must time out before the leader gives up.
     */
    @Test
    void anUnconfirmedCommandWithAKeyIsDoneOnce() throws Exception {
        Map<String, Object> timeouts = Map.of(
                "raft.client.timeout", "1 s", "raft.election-timeout.min", "3 s", "raft.election-timeout.max", "4 s");
        nodes = Nodes.started(folder, 3, timeouts);
        nodes.awaitNewestFormats();
        int leader = nodes.awaitLeader();
        int second = leader % 3 + 1;
        int third = second % 3 + 1;
        Answer session = confirmed(() -> nodes.post(leader, "/api/v1/sessions", ""));
        String once = session.json().get("session").asText() + ":1";
        confirmed(() -> nodes.put(leader, "/api/v1/kv/k", "u")); // opens the session for those who bring none
        nodes.crash(second);
        nodes.crash(third);

        assertBothAreUnknown(leader, once);
        Waiting.await("the leader gives up", () -> {
            Answer status = nodes.get(leader, "/api/v1/status");
            return status.json().get("leader").isNull();
        });
        assertUnknown(increment(leader, once), "unavailable", true);

        nodes.start(second, third);
        nodes.awaitReady(1, 2, 3);
        confirmed(() -> increment(third, once));
        assertThat(confirmed(() -> nodes.get(second, "/api/v1/kv/n")).text()).isEqualTo("1");
    }

    /** Sends both at once, because a leader refuses a command when an earlier one has waited for a whole timeout. */
    private void assertBothAreUnknown(int leader, String once) throws Exception {
        FutureTask<Answer> withoutKey = new FutureTask<>(() -> nodes.put(leader, "/api/v1/kv/k", "v"));
        new Thread(withoutKey).start();
        assertUnknown(increment(leader, once), "outcome-unknown", true);
        assertUnknown(withoutKey.get(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS), "outcome-unknown", false);
    }

    /** Repeats a request while it times out, as a client does: one second may be too short right after a start. */
    private static Answer confirmed(Callable<Answer> request) throws Exception {
        AtomicReference<Answer> answer = new AtomicReference<>();
        Waiting.await("an answer in time", () -> {
            answer.set(request.call());
            return !List.of(503, 504).contains(answer.get().status());
        });
        assertThat(answer.get().status()).as(answer.get().text()).isIn(200, 201);
        return answer.get();
    }

    private Answer increment(int node, String once) throws Exception {
        return nodes.post(node, "/api/v1/commands", "{\"op\":\"incr\",\"key\":\"n\"}", "Idempotency-Key", once);
    }

    @Test
    void entriesThatASnapshotReplacedAreGone() throws Exception {
        single("raft.snapshot.retain-size", "1 KiB");
        for (int i = 0; i < 30; i++) {
            assertThat(nodes.put(1, "/api/v1/kv/k", "v".repeat(10_000)).status())
                    .isIn(200, 201);
        }
        assertThat(nodes.get(1, "/api/v1/log?from=1&limit=1").status()).isEqualTo(200);
        assertThat(nodes.post(1, "/api/v1/snapshot", "").status()).isEqualTo(200);
        Waiting.await(
                "the beginning of the log is dropped",
                () -> nodes.get(1, "/api/v1/log?from=1&limit=1").status() != 200);

        Answer gone = nodes.get(1, "/api/v1/log?from=1&limit=2");
        HttpIT.assertProblem(gone, 410, "out-of-range");
        assertThat(gone.json().get("detail").asText()).contains("the log begins at ");
        assertThat(nodes.get(1, "/api/v1/log?from=1&limit=1000").json().get("entries"))
                .isNotEmpty();
    }

    @Test
    void aConditionalWriteCountsBothValues() throws Exception {
        single("raft.max-command-size", "16 KiB");
        Answer first = nodes.put(1, "/api/v1/kv/k", "v".repeat(10_000));

        Answer large = nodes.put(1, "/api/v1/kv/k", "w".repeat(10_000), "If-Match", first.header("ETag"));
        HttpIT.assertProblem(large, 413, "too-large");
        assertThat(large.json().get("detail").asText()).contains("10000 + 10000");
    }

    private void single(String key, String value) throws Exception {
        Map<String, Object> settings =
                Map.of("raft.storage.segment-size", "64 KiB", "raft.snapshot.retain-entries", "1", key, value);
        nodes = Nodes.started(folder, 1, settings);
    }

    private static void assertUnknown(Answer answer, String code, boolean retryable) throws Exception {
        HttpIT.assertProblem(answer, code.equals("unavailable") ? 503 : 504, code);
        assertThat(answer.json().get("outcome").asText()).isEqualTo("unknown");
        assertThat(answer.json().get("retryable").asBoolean()).isEqualTo(retryable);
    }

    private static void assertRefused(Answer answer) throws Exception {
        HttpIT.assertProblem(answer, 503, "unavailable");
        assertThat(answer.header("Retry-After")).isEqualTo("1");
        assertThat(answer.json().get("outcome").asText()).isEqualTo("none");
        assertThat(answer.json().get("retryable").asBoolean()).isTrue();
        assertThat(answer.json().get("leader").isNull()).isTrue();
    }
}
