package io.balsa.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.store.Engine;
import io.balsa.store.Engine.Progress;
import io.balsa.store.Pairs;
import io.balsa.store.StoreView.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a purge rewrites in a state of 40 tables, and what it leaves in the files. */
@Tag("long")
@Timeout(120)
final class RocksCompactionTest {
    private static final long MEMORY = 2 << 20;
    private static final int TABLE = 256 << 10;
    private static final int KEYS = 10_000;
    private static final int VALUE = 1000;
    private static final String WORK = "store/work";
    private static final String CHECKPOINT = "store/checkpoint";

    @TempDir
    Path folder;

    private final Random random = new Random(1);
    private final RocksProvider provider = new RocksProvider();
    private Disk disk;
    private Engine engine;

    @BeforeEach
    void fill() throws IOException {
        disk = new FileDisk(folder);
        provider.prepare(disk);
        engine = provider.open(disk, WORK, MEMORY);
        for (int first = 0; first < KEYS; first += 100) {
            write(IntStream.range(first, first + 100)
                    .mapToObj(number -> new Entry(key(number), value(number, 0)))
                    .toList());
        }
        settle();
    }

    @AfterEach
    void close() {
        engine.close();
    }

    /** Each key and value ends with random bytes, which stay as they are in a compressed table. */
    private static byte[] key(int number) {
        return (String.format(Locale.ROOT, "%05d", number) + text(Pairs.noise(new Random(number), 40)))
                .getBytes(ISO_8859_1);
    }

    private static byte[] value(int number, int version) {
        return Pairs.noise(new Random((version + 1L) << 32 | number), VALUE);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }

    private void write(List<Entry> entries) throws IOException {
        engine.write(entries.iterator());
    }

    private void remove(int number) throws IOException {
        write(List.of(new Entry(key(number), Engine.DELETED)));
    }

    /** Adds a small new key to each table, as new events of many entities do. */
    private void addEverywhere() throws IOException {
        write(IntStream.range(0, KEYS / 50)
                .mapToObj(number -> new Entry(
                        String.format(Locale.ROOT, "%05d+", 50 * number).getBytes(ISO_8859_1), new byte[1]))
                .toList());
    }

    private void checkpoint() throws IOException {
        disk.clear(CHECKPOINT);
        engine.checkpoint(CHECKPOINT);
    }

    /** Waits for the compactions that RocksDB runs by itself. */
    private void settle() throws IOException {
        do {
            checkpoint();
        } while (engine.stats().compactionBytes() > 0);
    }

    /** Opens the last checkpoint, as a restart and a received snapshot do. */
    private void reopen() throws IOException {
        checkpoint();
        engine.close();
        disk.clear(WORK);
        for (String name : disk.list(CHECKPOINT)) {
            disk.copy(CHECKPOINT + "/" + name, WORK + "/" + name);
        }
        engine = provider.open(disk, WORK, MEMORY);
    }

    private void complete(Engine.Compaction compaction) throws IOException {
        while (compaction.attempt() != Progress.DONE) {
            assertThat(Thread.interrupted()).as("the compaction never ends").isFalse();
        }
    }

    /** Returns the bytes of the tables that the purge has added to the checkpoint. */
    private long purge() throws IOException {
        Set<String> before = new HashSet<>(disk.list(CHECKPOINT));
        complete(engine.compaction());
        write(List.of(new Entry(Engine.unusedKey(), Engine.DELETED)));
        checkpoint();
        long bytes = 0;
        for (String name : disk.list(CHECKPOINT)) {
            boolean isNew = provider.isTable(name) && !before.contains(name);
            bytes += isNew ? disk.content(CHECKPOINT + "/" + name).limit() : 0;
        }
        return bytes;
    }

    /** Returns the files that have the end of one of these keys or values. */
    private List<String> filesWith(List<byte[]> secrets) throws IOException {
        List<String> ends = secrets.stream()
                .map(secret -> text(secret).substring(secret.length - 24))
                .toList();
        List<String> found = new ArrayList<>();
        engine.close(); // so that no file vanishes during the search
        for (String dir : List.of(WORK, CHECKPOINT)) {
            for (String name : disk.list(dir)) {
                String content =
                        ISO_8859_1.decode(disk.content(dir + "/" + name)).toString();
                found.addAll(ends.stream().anyMatch(content::contains) ? List.of(dir + "/" + name) : List.of());
            }
        }
        return found;
    }

