package io.balsa.it.http;

import static io.balsa.it.http.HttpIT.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.it.fixture.Group;
import io.balsa.it.fixture.HttpCaller;
import io.balsa.it.fixture.HttpCaller.Answer;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.SharedCluster;
import io.balsa.it.fixture.Waiting;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads that wait for a change, values that expire, and transactions, each request to another node. */
@SharedCluster
@ParameterizedClass
@EnumSource(Group.class)
final class HttpChangesIT {
    private static final String KV = "/api/v1/kv/";
    private static final String COMMANDS = "/api/v1/commands";

    private final HttpCaller nodes;

    HttpChangesIT(Group group, Nodes shared) {
        nodes = shared.in(group);
    }

    @Test
    void aReadWaitsForTheNextChange() throws Exception {
        nodes.put(1, KV + "watched", "one");
        Answer first = nodes.get(2, KV + "watched");
        CompletableFuture<Answer> next = await(3, "watched", first);
        Waiting.await("it waits", () -> nodes.waitingRequests(3) == 1);
        nodes.put(1, KV + "other", "x");
        nodes.put(1, KV + "watched", "two");

        assertThat(Waiting.join(next).text()).isEqualTo("two");
        assertThat(index(Waiting.join(next))).isGreaterThan(index(first));
        CompletableFuture<Answer> removal = await(2, "watched", Waiting.join(next));
        nodes.delete(1, KV + "watched");
        assertProblem(Waiting.join(removal), 404, "no-such-key");
        CompletableFuture<Answer> again = await(1, "watched", Waiting.join(removal));
        nodes.put(2, KV + "watched", "three");
        assertThat(Waiting.join(again).text()).isEqualTo("three");
    }

    @Test
    void aReadIsAnsweredAlsoWithoutAChange() throws Exception {
        nodes.put(1, KV + "quiet", "v");
        Answer first = nodes.get(1, KV + "quiet");

        Answer same = nodes.get(2, KV + "quiet?wait=300ms&after=" + index(first));

        assertThat(same.text()).isEqualTo("v");
        assertThat(nodes.get(2, KV + "quiet?wait=1m&after=" + (index(first) - 1))
                        .text())
                .as("it has changed since then")
                .isEqualTo("v");
        Waiting.await("its slot is free", () -> nodes.waitingRequests(2) == 0);
    }

    /** As after a restore. None of the requests may wait for its five minutes. */
    @Test
    void aWatchThatIsAheadOfTheClusterIsAnsweredAtOnce() throws Exception {
        nodes.put(1, KV + "restored", "v");
        String ahead = "after=1000000&wait=5m";

        Answer key = Waiting.join(nodes.sendAsync(2, "GET " + KV + "restored?" + ahead, ""));
        Answer prefix = Waiting.join(nodes.sendAsync(3, "GET /api/v1/kv?prefix=rest&" + ahead, ""));
        Answer lock = Waiting.join(nodes.sendAsync(1, "GET /api/v1/locks/restored?" + ahead, ""));

        assertThat(key.text()).isEqualTo("v");
        assertThat(index(key)).isLessThan(1_000_000);
        assertProblem(prefix, 410, "out-of-range");
        assertThat(prefix.json().get("detail").asText()).contains("has not reached", "list the keys again");
        assertThat(lock.json().get("fence").asLong()).isZero();
    }

