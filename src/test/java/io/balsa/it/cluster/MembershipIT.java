package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.client.Connection;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Shell;
import io.balsa.kv.KvCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces real nodes under load (§6), by way of five and seven members, and kills the leader during a change.
 * {@code -Dbalsa.member.rounds=100} replaces all of them this many times.
 */
@Tag("light")
final class MembershipIT {
    private static final int ROUNDS = Integer.getInteger("balsa.member.rounds", 1);
    private static final int AT_A_TIME = 100;

    /** New nodes begin with a snapshot. Otherwise each round would take longer than the one before. */
    private static final String SHORT_LOG = """
            snapshot { max-log-entries = 20000, retain-entries = 1000, retain-size = 64 KiB }
            purge-within = 24 h
            storage.segment-size = 256 KiB
            """;

    @TempDir
    private Path folder;

    /** The new node is a process, because it starts from the file that {@code member add} prints. */
    @Test
    void aNewNodeTakesThePlaceOfTheLeader() throws Exception {
        try (NodeProcesses nodes = new NodeProcesses(folder);
                NodesInTestJvm here = new NodesInTestJvm(nodes)) {
            here.startAll();
            nodes.awaitNewestFormats();
            done(nodes, "put", "k", "v");
            String fresh = join(nodes, "");
            nodes.awaitEqualLogs();
            String first = here.awaitLeaderAnywhere();
            done(nodes, "member", "promote", fresh);
            done(nodes, "member", "remove", first);
            here.stop(first);
            nodes.forget(first);
            here.awaitLeaderAnywhere();
            nodes.awaitEqualLogs();

            nodes.kill(fresh);
            here.stopAll();
            here.startAll();
            here.awaitLeaderAnywhere();
            nodes.awaitEqualLogs();
            assertThat(done(nodes, "get", "k")).isEqualTo("v");
            String list = done(nodes, "member", "list");
            assertThat(list).contains(nodes.ids()).doesNotContain(first, "\tno\t");
        }
    }

    @Test
    @Tag("soak")
    void everyNodeIsReplacedUnderLoadWhileLeadersAreKilled() throws Exception {
        SplittableRandom random = new SplittableRandom(1);
        try (NodeProcesses nodes = new NodeProcesses(folder, SHORT_LOG)) {
            nodes.startAll();
            nodes.awaitLeader();
            for (int round = 0; round < ROUNDS; round++) {
                List<String> acknowledged = whileWriting(nodes, "r" + round + "-", () -> replaceAll(nodes, random));
                nodes.awaitEqualLogs();
                verify(nodes, acknowledged);
            }
            nodes.killAll();
            nodes.startAll();
            nodes.awaitLeader();
            nodes.awaitEqualLogs();
        }
    }

    private interface Step {
        void take() throws Exception;
    }

    private static void replaceAll(NodeProcesses nodes, SplittableRandom random) throws Exception {
        List<String> old = nodes.ids();
        for (int size = 5; size <= 7; size += 2) {
            String one = join(nodes, SHORT_LOG);
            String two = join(nodes, SHORT_LOG);
            nodes.awaitCaughtUp(one, nodes.awaitLeader());
            nodes.awaitCaughtUp(two, nodes.awaitLeader());
            whileKillingTheLeader(nodes, random, () -> untilDone(nodes, "member", "promote", one, two));
        }
        List<String> leave = new ArrayList<>(List.of("member", "remove"));
        leave.addAll(old);
        leave.add(
                nodes.ids().stream().filter(id -> !old.contains(id)).findFirst().orElseThrow());
        whileKillingTheLeader(nodes, random, () -> untilDone(nodes, leave.toArray(String[]::new)));
        for (String gone : leave.subList(2, leave.size())) {
            nodes.kill(gone);
            nodes.forget(gone);
        }
        nodes.rewrite();
        nodes.awaitLeader();
    }

