package io.balsa.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Compares the tree with Java's tree map, which cannot be frozen. */
final class PairTreeTest {
    private final PairTree tree = new PairTree();
    private final TreeMap<byte[], byte[]> twin = new TreeMap<>(Arrays::compareUnsigned);

    @Test
    void itHoldsWhatAMapHoldsAndFrozenViewsHoldWhatItHeld() {
        Random random = new Random(21);
        List<PairTree.Frozen> frozen = new ArrayList<>();
        List<List<String>> held = new ArrayList<>();

        for (int round = 0; round < 200; round++) {
            for (int i = 0; i < 100; i++) {
                step(random);
            }
            assertThat(all(tree.iterate(KeyRange.ALL))).isEqualTo(all(twin));
            frozen.add(tree.freeze());
            held.add(all(twin));
        }

        for (int i = 0; i < frozen.size(); i++) {
            assertThat(all(frozen.get(i).iterate(KeyRange.ALL))).isEqualTo(held.get(i));
        }
    }

    @Test
    void anIterationHasTheKeysOfItsRangeInEitherDirection() {
        Random random = new Random(22);
        for (int i = 0; i < 500; i++) {
            step(random);
        }

        for (int i = 0; i < 300; i++) {
            byte[] from = key(random);
            byte[] to = key(random);
            NavigableMap<byte[], byte[]> expected = new TreeMap<>(twin.tailMap(from)).headMap(to, false);
            KeyRange range = new KeyRange(from, Optional.of(to), false);
            assertThat(all(tree.iterate(KeyRange.startingAt(from)))).isEqualTo(all(twin.tailMap(from)));
            assertThat(all(tree.iterate(range))).isEqualTo(all(expected));
            assertThat(all(tree.iterate(range.reversed()))).isEqualTo(all(expected.descendingMap()));
        }
    }

    @Test
    void keysInOrderDoNotMakeItDeep() {
        for (int i = 0; i < 100_000; i++) {
            tree.exchange(new byte[] {(byte) (i >> 16), (byte) (i >> 8), (byte) i}, new byte[0]);
        }

        // The depth of an AVL tree is at most 1.44 log2 of the number of its nodes.
        assertThat(tree.depth()).isBetween(17, 24);
    }

    private void step(Random random) {
        byte[] key = key(random);
        if (random.nextInt(5) < 2) {
            assertThat(tree.exchange(key, null)).isSameAs(twin.remove(key));
        } else {
            byte[] value = {(byte) random.nextInt()};
            assertThat(tree.exchange(key, value)).isSameAs(twin.put(key, value));
        }
        assertThat(tree.find(key)).isSameAs(twin.get(key));
    }

    private static byte[] key(Random random) {
        byte[] key = new byte[1 + random.nextInt(2)];
        random.nextBytes(key);
        key[0] &= (byte) 0x83;
        return key;
    }

    private static List<String> all(Iterator<StoreView.Entry> pairs) {
        List<String> all = new ArrayList<>();
        pairs.forEachRemaining(pair -> all.add(text(pair.key(), pair.value())));
        return all;
    }

    private static List<String> all(Map<byte[], byte[]> map) {
        return map.entrySet().stream()
                .map(pair -> text(pair.getKey(), pair.getValue()))
                .toList();
    }

    private static String text(byte[] key, byte[] value) {
        HexFormat hex = HexFormat.of();
        return hex.formatHex(key) + "=" + hex.formatHex(value);
    }
}
