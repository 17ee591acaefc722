package io.balsa.store;

import static io.balsa.store.Pairs.hex;
import static io.balsa.store.Pairs.listed;
import static io.balsa.store.Pairs.unhex;
import static io.balsa.store.Pairs.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.Bytes;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.StorageFullException;
import io.balsa.store.StoreView.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.Assertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What every {@link Engine} must do. {@code -Dbalsa.engine.flips=300} damages each kind of file in more places. */
public abstract class EngineContract {
    protected static final long MEMORY = 16 << 20;
    private static final String WORK = "store/work";
    private static final int FLIPS = Integer.getInteger("balsa.engine.flips", 12);

    protected final Random random = new Random(1);
    protected final NavigableMap<String, String> model = new TreeMap<>();
    protected Engine engine;
    private int folders;

    protected abstract Engine.Provider provider();

    protected abstract Disk disk();

    /** Changes a bit in place, so that all names of the file have the damage. */
    protected abstract void flip(String name, long offset, int bit) throws IOException;

    @BeforeEach
    void open() throws IOException {
        provider().prepare(disk());
        engine = provider().open(disk(), WORK, MEMORY);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    /** Random bytes stay as they are in a compressed table. The key is the lowest, so that a manifest names it. */
    @Test
    void afterACompactionNoFileHasARemovedKeyOrAReplacedValue() throws IOException {
        byte[] key = Bytes.join(new byte[8], Pairs.noise(random, 32));
        byte[] value = Pairs.noise(random, 32);
        byte[] other = {0, 0, 0, 0, 0, 0, 0, 1};
        engine.write(List.of(new StoreView.Entry(key, other), new StoreView.Entry(other, value))
                .iterator());
        engine.checkpoint("store/checkpoint");
        Engine.View older = engine.view();
        engine.write(List.of(new StoreView.Entry(key, Engine.DELETED), new StoreView.Entry(other, other))
                .iterator());
        assertThat(List.of(filesWith(key), filesWith(value))).noneMatch(List::isEmpty);
        disk().clear("store/checkpoint");

        Engine.Compaction compaction = engine.compaction();
        boolean isDone = compaction.attempt() == Engine.Progress.DONE;
        assertThat(older.find(other)).isEqualTo(value);
        older.close();
        assertThat(isDone || compaction.attempt() == Engine.Progress.DONE).isTrue();
        engine.write(
                List.of(new StoreView.Entry(Engine.unusedKey(), Engine.DELETED)).iterator());
        engine.checkpoint("store/checkpoint");

        assertThat(List.of(filesWith(key), filesWith(value)))
                .allSatisfy(files -> assertThat(files).isEmpty());
        assertThat(engine.view().find(other)).isEqualTo(other);
    }

    private List<String> filesWith(byte[] bytes) throws IOException {
        String end = new String(bytes, bytes.length - 24, 24, StandardCharsets.ISO_8859_1);
        List<String> found = new ArrayList<>();
        for (String dir : List.of("store/work", "store/checkpoint")) {
            for (String name : disk().list(dir)) {
                String content = StandardCharsets.ISO_8859_1
                        .decode(disk().content(dir + "/" + name))
                        .toString();
                found.addAll(content.contains(end) ? List.of(dir + "/" + name) : List.of());
            }
        }
        return found;
    }

    @Test
    void itBehavesLikeASortedMap() throws IOException {
        for (int round = 1; round <= 120; round++) {
            writeSome();
            if (round % 30 == 0) {
                checkpoint();
            }
            readSome();
        }
    }

    private void readSome() {
        try (Engine.View view = engine.view()) {
            for (int i = 0; i < 8; i++) {
                byte[] key = Pairs.key(random);
                assertThat(hex(view.find(key))).isEqualTo(model.get(hex(key)));
                checkPage(view, Pairs.range(random), 1 + random.nextInt(20), 1 + random.nextInt(300));
            }
        }
    }

    private void checkPage(Engine.View view, KeyRange range, int maxEntries, int maxBytes) {
        List<Map.Entry<String, String>> expected = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<String, String> pair : within(model, range)) {
            if (expected.size() < maxEntries && bytes < maxBytes) {
                expected.add(pair);
                bytes += (pair.getKey().length() + pair.getValue().length()) / 2;
            }
        }
        if (!range.isEmpty()) {
            assertThat(listed(view.page(range, maxEntries, maxBytes).entries().iterator()))
                    .isEqualTo(expected);
        }
    }

