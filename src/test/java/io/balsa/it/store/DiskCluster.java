package io.balsa.it.store;

import static io.balsa.it.fixture.KeyValueClient.bytes;
import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.client.Connection;
import io.balsa.client.Verification;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.NodesInTestJvm;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import io.balsa.model.FormatLevel;
import io.balsa.protocol.reply.AdminReply.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three nodes with the key-value store on disk, under a {@link CheckedLoad}. Each is a process, or runs in the JVM of
 * the test. All sizes are small.
 */
final class DiskCluster implements AutoCloseable {
    /** A snapshot about every second, and transfers in so many steps that a fault can hit one. */
    static final String SETTINGS = """
            store { key-values = disk, memory = 16 MiB, quota = off }
            storage { segment-size = 256 KiB, reuse-size = 0 B, full-retry-interval = 200 ms }
            snapshot { min-log-size = 384 KiB, max-log-size = 384 KiB, retain-size = 256 KiB, retain-entries = 10 }
            purge-within = 24 h
            snapshot { chunk-size = 16 KiB, max-in-flight = 1, retry-interval = 500 ms }
            verify.interval = 3 s
            """;

    /** For tests that ask for their snapshots: each one has new tables to hash, which is most of what a test costs. */
    static final String FEW_SNAPSHOTS = "snapshot { min-log-size = 8 MiB, max-log-size = 8 MiB }";

    private static final int BULK_AT_ONCE = 10;

    private final NodeProcesses nodes;
    private final NodesInTestJvm inJvm;
    private final Map<String, Path> folders = new HashMap<>();
    private CheckedLoad load;

    DiskCluster(Path folder, String... settings) throws IOException {
        nodes = new NodeProcesses(folder, SETTINGS, String.join("\n", settings));
        inJvm = new NodesInTestJvm(nodes);
        nodes.jvm("-Xmx256m -Djava.io.tmpdir=" + folder);
        nodes.ids().forEach(id -> folders.put(id, nodes.data(id)));
    }

    /** Gives a node another {@code raft.data-dir} before its first start. */
    void place(String id, Path disk) throws IOException {
        nodes.set(id, "raft.data-dir = \"" + disk + "\"");
        folders.put(id, disk.resolve(id).resolve("main"));
    }

    /** Starts all nodes as processes, and the load. */
    void start() throws Exception {
        startWithProcesses(nodes.ids().toArray(String[]::new));
    }

    /** Starts all nodes in the JVM of the test, and the load. */
    void startInJvm() throws Exception {
        startWithProcesses();
    }

    /** Starts these nodes as processes, the others in the JVM of the test, and the load. Each takes a snapshot. */
    void startWithProcesses(String... processes) throws Exception {
        nodes.start(processes);
        nodes.ids().stream().filter(id -> !nodes.running().contains(id)).forEach(inJvm::start);
        nodes.await("the newest formats", () -> nodes.ids().stream().allMatch(this::usesNewestFormats));
        load = new CheckedLoad(nodes);
        awaitSound();
        nodes.ids().forEach(this::takeSnapshot);
    }

    private boolean usesNewestFormats(String id) {
        return nodes.status(id)
                .flatMap(Status::formats)
                .filter(levels -> levels.cluster() == FormatLevel.NEWEST)
                .isPresent();
    }

    /** Lets writes of the load fail until the next {@link #awaitSound}, because the test takes away the majority. */
    void expectOutage() {
        load.writer().outageBegins();
    }

    NodesInTestJvm inJvm() {
        return inJvm;
    }

    NodeProcesses nodes() {
        return nodes;
    }

    CheckedLoad load() {
        return load;
    }

    StoreFolder folder(String id) {
        return new StoreFolder(folders.get(id));
    }

    /** Chooses {@code heap} or {@code disk} for the next start of a node. */
    void keepOn(String id, String place) throws IOException {
        nodes.set(id, "raft.store.key-values = " + place);
    }

    /** Like {@link NodeProcesses#await}, and fails at once when the load has had a wrong answer. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        nodes.await(what, () -> load.rounds() >= 0 && condition.call());
    }

    /** Waits for a state that may last only milliseconds. */
    void catchMoment(String what, Callable<Boolean> condition) throws Exception {
        await(what, () -> {
            for (int i = 0; i < 500; i++) {
                if (condition.call()) {
                    return true;
                }
                TimeUnit.MILLISECONDS.sleep(1);
            }
            return false;
        });
    }

