package io.balsa.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import io.balsa.kv.KvCommand;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.Tuning;
import io.balsa.sim.sets.SetRun;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deleted data leaves all files of three nodes, on request and by the deadline. No simulated file is compressed. */
final class PurgeTest {
    private static final ShardSet SET = SetRun.KEYS;
    private static final String MAIN = SimEnvironment.GROUP;
    private static final String SHARD = SET.group(1);
    private static final String KEY = "private-key";
    private static final String VALUE = "private-value";
    private static final String LIVE = "live-value";
    private static final Duration STEP = Duration.ofMillis(50);
    private static final Duration DEADLINE = Duration.ofSeconds(40);

    private static final Tuning KEEPING_THE_LOG = Tuning.ORDINARY.withSnapshots(new Settings.Snapshots(
            1 << 20, 1, 1 << 20, 1000, 1 << 20, 1, 2, 4096, 4, Duration.ofSeconds(1), Long.MAX_VALUE));

    private final List<Object> answers = new ArrayList<>();
    private ShardedCluster cluster;
    private ActorRef<Object> inbox;

    @ParameterizedTest
    @CsvSource({"main,false", "main,true", "keys-1,false", "keys-1,true"})
    void afterAPurgeNoFileHasTheDeletedKeyOrValue(String group, boolean onDisk) {
        start(Duration.ZERO, onDisk);
        put(group, KEY, VALUE);
        snapshot(group);
        deleteKey(group);
        put(group, "live", LIVE);
        assertThat(filesWith(VALUE)).anyMatch(file -> file.contains(onDisk ? "/store/" : "/snapshot/"));
        assertThat(filesWith(VALUE).toString().contains("redo.log")).isEqualTo(!group.equals(MAIN));

        purge(group);

        assertThat(filesWith("private-")).isEmpty();
        cluster.nodes().forEach(ShardedNode::cutPower);
        assertThat(filesWith("private-")).as("after a power cut").isEmpty();
        bootAll();
        put(group, "later", "write");
        assertThat(filesWith(LIVE)).hasSizeGreaterThanOrEqualTo(3);
    }

    /** Dropped segments wait to be reused, and keep their bytes behind the end of the log once they are. */
    @Test
    void aPurgeCoversReusedSegmentsAndSnapshotsThatWereSetAside() {
        start(Duration.ofDays(1), false);
        for (int segment = 0; segment < 3; segment++) {
            put(MAIN, KEY, "-".repeat(40_000) + VALUE);
        }
        snapshot(MAIN);
        deleteKey(MAIN);
        snapshot(MAIN);
        cluster.nodes().get(0).folder(MAIN).put("snapshot/1-1.snapshot.damaged", bytes(VALUE));
        cluster.nodes().get(0).folder(MAIN).put("snapshot/received.draft", bytes(VALUE));
        assertThat(filesWith(VALUE)).anyMatch(file -> file.endsWith(".old"));

        long index = lastIndex(MAIN) + 1;
        await(() -> {
            long purged = purged(MAIN, index);
            assertThat(answers.toString()).as("the first attempt succeeds").doesNotContain("REFUSED");
            return purged == 3;
        });

        assertThat(filesWith("private-")).isEmpty();
    }

    @Test
    void aFollowerThatLagsReportsNoPurgeBeforeItHasAppliedTheDeletion() {
        start(Duration.ZERO, true);
        put(SHARD, KEY, VALUE);
        ShardedNode lagging = cluster.nodes().stream()
                .filter(node -> !node.inspection(SHARD).orElseThrow().role().equals("Leader"))
                .findFirst()
                .orElseThrow();
        lagging.drop(message -> !(message instanceof AdminRequest));
        deleteKey(SHARD);
        long index = lastIndex(SHARD) + 1;

        await(() -> purged(SHARD, index) == 2);
        run(Duration.ofSeconds(2));
        assertThat(purged(SHARD, index)).isEqualTo(2);
        assertThat(filesWith(VALUE))
                .isNotEmpty()
                .allMatch(file -> file.startsWith(lagging.id().name()));

        lagging.drop(message -> false);
        await(() -> purged(SHARD, index) == 3);
        assertThat(filesWith("private-")).isEmpty();
    }