    @Test
    void anEmptyValueIsNoRemovalAndALargeOneIsWhole() throws IOException {
        byte[] large = Pairs.noise(random, 3 << 20);
        byte[] longKey = Pairs.noise(random, 70_000);
        engine.write(List.of(new Entry(new byte[0], new byte[0]), new Entry(longKey, large))
                .iterator());

        try (Engine copy = reopen(checkpoint());
                Engine.View view = copy.view()) {
            assertThat(view.find(new byte[0])).isEmpty();
            assertThat(view.find(new byte[0])).isNotSameAs(Engine.DELETED);
            assertThat(view.page(KeyRange.ALL, 1, 1).entries().get(0).value()).isNotSameAs(Engine.DELETED);
            assertThat(view.page(KeyRange.ALL.reversed(), 9, 1).entries())
                    .singleElement()
                    .matches(entry -> Arrays.equals(entry.key(), longKey) && Arrays.equals(entry.value(), large));
        }
    }

    @Test
    void aViewNeverChanges() throws IOException {
        Map<Engine.View, NavigableMap<String, String>> views = new LinkedHashMap<>();
        for (int round = 0; round < 24; round++) {
            views.put(engine.view(), new TreeMap<>(model));
            writeSome();
            if (round % 4 == 0) {
                disk().clear(checkpoint());
            }
        }

        views.forEach(EngineContract::checkContent);
    }

    @Test
    void aCheckpointKeepsItsContentAndItsTablesWhileEnginesGoOn() throws IOException {
        Map<String, NavigableMap<String, String>> contents = new TreeMap<>();
        Map<String, Map<String, ByteBuffer>> bytes = new TreeMap<>();
        Map<String, ByteBuffer> tables = new TreeMap<>();
        for (int round = 0; round < 6; round++) {
            String folder = checkpoint();
            contents.put(folder, new TreeMap<>(model));
            bytes.put(folder, files(folder));
            files(folder).entrySet().stream()
                    .filter(file -> provider().isTable(file.getKey()))
                    .forEach(table -> assertThat(tables.computeIfAbsent(table.getKey(), name -> table.getValue()))
                            .isEqualTo(table.getValue()));
            writeSome();
        }
        assertThat(tables).isNotEmpty();

        for (String folder : contents.keySet()) {
            engine.verify(folder, disk().list(folder));
            try (Engine copy = reopen(folder)) {
                checkContent(copy.view(), contents.get(folder));
                copy.write(List.of(new Entry(new byte[1], new byte[9])).iterator());
                copy.checkpoint(nextFolder());
            }
            assertThat(files(folder)).isEqualTo(bytes.get(folder));
        }
    }

    @Test
    void aRemovedKeyStaysAwayOverGenerationsOfCheckpoints() throws IOException {
        for (int generation = 0; generation < 6; generation++) {
            writeSome();
            String folder = checkpoint();
            engine.close();
            engine = reopen(folder);
            checkContent(engine.view(), model);
        }
    }

    @Test
    void everyCallAfterTheEndIsCancelled() throws IOException {
        writeSome();
        String folder = checkpoint();
        Engine.View view = engine.view();
        engine.close();

        List<ThrowingCallable> calls = List.of(
                () -> view.find(new byte[1]),
                () -> view.page(KeyRange.ALL, 1, 1),
                engine::view,
                engine::stats,
                this::writeSome,
                this::checkpoint,
                () -> engine.verify(folder, List.of()));
        calls.forEach(call -> assertThatThrownBy(call).isInstanceOf(CancellationException.class));
        view.close();
        view.close();
    }

    @Test
    void readersThatMeetTheEndAreCancelled() throws Exception {
        writeSome();
        checkpoint();
        CountDownLatch reading = new CountDownLatch(3);
        List<FutureTask<Void>> readers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Engine.View view = engine.view();
            readers.add(new FutureTask<>(() -> readUntilItFails(view, reading), null));
            new Thread(readers.get(i)).start();
        }
        assertThat(reading.await(30, TimeUnit.SECONDS)).isTrue();

        engine.close();

        for (FutureTask<Void> reader : readers) {
            assertThatThrownBy(() -> reader.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(CancellationException.class);
        }
    }

