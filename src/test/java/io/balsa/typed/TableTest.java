package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.balsa.store.BufferedStore;
import io.balsa.store.Space;
import io.balsa.store.Store;
import io.balsa.store.StoreCall;
import io.balsa.store.StoreView.Entry;
import io.balsa.typed.Table.Row;
import io.balsa.typed.Table.Scan;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class TableTest {
    private static final Comparator<Key> ORDER =
            Comparator.comparing(Key::owner).thenComparing(Key::number);
    private static final List<String> OWNERS = List.of("", "a", "a\0", "ab", "\uffff");
    private static final long[] NUMBERS = {Long.MIN_VALUE, -1, 0, 255, 256, Long.MAX_VALUE};

    private final Random random = new Random(1);
    private final Table<Key, Long> table = new Table<>("t", Key.class, Long.class, Codecs.jackson());

    private record Key(String owner, long number) {}

    private sealed interface Value {}

    private record Text(String text) implements Value {}

    /** A scan, and the keys that it should have. */
    private record Narrowed(Scan<Key, Long> scan, Predicate<Key> wanted) {}

    @Test
    void scansHaveTheRowsOfASortedMapAndNoneOfOtherTables() {
        Map<Key, Long> model = new TreeMap<>(ORDER);
        withStore(store -> {
            for (String name : List.of("s", "t-", "tt", "u")) {
                new Table<>(name, Key.class, Long.class, Codecs.jackson()).put(store, key(), -1L);
            }
            for (long round = 0; round < 1_000; round++) {
                change(store, model, round);
                Narrowed narrowed = narrow(narrow(new Narrowed(table.scan(store), key -> true)));
                assertRows(narrowed, model);
            }
        });
    }

    private void change(Store store, Map<Key, Long> model, long value) {
        Key key = key();
        assertThat(table.get(store, key).orElse(null)).isEqualTo(model.get(key));
        if (random.nextInt(3) == 0) {
            assertThat(table.delete(store, key)).isEqualTo(model.remove(key) != null);
        } else {
            table.put(store, key, value);
            model.put(key, value);
        }
    }

    private Narrowed narrow(Narrowed wide) {
        Key limit = key();
        Scan<Key, Long> scan = wide.scan();
        List<Narrowed> ways = List.of(
                wide,
                new Narrowed(scan.from(limit), key -> ORDER.compare(key, limit) >= 0),
                new Narrowed(scan.above(limit), key -> ORDER.compare(key, limit) > 0),
                new Narrowed(scan.through(limit), key -> ORDER.compare(key, limit) <= 0),
                new Narrowed(scan.below(limit), key -> ORDER.compare(key, limit) < 0),
                new Narrowed(scan.withLeading(limit.owner()), key -> key.owner().equals(limit.owner())),
                new Narrowed(scan.withLeading(limit.owner(), limit.number()), limit::equals));
        Narrowed next = ways.get(random.nextInt(ways.size()));
        return new Narrowed(next.scan(), next.wanted().and(wide.wanted()));
    }

    private static void assertRows(Narrowed narrowed, Map<Key, Long> model) {
        List<Key> keys = new ArrayList<>(model.keySet());
        keys.removeIf(narrowed.wanted().negate());
        assertThat(narrowed.scan().rows().toList())
                .isEqualTo(
                        keys.stream().map(key -> new Row<>(key, model.get(key))).toList());
        Collections.reverse(keys);
        assertThat(narrowed.scan().descending().keys().toList()).isEqualTo(keys);
    }

    @Test
    void aCommandMayWriteWhileItScans() {
        withStore(store -> {
            table.put(store, new Key("a", 1), 10L);
            table.put(store, new Key("a", 2), 20L);

            table.scan(store).rows().forEach(row -> {
                table.put(store, new Key("b", row.key().number()), row.value() + 1);
                table.delete(store, row.key());
            });

            assertThat(table.scan(store).values()).containsExactly(11L, 21L);
        });
    }

    @Test
    void aRowOfAnotherTypeIsNamedByItsKey() {
        withStore(store -> {
            new Table<>("t", Key.class, Value.class, Codecs.jackson()).put(store, new Key("ann", 7), new Text("b"));
            new Table<>("t", String.class, Long.class, Codecs.jackson()).put(store, "z", 1L);

            assertThatIllegalStateException()
                    .isThrownBy(() -> table.get(store, new Key("ann", 7)))
                    .withMessageContainingAll("has a value", "Key[owner=ann, number=7]");
            assertThatIllegalStateException()
                    .isThrownBy(() -> table.scan(store).values().toList())
                    .withMessageContainingAll("has a value", "Key[owner=ann, number=7]");
            assertThatIllegalStateException()
                    .isThrownBy(() -> table.scan(store).keys().toList())
                    .withMessageContainingAll("has a key", "0x7a00");
        });
    }

    @Test
    void aRowHasTheBytesThatStoresKeep() {
        Table<String, Value> texts = new Table<>("texts", String.class, Value.class, Codecs.jackson());
        withStore(store -> {
            texts.put(store, "a", new Text("b"));
            texts.put(store, "z", new Text("\ud800"));

            assertThat(store.range(bytes("t"), bytes("texts\0b")))
                    .containsExactly(new Entry(bytes("texts\0a\0"), bytes("{\"Text\":{\"text\":\"b\"}}")));
            assertThat(store.startingAt(bytes("texts\0b"))).hasSize(1);
            assertThat(texts.get(store, "z")).contains(new Text("\ud800"));
        });
    }

    @Test
    void mistakesAreNamed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Table<>("a\0", Key.class, Long.class, Codecs.jackson()))
                .withMessageContaining("use 1 to 63 letters");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Table<>("t", Key.class, Object.class, Codecs.jackson()))
                .withMessageContaining("declare a record");
        withStore(store -> {
            assertThatNullPointerException()
                    .isThrownBy(() -> table.put(store, key(), null))
                    .withMessageContaining("delete the key");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> table.scan(store).withLeading(7))
                    .withMessageContaining("is Key[owner String, number Long], which does not begin with [Integer]");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> table.scan(store).withLeading("a", 7, 7));
            table.put(store, new Key("a", 7), 1L);
            assertThat(table.scan(store).withLeading("a", 7).values()).containsExactly(1L);
        });
    }

    private Key key() {
        return new Key(OWNERS.get(random.nextInt(OWNERS.size())), NUMBERS[random.nextInt(NUMBERS.length)]);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void withStore(Consumer<Store> test) {
        StoreCall.write(new Space(BufferedStore.onHeap(), ""), 1, 0, store -> {
            test.accept(store);
            return true;
        });
    }
}
