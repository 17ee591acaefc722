package io.balsa.it.store;

import static io.balsa.it.fixture.KeyValueClient.bytes;
import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.Connection;
import io.balsa.client.UnavailableException;
import io.balsa.it.fixture.KeyValueClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * A steady load of writes, and a reader for each node that checks every answer. The {@link SettlingWriter} learns the
 * outcome of each command, so the content of the store is known exactly.
 *
 * <p>Beside the {@link Slot}s there are keys that are written once, so that no later write can hide a loss; a counter,
 * which shows a command that is applied twice; and keys that expire at once.
 */
final class CheckedLoad implements AutoCloseable {
    static final String EXPIRING = "expiring/";
    static final String COUNTER = "counter";

    private static final int SLOTS = 120;
    private static final int SLOTS_AT_ONCE = 6;
    private static final long PAUSE_MILLIS = 100;
    private static final long READER_PAUSE_MILLIS = 200;
    private static final Config READER = ConfigFactory.parseString("raft.client { timeout = 1 s, read-from = any }");

    private final List<Slot> slots =
            IntStream.range(0, SLOTS).mapToObj(Slot::new).toList();
    private final Map<String, Long> writtenOnce = new ConcurrentHashMap<>();
    private final AtomicLong newestIndex = new AtomicLong();
    private final AtomicLong rounds = new AtomicLong();
    private final AtomicLong reads = new AtomicLong();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private final List<Connection> connections = new ArrayList<>();
    private final Connection client;
    private final SettlingWriter writer;
    private volatile boolean stopped;

    private interface Step {
        void run() throws MalformedException;
    }

    CheckedLoad(NodeProcesses nodes) {
        client = nodes.connect();
        connections.add(client);
        writer = new SettlingWriter(client);
        repeat(this::write, PAUSE_MILLIS);
        for (String id : nodes.ids()) {
            Connection reader = nodes.connect(READER.withFallback(ConfigFactory.load()), id);
            connections.add(reader);
            repeat(() -> read(reader), READER_PAUSE_MILLIS);
        }
    }

    private void repeat(Step step, long pauseMillis) {
        Thread thread = new Thread(() -> {
            try {
                while (!stopped) {
                    step.run();
                    TimeUnit.MILLISECONDS.sleep(pauseMillis);
                }
            } catch (MalformedException | InterruptedException | RuntimeException | AssertionError failure) {
                failures.add(failure);
            }
        });
        threads.add(thread);
        thread.start();
    }

    private void write() throws MalformedException {
        long round = rounds.get();
        int from = (int) (round * SLOTS_AT_ONCE % SLOTS);
        List<Slot> due = slots.subList(from, from + SLOTS_AT_ONCE);
        String once = "once/" + round;
        List<byte[]> commands = new ArrayList<>();
        due.forEach(slot -> commands.add(slot.next().encode()));
        commands.add(new KvCommand.Put(bytes(once), valueOf(once)).encode());
        commands.add(new KvCommand.PutExpiring(bytes(EXPIRING + round), 700, valueOf(once)).encode());
        commands.add(KeyValueClient.increment(COUNTER));
        Iterator<Applied> results = writer.write(commands).iterator();
        for (Slot slot : due) {
            slot.acknowledged(indexOf(results.next()));
        }
        writtenOnce.put(once, indexOf(results.next()));
        indexOf(results.next());
        assertThat(KvReply.decode(results.next().reply()).number())
                .as("the counter")
                .isEqualTo(round + 1);
        rounds.incrementAndGet();
    }

    private static byte[] valueOf(String once) {
        return Slot.value(once, 1, 100);
    }

    private long indexOf(Applied applied) throws MalformedException {
        assertThat(KvReply.decode(applied.reply()).status())
                .as("the write at %s", applied.index())
                .isEqualTo(KvReply.Status.OK);
        newestIndex.accumulateAndGet(applied.index(), Math::max);
        return applied.index();
    }

    private void read(Connection reader) throws MalformedException {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        Consistency consistency = random.nextBoolean() ? Consistency.STALE : Consistency.LINEARIZABLE;
        try {
            readSlot(reader, slots.get(random.nextInt(SLOTS)), consistency);
            readOnce(reader, "once/" + random.nextLong(rounds.get() + 1));
        } catch (CompletionException failed) {
            assertThat(failed).hasCauseInstanceOf(UnavailableException.class);
        }
    }