    @Test
    void theKeysOfAPrefixAreListedAndFollowed() throws Exception {
        for (int number = 1; number <= 3; number++) {
            nodes.put(1, KV + "config%2F" + number, "v" + number);
        }
        nodes.put(1, KV + "config", "not one of them");

        JsonNode page = nodes.get(2, "/api/v1/kv?prefix=config/&limit=2").json();
        JsonNode rest = nodes.get(
                        3,
                        "/api/v1/kv?prefix=config/&limit=2&next="
                                + page.get("next").asText())
                .json();
        assertThat(page.get("entries").findValuesAsText("key")).containsExactly("config/1", "config/2");
        assertThat(rest.get("entries").findValuesAsText("value")).containsExactly("v3");
        assertThat(rest.get("next").isNull()).isTrue();

        String changes = "GET /api/v1/kv?prefix=config/&wait=1m&after=";
        CompletableFuture<Answer> news =
                nodes.sendAsync(2, changes + page.get("index").asLong(), "");
        nodes.put(1, KV + "other", "x");
        nodes.delete(1, KV + "config%2F2");
        JsonNode seen = Waiting.join(news).json();
        assertThat(seen.get("changes").findValuesAsText("key")).containsExactly("config/2");
        assertThat(seen.get("changes").findValuesAsText("operation")).containsExactly("del");

        nodes.put(1, KV + "config%2F4", "v4");
        JsonNode next = nodes.get(3, "/api/v1/kv?prefix=config/&after=" + seen.get("index"))
                .json();
        assertThat(next.get("changes").findValuesAsText("key")).containsExactly("config/4");
        assertProblem(nodes.get(1, "/api/v1/kv?prefix=config/&after=0"), 410, "out-of-range");
    }