    /** No purge of the shard runs on a node that it has left. */
    @Test
    void aShardThatLeavesANodeLeavesNothingInItsRedoLog() {
        start(Duration.ZERO, false);
        put(SHARD, KEY, VALUE);
        assertThat(filesWith(VALUE)).anyMatch(file -> file.endsWith("redo.log"));
        cluster.expectRemoval();

        await(() -> {
            ask(MAIN, new AdminQuestion.RemoveShards(SET.name(), true, false), AdminReply.class);
            return cluster.nodes().stream().allMatch(node -> node.storedShards().isEmpty());
        });
        purge(MAIN);

        assertThat(filesWith("private-")).isEmpty();
    }

    @Test
    void aRedoLogThatWasSetAsideIsNamedAndKept() {
        start(Duration.ZERO, false);
        cluster.nodes().get(0).folder(ShardedNode.REDO).put("kept-01.log", bytes(VALUE));
        cluster.nodes().get(0).kill();
        bootAll();
        long index = lastIndex(MAIN) + 1;

        await(() -> purged(MAIN, index) == 2 && answers.toString().contains("main.redo/kept-01.log"));

        assertThat(filesWith(VALUE)).hasSize(1);
        cluster.nodes().get(0).folder(ShardedNode.REDO).remove("kept-01.log");
        assertThat(purged(MAIN, index)).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIdleClusterPurgesByTheDeadlineAlthoughItsNodesRestart(boolean onDisk) {
        start(DEADLINE, onDisk);
        for (String group : List.of(MAIN, SHARD)) {
            put(group, KEY, VALUE);
            deleteKey(group);
        }
        for (int restarts = 0; restarts < 4; restarts++) {
            assertThat(filesWith(VALUE).isEmpty() && restarts < 2)
                    .as("purged early")
                    .isFalse();
            run(DEADLINE.dividedBy(5));
            cluster.nodes().forEach(ShardedNode::kill);
            cluster.bootAll();
        }
        run(DEADLINE.dividedBy(5));

        assertThat(filesWith("private-")).isEmpty();
    }

    @Test
    void membersPurgeOneAfterTheOtherAndLeaveAnUnchangedGroupAlone() {
        start(DEADLINE, true);
        run(DEADLINE);
        cluster.nodes().forEach(ShardedNode::kill);
        bootAll();
        put(SHARD, KEY, VALUE);
        deleteKey(SHARD);
        run(Duration.ofSeconds(5));
        List<Long> unchanged = operations(SET.group(0));

        List<Long> nodesWithValue = new ArrayList<>();
        for (long second = 5; second < DEADLINE.toSeconds(); second++) {
            run(Duration.ofSeconds(1));
            nodesWithValue.add(filesWith(VALUE).stream()
                    .map(file -> file.split("/", 2)[0])
                    .distinct()
                    .count());
        }
        assertThat(nodesWithValue.stream().distinct()).containsExactly(3L, 2L, 1L, 0L);
        run(Duration.ofSeconds(5));
        List<Long> purged = operations(SHARD);
        run(DEADLINE);

        assertThat(operations(SHARD)).isEqualTo(purged);
        assertThat(operations(SET.group(0))).isEqualTo(unchanged);
    }

    @Test
    void aSecondSnapshotOnRequestDropsTheLogThatTheFirstCovers() {
        start(Duration.ofDays(1), false);
        put(MAIN, KEY, VALUE);
        long first = lastIndex(MAIN);
        snapshot(MAIN);
        assertThat(filesWith(VALUE)).filteredOn(file -> file.endsWith(".log")).hasSize(3);
        put(MAIN, "live", LIVE);

        snapshot(MAIN);

        assertThat(ask(MAIN, AdminQuestion.Plain.SNAPSHOTS, AdminReply.Snapshots.class))
                .extracting(AdminReply.Snapshots::firstIndex)
                .containsExactly(first + 1, first + 1, first + 1);
    }

    /** A node fills the file for the next segment with zeros first, which can take longer than the snapshot. */
    @Test
    void writesThatFollowASnapshotOnRequestDoNotKeepTheLogThatItCovers() {
        start(Duration.ofDays(1), false);
        put(MAIN, KEY, VALUE);
        long first = lastIndex(MAIN);
        run(Duration.ofMillis(200));
        SimRuntime runtime = cluster.environment().runtime();
        cluster.nodes()
                .forEach(node -> node.folder(MAIN).onForce(() -> {
                    boolean isSpare = StackWalker.getInstance()
                            .walk(calls ->
                                    calls.anyMatch(call -> call.getMethodName().equals("prepareSpare")));
                    runtime.stall(isSpare ? Duration.ofMillis(500).toNanos() : 0);
                }));
        ask(MAIN, AdminQuestion.Plain.TAKE_SNAPSHOT, AdminReply.SnapshotTaken.class);
        await(() -> answers.size() == 3);
        put(MAIN, "live", LIVE);
        run(Duration.ofSeconds(5));

        ask(MAIN, AdminQuestion.Plain.TAKE_SNAPSHOT, AdminReply.SnapshotTaken.class);
        await(() -> answers.size() == 3);

        assertThat(ask(MAIN, AdminQuestion.Plain.SNAPSHOTS, AdminReply.Snapshots.class))
                .extracting(AdminReply.Snapshots::firstIndex)
                .containsExactly(first + 1, first + 1, first + 1);
    }

    /** The other nodes lose their power at the same moment, wherever they are in their own purge. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"keys-1", "main.redo"})
    void aPowerCutAtAnyOperationOfAPurgeLosesNothing(String folder) {
        int operation = 0;
        while (cutsPowerAt(folder, operation)) {
            operation++;
        }
        assertThat(operation).isGreaterThan(3);
    }

    private boolean cutsPowerAt(String folder, int operation) {
        start(Duration.ZERO, true);
        put(SHARD, KEY, VALUE);
        snapshot(SHARD);
        deleteKey(SHARD);
        put(SHARD, "live", LIVE);
        ShardedNode victim = cluster.nodes().get(operation % 3);
        SimDisk disk = victim.folder(folder);
        disk.crashAt(disk.operations() + operation);
        long index = lastIndex(SHARD) + 1;
        await(() -> purged(SHARD, index) == 3 || victim.inspection(SHARD).isEmpty());
        boolean hasCrashed = victim.inspection(SHARD).isEmpty();

        cluster.nodes().forEach(ShardedNode::cutPower);
        bootAll();
        purge(SHARD);

        assertThat(filesWith("private-")).as("operation %d", operation).isEmpty();
        assertThat(filesWith(LIVE)).anyMatch(file -> file.startsWith(victim.id().name()));
        return hasCrashed;
    }

    private void start(Duration deadline, boolean onDisk) {
        cluster = new ShardedCluster(1, 3, SET);
        cluster.environment().network().passObjects();
        cluster.nodes()
                .forEach(node ->
                        node.purgeWithin(deadline, KEEPING_THE_LOG, onDisk).run(SetRun.Machine::new));
        cluster.environment()
                .system()
                .<Object>boot(
                        "operator",
                        process -> Behaviors.receiveMessage(answer -> {
                            answers.add(answer);
                            return Behaviors.same();
                        }),
                        ref -> inbox = ref);
        cluster.environment().runtime().drain();
        bootAll();
        put(SHARD, "first", "the redo log takes the entries after this one");
    }

    private void bootAll() {
        cluster.bootAll();
        await(() -> groups().allMatch(group -> ask(group, AdminQuestion.Plain.STATUS, AdminReply.Status.class).stream()
                        .filter(status -> status.quorum()
                                && status.applied() == status.last().index())
                        .count()
                == 3));
        run(Duration.ofSeconds(1));
    }

    private static Stream<String> groups() {
        return Stream.concat(Stream.of(MAIN), SET.groups().stream());
    }

    private void put(String group, String key, String value) {
        submit(group, new KvCommand.Put(bytes(tag() + key), bytes(value)));
    }

    private void deleteKey(String group) {
        submit(group, new KvCommand.Delete(bytes(tag() + KEY)));
    }

    private void submit(String group, KvCommand command) {
        Client client = new Client(inbox.narrow(), inbox.narrow());
        answers.clear();
        cluster.nodes()
                .forEach(node -> node.receive(new ClientRequest.Submit(
                        target(group),
                        1,
                        client,
                        0,
                        0,
                        0,
                        new byte[][] {command.encode()},
                        Optional.empty(),
                        Optional.empty())));
        await(() -> answers.stream().anyMatch(ClientReply.Submitted.class::isInstance));
    }

    /** Returns a tag of keys that belong to the shard. */
    private static String tag() {
        return Stream.of("a", "b", "c", "d", "e", "f")
                .filter(tag -> SET.group(SET.shardOf(tag)).equals(SHARD))
                .map(tag -> "{" + tag + "}")
                .findFirst()
                .orElseThrow();
    }

    private void snapshot(String group) {
        run(Duration.ofMillis(200));
        assertThat(ask(group, AdminQuestion.Plain.TAKE_SNAPSHOT, AdminReply.SnapshotTaken.class))
                .hasSize(3)
                .allMatch(taken -> taken.refusal().isEmpty());
    }

    private void purge(String group) {
        long index = lastIndex(group) + 1;
        await(() -> purged(group, index) == 3);
    }

    /** Asks all nodes to purge, and returns how many have. */
    private long purged(String group, long index) {
        return ask(group, new AdminQuestion.Purge(index), AdminReply.Begun.class).stream()
                .filter(answer -> answer.refusal().isEmpty())
                .count();
    }

    private <T> List<T> ask(String group, AdminQuestion question, Class<T> kind) {
        answers.clear();
        cluster.nodes().forEach(node -> node.receive(AdminRequest.of(question, target(group), 1, inbox.narrow())));
        run(STEP);
        return answers.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private long lastIndex(String group) {
        return cluster.nodes().stream()
                .mapToLong(node -> node.inspection(group).orElseThrow().last().index())
                .max()
                .orElseThrow();
    }

    private List<Long> operations(String group) {
        return cluster.nodes().stream()
                .map(node -> node.folder(group).operations())
                .toList();
    }

    private List<String> filesWith(String text) {
        Map<String, SimDisk> folders = new TreeMap<>();
        cluster.nodes()
                .forEach(node -> Stream.concat(groups(), Stream.of(ShardedNode.REDO))
                        .forEach(folder -> folders.put(node.id().name() + "/" + folder + "/", node.folder(folder))));
        return folders.entrySet().stream()
                .flatMap(folder -> folder.getValue().names().stream()
                        .filter(name -> new String(folder.getValue().bytes(name), ISO_8859_1).contains(text))
                        .map(name -> folder.getKey() + name))
                .toList();
    }

    private void await(BooleanSupplier condition) {
        for (int step = 0; !condition.getAsBoolean(); step++) {
            assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(node.failure()).isEmpty());
            assertThat(step).as("the last answers were %s", answers).isLessThan(200);
            run(STEP);
        }
    }

    private void run(Duration span) {
        cluster.environment().runtime().runFor(span);
    }

    private static Target target(String group) {
        return new Target(SimEnvironment.CLUSTER, group);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }
}
