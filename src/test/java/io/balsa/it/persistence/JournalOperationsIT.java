package io.balsa.it.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.it.persistence.Account.Snapshots;
import io.balsa.it.persistence.Account.Summary;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application is the client of a node of the distribution, whose operator inspects the journal, forces a recovery
 * and restores a backup. The steps share one test, because most of their time goes to the starts of the node.
 */
final class JournalOperationsIT {
    private static final String NODE = "node-1";
    private static final String MACHINE = "machines.journal = \"io.balsa.persistence.machine.JournalMachine\"";
    private static final String ONLY_PLUGINS = "only the plug-ins send this request; use ListIds, ShowEvents";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    private NodeProcesses nodes;
    private String url;

    @Test
    void anOperatorInspectsRecoversAndRestoresTheJournal() throws Exception {
        assertThat(Shell.HOME.resolve("lib")).isDirectoryNotContaining("glob:**/pekko-persistence*");
        try (NodeProcesses node = new NodeProcesses(folder, 1, MACHINE);
                PekkoApplications applications =
                        new PekkoApplications(folder, 0, Account.SETTINGS + Files.readString(node.conf()))) {
            nodes = node;
            Files.writeString(nodes.conf(), "raft.node-id = " + NODE, StandardOpenOption.APPEND); // for recover
            url = nodes.serveHttp(NODE);
            nodes.start(NODE);
            ActorSystem<Void> application = applications.startServed(0);
            nodes.awaitNewestFormats();
            LocalAccount ann = new LocalAccount(application, "ann", Snapshots.SMALL);

            Summary saved = write(application, ann);
            inspect();
            sendBinaryRequestsAsJson();
            verb("backup", "save", folder.resolve("journal.backup").toString());
            List<Row> inBackup = Row.after(0, application);
            List<Row> all = recoverWithLoss(application, ann, saved);

            nodes.kill(NODE);
            PekkoApplications.stop(application);
            restore();
            ActorSystem<Void> restarted = applications.start(0, ConfigFactory.parseString("raft.cluster-id = second"));
            checkRestored(restarted, saved, inBackup, all);
            assertThat(post("commands/Erase", "{\"id\": \"account|bob\"}").body())
                    .contains("ERASED");
            assertThat(join(new LocalAccount(restarted, "bob", Snapshots.NONE).read()))
                    .isEqualTo(new Summary(2, 0, 0, 0));
        }
    }

    private Summary write(ActorSystem<?> application, LocalAccount ann) throws Exception {
        double empty = metric("raft_store_used_bytes");
        join(ann.write("first", 5));
        Summary saved = join(ann.write("second", 2));
        join(states(application).upsertObject("profile|ann", 1, "likes tea", ""));
        join(new LocalAccount(application, "bob", new Snapshots(1, 100_000)).write("large", 1));
        nodes.await("the metrics count the snapshot", () -> metric("raft_store_used_bytes") > empty + 100_000);
        verb("snapshot", "trigger");
        nodes.await("the metrics count the files", () -> metric("raft_store_table_bytes") > 100_000);
        return saved;
    }

    private void inspect() throws Exception {
        Shell.Result listed = nodes.client("query", "--machine", "journal", "ListIds");
        assertThat(JSON.readTree(listed.text()))
                .as(listed.err())
                .isEqualTo(JSON.readTree("""
                        {"ids": [{"id": "account|ann", "highest": 7}, {"id": "account|bob", "highest": 1}],
                         "more": false}
                        """))
                .isEqualTo(query("ListIds", "{}"));
        JsonNode events = query("ShowEvents", "{\"id\": \"account|ann\", \"after\": 5}");
        assertThat(events.findValuesAsText("sequenceNr")).containsExactly("6", "7");
        assertThat(events.findValuesAsText("data")).hasSize(2).allMatch(data -> data.contains("\"write\":\"second\""));
        assertThat(query("ShowEvents", "{\"id\": \"profile|ann\", \"of\": \"STATES\"}")
                        .findValuesAsText("data"))
                .containsExactly("likes tea");
        assertThat(query("ShowSnapshots", "{\"id\": \"account|ann\"}").findValuesAsText("sequenceNr"))
                .containsExactly("5");
        assertThat(verb("send", "--machine", "journal", "Erase", "{\"id\": \"account|anne\"}"))
                .contains("NOT_FOUND");
        assertThat(nodes.verb("query", "--machine", "journal", "Erase", "{\"id\": \"account|ann\"}")
                        .err())
                .contains("the verb send for a command");
        assertThat(verb("log", "show"))
                .containsPattern("journal AppendAll \\(\\d+ bytes\\)")
                .containsPattern("journal SaveSnapshot \\(100\\d{3} bytes\\)");
        assertThat(verb("verify")).containsPattern("journal +same");
    }

    /** Later steps show that the events are still there. */
    private void sendBinaryRequestsAsJson() throws Exception {
        Shell.Result read = nodes.verb("query", "--machine", "journal", "ReadHighest", "{\"persistenceId\": \"a\"}");
        assertThat(read.code()).isOne();
        assertThat(read.err()).contains(ONLY_PLUGINS);
        HttpResponse<String> delete =
                post("commands/DeleteEvents", "{\"persistenceId\": \"account|ann\", \"through\": 7}");
        assertThat(delete.statusCode()).isEqualTo(422);
        assertThat(delete.body()).contains(ONLY_PLUGINS);
    }