    @Test
    void aValueExpires() throws Exception {
        long begin = System.nanoTime();
        Answer put = nodes.put(1, KV + "short?ttl=1s", "v");
        assertThat(put.status()).isEqualTo(201);

        assertProblem(nodes.get(2, KV + "short?wait=1m&after=" + put.json().get("index")), 404, "no-such-key");
        assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin))
                .as("its life")
                .isGreaterThan(900);
    }

    @Test
    void conditionsWorkForValuesThatExpireToo() throws Exception {
        String path = KV + "leased?ttl=1h";

        Answer first = nodes.put(1, path, "one", "If-None-Match", "*");
        assertThat(first.status()).isEqualTo(201);
        assertProblem(nodes.put(2, path, "two", "If-None-Match", "*"), 412, "mismatch");
        assertThat(nodes.put(3, path, "two", "If-Match", first.header("ETag")).status())
                .isEqualTo(200);
        assertProblem(nodes.put(3, path, "three", "If-Match", first.header("ETag")), 412, "mismatch");
        assertThat(nodes.get(1, KV + "leased").text()).isEqualTo("two");
    }

    @Test
    void aWriteKeepsTheExpiryOnlyIfItAsksForThat() throws Exception {
        String listing = "/api/v1/kv?prefix=kept&maxValueBytes=2";
        assertProblem(nodes.put(1, KV + "kept?ttl=keep", "none"), 404, "no-such-key");
        Answer first = nodes.put(1, KV + "kept?ttl=1h", "one");

        Answer second = nodes.put(2, KV + "kept?ttl=keep", "second", "If-Match", first.header("ETag"));

        assertThat(nodes.get(3, listing).text())
                .containsPattern("\"value\":\"se\",\"valueBytes\":6,\"ttlMs\":3\\d{6}}");
        nodes.put(2, KV + "kept", "3", "If-Match", second.header("ETag"));
        assertThat(nodes.get(3, listing).text()).contains("\"value\":\"3\"}");
    }

    @Test
    void aValueEndsWithItsSession() throws Exception {
        long session = session("");
        String key = session + ":1";
        assertThat(nodes.put(1, KV + "up?ttl=session", "v", "Idempotency-Key", key)
                        .status())
                .isEqualTo(201);
        Answer present = nodes.get(2, KV + "up");

        nodes.delete(3, "/api/v1/sessions/" + session);

        assertProblem(Waiting.join(await(2, "up", present)), 404, "no-such-key");
        assertProblem(nodes.put(1, KV + "up?ttl=session", "v"), 400, "bad-request");
    }

    /** The session would end after two seconds without the renewals. */
    @Test
    void aSessionLivesAsLongAsItIsRenewed() throws Exception {
        Answer opened = nodes.post(1, "/api/v1/sessions?ttl=2s", "");
        assertThat(opened.json().get("ttlMs").asLong()).isEqualTo(2000);
        assertThat(opened.json().get("safeMs").asLong()).isBetween(1000L, 1999L);
        long session = opened.json().get("session").asLong();
        nodes.put(1, KV + "renewed?ttl=session", "v", "Idempotency-Key", session + ":1");
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
        for (int i = 0; System.nanoTime() - end < 0; i++) {
            TimeUnit.MILLISECONDS.sleep(100);
            Answer renewed = nodes.put(i % 3 + 1, "/api/v1/sessions/" + session, "");
            assertThat(renewed.status()).as(renewed.text()).isEqualTo(200);
        }

        Answer last = nodes.get(1, KV + "renewed");
        assertProblem(Waiting.join(await(1, "renewed", last)), 404, "no-such-key");
        assertProblem(nodes.put(1, "/api/v1/sessions/" + session, ""), 409, "session-expired");
    }

    @Test
    void aTransactionIsDoneWhollyOrNotAtAll() throws Exception {
        nodes.put(1, KV + "apples", "1");
        String sale = """
                {"op":"txn","if":[{"key":"apples","expected":"1"},{"key":"sold","expected":null}],
                 "then":[{"op":"del","key":"apples"},{"op":"put","key":"sold","value":"1","ttl":"1h"}]}""";
        String key = session("") + ":1";

        Answer sold = nodes.post(2, COMMANDS, sale, "Idempotency-Key", key);
        assertThat(sold.status()).as(sold.text()).isEqualTo(200);
        assertThat(nodes.post(3, COMMANDS, sale, "Idempotency-Key", key).text()).isEqualTo(sold.text());
        assertThat(nodes.get(1, KV + "sold").text()).isEqualTo("1");
        assertProblem(nodes.get(1, KV + "apples"), 404, "no-such-key");
        assertProblem(nodes.post(2, COMMANDS, sale), 412, "mismatch");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET kv/k?wait=5s                      | after",
                "GET kv/k?after=1&wait=6m              | 5m",
                "GET kv/k?after=1&wait=soon            | wait must be a time such as",
                "GET kv/k?after=1&consistency=stale    | consistency",
                "GET kv?prefix=a&wait=5s               | after",
                "GET kv?next=%21                       | next",
                "PUT kv/k?ttl=0                        | ttl",
                "PUT kv/k?ttl=-1s                      | ttl",
                "PUT kv/k?ttl=session                  | Idempotency-Key",
                "POST sessions?ttl=10ms                | ttl must be at least 1s"
            })
    void anInvalidParameterIsNamed(String request, String name) throws Exception {
        Answer refused = Waiting.join(nodes.sendAsync(1, request.strip().replace(" ", " /api/v1/"), ""));

        assertProblem(refused, 400, "bad-request");
        assertThat(refused.json().get("detail").asText()).contains(name);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'op':'txn','then':[]}                                     | 1 to 1000 writes in then",
                "{'op':'txn','then':[{'op':'incr','key':'k'}]}              | op in then must be put or del",
                "{'op':'txn','then':[{'op':'put','key':'k'}]}               | value is missing",
                "{'op':'txn','if':[{'key':'k','value':'v'}],'then':[]}      | value is not known here",
                "{'op':'txn','if':'k','then':[]}                            | if must be a list of objects",
                "{'op':'put','key':'k','value':'v','ttl':'session'}         | Idempotency-Key"
            })
    void anInvalidTransactionIsRefused(String body, String reason) throws Exception {
        Answer refused = nodes.post(1, COMMANDS, body.strip().replace('\'', '"'));

        assertProblem(refused, 400, "bad-request");
        assertThat(refused.json().get("detail").asText()).contains(reason);
    }

    /** Waits for the next change after an answer. */
    private CompletableFuture<Answer> await(int node, String key, Answer after) {
        return nodes.sendAsync(node, "GET " + KV + key + "?wait=1m&after=" + index(after), "");
    }

    private static long index(Answer answer) {
        return Long.parseLong(answer.header("Raft-Index"));
    }

    private long session(String parameters) throws Exception {
        return nodes.post(1, "/api/v1/sessions" + parameters, "")
                .json()
                .get("session")
                .asLong();
    }
}
