package io.balsa.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Applied;
import io.balsa.client.PerShard;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.ConsistentScan.Part;
import io.balsa.coordination.ConsistentScan.Purpose;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply.Listed;
import io.balsa.model.FormatLevel;
import io.balsa.model.ShardSet;
import io.balsa.released.Levels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy of many pages has the pairs of one moment in each group, although clients write between any two reads. */
final class ConsistentScanTest {
    private static final int KEYS = 2500;

    /** The real store. Its model has each value with its time to live, as {@link #copy} shows them. */
    private static final class Store implements ConsistentScan.Group {
        private final KeyValueMachine machine = new KeyValueMachine();
        private final NavigableMap<String, String> model = new TreeMap<>();
        private Consumer<Store> beforeQuery = store -> {};
        private long index;
        private int queries;

        Store(int formatLevel) {
            machine.formatLevel(formatLevel, 0);
        }

        void put(String key, long ttlMillis) {
            put(key, "v" + index, ttlMillis);
        }

        void put(String key, String value, long ttlMillis) {
            model.put(key, value + "/" + ttlMillis);
            apply(
                    ttlMillis == 0
                            ? new KvCommand.Put(bytes(key), bytes(value))
                            : new KvCommand.PutExpiring(bytes(key), ttlMillis, bytes(value)));
        }

        void putTogether(String value, String... keys) {
            List<KvCommand> writes = Stream.of(keys)
                    .<KvCommand>map(key -> new KvCommand.Put(bytes(key), bytes(value)))
                    .toList();
            apply(new KvCommand.Transaction(List.of(), writes));
        }

        void remove(String key) {
            model.remove(key);
            apply(new KvCommand.Delete(bytes(key)));
        }

        void forgetChanges() {
            machine.generation(0, ++index);
        }

        private void apply(KvCommand command) {
            machine.apply(++index, command.encode());
        }

        @Override
        public CompletionStage<Applied> ask(byte[] query) {
            assertThat(++queries).as("queries").isLessThan(2000);
            beforeQuery.accept(this);
            return CompletableFuture.completedFuture(new Applied(index, machine.query(query)));
        }
    }

    /** Each store is as it was at its last query, so that is the moment which the copy must show. */
    @Test
    void anExportHasTheValuesAndExpiriesOfOneMomentInEachShard() {
        for (int seed = 1; seed <= 8; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            PerShard<Store> stores = filled(PerShard.of(new ShardSet("a", seed, 3), group -> newest()));
            stores.all().forEach(store -> store.beforeQuery = own -> change(own, stores, random));

            Map<String, String> copy = copy(scan(stores, Purpose.EXPORT, Long.MAX_VALUE));

            Map<String, String> expected = new TreeMap<>();
            stores.all().forEach(store -> expected.putAll(store.model));
            assertThat(copy).as("seed %d", seed).isEqualTo(expected);
        }
    }

    private static void change(Store own, PerShard<Store> all, SplittableRandom random) {
        Predicate<String> isOwn = key -> all.ofName(bytes(key)).equals(own);
        random.ints(100, 0, KEYS + 100)
                .mapToObj(ConsistentScanTest::key)
                .filter(isOwn)
                .forEach(key -> {
                    if (random.nextInt(3) == 0) {
                        own.remove(key);
                    } else {
                        own.put(key, random.nextInt(3) * 1000L);
                    }
                });
    }

    @Test
    void aLimitIsReachedAlthoughKeysThatWereReadAreRemoved() {
        Store store = filled(PerShard.single(newest())).get(0);
        store.beforeQuery = own -> own.remove(own.model.firstKey());
        int twoPages = 2 * KvQuery.Scan.MAX_PAIRS;

        Map<String, String> copy = copy(scan(PerShard.single(store), Purpose.LIST, twoPages));

        assertThat(copy.keySet().stream().limit(twoPages))
                .isEqualTo(store.model.keySet().stream().limit(twoPages).toList());
    }

    @Test
    void oneQueryReadsWhatFitsIntoOnePage() {
        Store store = newest();
        store.put("a", 0);

        assertThat(copy(scan(PerShard.single(store), Purpose.LIST, Long.MAX_VALUE)))
                .isEqualTo(store.model);
        assertThat(store.queries).isOne();
    }