    private static void whileKillingTheLeader(NodeProcesses nodes, SplittableRandom random, Step step)
            throws Exception {
        int delay = random.nextInt(1500);
        String leader = nodes.awaitLeader();
        CompletableFuture<Void> fault = CompletableFuture.runAsync(() -> {
            try {
                TimeUnit.MILLISECONDS.sleep(delay);
                nodes.kill(leader);
                nodes.start(leader);
            } catch (Exception e) {
                throw new CompletionException(e);
            }
        });
        step.take();
        fault.get(1, TimeUnit.MINUTES);
    }

    /** Repeats a change that is refused for the moment or whose outcome is unknown. */
    private static void untilDone(NodeProcesses nodes, String... verb) throws Exception {
        Shell.Result result = ask(nodes, verb);
        for (int tries = 0; result.code() != 0 && tries < 20; tries++) {
            TimeUnit.SECONDS.sleep(1);
            result = ask(nodes, verb);
        }
        assertThat(result.code()).as(result.err()).isZero();
    }

    private static List<String> whileWriting(NodeProcesses nodes, String prefix, Step step) throws Exception {
        AtomicBoolean over = new AtomicBoolean();
        List<String> acknowledged = new ArrayList<>();
        try (Connection connection = nodes.connect()) {
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
                for (int number = 0; !over.get(); number++) {
                    write(connection, prefix + number, acknowledged);
                }
            });
            step.take();
            over.set(true);
            writer.get(1, TimeUnit.MINUTES);
        }
        assertThat(acknowledged).isNotEmpty();
        return acknowledged;
    }

    private static void write(Connection connection, String key, List<String> acknowledged) {
        try {
            KeyValueClient.join(connection.submit(KeyValueClient.increment(key)));
            acknowledged.add(key);
        } catch (CompletionException e) {
            // Not acknowledged: nothing is promised.
        }
    }

    private static void verify(NodeProcesses nodes, List<String> acknowledged) throws Exception {
        try (Connection connection = nodes.connect()) {
            KeyValueClient client = new KeyValueClient(connection);
            for (int from = 0; from < acknowledged.size(); from += AT_A_TIME) {
                verifyAndDelete(client, acknowledged.subList(from, Math.min(from + AT_A_TIME, acknowledged.size())));
            }
        }
    }

    /** The keys of all rounds together would exceed the quota. */
    private static void verifyAndDelete(KeyValueClient client, List<String> keys) throws Exception {
        List<CompletionStage<byte[]>> reads = keys.stream()
                .map(key -> client.startGet(key, Consistency.LINEARIZABLE))
                .toList();
        for (int i = 0; i < keys.size(); i++) {
            assertThat(KeyValueClient.value(KeyValueClient.join(reads.get(i))))
                    .as(keys.get(i))
                    .contains("1");
        }
        keys.stream()
                .map(key -> client.connection().submit(new KvCommand.Delete(KeyValueClient.bytes(key)).encode()))
                .toList()
                .forEach(KeyValueClient::join);
    }

    private static String join(NodeProcesses nodes, String settings) throws Exception {
        String id = nodes.newcomer();
        String file = "";
        for (int tries = 0; file.isEmpty() && tries < 20; tries++) {
            Shell.Result added = ask(nodes, "member", "add", id, nodes.address(id));
            file = added.code() == 0 ? added.text() : "";
        }
        nodes.configure(id, file + "\nraft {\n" + settings + "}\n");
        nodes.start(id);
        return id;
    }

    private static String done(NodeProcesses nodes, String... verb) throws IOException {
        Shell.Result result = ask(nodes, verb);
        assertThat(result.code()).as("%s%s", result.err(), nodes.output()).isZero();
        return result.text().strip();
    }

    private static Shell.Result ask(NodeProcesses nodes, String... verb) {
        List<String> line = new ArrayList<>(List.of("-o", "text"));
        line.addAll(List.of(verb));
        return nodes.verb(line.toArray(String[]::new));
    }
}
