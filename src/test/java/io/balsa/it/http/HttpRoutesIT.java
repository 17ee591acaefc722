package io.balsa.it.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.http.RoutesPage;
import io.balsa.it.fixture.HttpCaller;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Waiting;
import io.balsa.site.SitePages;
import io.balsa.typed.Command;
import io.balsa.typed.Handlers;
import io.balsa.typed.TypedMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends one request that succeeds to every route, and holds {@code http-routes.md} to the answers. The cluster has one
 * voter until the last example, so a busy machine causes no election.
 */
@Tag("light")
final class HttpRoutesIT {
    private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(3);
    private static final String PAGE = "http-routes.md";
    private static final String POST = "-X POST";
    private static final String PUT = "-X PUT";
    private static final String DELETE = "-X DELETE";
    private static final String JSON = "-H 'Content-Type: application/json'";

    private final Map<String, String> examples = new HashMap<>();

    /** Sets the variables of the shell that the next examples use. */
    private String variables = "";

    @TempDir
    private Path folder;

    @AutoClose
    private Nodes nodes;

    /** Fails on its only command, so that there is one to skip. */
    public static final class Faulty extends TypedMachine<Integer> {
        public record Fail() implements Command<Void> {}

        @Override
        protected Integer emptyState() {
            return 0;
        }

        @Override
        protected Handlers<Integer> handlers() {
            return newHandlers().onCommand(Fail.class, (state, command) -> {
                throw new IllegalStateException("a bug in the handler");
            });
        }
    }

    @Test
    void everyRouteAnswersAsThePageShows() throws Exception {
        // A leader gives a transfer up after one election timeout, which a busy machine must not use up.
        nodes = new Nodes(
                folder.resolve("data"),
                1,
                Map.of(
                        "raft.machines.faulty",
                        Faulty.class.getName(),
                        "raft.election-timeout.min",
                        SHORTEST_TIMEOUT.toMillis() + " ms",
                        "raft.election-timeout.max",
                        "4 s"));
        HttpCommandsIT.start(nodes);
        values();
        sessionsAndLocks();
        machine();
        monitoring();
        browsers();
        poisonCommand();
        members();
        shards();
        String text = new RoutesPage(examples).text();
        if (!SitePages.read(PAGE).equals(text)) {
            SitePages.replace(PAGE, text, "A route or its answer has changed.");
        }
    }

    private void values() throws Exception {
        show("putValue", "kv/greeting?ttl=1h", PUT + " --data-binary hello");
        show("getValue", "kv/greeting");
        show("listValues", "kv?prefix=gr");
        show("deleteValue", "kv/greeting", DELETE);
        show("submitCommand", "commands", JSON, "-d '{\"op\":\"incr\",\"key\":\"visits\"}'");
        showMoment("log", "log?limit=2");
    }

    private void sessionsAndLocks() throws Exception {
        long session = nodes.post(1, "/api/v1/sessions?ttl=10m", "")
                .json()
                .get("session")
                .asLong();
        variables = "session=" + session;
        String key = "-H \"Idempotency-Key: $session:1\"";
        show("renewSession", "sessions/$session", PUT);
        show("acquireLock", "locks/backup?wait=30s", PUT + " -d host-a", key);
        show("getLock", "locks/backup");
        show("listLocks", "locks?prefix=b");
        showMoment("listSessions", "sessions");
        show("releaseLock", "locks/backup", DELETE, key);
        nodes.put(1, "/api/v1/locks/backup", "host-a", "Idempotency-Key", session + ":2");
        show("breakLock", "locks/backup/holders", DELETE);
        show("closeSession", "sessions/$session", DELETE);
        show("openSession", "sessions?ttl=10m", POST);
    }

    /** The queue emits an event when a job has timed out three times. */
    private void machine() throws Exception {
        show("addReader", "readers/mail?machine=queue", PUT);
        show("sendCommand", "commands/Add?machine=queue", JSON, "-d '{\"task\":\"mail\",\"timeout\":\"PT0.1S\"}'");
        show("sendQuery", "queries/Backlog?machine=queue", POST);
        for (int attempt = 1; attempt <= 3; attempt++) {
            nodes.post(1, "/api/v1/commands/Claim?machine=queue", "{\"patience\":\"PT1M\"}");
        }
        show("readEvents", "readers/mail/events?machine=queue&wait=1m");
        show("listReaders", "readers?machine=queue");
        show("confirmEvents", "readers/mail/confirm?machine=queue&position=1", POST);
        show("removeReader", "readers/mail?machine=queue", DELETE);
    }

    private void monitoring() throws Exception {
        for (String name : List.of("status", "diagnosis", "config", "history")) {
            showMoment(name, name);
        }
        for (String check : List.of("alive", "ready", "health")) {
            showMoment(check, "/" + check);
            showMoment(check + "ByOptions", "/" + check, "-X OPTIONS");
        }
        showMoment("metrics", "/metrics");
        String first = nodes.get(1, "/api/v1/history").json().findValue("id").asText();
        variables = "last=" + first;
        showMoment("events", "events", "-N -H \"Last-Event-ID: $last\"");
        showMoment("takeSnapshots", "snapshot", POST);
        showMoment("verifyReplicas", "verify", POST);
        showMoment("purge", "purge", POST);
        showMoment("downloadBackup", "backup", "-o cluster.backup");
    }

