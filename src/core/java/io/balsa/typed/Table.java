package io.balsa.typed;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.model.Bytes;
import io.balsa.store.KeyRange;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Typed keys and values in the store of a {@link TypedDiskMachine}, sorted by key. {@link TypedDiskMachine#table}
 * creates one. The object has no rows itself: each method gets the store or the view of the running handler.
 *
 * <p>A key is a {@code String}, {@code long}, {@code int}, {@code UUID} or {@code Instant}, sorted as by its {@code
 * compareTo}; an enum, sorted by name; a {@code byte[]}, sorted as unsigned bytes; or a record of these types, sorted
 * by its components in the order of their declaration. No key, part of a key, or value may be null.
 *
 * <p>The table's keys in the store begin with its name and a zero byte. A handler that writes bytes to the store itself
 * must keep away from those, and from those that begin with {@code "\0balsa:\0"}, which hold timers and events.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class Table<K, V> {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,63}");
    private static final int LONGEST_SHOWN_KEY = 200;

    private final String name;
    private final byte[] prefix;
    private final KeyFormat<K> keys;
    private final Class<V> valueType;
    private final Codec<V> values;
    private final LossReport losses;

    /** A key and its value. */
    public record Row<K, V>(K key, V value) {}

    Table(String name, Class<K> keyType, Class<V> valueType, Codecs codecs) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("a table cannot be called \"" + name
                    + "\": use 1 to 63 letters, digits, points, hyphens and underscores");
        }
        this.name = name;
        this.prefix = (name + '\0').getBytes(US_ASCII);
        this.keys = KeyFormat.of(keyType, "the key of the table " + name);
        this.valueType = valueType;
        this.values = codecs.of(valueType, Codecs.Use.STATE);
        this.losses = new LossReport("A value of the table " + name);
    }

    /** Returns the value of a key. */
    public Optional<V> get(StoreView view, K key) {
        byte[] stored = bytesOf(key);
        return view.get(stored).map(value -> value(stored, value));
    }

    /** Stores a value, and replaces an existing one. */
    public void put(Store store, K key, V value) {
        store.put(bytesOf(key), encoded(value));
    }

    /** Stores the value of a key that has none, which is faster; see {@link Store#putNew}. */
    public void putNew(Store store, K key, V value) {
        store.putNew(bytesOf(key), encoded(value));
    }

    private byte[] encoded(V value) {
        Objects.requireNonNull(value, "a table has no null values: delete the key");
        ByteArrayOutputStream out = new ByteArrayOutputStream(128);
        try {
            values.write(value, out);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot encode a value of the table " + name, e);
        }
        byte[] bytes = out.toByteArray();
        losses.check(values, value, bytes, 0);
        return bytes;
    }

    /** Removes a key. Returns whether it had a value. */
    public boolean delete(Store store, K key) {
        return store.delete(bytesOf(key));
    }

    /** Returns a scan of all rows, the smallest key first. Nothing is read before one of its streams is. */
    public Scan<K, V> scan(StoreView view) {
        return new Scan<>(this, view, prefix, above(prefix), false);
    }

    /**
     * Some rows of a table, in one direction. A method that narrows it returns a new scan, and the limits add up:
     * {@code events.scan(view).withLeading("ann").below(last).descending().rows().limit(100)}.
     *
     * <p>A stream has the rows of the moment at which it was created, so a command may write while it reads one. It
     * reads as it goes, needs no closing, and may be used only in the handler that got the store.
     */
    public static final class Scan<K, V> {
        private final Table<K, V> table;
        private final StoreView view;
        private final byte[] first;
        private final byte[] end;
        private final boolean descending;

        private Scan(Table<K, V> table, StoreView view, byte[] first, byte[] end, boolean descending) {
            this.table = table;
            this.view = view;
            this.first = first;
            this.end = end;
            this.descending = descending;
        }

        /**
         * Keeps the rows whose key, which is a record, has these values as its first components.
         *
         * @throws IllegalArgumentException when they are not of the types of those components
         */
        public Scan<K, V> withLeading(Object... components) {
            byte[] leading = Bytes.join(table.prefix, table.keys.encodeLeading(components));
            return within(leading, Table.above(leading));
        }

        /** Keeps this key and the larger ones. */
        public Scan<K, V> from(K key) {
            return within(table.bytesOf(key), end);
        }

        /** Keeps the larger keys. Give it the last key of a page to get the next page. */
        public Scan<K, V> above(K key) {
            return within(Table.above(table.bytesOf(key)), end);
        }

        /** Keeps this key and the smaller ones. */
        public Scan<K, V> through(K key) {
            return within(first, Table.above(table.bytesOf(key)));
        }

        /** Keeps the smaller keys. */
        public Scan<K, V> below(K key) {
            return within(first, table.bytesOf(key));
        }

        /** Returns the same rows, the largest key first. */
        public Scan<K, V> descending() {
            return new Scan<>(table, view, first, end, true);
        }

        /** Returns the keys with their values. */
        public Stream<Row<K, V>> rows() {
            return entries().map(entry -> new Row<>(table.key(entry.key()), table.value(entry.key(), entry.value())));
        }

        /** Returns the keys, and decodes no value. */
        public Stream<K> keys() {
            return entries().map(entry -> table.key(entry.key()));
        }

        /** Returns the values, in the order of their keys. */
        public Stream<V> values() {
            return entries().map(entry -> table.value(entry.key(), entry.value()));
        }

        private Scan<K, V> within(byte[] from, byte[] to) {
            return new Scan<>(
                    table,
                    view,
                    Arrays.compareUnsigned(from, first) > 0 ? from : first,
                    Arrays.compareUnsigned(to, end) < 0 ? to : end,
                    descending);
        }

        private Stream<StoreView.Entry> entries() {
            return descending ? view.rangeDescending(first, end) : view.range(first, end);
        }
    }

    /** Returns the smallest key above all that begin with these bytes. The zero after the name ensures there is one. */
    private static byte[] above(byte[] beginning) {
        return KeyRange.withPrefix(beginning).to().orElseThrow();
    }

    private byte[] bytesOf(K key) {
        return Bytes.join(prefix, keys.encode(key));
    }

    private K key(byte[] stored) {
        try {
            return keys.decode(ByteBuffer.wrap(stored, prefix.length, stored.length - prefix.length));
        } catch (IOException e) {
            throw unreadable("key", hex(stored, prefix.length), e);
        }
    }

    private V value(byte[] storedKey, byte[] stored) {
        try {
            return values.read(new ByteArrayInputStream(stored));
        } catch (IOException e) {
            K key = key(storedKey);
            throw unreadable("value", key instanceof byte[] bytes ? hex(bytes, 0) : key.toString(), e);
        }
    }

    private static String hex(byte[] bytes, int from) {
        return "0x" + HexFormat.of().formatHex(bytes, from, bytes.length);
    }

    private IllegalStateException unreadable(String part, String key, IOException cause) {
        String shown = key.length() > LONGEST_SHOWN_KEY ? key.substring(0, LONGEST_SHOWN_KEY) + "..." : key;
        return new IllegalStateException(
                "the table " + name + " has a " + part + " of another type than this version declares, in the row "
                        + shown
                        + ": let the migration rewrite its rows, or give the table of this version another name",
                cause);
    }

    /** Reads the first and the last row. */
    void requireReadable(StoreView view) {
        Stream.of(scan(view), scan(view).descending())
                .forEach(scan -> scan.rows().limit(1).forEach(Objects::requireNonNull));
    }

    Codec<?> codec() {
        return values;
    }

    /** Returns all that decides the bytes of the rows. Data folders keep this text; see {@link Schemas}. */
    String schema() {
        return "the table " + name + " from " + keys.schema() + " to " + Schemas.of(valueType);
    }

    @Override
    public String toString() {
        return name;
    }
}
