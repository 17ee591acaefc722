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
import io.balsa.model.FormatLevel;
import io.balsa.model.ShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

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
            String value = "v" + index;
            model.put(key, value + "/" + ttlMillis);
            apply(
                    ttlMillis == 0
                            ? new KvCommand.Put(bytes(key), bytes(value))
                            : new KvCommand.PutExpiring(bytes(key), ttlMillis, bytes(value)));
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
            queries++;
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

        Map<String, String> copy = copy(scan(PerShard.single(store), Purpose.LIST, KvQuery.Scan.MAX_PAIRS));

        assertThat(copy.keySet().stream().limit(KvQuery.Scan.MAX_PAIRS))
                .isEqualTo(store.model.keySet().stream()
                        .limit(KvQuery.Scan.MAX_PAIRS)
                        .toList());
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

    @Test
    void belowTheEighthLevelOnlyTheExpiriesOfChangedKeysAreUnknown() {
        Store store = filled(PerShard.single(new Store(FormatLevel.SEVENTH))).get(0);
        assertThat(parts(scan(PerShard.single(store), Purpose.EXPORT, Long.MAX_VALUE)))
                .allMatch(Part::knowsExpiries);

        store.beforeQuery = own -> own.put(key(0), 1000);

        assertThat(parts(scan(PerShard.single(store), Purpose.EXPORT, Long.MAX_VALUE)))
                .allMatch(part -> part.knowsExpiries() != part.isLast());
    }

    private static Store newest() {
        return new Store(FormatLevel.NEWEST);
    }

    private static PerShard<Store> filled(PerShard<Store> stores) {
        IntStream.range(0, KEYS).mapToObj(ConsistentScanTest::key).forEach(key -> stores.ofName(bytes(key))
                .put(key, 0));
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
        for (Part part : parts(scan)) {
            if (part.startsOver()) {
                copy.clear();
            }
            part.pairs()
                    .forEach(pair -> copy.put(
                            text(pair.key()),
                            text(pair.value()) + "/" + pair.ttlMillis().orElse(0)));
            part.removed().forEach(key -> copy.remove(text(key)));
        }
        return copy;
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