    void awaitStatus(String id, String what, Predicate<Status> condition) throws Exception {
        await(id + " " + what, () -> nodes.status(id).filter(condition).isPresent());
    }

    /** Waits until a node has a snapshot with all that is acknowledged now. */
    void awaitSnapshot(String id) throws Exception {
        long index = load.newestIndex();
        awaitStatus(id, "has a snapshot after " + index, status -> status.snapshotIndex() > index);
    }

    /** Lets a node take a snapshot, and returns its index. */
    long takeSnapshot(String id) {
        return Waiting.served(() -> load.client().admin().snapshot(id));
    }

    void awaitWrites() throws Exception {
        long before = load.rounds();
        await("more writes", () -> load.rounds() > before + 1);
    }

    /** Waits until all nodes have applied a write that is yet to come, and have no alarm. */
    void awaitSound() throws Exception {
        awaitWrites();
        awaitApplied(load.newestIndex());
        load.writer().outageIsOver();
    }

    private void awaitApplied(long index) throws Exception {
        for (String id : nodes.ids()) {
            awaitStatus(
                    id,
                    "has applied " + index + " and has no alarm",
                    status -> status.applied() >= index && status.alarms().isEmpty());
        }
    }

    /** Overwrites one key until the others have dropped the entries that a stopped node would need. */
    void leaveBehind(String stopped) throws Exception {
        byte[] put = new KvCommand.Put(bytes("filler"), new byte[50_000]).encode();
        long last = Waiting.served(() -> load.client().submit(put)).index();
        await("a log that begins after " + last, () -> {
            Stream.generate(() -> load.client().submit(put))
                    .limit(BULK_AT_ONCE)
                    .toList()
                    .forEach(Waiting::join);
            return nodes.others(stopped).stream()
                    .map(nodes::status)
                    .allMatch(status ->
                            status.filter(known -> known.firstIndex() > last).isPresent());
        });
    }

    /** Writes values of 50 kB that cannot be compressed, under {@code bulk/}. */
    void addBulk(int count) {
        for (int from = 0; from < count; from += BULK_AT_ONCE) {
            IntStream.range(from, Math.min(count, from + BULK_AT_ONCE))
                    .mapToObj(number -> "bulk/" + number)
                    .map(key ->
                            load.client().submit(new KvCommand.Put(bytes(key), Slot.value(key, 1, 50_000)).encode()))
                    .toList()
                    .forEach(Waiting::join);
        }
    }

    /** Returns the first line with these words that a node has written since {@link NodeProcesses#forgetSaid}. */
    Optional<String> said(String id, String words) throws IOException {
        return nodes.said(id).stream().filter(line -> line.contains(words)).findFirst();
    }

    /** Ends the load, lets the replicas compare themselves, and reads every key from each. */
    void verify() throws Exception {
        awaitSound();
        load.stop();
        Connection client = load.client();
        await(
                "the end of all expiring keys",
                () -> CheckedLoad.scan(client, CheckedLoad.EXPIRING, Consistency.LINEARIZABLE)
                        .isEmpty());
        Verification compared = join(client.admin().verify(Waiting.LIMIT));
        assertThat(compared.isSound()).as("%s", compared).isTrue();
        assertThat(compared.digests()).containsOnlyKeys(nodes.ids());
        awaitApplied(compared.index());
        for (String id : inJvm.running()) {
            load.requireAllIn(inJvm.raft(id).connection());
        }
        inJvm.stopAll();
        for (String id : nodes.running()) {
            readAlone(id);
        }
    }

    /** The others are frozen or stopped, so that the answers can only be those of this replica. */
    private void readAlone(String id) throws Exception {
        List<String> others =
                nodes.running().stream().filter(other -> !other.equals(id)).toList();
        for (String other : others) {
            nodes.freeze(other);
        }
        try (Connection replica = nodes.connect(id)) {
            Waiting.served(() -> new KeyValueClient(replica).startGet(CheckedLoad.COUNTER, Consistency.STALE));
            load.requireAllIn(replica);
        }
        for (String other : others) {
            nodes.thaw(other);
        }
    }

    @Override
    public void close() {
        if (load != null) {
            load.close();
        }
        inJvm.close();
        nodes.close();
    }
}
