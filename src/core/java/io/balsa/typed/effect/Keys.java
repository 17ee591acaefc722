package io.balsa.typed.effect;

import io.balsa.model.Bytes;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.StoreView.Entry;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Makes the keys that the package's description lists. Numbers that are not negative sort as their bytes do. */
final class Keys {
    static final byte SUMMARY = 'h';
    static final byte TIMER = 't';
    static final byte TIMER_BY_KEY = 'k';
    static final byte COMMAND = 'c';
    static final byte QUEUE = 'q';
    static final byte ANSWER = 'a';
    static final byte EXPIRY = 'x';
    static final byte SESSION = 's';
    static final byte EVENT = 'e';
    static final byte READER = 'r';
    static final byte DATE = 'y';
    static final byte DATED_TIMER = 'd';
    static final byte HANDED_OVER = 'o';

    /** The value of a pair whose key says everything. */
    static final byte[] NO_VALUE = new byte[0];

    private Keys() {}

    static byte[] of(byte kind, long... numbers) {
        return Bytes.join(new byte[] {kind}, bytesOf(numbers));
    }

    static byte[] of(byte kind, byte[] rest) {
        return Bytes.join(new byte[] {kind}, rest);
    }

    static byte[] bytesOf(long... numbers) {
        ByteBuffer out = ByteBuffer.allocate(Long.BYTES * numbers.length);
        out.asLongBuffer().put(numbers);
        return out.array();
    }

    /** Returns the length and the chars of a text. UTF-8 would give two texts with broken surrogates one key. */
    static byte[] bytesOf(String text) {
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + Character.BYTES * text.length());
        out.putInt(text.length()).asCharBuffer().put(text);
        return out.array();
    }

    static String textIn(byte[] bytes) {
        return ByteBuffer.wrap(bytes).position(Integer.BYTES).asCharBuffer().toString();
    }

    /** Returns the first number after the kind of a key. */
    static long firstNumber(byte[] key) {
        return ByteBuffer.wrap(key).getLong(1);
    }

    static long lastNumber(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong(bytes.length - Long.BYTES);
    }

    /** Returns the pairs of a kind whose first number is at least this one. */
    static Iterator<Entry> from(SortedPairs pairs, byte kind, long least) {
        return pairs.iterate(new KeyRange(of(kind, least), Optional.of(new byte[] {(byte) (kind + 1)}), false));
    }

    static Optional<Entry> first(Iterator<Entry> entries) {
        return entries.hasNext() ? Optional.of(entries.next()) : Optional.empty();
    }

    static Stream<Entry> stream(Iterator<Entry> entries) {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(entries, Spliterator.ORDERED), false);
    }
}
