package io.balsa.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.client.Admin;
import io.balsa.client.ClusterStatus;
import io.balsa.client.RefusedException;
import io.balsa.client.Verification;
import io.balsa.it.fixture.Group;
import io.balsa.it.fixture.HttpCaller;
import io.balsa.it.fixture.Nodes;
import io.balsa.it.fixture.Orders;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.protocol.reply.Alarm;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line, HTTP and Java give the same verdicts, in the main group and in shards. */
@Tag("light")
final class OneAdministrationIT {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    @AutoClose
    private Nodes nodes;

    /** Not deterministic: a command stores which instance has applied it. */
    public static final class Drifting extends TypedMachine<Integer> {
        private static final AtomicInteger INSTANCES = new AtomicInteger();
        private final int instance = INSTANCES.incrementAndGet();

        public record Drift() implements Command<Void> {}

        @Override
        protected Integer emptyState() {
            return 0;
        }

        @Override
        protected Handlers<Integer> handlers() {
            return newHandlers().onCommand(Drift.class, (state, command) -> Effect.persist(instance));
        }
    }

    private Admin admin() {
        return nodes.raft(1).admin();
    }

    @Test
    void allWaysFindThatTheReplicasOfAShardDiffer() throws Exception {
        nodes = Nodes.startedWithShards(
                folder, 3, Map.of("raft.shards.accounts.state-machine", Drifting.class.getName()));
        assertThat(Waiting.join(admin().verify(WAIT)).isSound()).isTrue();

        Waiting.join(TypedClient.of(Group.SHARD.of(nodes.raft(1).connection())).submit(new Drifting.Drift()));

        Verification result = Waiting.join(admin().verify(WAIT));
        assertThat(result.isSound()).isFalse();
        assertThat(result.shards().values()).map(Verification::isSound).containsExactly(true, false);
        assertThat(nodes.post(1, "/api/v1/verify", "").json().findValuesAsText("ok"))
                .containsExactly("false", "true", "false");
        Shell.Result verb = nodes.verb("verify");
        assertThat(verb.code()).isEqualTo(9);
        assertThat(verb.err()).contains("error: accounts-1: the replicas differ");
    }

    @Test
    void aNewMemberOfMainGetsItsVoteOnlyWithTheCodeAndStateOfTheVoters() throws Exception {
        nodes = Nodes.started(folder, 1, Map.of("raft.state-machine", Orders.class.getName()));
        Waiting.join(TypedClient.of(nodes.raft(1)).submit(new Orders.Order(1)));
        Waiting.join(admin().add("node-2", nodes.address(2)));
        Map<String, Object> joining = Map.of("raft.join", "on", "raft.peers.node-2", nodes.address(2));

        nodes.start(2, joining, new Drifting());
        assertPromotionIsRefused("node-2 has other records than node-1");

        nodes.crash(2);
        nodes.start(2, joining, new Orders(() -> 2));
        awaitAtLeader(alarms -> !alarms.contains(Alarm.MACHINES_DIFFER));
        assertPromotionIsRefused("the state of node-2 is not that of the voters");

        // A refill makes the state equal, but only until the next command.
        Waiting.await(
                "node-2 is suspended",
                () -> Waiting.join(admin().status())
                        .toString()
                        .contains("code of the voters, and run client.sh refill"));
        Waiting.join(admin().refill("node-2", WAIT));
        assertThat(Waiting.join(admin().verify(WAIT)).isSound()).isTrue();
        assertPromotionIsRefused("node-2 still runs the code that has built another state");

        nodes.crash(2);
        nodes.start(2, joining, new Orders());
        Waiting.join(admin().refill("node-2", WAIT));
        Waiting.join(admin().promote("node-2"));
        assertThat(Waiting.join(admin().status()).members()).hasSize(2).allMatch(ClusterStatus.Member::voter);
    }

    private void awaitAtLeader(Predicate<List<String>> alarms) throws Exception {
        Waiting.await(
                "the leader's alarms change",
                () -> alarms.test(Waiting.join(admin().nodes().status(nodes.address(1))).alarms().stream()
                        .map(Alarm::name)
                        .toList()));
    }