    /** Returns the events that queries have given, including those that the recovery has lost. */
    private List<Row> recoverWithLoss(ActorSystem<?> application, LocalAccount ann, Summary saved) throws Exception {
        Path copy = copyOfFolder();
        List<Row> live = new CopyOnWriteArrayList<>();
        CompletionStage<Done> following = Row.liveAfter(0, application).runForeach(live::add, application);
        AtomicLong ofAnn = new AtomicLong();
        CompletionStage<Done> byId = followAnn(application, ofAnn);
        join(ann.write("lost", 2));
        Waiting.await("the live query has the events that will be lost", () -> live.size() == 10 && ofAnn.get() == 9);

        recoverFrom(copy);

        checkThatAGapFails(ann);
        LocalAccount restarted = new LocalAccount(application, "ann", Snapshots.SMALL);
        assertThat(join(restarted.read())).isEqualTo(new Summary(7, saved.digest(), 2, 0));
        join(restarted.write("recovered", 1));
        Waiting.await(
                "the live query goes on",
                () -> live.size() > 10 || following.toCompletableFuture().isDone());
        assertThat(following).isNotDone();
        assertThat(byId).failsWithin(Waiting.LIMIT).withThrowableThat().withMessageContaining("read the entity again");
        assertThat(live.subList(8, live.size()))
                .map(row -> row.event().write() + " " + row.sequenceNr())
                .containsExactly("lost 8", "lost 9", "recovered 8");
        assertThat(live.stream().map(Row::offset).toList()).isSorted().doesNotHaveDuplicates();
        return List.copyOf(live);
    }

    private static void checkThatAGapFails(LocalAccount ann) {
        assertThat(ann.write("after a gap", 1))
                .failsWithin(Waiting.LIMIT)
                .withThrowableThat()
                .havingRootCause()
                .withMessageContaining("event 10 of account|ann was not stored")
                .withMessageContaining("has lost events");
    }

    private static CompletionStage<Done> followAnn(ActorSystem<?> application, AtomicLong last) {
        return Row.journal(application)
                .eventsByPersistenceId("account|ann", 0, Long.MAX_VALUE)
                .runForeach(event -> last.set(event.sequenceNr()), application);
    }

    private Path copyOfFolder() throws Exception {
        Path copy = folder.resolve("copy");
        nodes.freeze(NODE);
        assertThat(Shell.run("cp", "-a", nodes.data(NODE).toString(), copy.toString())
                        .err())
                .isEmpty();
        nodes.thaw(NODE);
        return copy;
    }

    private void recoverFrom(Path copy) throws Exception {
        nodes.kill(NODE);
        Files.move(nodes.data(NODE), folder.resolve("lost"));
        Files.move(copy, nodes.data(NODE));
        verb("recover", "--data", nodes.data(NODE).toString(), "--i-accept-data-loss");
        nodes.start(NODE);
        nodes.awaitLeader();
    }

    private void restore() throws Exception {
        Path data = folder.resolve("restored");
        verb(
                "backup",
                "restore",
                folder.resolve("journal.backup").toString(),
                "--data=" + data,
                "--node=" + NODE,
                "--new-cluster-id=second",
                "--peers=" + NODE + "=" + nodes.endpoint(NODE));
        nodes.set(NODE, "raft { cluster-id = second, data-dir = \"" + data + "\" }");
        nodes.start(NODE);
    }

    private static void checkRestored(ActorSystem<?> application, Summary saved, List<Row> inBackup, List<Row> old) {
        LocalAccount ann = new LocalAccount(application, "ann", Snapshots.SMALL);
        assertThat(join(ann.read())).isEqualTo(new Summary(7, saved.digest(), 2, 0));
        assertThat(join(states(application).getObject("profile|ann")).value()).contains("likes tea");
        assertThat(Row.after(0, application)).isEqualTo(inBackup);
        List<Row> lost = old.subList(inBackup.size(), old.size());
        assertThat(lost)
                .hasSize(3)
                .allSatisfy(
                        row -> assertThat(Row.after(row.offset(), application)).isEmpty());

        join(ann.write("restored", 4));

        List<Row> news = Row.after(Row.lastOffset(inBackup), application);
        assertThat(news).map(Row::sequenceNr).containsExactly(8L, 9L, 10L, 11L);
        assertThat(news.get(0).offset()).isGreaterThan(Row.lastOffset(old));
        assertThat(lost)
                .allSatisfy(
                        row -> assertThat(Row.after(row.offset(), application)).isEqualTo(news));
    }

    /** Pekko ignores the class, and a class literal would be raw. */
    private static DurableStateUpdateStore<String> states(ActorSystem<?> application) {
        return DurableStateStoreRegistry.get(application)
                .<DurableStateUpdateStore<String>>getDurableStateStoreFor(null, "pekko.persistence.balsa.state");
    }

    private String verb(String... line) {
        Shell.Result result = nodes.verb(line);
        assertThat(result.code()).as(result.err()).isZero();
        return result.text();
    }

    /** Returns the answer of the command line, which must equal that over HTTP. */
    private JsonNode query(String name, String fields) throws Exception {
        JsonNode answer = JSON.readTree(verb("query", "--machine", "journal", name, fields));
        assertThat(JSON.readTree(post("queries/" + name, fields).body()).path("reply"))
                .isEqualTo(answer);
        return answer;
    }

    private HttpResponse<String> post(String path, String fields) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + "/api/v1/" + path + "?machine=journal"))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(fields));
        return http.send(request.timeout(Waiting.LIMIT).build(), BodyHandlers.ofString());
    }

    private double metric(String name) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + "/metrics"));
        return http.send(request.timeout(Waiting.LIMIT).build(), BodyHandlers.ofLines())
                .body()
                .filter(line -> line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