    private void readSlot(Connection reader, Slot slot, Consistency consistency) throws MalformedException {
        long least = consistency == Consistency.STALE ? 0 : newestIndex.get();
        Applied answer = join(reader.read(KvQuery.Scan.of(bytes(slot.prefix())).encode(), consistency));
        assertThat(answer.index()).as("the index of a linearizable read").isGreaterThanOrEqualTo(least);
        assertThat(slot.possibleAt(answer.index()))
                .as("%s at index %s", slot.prefix(), answer.index())
                .contains(pairsOf(KvReply.decode(answer.reply()).page()));
        reads.incrementAndGet();
    }

    private void readOnce(Connection reader, String key) throws MalformedException {
        Applied answer = join(reader.read(new KvQuery.Get(bytes(key)).encode(), Consistency.STALE));
        KvReply reply = KvReply.decode(answer.reply());
        if (reply.isOk() || writtenOnce.getOrDefault(key, Long.MAX_VALUE) <= answer.index()) {
            assertThat(reply.body()).as("%s at index %s", key, answer.index()).isEqualTo(valueOf(key));
        }
        reads.incrementAndGet();
    }

    private static Map<String, ByteBuffer> pairsOf(KvReply.Page page) {
        Map<String, ByteBuffer> pairs = new TreeMap<>();
        page.pairs()
                .forEach(pair ->
                        pairs.put(new String(pair.key(), StandardCharsets.UTF_8), ByteBuffer.wrap(pair.value())));
        return pairs;
    }

    /** Reads all pairs under a prefix, page by page. */
    static Map<String, ByteBuffer> scan(Connection from, String prefix, Consistency consistency)
            throws MalformedException {
        Map<String, ByteBuffer> pairs = new TreeMap<>();
        Optional<KvQuery.Scan> next = Optional.of(KvQuery.Scan.of(bytes(prefix)));
        while (next.isPresent()) {
            KvReply.Page page = KvReply.decode(
                            join(from.read(next.get().encode(), consistency)).reply())
                    .page();
            pairs.putAll(pairsOf(page));
            next = page.next().map(next.get()::after);
        }
        return pairs;
    }

    /** Returns the writer's client, for other keys than those of the load. */
    Connection client() {
        return client;
    }

    SettlingWriter writer() {
        return writer;
    }

    long newestIndex() {
        return newestIndex.get();
    }

    /** Returns how often the writer has had all its commands acknowledged. Fails if an answer was wrong. */
    long rounds() {
        if (!failures.isEmpty()) {
            throw new AssertionError("the load has failed: " + failures.peek(), failures.peek());
        }
        return rounds.get();
    }

    /** Ends the load after its current writes. */
    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join(Waiting.LIMIT.toMillis());
            assertThat(thread.isAlive()).as("a thread of the load runs").isFalse();
        }
        assertThat(rounds()).as("rounds of writes").isPositive();
        assertThat(reads).as("checked reads").hasPositiveValue();
    }

    /** Checks all keys of the stopped load, as one replica has them. */
    void requireAllIn(Connection replica) throws MalformedException {
        Map<String, ByteBuffer> expected = new TreeMap<>();
        slots.forEach(slot -> expected.putAll(slot.newest()));
        writtenOnce.keySet().forEach(key -> expected.put(key, ByteBuffer.wrap(valueOf(key))));
        Map<String, ByteBuffer> found = scan(replica, "slot/", Consistency.STALE);
        found.putAll(scan(replica, "once/", Consistency.STALE));
        assertThat(found.size()).as("keys").isEqualTo(expected.size());
        expected.forEach((key, value) -> assertThat(found.get(key)).as(key).isEqualTo(value));
        assertThat(scan(replica, EXPIRING, Consistency.STALE)).isEmpty();
    }

    /** Checks that a store has exactly what was written up to an index. */
    void requireStateAt(long last, Connection restored) throws MalformedException {
        Map<String, ByteBuffer> once = scan(restored, "once/", Consistency.LINEARIZABLE);
        writtenOnce.forEach((key, index) -> assertThat(once.get(key))
                .as("%s, written at %s", key, index)
                .isEqualTo(index <= last ? ByteBuffer.wrap(valueOf(key)) : null));
        TreeMap<String, ByteBuffer> found = new TreeMap<>(scan(restored, "slot/", Consistency.LINEARIZABLE));
        for (Slot slot : slots) {
            assertThat(slot.possibleAt(last))
                    .as(slot.prefix())
                    .contains(found.subMap(slot.prefix(), slot.prefix() + "z"));
        }
    }

    @Override
    public String toString() {
        return rounds.get() * (SLOTS_AT_ONCE + 3) + " acknowledged writes, " + writer.unknownOutcomes()
                + " unknown outcomes, " + reads + " checked reads";
    }

    @Override
    public void close() {
        stopped = true;
        connections.forEach(Connection::close);
    }
}