    private void assertPromotionIsRefused(String reason) throws Exception {
        assertThat(admin().promote("node-2"))
                .failsWithin(WAIT)
                .withThrowableThat()
                .withCauseInstanceOf(RefusedException.class)
                .withMessageContaining(reason);
        HttpCaller.Answer http = nodes.post(1, "/api/v1/members", "{\"promote\":[\"node-2\"]}");
        Shell.Result verb = nodes.verb("member", "promote", "node-2");
        assertThat(List.of(http.status(), verb.code())).containsExactly(409, 7);
        assertThat(List.of(http.text(), verb.err())).allMatch(text -> text.contains(reason));
    }

    @Test
    void httpRenewsAMemberInItsShardsToo() throws Exception {
        nodes = Nodes.startedWithShards(folder, 3, Map.of());
        awaitShards(shard -> shard.get("leader").isTextual());
        nodes.crash(3);
        Files.move(folder.resolve("node-3"), folder.resolve("lost"));
        nodes.start(3, Map.of("raft.join", "on"));
        awaitShards(shard -> shard.get("missing").toString().contains("node-3"));

        assertThat(nodes.post(1, "/api/v1/members", "{\"renew\":[\"node-3\"]}").status())
                .isEqualTo(200);

        awaitShards(
                shard -> shard.get("missing").isEmpty() && shard.path("voters").size() == 3);
    }

    private void awaitShards(Predicate<JsonNode> condition) throws Exception {
        Waiting.await(
                "all shards change",
                () -> nodes.get(1, "/api/v1/shards")
                        .json()
                        .get("shards")
                        .valueStream()
                        .allMatch(condition));
    }

    /** Its command does not end before the test does. */
    public static final class Hanging extends TypedMachine<Integer> {
        private static final CompletableFuture<Integer> RELEASED = new CompletableFuture<>();

        public record Hang() implements Command<Void> {}

        @Override
        protected Integer emptyState() {
            return 0;
        }

        @Override
        protected Handlers<Integer> handlers() {
            return newHandlers().onCommand(Hang.class, (state, command) -> Effect.persist(Waiting.join(RELEASED)));
        }
    }

    @Test
    void theSurvivorOfAnOutageNamesTheMissingNodesAndThePageForShards() throws Exception {
        String set = "raft.shards.accounts.";
        nodes = Nodes.started(
                folder, 3, Map.of(set + "count", 6, set + "state-machine", KeyValueMachine.class.getName()));
        Waiting.await(
                "all shards serve",
                () -> nodes.raft(1).internals().shards().map().leaders().size() == 6);
        nodes.crash(2);
        nodes.crash(3);

        Waiting.await(
                "no shard has a leader", () -> nodes.get(1, "/health").text().contains("applies to 6 shards"));
        Waiting.await(
                "each shard misses both",
                () -> nodes.get(1, "/api/v1/shards").json().findValues("missing").stream()
                        .allMatch(missing ->
                                missing.size() == 2 && !missing.toString().contains("node-1")));
        assertThat(nodes.get(1, "/api/v1/diagnosis").json().get("findings"))
                .filteredOn(finding -> finding.get("kind").asText().equals("no-quorum"))
                .allMatch(finding -> finding.get("next").asText().contains("shards-operations.md"))
                .map(finding -> finding.get("where").asText())
                .containsExactlyInAnyOrder("cluster", "6 shards of accounts");
    }

    @Test
    void healthAndDiagnoseFindAShardThatHangs() throws Exception {
        nodes = Nodes.startedWithShards(
                folder, 3, Map.of("raft.shards.accounts.state-machine", Hanging.class.getName()));
        CompletionStage<Void> command =
                TypedClient.of(Group.SHARD.of(nodes.raft(1).connection())).submit(new Hanging.Hang());

        Waiting.await("/health fails", () -> nodes.get(1, "/health").text().contains("accounts-1 applies no entries"));
        assertThat(nodes.verb("diagnose").text()).containsPattern("stalled +node-. in accounts-1");

        Hanging.RELEASED.complete(1);
        assertThat(command).succeedsWithin(WAIT);
    }
}