    private void readUntilItFails(Engine.View view, CountDownLatch reading) {
        checkContent(view, model);
        reading.countDown();
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30); System.nanoTime() - end < 0; ) {
            assertThat(view.page(KeyRange.ALL, 1000, 1 << 20).entries()).hasSize(model.size());
        }
    }

    /** A start links the tables without reading them, so the engine's own checksums must hold. */
    @Test
    void aFlippedBitInATableIsNeverAnAnswerAndFailsItsVerification() throws IOException {
        fill();
        String folder = checkpoint();
        String table = disk().list(folder).stream()
                .filter(provider()::isTable)
                .findFirst()
                .orElseThrow();
        engine.close();
        int found = 0;
        try (Engine verifier = provider().open(disk(), nextFolder(), MEMORY)) {
            for (long bit : bitsOf(folder + "/" + table)) {
                flip(folder + "/" + table, bit / 8, (int) (bit % 8));
                boolean refused = isCorrupt(bit, () -> verifier.verify(folder, List.of(table)));
                boolean met = isCorrupt(bit, () -> checkCopy(folder));
                assertThat(refused).as("bit %s is refused", bit).isTrue();
                found += met ? 1 : 0;
                flip(folder + "/" + table, bit / 8, (int) (bit % 8));
            }
        }
        assertThat(found).isGreaterThan(FLIPS);
    }

    /** The pool takes the hashes of a checkpoint that is verified, and trusts them from then on. */
    @Test
    void aCheckpointWithAFlippedBitInAnotherFileIsRefusedOrHasItsContent() throws IOException {
        writeSome();
        checkpoint();
        writeSome();
        String folder = checkpoint();
        int found = 0;
        for (String name : disk().list(folder)) {
            List<Long> bits = provider().isTable(name) ? List.of() : bitsOf(folder + "/" + name);
            for (long bit : bits.subList(0, bits.size() / 2)) {
                flip(folder + "/" + name, bit / 8, (int) (bit % 8));
                found += isRefusedOrRight(engine, folder, name + " " + bit) ? 1 : 0;
                flip(folder + "/" + name, bit / 8, (int) (bit % 8));
            }
        }
        assertThat(found).isPositive();
    }

    /** Returns whether the checkpoint is refused. If not, checks that it has the content of the model. */
    protected final boolean isRefusedOrRight(Engine verifier, String folder, Object damage) throws IOException {
        List<String> names = disk().list(folder);
        boolean refused = isCorrupt(damage, () -> verifier.verify(folder, names));
        if (!refused) {
            assertThat(isCorrupt(damage, () -> checkCopy(folder)))
                    .as("%s", damage)
                    .isFalse();
        }
        return refused;
    }

    /** Returns bits from all over a file, and as many from its end, which has the index, the filter and the footer. */
    protected final List<Long> bitsOf(String name) throws IOException {
        long bits = 8L * disk().content(name).limit();
        List<Long> chosen = new ArrayList<>();
        for (int i = 0; i < FLIPS && bits > 0; i++) {
            chosen.add(random.nextLong(bits));
            chosen.add(bits - 1 - random.nextLong(Math.min(bits, i % 2 == 0 ? 8 * 53 : 8 * 1800)));
        }
        return chosen;
    }

    private static boolean isCorrupt(Object damage, ThrowingCallable call) {
        Throwable failure = Assertions.catchThrowable(call);
        if (failure != null) {
            assertThat(failure).as("%s", damage).isInstanceOf(CorruptionException.class);
        }
        return failure != null;
    }

    private void checkCopy(String folder) throws IOException {
        try (Engine copy = reopen(folder)) {
            checkContent(copy.view(), model);
        }
    }

    private static void checkContent(Engine.View view, NavigableMap<String, String> expected) {
        expected.forEach((key, value) -> assertThat(hex(view.find(unhex(key)))).isEqualTo(value));
        for (KeyRange all : List.of(KeyRange.ALL, KeyRange.ALL.reversed())) {
            assertThat(listed(view.page(all, Integer.MAX_VALUE, Integer.MAX_VALUE)
                            .entries()
                            .iterator()))
                    .isEqualTo(within(expected, all));
        }
    }

    /** Writes enough for several blocks of a table. */
    private void fill() throws StorageFullException {
        for (int i = 0; i < 200; i++) {
            model.put(hex(Pairs.noise(random, 6)), hex(Pairs.noise(random, 130)));
        }
        write(model);
    }

    protected final void writeSome() throws StorageFullException {
        NavigableMap<String, String> batch = new TreeMap<>();
        for (int i = 0; i < 30; i++) {
            batch.put(hex(Pairs.key(random)), i % 3 == 0 ? null : hex(Pairs.noise(random, random.nextInt(30))));
        }
        write(batch);
        batch.forEach((key, value) -> model.compute(key, (same, before) -> value));
    }

    private void write(NavigableMap<String, String> batch) throws StorageFullException {
        engine.write(batch.entrySet().stream()
                .map(pair -> new Entry(
                        unhex(pair.getKey()), pair.getValue() == null ? Engine.DELETED : unhex(pair.getValue())))
                .iterator());
    }

    protected final String checkpoint() throws StorageFullException {
        String folder = nextFolder();
        engine.checkpoint(folder);
        return folder;
    }

    private String nextFolder() {
        return "store/folder" + folders++;
    }

    /** Opens an engine as a start does: on links to the tables, and copies of the other files. */
    private Engine reopen(String checkpoint) throws IOException {
        String folder = nextFolder();
        for (String name : disk().list(checkpoint)) {
            if (provider().isTable(name)) {
                disk().link(checkpoint + "/" + name, folder + "/" + name);
            } else {
                disk().copy(checkpoint + "/" + name, folder + "/" + name);
            }
        }
        return provider().open(disk(), folder, MEMORY);
    }

    private Map<String, ByteBuffer> files(String folder) throws IOException {
        Map<String, ByteBuffer> files = new TreeMap<>();
        for (String name : disk().list(folder)) {
            files.put(name, disk().content(folder + "/" + name));
        }
        return files;
    }
}