    @Test
    void newKeysAloneRewriteNoTable() throws IOException {
        addEverywhere();

        assertThat(purge() + purge()).isLessThan(TABLE / 10);
        assertThat(filesWith(List.of(key(1)))).as("the search finds what stays").isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysAtBothEndsRewriteOnlyTheirTablesAndTheFirstLevel(boolean afterRestart) throws IOException {
        remove(0);
        write(List.of(new Entry(key(KEYS - 1), value(KEYS - 1, 1))));
        if (afterRestart) {
            reopen();
        }

        assertThat(purge()).isLessThan(6 * TABLE);
        assertThat(filesWith(List.of(key(0), value(0, 0), value(KEYS - 1, 0)))).isEmpty();
    }

    @Test
    void oneOverwrittenKeyAmongNewOnesRewritesOnlyItsTableAndTheUpperLevels() throws IOException {
        addEverywhere();
        write(List.of(new Entry(key(3000), value(3000, 1))));

        assertThat(purge()).isLessThan(6 * TABLE);
        assertThat(purge()).as("the next purge").isLessThan(TABLE / 10);
        assertThat(filesWith(List.of(value(3000, 0)))).isEmpty();
    }

    /** They are more than the engine remembers one by one, and take several attempts. */
    @Test
    void manyRemovedKeysLeaveWithoutTheTablesBetweenThem() throws IOException {
        List<Integer> removed = IntStream.range(0, KEYS)
                .filter(number -> number % 2 == 0 && (number < 5000 || number >= 9000))
                .boxed()
                .toList();
        write(removed.stream()
                .map(number -> new Entry(key(number), Engine.DELETED))
                .toList());

        assertThat(purge()).isLessThan(KEYS * VALUE / 2);
        assertThat(filesWith(IntStream.range(0, removed.size() / 20)
                        .mapToObj(index -> key(removed.get(20 * index)))
                        .toList()))
                .isEmpty();
    }

    /** Its table overlaps no other, so RocksDB moves it to the last level as it is. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKeyThatCameAndWentInOneTableLeaves(boolean afterRestart) throws IOException {
        write(List.of(new Entry(key(KEYS), value(KEYS, 0))));
        Engine.View older = engine.view();
        remove(KEYS);
        checkpoint();
        older.close();
        if (afterRestart) {
            reopen();
        }

        purge();

        assertThat(filesWith(List.of(key(KEYS), value(KEYS, 0)))).isEmpty();
    }

    /** The shortest key between two blocks, which an index might use, is the removed one. */
    @Test
    void noIndexNamesARemovedKeyByChance() throws IOException {
        List<byte[]> keys = Stream.of("1", "2", "3")
                .map(digit -> (text(key(KEYS)) + digit).getBytes(ISO_8859_1))
                .toList();
        write(keys.stream()
                .map(key -> new Entry(key, Pairs.noise(random, 20_000)))
                .toList());
        write(List.of(new Entry(keys.get(1), Engine.DELETED)));

        purge();

        assertThat(filesWith(List.of(keys.get(1)))).isEmpty();
    }

    @Test
    void theNextCompactionTakesOverFromOneThatWasGivenUp() throws IOException {
        Engine.View older = engine.view();
        remove(7);
        Engine.Compaction givenUp = engine.compaction();
        assertThat(givenUp.attempt()).isEqualTo(Progress.AWAITS_READER);
        older.close();

        purge();

        assertThat(filesWith(List.of(key(7)))).isEmpty();
    }

    @Test
    void aCompactionThatEndsLateForgetsNoKeyOfALaterOne() throws IOException {
        remove(7);
        Engine.Compaction late = engine.compaction();
        remove(5000);
        engine.compaction();
        complete(late);

        purge();

        assertThat(filesWith(List.of(key(7), key(5000)))).isEmpty();
    }

    /** A read that is the last to use a replaced table does not delete it. */
    @Test
    void everyPurgeEndsAndLeavesNothingWhileKeysAreRead() throws IOException {
        AtomicBoolean reads = new AtomicBoolean(true);
        CompletableFuture<Void> reader = CompletableFuture.runAsync(
                () -> readWhile(reads), task -> Thread.ofPlatform().start(task));
        List<byte[]> secrets = new ArrayList<>();
        try {
            for (int round = 0; round < 30; round++) {
                int number = random.nextInt(KEYS);
                remove(number);
                purge();
                secrets.addAll(List.of(key(number), value(number, 0)));
            }
        } finally {
            reads.set(false);
            reader.join();
        }
        assertThat(filesWith(secrets)).isEmpty();
    }

    private void readWhile(AtomicBoolean reads) {
        List<byte[]> keys = IntStream.range(0, 50).mapToObj(i -> key(199 * i)).toList();
        while (reads.get()) {
            try (Engine.View view = engine.view()) {
                keys.forEach(view::find);
            }
        }
    }
}