    @Test
    void itStartsOverWhenTheChangesAreGone() {
        Store store = filled(PerShard.single(newest())).get(0);
        store.beforeQuery = own -> {
            if (own.queries == 4) {
                own.remove(key(0));
                own.forgetChanges();
            }
        };

        assertThat(copy(scan(PerShard.single(store), Purpose.LIST, Long.MAX_VALUE)))
                .isEqualTo(store.model);
    }

    @Test
    void itFailsWhenTheyAreGoneEachTime() {
        Store store = filled(PerShard.single(newest())).get(0);
        store.beforeQuery = Store::forgetChanges;

        assertThatThrownBy(() -> copy(scan(PerShard.single(store), Purpose.LIST, Long.MAX_VALUE)))
                .cause()
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("change faster");
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.FIFTH, Levels.SEVENTH})
    void anOlderClusterIsAskedWhenEachWrittenKeyExpires(int level) {
        Store store = filled(PerShard.single(new Store(level))).get(0);
        store.beforeQuery =
                own -> IntStream.range(0, 40).forEach(number -> own.put(key(number), "new", number * 1000L));

        assertThat(parts(scan(PerShard.single(store), Purpose.EXPORT, Long.MAX_VALUE)))
                .allMatch(Part::knowsExpiries);
        assertThat(copy(scan(PerShard.single(store), Purpose.EXPORT, Long.MAX_VALUE)))
                .isEqualTo(store.model);
    }

    /** Each value fills a page of changes, and is replaced by another key before the scan has read its change. */
    @ParameterizedTest
    @ValueSource(ints = {Levels.SEVENTH, Levels.EIGHTH})
    void aKeyThatVanishesBeforeItsExpiryIsReadDoesNotStayForEver(int level) {
        Store store = filled(PerShard.single(new Store(level))).get(0);
        String value = "v".repeat(level == Levels.EIGHTH ? 600_000 : 30_000);
        store.beforeQuery = own -> {
            if (own.queries > 3 && own.queries < 14) {
                own.put("a" + own.queries, value, 1000);
                own.remove("a" + (own.queries - 1));
            }
        };

        Map<String, String> copy = copy(scan(PerShard.single(store), Purpose.EXPORT, Long.MAX_VALUE));

        assertThat(copy.values().stream().filter(text -> text.startsWith(value)).map(text -> text.split("/", -1)[1]))
                .containsExactly("1000");
    }

    /** The second shard waits for 100 pages of the first, while writes outside the prefix fill its log of changes. */
    @Test
    void aShardThatWaitsForAnotherKeepsUpWithItsChanges() {
        PerShard<Store> stores = PerShard.of(new ShardSet("a", 2, 3), group -> new Store(Levels.SIXTH));
        for (int shard = 0; shard < 2; shard++) {
            Store own = stores.get(shard);
            String tenant = "k" + shard;
            IntStream.range(0, KEYS)
                    .mapToObj(number -> tenant + number)
                    .filter(key -> stores.ofName(bytes(key)).equals(own))
                    .limit(100)
                    .forEach(key -> own.put(key, "v".repeat(30_000), 0));
            own.beforeQuery = any -> stores.all().forEach(store -> store.put("other", "v".repeat(128 * 1024), 0));
        }

        List<Part> parts =
                parts(new ConsistentScan(stores.map(ConsistentScan.Group.class::cast), bytes("k"), Purpose.LIST));

        assertThat(parts.stream().filter(Part::startsOver)).isEmpty();
        assertThat(parts.stream().mapToInt(part -> part.pairs().size()).sum()).isEqualTo(200);
    }

    /** Only the large pages of level 8 hold more than one of these transactions. */
    @ParameterizedTest
    @CsvSource({"7, 1", "7, 2", "8, 16"})
    void itEndsBesideWritersOfLargeValues(int level, int writers) {
        Store store = filled(PerShard.single(new Store(level))).get(0);
        store.beforeQuery = own -> IntStream.range(0, writers)
                .forEach(writer -> own.putTogether(own.index + "v".repeat(16 * 1024), "a", "z"));

        List<Listed> copy = KeyClient.copy(scan(PerShard.single(store), Purpose.WATCH, Long.MAX_VALUE))
                .toCompletableFuture()
                .join();

        assertThat(copy.size()).isEqualTo(KEYS + 2);
        assertThat(copy)
                .map(pair -> text(pair.key()))
                .isSorted()
                .startsWith("a")
                .endsWith("z");
        assertThat(copy.getFirst().value()).isEqualTo(copy.getLast().value());
    }

    /** The pages of the shards are read ahead, so a correction may come before the pair that it replaces. */
    @Test
    void aCorrectionOutlastsAPairThatComesLater() {
        PerShard<Store> stores = PerShard.of(new ShardSet("a", 3, 3), group -> newest());
        IntStream.range(0, 12_000)
                .mapToObj(ConsistentScanTest::key)
                .forEach(key -> stores.ofName(bytes(key)).put(key, 0));
        stores.all()
                .forEach(store -> store.beforeQuery = own -> {
                    if (own.queries == 6) {
                        List.copyOf(own.model.keySet()).forEach(key -> own.put(key, "new", 0));
                    }
                });

        List<Listed> copy = KeyClient.copy(scan(stores, Purpose.LIST, Long.MAX_VALUE))
                .toCompletableFuture()
                .join();

        assertThat(copy.stream().map(pair -> text(pair.value())).distinct()).containsExactly("new");
    }

    @Test
    void oneQueryServesALimitThatFitsIntoOnePage() {
        Store store = filled(PerShard.single(newest())).get(0);
        store.beforeQuery = Store::forgetChanges;

        assertThat(copy(scan(PerShard.single(store), Purpose.LIST, 1))).containsKey(key(0));
        assertThat(store.queries).isOne();
    }

    @Test
    void changesArePassedOnPageByPageUnlessALaterPageHasTheirKeys() {
        Store store = newest();
        IntStream.range(0, 12_000).forEach(number -> store.put(key(number), 0));
        store.beforeQuery = own -> {
            if (own.queries == 4) {
                IntStream.range(0, 40).forEach(number -> own.put(key(number), "v".repeat(100_000), 0));
                own.put("z", 0);
            }
        };

        List<Integer> counts = parts(scan(PerShard.single(store), Purpose.LIST, Long.MAX_VALUE)).stream()
                .map(part -> part.corrections().size())
                .filter(count -> count > 0)
                .toList();

        assertThat(counts).containsExactly(10, 10, 10, 10);
    }

    private static Store newest() {
        return new Store(FormatLevel.NEWEST);
    }

    private static PerShard<Store> filled(PerShard<Store> stores) {
        IntStream.range(0, KEYS)
                .mapToObj(ConsistentScanTest::key)
                .forEach(key -> stores.ofName(bytes(key)).put(key, 0));
        return stores;
    }

    private static ConsistentScan scan(PerShard<Store> stores, Purpose purpose, long limit) {
        return new ConsistentScan(stores.map(ConsistentScan.Group.class::cast), new byte[0], purpose, limit);
    }

    private static List<Part> parts(ConsistentScan scan) {
        List<Part> parts = new ArrayList<>();
        do {
            parts.add(scan.next().toCompletableFuture().join());
        } while (!parts.get(parts.size() - 1).isLast());
        return parts;
    }

    private static Map<String, String> copy(ConsistentScan scan) {
        Map<String, String> copy = new TreeMap<>();
        Map<String, Optional<Listed>> corrections = new TreeMap<>();
        for (Part part : parts(scan)) {
            if (part.startsOver()) {
                copy.clear();
                corrections.clear();
            }
            part.pairs().forEach(pair -> copy.put(text(pair.key()), text(pair)));
            part.corrections().forEach(correction -> corrections.put(text(correction.key()), correction.pair()));
        }
        corrections.forEach((key, pair) -> copy.compute(
                key, (same, old) -> pair.map(ConsistentScanTest::text).orElse(null)));
        return copy;
    }

    private static String text(Listed pair) {
        return text(pair.value()) + "/" + pair.ttlMillis().orElse(0);
    }

    private static String key(int number) {
        return "k" + (10_000 + number);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }
}
