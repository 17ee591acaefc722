package io.balsa.it.store;

import static io.balsa.it.fixture.KeyValueClient.bytes;

import io.balsa.kv.KvCommand;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Two keys that one writer changes, version by version. The command and the values of a version follow from the number
 * of the slot, so the slot knows what it must contain at every index of the log.
 */
final class Slot {
    private static final int VALUE_BYTES = 6000;

    private final int number;

    /** The index of each acknowledged version, from version 1 on. */
    private final List<Long> indexes = new ArrayList<>();

    private enum Change {
        PUT,
        PUT_EXPIRING,
        DELETE,
        /** Writes both keys, if the first one has the value of the version before. */
        TRANSACTION
    }

    Slot(int number) {
        this.number = number;
    }

    /** Returns bytes that cannot be compressed, and that no other key or version has. */
    static byte[] value(String key, int version, int length) {
        byte[] value = new byte[length];
        new SplittableRandom(((long) key.hashCode() << 32) + version).nextBytes(value);
        return value;
    }

    String prefix() {
        return "slot/" + number + "/";
    }

    String first() {
        return prefix() + "a";
    }

    private String second() {
        return prefix() + "b";
    }

    /** Returns the command for the next version. */
    synchronized KvCommand next() {
        int version = indexes.size() + 1;
        byte[] value = value(first(), version, VALUE_BYTES);
        KvCommand put = new KvCommand.Put(bytes(first()), value);
        return switch (change(version)) {
            case PUT -> put;
            case PUT_EXPIRING ->
                new KvCommand.PutExpiring(bytes(first()), Duration.ofDays(1).toMillis(), value);
            case DELETE -> new KvCommand.Delete(bytes(first()));
            case TRANSACTION ->
                new KvCommand.Transaction(
                        List.of(new KvCommand.Condition(
                                bytes(first()),
                                Optional.ofNullable(content(version - 1).get(first()))
                                        .map(ByteBuffer::array))),
                        List.of(put, new KvCommand.Put(bytes(second()), value(second(), version, VALUE_BYTES))));
        };
    }

    synchronized void acknowledged(long index) {
        indexes.add(index);
    }

    synchronized Map<String, ByteBuffer> newest() {
        return content(indexes.size());
    }

    /** Returns what a replica may have at an index: one content, or two while the next version may be under way. */
    synchronized List<Map<String, ByteBuffer>> possibleAt(long index) {
        int version = (int) indexes.stream().filter(at -> at <= index).count();
        return version < indexes.size() ? List.of(content(version)) : List.of(content(version), content(version + 1));
    }

    private Map<String, ByteBuffer> content(int version) {
        Map<String, ByteBuffer> pairs = new TreeMap<>();
        if (version > 0 && change(version) != Change.DELETE) {
            pairs.put(first(), ByteBuffer.wrap(value(first(), version, VALUE_BYTES)));
        }
        for (int earlier = version; earlier > 0 && !pairs.containsKey(second()); earlier--) {
            if (change(earlier) == Change.TRANSACTION) {
                pairs.put(second(), ByteBuffer.wrap(value(second(), earlier, VALUE_BYTES)));
            }
        }
        return pairs;
    }

    /** Only an even version deletes, so there is always a value to delete. */
    private Change change(int version) {
        Change drawn = Change.values()[new SplittableRandom(((long) number << 32) + version).nextInt(4)];
        return drawn == Change.DELETE && version % 2 == 1 ? Change.PUT : drawn;
    }
}