    private void browsers() throws Exception {
        show("appendAge", "/req?age=42");
        show("appendData", "/commit?data=hello");
        showMoment("info", "/info");
        showMoment("logs", "/logs?n=-1");
        showMoment("page", "/");
        showMoment("pageFile", "/page/icon.svg");
        show("directory", "directory");
        show("description", "openapi.json");
        show(
                "tunnel",
                "tunnel",
                "-N -H 'Connection: Upgrade' -H 'Upgrade: websocket'",
                "-H 'Sec-WebSocket-Version: 13' -H 'Sec-WebSocket-Protocol: balsa.1'",
                "-H 'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ=='");
    }

    /** The first failure of a machine ends the node. After its restart the node is blocked at that command. */
    private void poisonCommand() throws Exception {
        Future<HttpCaller.Answer> unanswered = nodes.sendAsync(1, "POST /api/v1/commands/Fail?machine=faulty", "");
        assertThat(Waiting.join(nodes.raft(1).whenStopped()))
                .as("stopped in order")
                .isFalse();
        unanswered.cancel(true);
        nodes.crash(1);
        nodes.start(1);
        nodes.awaitListening(1);
        Waiting.await("the alarm", () -> nodes.get(1, "/api/v1/status").text().contains("poison-command"));
        String alarms =
                nodes.get(1, "/api/v1/status").json().findValue("alarms").toString();
        variables = alarms.replaceFirst(".*log skip (\\d+).*", "index=$1");
        show("skipCommand", "log/$index/skip", POST);
        nodes.awaitReady(1);
    }

    private void members() throws Exception {
        String add = "-d '{\"add\":{\"node-2\":\"127.0.0.1:7052\"}}'";
        showMoment("changeMembers", "members", JSON, add);
        showMoment("removeMember", "members/node-2", DELETE);
        send(command("members", JSON, add));
        nodes.join();
        nodes.awaitReady(2);
        long votesFrom = System.nanoTime() + SHORTEST_TIMEOUT.toNanos(); // see VoterLease
        showMoment("members", "members");
        showMoment("replication", "replication");
        show("refillMember", "members/node-2/refill", POST);
        send(command("members", JSON, "-d '{\"promote\":[\"node-2\"]}'"));
        Waiting.await("a node that has just started may vote", () -> System.nanoTime() - votesFrom >= 0);
        show("transferLeadership", "leader/transfer", JSON, "-d '{\"to\":\"node-2\"}'");
    }

    private void shards() throws Exception {
        nodes.close();
        nodes = Nodes.startedWithShards(folder.resolve("sharded"), 4, Map.of());
        showMoment("listShards", "shards");
        showMoment("drainShards", "shards/drain", JSON, "-d '{\"members\":[\"node-4\"],\"dryRun\":true}'");
        showMoment("balanceShards", "shards/balance?wait=1m", POST);
        showMoment("removeShards", "shards/remove", JSON, "-d '{\"set\":\"accounts\",\"dryRun\":true}'");
    }

    /** Records an answer in which only numbers differ between runs. */
    private void show(String operation, String path, String... options) throws Exception {
        addExample(operation, command(path, options), ShownAnswer::withoutNumbers);
    }

    /** Records an answer whose details depend on the moment, or on the load of the machine. */
    private void showMoment(String operation, String path, String... options) throws Exception {
        addExample(operation, command(path, options), ShownAnswer::outline);
    }

    /** The page keeps the answer that it has, unless the steady part of the new one differs. */
    private void addExample(String operation, String command, UnaryOperator<String> steady) throws Exception {
        String answer = ShownAnswer.of(send(command));
        String request = "\n```sh\n" + command + "\n```\n\n```text\n";
        Matcher old =
                Pattern.compile("(?s)" + Pattern.quote(request) + "(.*?)\n```").matcher(SitePages.read(PAGE));
        boolean isSame = old.find() && steady.apply(old.group(1)).equals(steady.apply(answer));
        examples.put(operation, request + (isSame ? old.group(1) : answer) + "\n```\n");
    }

    private String send(String command) throws Exception {
        String printed = new CurlShell(nodes, folder).run(variables + "\n" + command);
        assertThat(printed).as(command).containsPattern("^HTTP/1.1 (101|20[01]) ");
        return printed;
    }

    /** A path without a leading slash is below {@code /api/v1}. With {@code -o}, the file must not get the headers. */
    private static String command(String path, String... options) {
        String url = "http://127.0.0.1:8051" + (path.startsWith("/") ? "" : "/api/v1/") + path;
        String more = Stream.of(options).map(option -> " \\\n  " + option).collect(Collectors.joining());
        return (more.contains(" -o ") ? "curl -D - " : "curl -i ") + (url.contains("?") ? '"' + url + '"' : url) + more;
    }
}
