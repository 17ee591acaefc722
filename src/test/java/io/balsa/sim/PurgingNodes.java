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

/** Three simulated nodes with a set of shards, whose files a test can search. No simulated file is compressed. */
abstract class PurgingNodes {
    static final ShardSet SET = SetRun.KEYS;
    static final String MAIN = SimEnvironment.GROUP;
    static final String SHARD = SET.group(1);
    static final String KEY = "private-key";
    static final String VALUE = "private-value";
    static final String LIVE = "live-value";
    static final Duration STEP = Duration.ofMillis(50);
    static final Duration DEADLINE = Duration.ofSeconds(40);

    static final Tuning KEEPING_THE_LOG = Tuning.ORDINARY.withSnapshots(new Settings.Snapshots(
            1 << 20, 1, 1 << 20, 1000, 1 << 20, 1, 2, 4096, 4, Duration.ofSeconds(1), Long.MAX_VALUE));

    final List<Object> answers = new ArrayList<>();
    ShardedCluster cluster;
    ActorRef<Object> inbox;

    void start(Duration deadline, boolean onDisk) {
        start(new Settings.Purging(deadline, false, false), KEEPING_THE_LOG, onDisk);
    }

    void start(Settings.Purging purging, Tuning tuning, boolean onDisk) {
        cluster = new ShardedCluster(1, 3, SET);
        cluster.environment().network().passObjects();
        cluster.nodes().forEach(node -> node.purge(purging, tuning, onDisk).run(SetRun.Machine::new));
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

    void bootAll() {
        cluster.bootAll();
        await(() -> groups().allMatch(group -> ask(group, AdminQuestion.Plain.STATUS, AdminReply.Status.class).stream()
                        .filter(status -> status.quorum()
                                && status.applied() == status.last().index())
                        .count()
                == 3));
        run(Duration.ofSeconds(1));
    }

    static Stream<String> groups() {
        return Stream.concat(Stream.of(MAIN), SET.groups().stream());
    }

    void put(String group, String key, String value) {
        submit(group, new KvCommand.Put(bytes(tag() + key), bytes(value)));
    }

    void deleteKey(String group) {
        submit(group, new KvCommand.Delete(bytes(tag() + KEY)));
    }

    void submit(String group, KvCommand command) {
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
    static String tag() {
        return Stream.of("a", "b", "c", "d", "e", "f")
                .filter(tag -> SET.group(SET.shardOf(tag)).equals(SHARD))
                .map(tag -> "{" + tag + "}")
                .findFirst()
                .orElseThrow();
    }

    void snapshot(String group) {
        run(Duration.ofMillis(200));
        assertThat(ask(group, AdminQuestion.Plain.TAKE_SNAPSHOT, AdminReply.SnapshotTaken.class))
                .hasSize(3)
                .allMatch(taken -> taken.refusal().isEmpty());
    }

    void purge(String group) {
        long index = lastIndex(group) + 1;
        await(() -> purged(group, index) == 3);
    }

    /** Asks all nodes to purge, and returns how many have. */
    long purged(String group, long index) {
        return ask(group, new AdminQuestion.Purge(index), AdminReply.Begun.class).stream()
                .filter(answer -> answer.refusal().isEmpty())
                .count();
    }

    <T> List<T> ask(String group, AdminQuestion question, Class<T> kind) {
        answers.clear();
        cluster.nodes().forEach(node -> node.receive(AdminRequest.of(question, target(group), 1, inbox.narrow())));
        run(STEP);
        return answers.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    long lastIndex(String group) {
        return cluster.nodes().stream()
                .mapToLong(node -> node.inspection(group).orElseThrow().last().index())
                .max()
                .orElseThrow();
    }

    List<Long> operations(String group) {
        return cluster.nodes().stream()
                .map(node -> node.folder(group).operations())
                .toList();
    }

    List<String> filesWith(String text) {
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

    void await(BooleanSupplier condition) {
        for (int step = 0; !condition.getAsBoolean(); step++) {
            assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(node.failure()).isEmpty());
            assertThat(step).as("the last answers were %s", answers).isLessThan(200);
            run(STEP);
        }
    }

    void run(Duration span) {
        cluster.environment().runtime().runFor(span);
    }

    static Target target(String group) {
        return new Target(SimEnvironment.CLUSTER, group);
    }

    static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }
}
