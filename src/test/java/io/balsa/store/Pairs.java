package io.balsa.store;

import io.balsa.store.StoreView.Entry;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;

/** The model of sorted keys and values. It has both in hexadecimal digits, which sort like unsigned bytes. */
public final class Pairs {
    private static final byte[] KEY_BYTES = {0, 1, 0x7F, (byte) 0x80, (byte) 0xFF};

    private Pairs() {}

    public static String hex(byte[] bytes) {
        return bytes == null ? null : HexFormat.of().formatHex(bytes);
    }

    public static byte[] unhex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    /** Returns one of 156 keys, many of which begin with another. One is empty. */
    static byte[] key(Random random) {
        byte[] key = new byte[random.nextInt(4)];
        for (int i = 0; i < key.length; i++) {
            key[i] = KEY_BYTES[random.nextInt(KEY_BYTES.length)];
        }
        return key;
    }

    public static byte[] noise(Random random, int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns any range, also one that ends before its beginning. */
    static KeyRange range(Random random) {
        return new KeyRange(
                key(random),
                random.nextInt(4) == 0 ? Optional.empty() : Optional.of(key(random)),
                random.nextBoolean());
    }

    /** Returns the pairs of the model in the order of the range. */
    static List<Map.Entry<String, String>> within(NavigableMap<String, String> model, KeyRange range) {
        String from = hex(range.from());
        Optional<String> to = range.to().map(Pairs::hex);
        return (range.descending() ? model.descendingMap() : model)
                .entrySet().stream()
                        .filter(pair -> pair.getKey().compareTo(from) >= 0)
                        .filter(pair -> to.isEmpty() || pair.getKey().compareTo(to.get()) < 0)
                        .map(pair -> Map.entry(pair.getKey(), pair.getValue()))
                        .toList();
    }

    static List<Map.Entry<String, String>> listed(Iterator<Entry> entries) {
        List<Map.Entry<String, String>> all = new ArrayList<>();
        entries.forEachRemaining(entry -> all.add(Map.entry(hex(entry.key()), hex(entry.value()))));
        return all;
    }
}
